package graph

// LanguageSet is a set of families of languages. The languages of a family call each other.
type LanguageSet uint32

// The families. Their values are stored and sent on the wire.
const (
	FamilyOther LanguageSet = 1 << iota
	FamilyGo
	FamilyPython
	FamilyJavaScript
	FamilyJVM
	FamilyC
	FamilyRust
	FamilyPHP
	FamilyRuby

	// AllFamilies also has the families that a later release may add.
	AllFamilies = ^LanguageSet(0)
)

var families = map[string]LanguageSet{"": AllFamilies, "go": FamilyGo, "python": FamilyPython,
	"javascript": FamilyJavaScript, "typescript": FamilyJavaScript, "tsx": FamilyJavaScript,
	"java": FamilyJVM, "kotlin": FamilyJVM, "scala": FamilyJVM, "c": FamilyC, "cpp": FamilyC,
	"swift": FamilyC, "rust": FamilyRust, "php": FamilyPHP, "ruby": FamilyRuby}

// FamilyOf returns the family of a language; without a language, all of them.
func FamilyOf(language string) LanguageSet {
	if f, ok := families[language]; ok {
		return f
	}
	return FamilyOther
}
