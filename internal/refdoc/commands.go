package main

import (
	"fmt"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
)

// subcommandLine matches an entry of a command list in Cobra's help.
var subcommandLine = regexp.MustCompile(`(?m)^  ([a-z-]+) +[A-Z]`)

func commandsPage() (string, error) {
	var page strings.Builder
	page.WriteString("# Commands\n\nA command also accepts the flags of its parent commands. " +
		"Results go to standard output, everything\nelse to standard error. See also " +
		"[exit codes](errors.md) and the [settings](settings.md) of `codegraphd`.\n")
	for _, program := range []string{"cgctl", "codegraphd"} {
		if err := writeCommand(&page, program); err != nil {
			return "", err
		}
	}
	return page.String(), nil
}

// writeCommand renders the help of a command and of its subcommands.
func writeCommand(page *strings.Builder, command string) error {
	words := strings.Fields(command + " --help")
	help, err := exec.Command(filepath.Join("bin", words[0]), words[1:]...).Output()
	if err != nil {
		return fmt.Errorf("%s --help: %w", command, err)
	}
	description, usage, ok := strings.Cut(string(help), "\n\nUsage:")
	if !ok {
		return fmt.Errorf("%s --help prints no usage", command)
	}
	usage, _, _ = strings.Cut(usage, "\nGlobal Flags:")
	usage, _, _ = strings.Cut(usage, "\nUse \"")
	if words[0] == "codegraphd" && command != words[0] { // the settings page lists these flags
		usage, _, _ = strings.Cut(usage, "\nFlags:")
	}
	if strings.Contains(description, "\n  ") { // preformatted
		description = "```text\n" + description + "\n```"
	}
	fmt.Fprintf(page, "\n## %s\n\n%s\n\n```text\nUsage:%s```\n", command, description, usage)
	for _, m := range subcommandLine.FindAllStringSubmatch(usage, -1) {
		if m[1] == "help" || m[1] == "completion" {
			continue
		}
		if err := writeCommand(page, command+" "+m[1]); err != nil {
			return err
		}
	}
	return nil
}
