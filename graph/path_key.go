package graph

import "strconv"

// PathKey returns the key of the file or directory whose path has the given parts.
func PathKey(repo RepoID, parts []string) string {
	s := Symbol{Manager: ManagerRepo, Package: strconv.FormatUint(uint64(repo), 10)}
	for _, p := range parts {
		s.Descriptors = append(s.Descriptors, Descriptor{Kind: NamespaceDesc, Name: p})
	}
	return s.String()
}
