package graph

import (
	"path"
	"slices"
	"strings"
)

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

// guestExtensions are those of languages that ingest may not read, by the family that they call.
var guestExtensions = map[LanguageSet][]string{
	FamilyGo:         {".s"},
	FamilyPython:     strings.Fields(".pyx .pxd .qmd .rmd"),
	FamilyJavaScript: strings.Fields(".astro .coffee .mdx .res .cljs"),
	FamilyJVM:        strings.Fields(".kt .kts .scala .groovy .clj .jsp"),
	FamilyC: strings.Fields(".m .mm .swift .cu .cuh .cl .asm .s .zig .nim .d .f .f90 .f95 " +
		".pyx .pxd"),
	FamilyRuby: {".erb"},
}

// FamiliesCalledBy returns the families that a file in an unsupported language may call.
func FamiliesCalledBy(file string) (set LanguageSet) {
	for family, extensions := range guestExtensions {
		if slices.Contains(extensions, strings.ToLower(path.Ext(file))) {
			set |= family
		}
	}
	return set
}
