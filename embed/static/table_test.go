package static

import (
	"fmt"
	"math"
	"math/rand/v2"
	"os"
	"slices"
	"strings"
	"testing"
)

func TestFeatures(t *testing.T) {
	const raft, log = Buckets, Buckets + 1
	tokenizer := NewTokenizer(NewVocabulary([]string{"raft", "log"}))
	symbol := strings.Join([]string{"RaftLogs", "", "logging", "", "", "log", "log"}, Separator)
	want := []Feature{{raft, [Fields]uint8{Name: 1}}, {log, [Fields]uint8{Name: 1, Prose: 1, Body: 2}}}
	if got := tokenizer.Features(symbol); !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
	want = []Feature{{raft, [Fields]uint8{Prose: 1}}, {log, [Fields]uint8{Prose: maxCount}}}
	got := tokenizer.Features("raftlog" + Separator + strings.Repeat("log ", 300))
	if got[0].Row >= Buckets || !slices.Equal(got[1:], want) {
		t.Errorf("got %v, want a bucket and %v", got, want)
	}
}

func TestPackedSumsEqualPlainSums(t *testing.T) {
	data, err := os.ReadFile("../builtin.bin")
	if err != nil {
		t.Fatal(err)
	}
	table, err := Parse(data)
	if err != nil {
		t.Fatal(err)
	}
	for row := range uint16(table.header.Rows) {
		table.row(row)[2*Fields] = 0xff // the largest possible sums, in two lanes
	}
	w, random := table.workers.Get().(*worker), rand.New(rand.NewPCG(1, 1))
	for n := 0; n < 2000; n += 1 + n/4 {
		text := "read"
		for range n {
			text += fmt.Sprintf(" %x", random.IntN(1<<12))
		}
		features := w.Features(text)
		table.weigh(w, features)
		var fast, portable sums
		for i, f := range features {
			row := (*[Dim / 2]byte)(table.row(f.Row)[2*Fields:])
			addRow(&fast, row, w.weights[i])
			addRowGo(&portable, row, w.weights[i])
		}
		if fast != portable {
			t.Fatalf("%d words: assembly and Go disagree", n)
		}
		var want [Dim]float64
		squares := 0.0
		for d := range want {
			for i, f := range features {
				want[d] += float64(w.weights[i]) * (float64(table.row(f.Row)[2*Fields+d/2]>>(d%2*4)&15) - 7.5)
			}
			squares += want[d] * want[d]
		}
		var got [Dim]float32
		table.Embed(text, &got)
		for d, x := range want {
			if squares == 0 || math.Abs(float64(got[d])-x/math.Sqrt(squares)) > 1e-6 {
				t.Fatalf("%d words: dimension %d is %v, want %v", n, d, got[d], x/math.Sqrt(squares))
			}
		}
	}
	for _, n := range []int{0, 100, 10000, len(data) - 100} {
		if _, err := Parse(data[:n]); err == nil {
			t.Errorf("accepted the first %d bytes", n)
		}
	}
}
