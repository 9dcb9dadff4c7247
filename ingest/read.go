package ingest

import (
	"bytes"
	"io"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"syscall"

	"github.com/codegraphdb/codegraph/ingest/lang"
)

// sniffed is how many bytes of a file tell what it is.
const sniffed = 8000

// open opens a file of the tree and returns its size, or says why it cannot be read (N1). A pipe
// that took the file's place since somebody looked does not hold the run up.
func (p *Project) open(rel string) (f *os.File, size int64, skip string) {
	f, err := p.root.OpenFile(filepath.FromSlash(rel), os.O_RDONLY|syscall.O_NONBLOCK, 0)
	if err != nil {
		return nil, 0, SkipUnreadable
	}
	info, err := f.Stat()
	switch {
	case err != nil:
		skip = SkipUnreadable
	case !info.Mode().IsRegular():
		skip = SkipSpecial
	default:
		return f, info.Size(), ""
	}
	f.Close()
	return nil, 0, skip
}

// readBytes returns the contents of a file of the tree, or why there are none.
func (p *Project) readBytes(rel string) (data []byte, skip string) {
	if text, ok := p.replaced[rel]; ok {
		return slices.Clone(text), ""
	}
	f, size, skip := p.open(rel)
	if skip != "" {
		return nil, skip
	}
	defer f.Close()
	return readAtMost(f, p.maxBytes, size)
}

// read returns the text of a file of the tree, or why there is none.
func (p *Project) read(rel string) (data []byte, skip string) {
	data, skip = p.readBytes(rel)
	if skip == "" {
		data, skip = decode(data)
	}
	switch {
	case skip != "":
		return nil, skip
	case strings.EqualFold(path.Ext(rel), ".ipynb"):
		return notebookCode(bytes.TrimPrefix(data, byteOrderMark))
	case isMinified(rel, data):
		return nil, SkipMinified
	}
	return data, ""
}

var byteOrderMark = []byte("\ufeff")

// sniff says by its first bytes why a file that no language reads is no text, "" if it is one.
func (p *Project) sniff(rel string) (skip string) {
	f, _, skip := p.open(rel)
	if skip != "" {
		return skip
	}
	defer f.Close()
	head, skip := readAtMost(io.LimitReader(f, sniffed), sniffed, sniffed)
	if skip != "" {
		return skip
	}
	return noText(head)
}

// readAtMost reads a file that should have size bytes, and says why if it is larger than allowed.
func readAtMost(f io.Reader, most, size int64) (data []byte, skip string) {
	// with less room at the end the buffer would grow to twice the size, only to find nothing more
	buf := bytes.NewBuffer(make([]byte, 0, min(size, most)+bytes.MinRead))
	n, err := io.Copy(buf, io.LimitReader(f, most+1))
	switch {
	case err != nil:
		return nil, SkipUnreadable
	case n > most:
		return nil, SkipTooLarge
	}
	return buf.Bytes(), ""
}

// noText says why data is no text, "" if it may be one. A zero makes it binary, as for git.
func noText(data []byte) string {
	switch {
	case bytes.HasPrefix(data, []byte("\xff\xfe")), bytes.HasPrefix(data, []byte("\xfe\xff")):
		return SkipUTF16
	case bytes.IndexByte(data, 0) >= 0:
		return SkipBinary
	case bytes.HasPrefix(data, []byte("version https://git-lfs.github.com/spec/")):
		return SkipPointer
	}
	return ""
}

// isMinified tells whether a script was squeezed by a program: nearly all of it stands in lines
// that no person writes, with calls close together, other than in tables and embedded data.
func isMinified(rel string, data []byte) bool {
	const long, least = 1000, 4096
	if lang.Of(rel) != "javascript" || len(data) < least {
		return false
	}
	squeezed, calls := 0, 0
	for line := range bytes.Lines(data) {
		if len(line) >= long {
			squeezed += len(line)
			calls += bytes.Count(line, []byte("("))
		}
	}
	return squeezed > len(data)/10*9 && calls > squeezed/100
}

// readDir lists a directory of the tree in the order of the names.
func (p *Project) readDir(rel string) ([]fs.DirEntry, error) {
	d, err := p.root.Open(filepath.FromSlash(rel))
	if err != nil {
		return nil, err
	}
	defer d.Close()
	entries, err := d.ReadDir(-1)
	slices.SortFunc(entries, func(a, b fs.DirEntry) int { return strings.Compare(a.Name(), b.Name()) })
	return entries, err
}
