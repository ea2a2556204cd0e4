package term

import (
	"io"
	"regexp"
	"strings"
	"unicode/utf8"

	ucli "github.com/urfave/cli/v2"
)

const helpWidth = 80

// Wrap all help at helpWidth. urfave/cli has one global help printer, so it is set once.
func init() {
	ucli.HelpPrinter = func(w io.Writer, template string, data any) {
		var b strings.Builder
		ucli.HelpPrinterCustom(&b, template, data, nil)
		_, _ = io.WriteString(w, foldHelp(b.String()))
	}
}

var (
	helpSection = regexp.MustCompile(`(?m)^[A-Z][A-Z ]*:\n(?:(?: .*)?\n)*`)
	helpRow     = regexp.MustCompile(`^   (\S.*?)(?:  +(.*?))?(?: ?(\(default: "[^"]*"\)))?$`)
)

// foldHelp wraps urfave/cli's help text to helpWidth columns.
func foldHelp(help string) string {
	return helpSection.ReplaceAllStringFunc(strings.ReplaceAll(help, " (default: false)", ""), func(section string) string {
		title, body, _ := strings.Cut(section, "\n")
		text := strings.TrimRight(body, "\n")
		lines := strings.Split(text, "\n")
		switch {
		case !strings.ContainsFunc(text, func(r rune) bool { return r != ' ' }) || fitsHelp(lines):
			return section
		case title == "COMMANDS:":
			lines = foldCommands(lines)
		case strings.HasSuffix(title, "OPTIONS:"):
			lines = foldOptions(lines)
		default:
			lines = foldProse(lines)
		}
		return title + "\n" + strings.Join(lines, "\n") + body[len(text):]
	})
}

func fitsHelp(lines []string) bool {
	for _, l := range lines {
		if utf8.RuneCountInString(l) > helpWidth {
			return false
		}
	}
	return true
}

// indented wraps text. It puts the prefix `first` before the first line, and indents the other lines to match.
func indented(first, text string) []string {
	lines := Folded(text, helpWidth-len(first))
	for i := range lines {
		lines[i], first = first+lines[i], strings.Repeat(" ", len(first))
	}
	return lines
}

func foldCommands(lines []string) (out []string) {
	for _, l := range lines {
		if at := helpRow.FindStringSubmatchIndex(l); at != nil && at[4] >= 0 {
			out = append(out, indented(l[:at[4]], l[at[4]:])...)
		} else {
			out = append(out, l)
		}
	}
	return out
}

// foldOptions puts each flag's description on the lines below it. The default value stays on the flag's line, where
// scripts read it.
func foldOptions(lines []string) (out []string) {
	for _, l := range lines {
		m := helpRow.FindStringSubmatch(l)
		if m == nil {
			out = append(out, l)
			continue
		}
		out = append(append(out, strings.TrimRight("   "+m[1]+"  "+m[3], " ")), indented("        ", m[2])...)
	}
	return out
}

// foldProse wraps paragraphs. It does not join more deeply indented lines, which are tables or commands.
func foldProse(lines []string) (out []string) {
	paragraph := ""
	for _, l := range append(lines, "") {
		if text := strings.TrimSpace(l); text != "" && !strings.HasPrefix(l, "    ") {
			paragraph += " " + text
			continue
		}
		out, paragraph = append(out, indented("   ", paragraph)...), ""
		if fitsHelp([]string{l}) {
			out = append(out, strings.TrimRight(l, " "))
		} else {
			out = append(out, indented(l[:len(l)-len(strings.TrimLeft(l, " "))], l)...)
		}
	}
	return out[:len(out)-1]
}
