package value

// Size is about how much memory a value takes beside the CellBytes where it stands. Vertices are
// not counted: whoever makes them does that once.
func Size(v any) int64 {
	switch v := v.(type) {
	case nil, bool, *Vertex:
		return 0
	case string:
		return int64(len(v)) + 16
	case []any:
		n := int64(24)
		for _, e := range v {
			if n += CellBytes + Size(e); n > huge {
				break
			}
		}
		return n
	case map[string]any:
		n := int64(48)
		for k, e := range v {
			if n += int64(len(k)) + 48 + Size(e); n > huge {
				break
			}
		}
		return n
	case *Edge:
		return EdgeBytes
	case *Path:
		return int64(len(v.Vertices))*8 + int64(len(v.Edges))*(8+EdgeBytes) + 48
	}
	return 16
}

// huge is where Size stops counting: a list can hold one long list very often.
const huge = 8 << 30

// EdgeBytes is what an edge takes that a row holds.
const EdgeBytes = 136

// CellBytes is what a value takes of a list or a row.
const CellBytes = 16

// maxText bounds the strings that are computed, so that no single function makes much more of one
// than a query may hold.
const maxText = 8 << 20

func tooLong(by string) error {
	return Errorf(ArgumentError, NumberOutOfRange, "%s returns strings of at most %d bytes",
		by, maxText)
}
