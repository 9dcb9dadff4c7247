package main

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
)

// consolePackages returns the npm packages in the console's bundle, if the console is linked.
func consolePackages(packages []linkedPackage) (out []component, err error) {
	for _, p := range packages {
		if !strings.HasSuffix(p.ImportPath, "/gateway/console") {
			continue
		}
		data, err := os.ReadFile(filepath.Join(p.Dir, "dist", "licenses.json"))
		if err != nil {
			return nil, err
		}
		var bundled []struct{ Name, Version, Text string }
		if err := json.Unmarshal(data, &bundled); err != nil {
			return nil, err
		}
		for _, b := range bundled {
			out = append(out, component{"npm " + b.Name, b.Version, []licenceText{{"LICENSE", b.Text}}})
		}
	}
	return out, nil
}
