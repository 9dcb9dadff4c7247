package ingest

import (
	"encoding/xml"
	"io"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/codegraphdb/codegraph/graph"
	"github.com/codegraphdb/codegraph/ingest/lang"
)

// mavenPOM is what is read of a pom.xml.
type mavenPOM struct {
	mavenID
	Parent       mavenID   `xml:"parent"`
	Dependencies []mavenID `xml:"dependencies>dependency"`
	Properties   struct {
		All []mavenProperty `xml:",any"`
	} `xml:"properties"`
}

type mavenID struct {
	Group    string `xml:"groupId"`
	Artifact string `xml:"artifactId"`
}

type mavenProperty struct {
	XMLName xml.Name
	Value   string `xml:",chardata"`
}

// mavenPackage enters the artefact of a pom.xml.
func (p *Project) mavenPackage(file string) {
	data, ok := p.readManifest(file)
	if !ok {
		return
	}
	var pom mavenPOM
	d := xml.NewDecoder(strings.NewReader(string(data)))
	d.Strict = false
	d.CharsetReader = func(_ string, in io.Reader) (io.Reader, error) { return in, nil }
	if !p.parsed(file, d.Decode(&pom)) {
		return
	}
	if pom.Group == "" {
		pom.Group = pom.Parent.Group
	}
	id := pom.expand(pom.mavenID)
	if id.Group == "" || id.Artifact == "" {
		return
	}
	u := lang.Unit{Manager: graph.ManagerMaven, Dir: dirOf(file), Name: id.Group + "/" + id.Artifact}
	for _, dep := range pom.Dependencies {
		if dep = pom.expand(dep); dep.Group != "" && dep.Artifact != "" {
			u.Requires = append(u.Requires, dep.Group+"/"+dep.Artifact)
		}
	}
	slices.Sort(u.Requires)
	p.addUnit(u, file)
}

var mavenReference = regexp.MustCompile(`\$\{([^{}]*)\}`)

// expand puts in the properties that the file itself gives; what needs more is no name.
func (pom *mavenPOM) expand(id mavenID) mavenID {
	known := map[string]string{"project.groupId": pom.Group, "groupId": pom.Group,
		"pom.groupId": pom.Group, "project.artifactId": pom.Artifact, "artifactId": pom.Artifact,
		"project.parent.groupId": pom.Parent.Group, "parent.groupId": pom.Parent.Group,
		"project.parent.artifactId": pom.Parent.Artifact}
	for _, x := range pom.Properties.All {
		known[x.XMLName.Local] = strings.TrimSpace(x.Value)
	}
	text := func(s string) string {
		s = mavenReference.ReplaceAllStringFunc(strings.TrimSpace(s), func(ref string) string {
			return known[ref[2:len(ref)-1]]
		})
		if strings.ContainsAny(s, "${} \t\n/") {
			return ""
		}
		return s
	}
	return mavenID{text(id.Group), text(id.Artifact)}
}

var (
	gradleGroup = regexp.MustCompile(`(?m)^\s*(?:project\.)?group\s*=?\s*\(?\s*['"]([\w.-]+)['"]`)
	groupLine   = regexp.MustCompile(`(?m)^\s*group\s*=\s*([\w.-]+)\s*$`)
	gradleName  = regexp.MustCompile(`(?m)^\s*rootProject\.name\s*=\s*['"]([\w.-]+)['"]`)
	gradleNeeds = regexp.MustCompile(`['"]([\w.-]+):([\w.-]+)(?::[^'"\s]*)?['"]`)
)

// gradlePackages enters a package for each build file whose group can be read without running
// anything: it says so itself, or a build file or gradle.properties above it does.
func (p *Project) gradlePackages() {
	groups, names, builds := map[string]string{}, map[string]string{}, map[string]string{}
	for _, f := range p.Files {
		if f.Skip != "" && f.Skip != SkipLanguage {
			continue
		}
		dir := dirOf(f.Path)
		switch path.Base(f.Path) {
		case "build.gradle", "build.gradle.kts":
			builds[dir] = f.Path
			p.match(f.Path, gradleGroup, groups)
		case "gradle.properties":
			if groups[dir] == "" {
				p.match(f.Path, groupLine, groups)
			}
		case "settings.gradle", "settings.gradle.kts":
			p.match(f.Path, gradleName, names)
		}
	}
	for _, f := range p.Files {
		if dir := dirOf(f.Path); builds[dir] == f.Path && !p.hasUnit(graph.ManagerMaven, dir) {
			p.gradlePackage(f.Path, nearest(groups, dir), names[dir])
		}
	}
}

// match notes the first thing that an expression finds in a file, under the file's directory.
func (p *Project) match(file string, expr *regexp.Regexp, into map[string]string) {
	data, skip := p.read(file)
	if m := expr.FindSubmatch(data); skip == "" && m != nil {
		into[dirOf(file)] = string(m[1])
	}
}

// nearest returns what a directory or the closest one above it has.
func nearest(of map[string]string, dir string) string {
	for ; of[dir] == "" && dir != ""; dir = dirOf(dir) {
	}
	return of[dir]
}

func (p *Project) gradlePackage(file, group, name string) {
	dir := dirOf(file)
	if name == "" {
		name = path.Base(dir)
	}
	if group == "" || name == "." {
		return
	}
	u := lang.Unit{Manager: graph.ManagerMaven, Dir: dir, Name: group + "/" + name}
	data, _ := p.read(file)
	for _, m := range gradleNeeds.FindAllSubmatch(data, -1) {
		u.Requires = append(u.Requires, string(m[1])+"/"+string(m[2]))
	}
	slices.Sort(u.Requires)
	u.Requires = slices.Compact(u.Requires)
	p.addUnit(u, file)
}

func (p *Project) hasUnit(manager, dir string) bool {
	return slices.ContainsFunc(p.units, func(u lang.Unit) bool {
		return u.Manager == manager && u.Dir == dir
	})
}
