package importer

import (
	"fmt"
	"time"

	"github.com/codegraphdb/codegraph"
	"github.com/codegraphdb/codegraph/cmd/cgctl/saves"
	"github.com/codegraphdb/codegraph/graph"
)

// Update describes one commit of a Watcher. Its JSON form is the output of `cgctl watch`.
type Update struct {
	Revision   string   `json:"revision"`
	Timestamp  string   `json:"timestamp"`
	Saved      []string `json:"saved,omitempty"`
	Files      int      `json:"files"` // that were resolved
	Changed    []string `json:"changed_exports,omitempty"`
	Dependents int      `json:"dependents"`
	Gaps       []Gap    `json:"gaps,omitempty"`
	Rows       uint64   `json:"rows"`
	Millis     float64  `json:"millis"`
	// Steps holds the end of each step, in milliseconds since the first event.
	Steps map[string]float64 `json:"steps,omitempty"`
}

// Gap is a saved file that is missing from the graph, or only partly in it.
type Gap struct {
	Path   string `json:"path"`
	Status string `json:"status"`
	Reason string `json:"reason"`
}

func (l *Update) step(name string, b *saves.Batch) {
	if l.Steps == nil {
		l.Steps = map[string]float64{}
	}
	l.Steps[name] = millis(b)
}

// millis returns the time since the first event of a batch.
func millis(b *saves.Batch) float64 { return float64(time.Since(b.First).Microseconds()) / 1000 }

// report completes an update and passes it to OnUpdate.
func (w *Watcher) report(b *saves.Batch, l *Update, im *codegraph.Import) error {
	l.Timestamp, l.Saved = fmt.Sprint(uint64(w.last.at)), b.Paths
	for _, path := range b.Paths {
		if status, why := w.last.memory.Gap(path); status != graph.StatusNone {
			l.Gaps = append(l.Gaps, Gap{path, status.String(), why})
		}
	}
	l.Rows, l.Millis = im.Written().Rows.Load(), millis(b)
	return w.OnUpdate(l)
}
