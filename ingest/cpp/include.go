package cpp

import (
	"path"
	"strings"
)

// systemHeaders are the names without a directory that <...> takes from the system, also where the
// tree has a file of that name.
const systemHeaders = ` assert.h complex.h ctype.h errno.h fenv.h float.h inttypes.h iso646.h
 limits.h locale.h math.h setjmp.h signal.h stdalign.h stdarg.h stdatomic.h stdbool.h stddef.h
 stdint.h stdio.h stdlib.h stdnoreturn.h string.h strings.h tgmath.h threads.h time.h uchar.h
 wchar.h wctype.h unistd.h fcntl.h pthread.h dirent.h dlfcn.h poll.h sched.h semaphore.h
 termios.h getopt.h glob.h grp.h pwd.h regex.h syslog.h utime.h netdb.h `

// searcher finds the files that #include names.
type searcher struct {
	byPath map[string]*file
	byName map[string][]*file // by the last part of the path, in the order of their paths
	dirs   []string           // that compile commands name
}

func newSearcher(files []*file, dirs []string) searcher {
	s := searcher{map[string]*file{}, map[string][]*file{}, dirs}
	for _, f := range files {
		s.byPath[f.path] = f
		base := path.Base(f.path)
		s.byName[base] = append(s.byName[base], f)
	}
	return s
}

// find returns the file that an #include of a file names, nil if it is not in the tree.
func (s *searcher) find(from *file, x *include) *file {
	name := path.Clean(x.Path)
	if !x.System {
		if f := s.byPath[path.Join(path.Dir(from.path), name)]; f != nil {
			return f
		}
	}
	for _, dir := range s.dirs {
		if f := s.byPath[path.Join(dir, name)]; f != nil {
			return f
		}
	}
	if x.System && (path.Ext(name) == "" && !strings.Contains(name, "/") ||
		strings.Contains(systemHeaders, " "+name+" ")) {
		return nil
	}
	name = strings.TrimLeft(name, "./")
	var best *file
	most := -1
	for _, f := range s.byName[path.Base(name)] {
		if f == from || f.path != name && !strings.HasSuffix(f.path, "/"+name) {
			continue
		}
		if n := s.fits(from, f, name); n > most {
			best, most = f, n
		}
	}
	return best
}

// fits says how likely the directory that f would be found in is searched for a file.
func (s *searcher) fits(from, f *file, name string) int {
	dir := strings.TrimSuffix(strings.TrimSuffix(f.path, name), "/")
	n := 4 * near(from.path, f.path)
	switch path.Base(dir) {
	case "include", "inc":
		n += 3
	case "src", "lib", ".":
		n += 2
	}
	n *= 2
	for part := range strings.SplitSeq(dir, "/") {
		switch part {
		case "x86", "x86_64", "amd64", "linux", "posix", "unix": // the reference platform's
			return n + 1
		}
	}
	return n
}

// near returns how many directories two paths have in common, from the root on.
func near(a, b string) int {
	n := 0
	for i := 0; i < len(a) && i < len(b) && a[i] == b[i]; i++ {
		if a[i] == '/' {
			n++
		}
	}
	return n
}

// visible are the files that one of them sees: itself and what it includes.
type visible struct {
	at       []int32 // by place of the file: where it is in all, if it is there
	all      []*file // in the order in which they are met
	followed int     // how many of them have been looked into
	taken    int     // how many the reference platform includes
}

// look gathers what a file sees. One that is no header and yet included is a part of its includer.
func (v *visible) look(f *file, files int) {
	v.begin(f, files)
	v.follow(false)
	v.taken, v.followed = len(v.all), 0
	if !f.header {
		v.add(f.includer)
	}
	v.follow(true)
}

// begin makes a file see only itself.
func (v *visible) begin(f *file, files int) {
	if len(v.at) < files {
		v.at = make([]int32, files)
	}
	v.all, v.followed = v.all[:0], 0
	v.add(f)
}

func (v *visible) add(f *file) {
	if f != nil && !v.sees(f) {
		v.at[f.place] = int32(len(v.all))
		v.all = append(v.all, f)
	}
}

// follow adds what the files include on the reference platform, or on any.
func (v *visible) follow(anywhere bool) {
	for ; v.followed < len(v.all); v.followed++ {
		includes := v.all[v.followed].includes
		for i := range includes {
			if anywhere || !includes[i].Off {
				v.add(includes[i].file)
			}
		}
	}
}

func (v *visible) sees(f *file) bool {
	at := int(v.at[f.place])
	return at < len(v.all) && v.all[at] == f
}

// takes tells whether a file that is seen is included on the reference platform.
func (v *visible) takes(f *file) bool { return int(v.at[f.place]) < v.taken }
