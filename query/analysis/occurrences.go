package analysis

import "strings"

// This file has what the scopeRules of all languages share.

const (
	unknownReceiver = "a member of the same name on a value of unknown type"
	namedInString   = "a string with this name"
)

func relatedIf(condition bool) verdict {
	if condition {
		return related
	}
	return unrelated
}

func (x *fileScan) prepare() {
	s := x.subject
	for i, t := range x.tokens {
		if t.text != s.Name || x.selected(i) {
			continue
		}
		c := x.claims[[2]uint32{t.line, t.column}]
		switch h := x.holderOf(i); {
		case c.definition:
			x.bound = true
		case x.importBinding(i):
			x.bound = x.bound || x.usedBare()
		case x.clause(i) == "import":
			x.bound = x.bound || x.at(i+1) != "as" && x.specifier(i) == related
		case !c.ours && !c.other && x.declares(i) && (h != x.file.node || x.open[i] >= 0):
			x.shadowed[h] = true
		}
	}
}

// usedBare reports whether the graph resolves the unqualified name to the symbol.
func (x *fileScan) usedBare() bool {
	for i, t := range x.tokens {
		if t.text == x.subject.Name && !x.selected(i) && x.claims[[2]uint32{t.line, t.column}].ours {
			return true
		}
	}
	return false
}

// declaresLocal reports whether a definition declares a name inside.
func (x *fileScan) declaresLocal(holder node, name string) bool {
	for i, t := range x.tokens {
		if t.text == name && !x.selected(i) && x.holderOf(i) == holder && x.declares(i) {
			return true
		}
	}
	return false
}

func (x *fileScan) declares(i int) bool { return x.rules.scopes.declaresAt(x, i) }

// closing returns the token that closes a bracket.
func (x *fileScan) closing(open int) int {
	i := open + 1
	for open >= 0 && i < len(x.tokens) && x.open[i] >= open {
		i++
	}
	return i
}

func (x *fileScan) inHomePackage() bool {
	s := x.subject
	return x.Graph == s.graph && x.file.pkg == x.fileOf(s.Vertex).pkg
}

// namesakes returns the other symbols of the repository with the same name.
func (f *finder) namesakes() []node {
	if f.sameName == nil {
		f.sameName = []node{}
		for _, n := range f.order {
			if v := f.vertex[n]; v.Name == f.subject.Name && !f.ours[n] && symbolKinds.Has(v.Kind) {
				f.sameName = append(f.sameName, n)
			}
		}
	}
	return f.sameName
}

// isQuotedName reports whether a string is exactly the subject's name.
func (x *fileScan) isQuotedName(i int) bool {
	return strings.Trim(x.at(i), "\"'`") == x.subject.Name
}
