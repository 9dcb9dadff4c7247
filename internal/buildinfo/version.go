package buildinfo

import "runtime/debug"

// unknown is the version of a build without version information.
const unknown = "dev"

// Version returns linked, the version set with -ldflags, unless that is "dev". It falls back to the
// module version, which the go command records for `go install` and for builds in a git checkout.
func Version(linked string) string {
	info, ok := debug.ReadBuildInfo()
	if linked != unknown || !ok || info.Main.Version == "" || info.Main.Version == "(devel)" {
		return linked
	}
	return info.Main.Version
}
