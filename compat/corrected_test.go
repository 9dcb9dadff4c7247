//go:build compat

package compat

import (
	"bytes"
	"slices"
	"strings"
)

// lacksRecord is in every result that says that a revision has no record of uses. The releases
// called such results complete and certain without evidence.
const lacksRecord = "no record of uses"

func saysLacksRecord(value any) bool { return bytes.Contains(encode(value), []byte(lacksRecord)) }

// uncorrected returns a result without that correction, so that all else can still be compared.
// Texts take their last line, the trailer, from the released result.
func uncorrected(released, got any) any {
	if !saysLacksRecord(got) || saysLacksRecord(released) {
		return got
	}
	switch got := got.(type) {
	case string:
		if body, _, ok := strings.Cut(got, "\n-- "); ok {
			text, _ := released.(string)
			_, trailer, _ := strings.Cut(text, "\n-- ")
			return body + "\n-- " + trailer
		}
	case []any:
		old, _ := released.([]any)
		out := slices.Clone(got)
		for i := range min(len(old), len(out)) {
			out[i] = uncorrected(old[i], out[i])
		}
		return out
	case map[string]any:
		old, _ := released.(map[string]any)
		return uncorrectedObject(old, got)
	}
	return got
}

func uncorrectedObject(released, got map[string]any) map[string]any {
	out := map[string]any{}
	for key, value := range got {
		out[key] = uncorrected(released[key], value)
	}
	remove := func(key string, match func(any) bool) (emptied bool) {
		list, _ := got[key].([]any)
		if !slices.ContainsFunc(list, match) {
			return false
		}
		rest := slices.DeleteFunc(slices.Clone(list), match)
		out[key] = rest
		return len(rest) == 0
	}
	if remove("gaps", saysLacksRecord) {
		out["complete"] = true
	}
	if remove("uncertain", saysLacksRecord) {
		remove("risk_reasons", func(reason any) bool { return reason == "uncertain sites to review: 1" })
	}
	if saysLacksRecord(got["evidence"]) {
		out["certain"], out["evidence"] = true, released["evidence"]
	}
	return out
}
