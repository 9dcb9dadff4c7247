package graph

import (
	"slices"
	"strings"
	"testing"
)

func TestExportNames(t *testing.T) {
	for key, want := range map[string]string{
		"npm @a/b src/`x.d.ts`/NS/K#f().": "@a/b src/x NS K f",
		"npm a `.`/default().":            "a . default",
		"pip shop-lib `shop.core`/K#f().": "shop core K f",
		"cargo shop-lib crate/":           "shop_lib",
		"cargo shop-lib money/f().":       "shop_lib money f",
		"gomod a.b/c `a.b/c/d`/F().":      "a.b/c a.b/c/d F",
	} {
		s, err := ParseSymbol(key)
		if err != nil {
			t.Fatal(err)
		}
		name, _ := ExportNameOf(s)
		if got := strings.Join(name.Path, " "); got != want {
			t.Errorf("%s: got %q, want %q", key, got, want)
		}
		if back, ok := ParseExportKey(name.Key()); !ok || !slices.Equal(back.Path, name.Path) {
			t.Errorf("%s: %s parses as %v", key, name.Key(), back)
		}
		scan := ScanSpec{Index: IndexExternal}
		if scan.Finds(&Vertex{Kind: ExternalSymbol, Key: name.Key()}) ||
			!scan.Finds(&Vertex{Kind: ExternalSymbol, Key: key}) {
			t.Errorf("%s: a scan must find the symbol, and not its export name", key)
		}
	}
}
