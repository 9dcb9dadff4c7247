package access

import (
	"cmp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"
)

// Role is what a grant allows. Values are stored.
type Role string

// The roles. Each includes the one before it.
const (
	Reader Role = "reader"
	Writer Role = "writer"
	Admin  Role = "admin"
)

// Monitor allows diagnostics and listings for the whole cluster, and no access to the graph. Admin
// includes it.
const Monitor Role = "monitor"

// Anonymous is the user of callers without credentials.
const Anonymous = "anonymous"

const maxName = 256

// Grant gives a user a role on the repositories that match a pattern.
type Grant struct {
	User  string `json:"user"`
	Role  Role   `json:"role"`
	Repos string `json:"repos,omitempty"` // empty for Admin and Monitor
}

func (g Grant) compare(o Grant) int {
	return cmp.Or(cmp.Compare(g.User, o.User), cmp.Compare(g.Role, o.Role),
		cmp.Compare(g.Repos, o.Repos))
}

func (g Grant) validate() error {
	clusterWide := g.Role == Admin || g.Role == Monitor
	switch {
	case g.Role != Reader && g.Role != Writer && !clusterWide:
		return invalid("unknown role %.40q", g.Role).WithRemedy("use reader, writer, monitor or admin")
	case clusterWide && g.Repos != "":
		return invalid("the %s role covers the whole cluster and takes no repository pattern", g.Role)
	case clusterWide:
		return checkName("user name", g.User)
	case g.Repos == "":
		return invalid("the %s role needs a repository pattern", g.Role).
			WithRemedy("give a name, a pattern such as 'team/*', or '*' for all")
	}
	return cmp.Or(checkName("user name", g.User), checkName("repository pattern", g.Repos))
}

func checkName(what, name string) error {
	unprintable := func(r rune) bool { return !unicode.IsPrint(r) }
	if name == "" || len(name) > maxName || !utf8.ValidString(name) ||
		strings.ContainsFunc(name, unprintable) {
		return invalid("the %s %.60q must be 1 to %d bytes of printable text", what, name, maxName)
	}
	return nil
}

// Match reports whether a name matches a pattern, in which * stands for any text, slashes included.
func Match(pattern, name string) bool {
	prefix, pattern, wild := strings.Cut(pattern, "*")
	name, ok := strings.CutPrefix(name, prefix)
	if !ok || !wild {
		return ok && name == ""
	}
	for {
		part, rest, more := strings.Cut(pattern, "*")
		if !more {
			return strings.HasSuffix(name, part)
		}
		if _, name, ok = strings.Cut(name, part); !ok {
			return false
		}
		pattern = rest
	}
}

// HasRole reports whether one of the grants has exactly this role.
func HasRole(grants []Grant, role Role) bool {
	return slices.ContainsFunc(grants, func(g Grant) bool { return g.Role == role })
}
