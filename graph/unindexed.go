package graph

import (
	"bytes"
	"slices"
	"strings"
)

// Scans that find what the stored indexes miss. They have no index rows: a shard derives them from
// its other rows, so they work on data of any version. A node that does not know them refuses with
// an error of kind invalid. Vertices come in the order of their ids.
const (
	// IndexExternal finds the vertices that exist only as ends of edges. Value and Match compare
	// their name; an empty Value finds all.
	IndexExternal Index = 32
	// IndexUser finds the vertices that Cypher gave the property Value where no index has it, those
	// that it gave a label of the schema that the kind index lacks, and external ones with a label.
	IndexUser Index = 33
)

// Derived reports whether the index has no rows of its own.
func (ix Index) Derived() bool { return ix == IndexExternal || ix == IndexUser }

// External reports whether vertices of the kind exist only as ends of edges.
func (k VertexKind) External() bool { return k == ExternalSymbol || k == UnresolvedRef }

// IndexedKinds returns the kinds under which the kind index has the vertex. Labels laid over an
// ingested vertex are not among them.
func (v *Vertex) IndexedKinds() KindSet {
	switch {
	case v.Kind.External():
		return 0
	case len(v.Labels) > 0 && IsMade(v.Key):
		return v.KindSet()
	}
	return NewKindSet(v.Kind)
}

// HasSchemaLabel reports whether one of the labels names a kind or a group of kinds.
func HasSchemaLabel(labels []string) bool {
	return slices.ContainsFunc(labels, func(label string) bool {
		_, ok := ParseLabel(label)
		return ok
	})
}

// findsDerived is Finds for the derived indexes.
func (s *ScanSpec) findsDerived(v *Vertex) bool {
	if s.Index == IndexExternal {
		return v.Kind.External() && (s.Value == "" || s.Matches(v.Name))
	}
	_, has := v.Properties[s.Value]
	if IsMade(v.Key) {
		return has && s.ReadsUserVertices()
	}
	return has || HasSchemaLabel(v.Labels) || v.Kind.External() && len(v.Labels) > 0
}

// ReadsUserVertices reports whether a scan may find vertices that Cypher created and no index has
// under the value. Their names are indexed.
func (s *ScanSpec) ReadsUserVertices() bool {
	return s.Index == IndexUser && s.Value != "" && s.Value != "name"
}

// MayFind reports whether the value of an I, e, C or P row can belong to a vertex that a scan of a
// derived index finds. It is a cheap filter: Finds decides.
func (s *ScanSpec) MayFind(row byte, value []byte) bool {
	switch row {
	case RowMade:
		return bytes.Contains(value, []byte(s.Value))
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
