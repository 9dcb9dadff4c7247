package token

import (
	"bytes"
	"hash/crc32"
	"slices"
	"strings"
	"testing"
	"unicode/utf8"
)

func split(text string) string {
	var s Scanner
	var identifiers []string
	for s.Reset(text); s.Next(); {
		var words []string
		for i := range s.Words() {
			words = append(words, string(s.Word(i)))
		}
		identifiers = append(identifiers, strings.Join(words, "+"))
	}
	return strings.Join(identifiers, " ")
}

func TestScanner(t *testing.T) {
	for text, want := range map[string]string{
		" _ — ":                  "",
		"parseHTTPHeader_v2(x)":  "parse+http+header+v2 x",
		"__init__ MAX_SIZE":      "init max+size",
		"userIDs IPv6 HTTPUser":  "user+ids ipv6 http+user",
		"sha256Sum a.b\xffc":     "sha256+sum a b c",
		"größeÄndern 读取file":     "größe+ändern 读+取+file",
		strings.Repeat("a", 130): strings.Repeat("a", 128) + " aa",
	} {
		if got := split(text); got != want {
			t.Errorf("%q: got %q, want %q", text, got, want)
		}
	}
}

// Words of one group share a stem, and words of different groups do not.
func TestStem(t *testing.T) {
	seen := map[string]bool{}
	for _, group := range []string{
		"retry retries retried retrying", "change changes changed changing", "stop stopped stops",
		"create creates creation created", "configure configuration", "notify notification",
		"write writes writing", "writer writers", "use uses used using", "add added adds", "id ids",
		"class classes", "index indexes indexed", "cancel cancelled canceled", "string strings", "str",
		"state states", "stat stats", "status statuses", "not", "note", "key keys", "embed embedded",
		"apply applies", "app", "recursive recursively", "connect connection", "alias aliases",
	} {
		words := strings.Fields(group)
		want := string(Stem([]byte(words[0])))
		for _, word := range words {
			if got := string(Stem([]byte(word))); got != want || seen[got] {
				t.Errorf("%s has the stem %s; its group has %s", word, got, want)
			}
		}
		seen[want] = true
	}
}

func FuzzCacheIsTransparent(f *testing.F) {
	f.Add("aZ b9 aZ a_b_c_d_e_f_g_h x—y _ " + strings.Repeat("long", 40)) // aZ and b9 collide
	cache := new(Cache)
	resolve := func(ids []uint32, text string) []uint32 {
		var s Scanner
		for s.Reset(text); s.Next(); {
			for i := range s.Words() {
				ids = append(ids, crc32.ChecksumIEEE(s.Word(i)))
			}
		}
		return ids
	}
	f.Fuzz(func(t *testing.T, text string) {
		for range 2 {
			if got, want := cache.Append(nil, text, resolve), resolve(nil, text); !slices.Equal(got, want) {
				t.Fatalf("got %v, want %v", got, want)
			}
		}
	})
}

func FuzzScanner(f *testing.F) {
	f.Add("parseHTTPHeaders Ⱥİ aーー။ed aကking \xff")
	f.Add("a\u1000ing")
	f.Add(strings.Repeat("a_", 127) + "𐐀")
	f.Fuzz(func(t *testing.T, text string) {
		var s Scanner
		for s.Reset(text); s.Next(); {
			var joined []byte
			for i := range s.Words() {
				if stem := s.Stem(i); len(stem) == 0 || len(stem) > len(s.Word(i)) || !utf8.Valid(stem) {
					t.Fatalf("%q has the stem %q", s.Word(i), stem)
				}
				joined = append(joined, s.Word(i)...)
			}
			if !bytes.Equal(joined, s.Identifier()) {
				t.Fatalf("words %q of %q", joined, s.Identifier())
			}
		}
	})
}
