package graph

import (
	"bytes"
	"strings"
)

// Scans that find what the stored indexes miss. They have no index rows: a shard derives them from
// its other rows, so they work on data of any version. A node that does not know them refuses with
// an error of kind invalid. Vertices come in the order of their ids.
const (
	// IndexExternal finds the vertices that exist only as ends of edges. Value and Match compare
	// their name; an empty Value finds all.
	IndexExternal Index = 32
	// IndexUser finds the user-created vertices that have the property Value. With an empty Value it
	// finds the external vertices that Cypher gave a label.
	IndexUser Index = 33
)

// Derived reports whether the index has no rows of its own.
func (ix Index) Derived() bool { return ix == IndexExternal || ix == IndexUser }

// External reports whether vertices of the kind exist only as ends of edges.
func (k VertexKind) External() bool { return k == ExternalSymbol || k == UnresolvedRef }

// findsDerived is Finds for the derived indexes.
func (s *ScanSpec) findsDerived(v *Vertex) bool {
	if s.Index == IndexExternal {
		return v.Kind.External() && !IsExportKey(v.Key) && (s.Value == "" || s.Matches(v.Name))
	}
	if s.Value == "" {
		return v.Kind.External() && len(v.Labels) > 0
	}
	return IsMade(v.Key) && v.Properties[s.Value] != nil
}

// MayFind reports whether the value of an I, e, C or P row can belong to a vertex that a scan of a
// derived index finds. It is a cheap filter: Finds decides.
func (s *ScanSpec) MayFind(row byte, value []byte) bool {
	switch row {
	case RowMade:
		return bytes.Contains(value, []byte(s.Value))
	case RowOverlay:
		d := from(value)
		d.Byte()
		return d.Uint() > 0 // the number of labels
	case RowHalf:
		d := from(value)
		d.Byte()
		return !bytes.HasPrefix(d.Bytes(), []byte(ManagerCypher+" . "))
	case RowIn:
		// A key has the name as it is, except that backticks are doubled.
		if !strings.Contains(s.Value, "`") && !bytes.Contains(value, []byte(s.Value)) {
			return false
		}
	}
	return true
}
