package main

import (
	"fmt"
	"strings"

	"github.com/codegraphdb/codegraph/node/settings"
)

const settingsIntro = "# Settings of codegraphd\n\n" +
	"Each setting is a flag (`--data-dir`), an environment variable (`CODEGRAPH_DATA_DIR`) and\n" +
	"a key in the YAML file given by `--config`, in that order of precedence.\n\n" +
	"Sizes are bytes, or take a decimal (`2G`, `500MB`) or binary (`2Gi`, `1.5GiB`) unit.\n" +
	"Durations combine `ms`, `s`, `m`, `h`, `d` and `w`, as in `90s`, `1h30m` or `7d`.\n\n" +
	"| Setting | Default | Description |\n|---|---|---|\n"

func settingsPage() (string, error) {
	var page strings.Builder
	page.WriteString(settingsIntro)
	for _, s := range settings.All {
		fmt.Fprintf(&page, "| `%s` | %s | %s |\n", s.Key, s.Default, tableCell(s.Doc))
	}
	return page.String(), nil
}

func tableCell(text string) string { return strings.ReplaceAll(text, "|", `\|`) }
