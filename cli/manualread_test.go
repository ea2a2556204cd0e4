package cli_test

import (
	"io/fs"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"truceline/cli"
)

// printed is a command line of the manual.
type printed struct {
	line    int    // its line in the page
	program string // truceline, truceline-node, truceline-verify, or "sh" for the standard tools
	args    string // the rest, up to a pipe or redirection; for "sh", the whole line
	inline  bool   // it stands in running text or a table, and not in a code block
}

var (
	fenced = regexp.MustCompile("(?ms)^```.*?^```")
	// codeText matches a line of a code block with its continuation lines, or inline code.
	codeText    = regexp.MustCompile("(?m)^ {4,}((?:.*\\\\\n)*.*)|`([^`]+)`")
	lineBreak   = regexp.MustCompile(` *\\?\n *`)
	programCall = regexp.MustCompile(
		`(?:^|&& |\| )(?:sudo |[A-Z_]+=\S+ |go run \./cli/|\./)*(truceline(?:-node|-verify)?) ([^|&>]+)`)
	// toolCall matches the standard tools that need neither a network nor root, and the shell variables that call them.
	toolCall = regexp.MustCompile(`^(?:(?:tar|mkdir|printf|openssl|\(umask|\$[a-z]+) |[a-z]+=['"])`)
)

// tutorials are the pages that .ci/tutorial runs in a real shell.
var tutorials = []string{"docs/operators/first-accord.md", "docs/operators/pilot.md"}

// manualPages returns the paths of the manual's pages in the repository.
func manualPages(t *testing.T) []string {
	pages := []string{"README.md", "CONTRIBUTING.md", "SECURITY.md"}
	if err := fs.WalkDir(os.DirFS(".."), "docs", func(path string, _ fs.DirEntry, err error) error {
		if strings.HasSuffix(path, ".md") && !slices.Contains(tutorials, path) {
			pages = append(pages, path)
		}
		return err
	}); err != nil {
		t.Fatal(err)
	}
	return pages
}

// commandsOf returns the command lines of a page in Markdown. Inline code may omit the word truceline.
func commandsOf(page string) (commands []printed) {
	page = fenced.ReplaceAllStringFunc(page, func(block string) string {
		return strings.ReplaceAll(strings.ReplaceAll(block, "```", ""), "\n", "\n    ")
	})
	app := cli.App()
	for _, at := range codeText.FindAllStringSubmatchIndex(page, -1) {
		c := printed{line: 1 + strings.Count(page[:at[0]], "\n"), inline: at[2] < 0}
		text := lineBreak.ReplaceAllString(strings.Trim(page[at[0]:at[1]], "` "), " ")
		text, _, _ = strings.Cut(text, " #")
		first, rest, _ := strings.Cut(text, " ")
		if c.inline && rest != "" && app.Command(first) != nil {
			text = "truceline " + text
		}
		if toolCall.MatchString(text) {
			c.program, c.args = "sh", strings.TrimSpace(text)
			commands = append(commands, c)
		}
		for _, call := range programCall.FindAllStringSubmatch(text, -1) {
			if c.program, c.args = call[1], strings.TrimSpace(call[2]); !strings.HasPrefix(c.args, "…") {
				commands = append(commands, c)
			}
		}
	}
	return commands
}

// Would catch a way of printing a command that hides it from TestManual.
func TestCommandsOfAPage(t *testing.T) {
	const page = "Run `truceline why\n--at 1`, or `node status`, but not `node`.\n" +
		"\n    go build && ./truceline demo   # a comment\n" +
		"    sudo truceline-node run \\\n      --dir D\n" +
		"    tar -xf a.tar\n" +
		"```sh\ncat a | truceline-verify version >b\n```\n"
	want := []printed{
		{1, "truceline", "why --at 1", true},
		{2, "truceline", "node status", true},
		{4, "truceline", "demo", false},
		{5, "truceline-node", "run --dir D", false},
		{7, "sh", "tar -xf a.tar", false},
		{9, "truceline-verify", "version", false},
	}
	if got := commandsOf(page); !slices.Equal(got, want) {
		t.Errorf("got  %v\nwant %v", got, want)
	}
}
