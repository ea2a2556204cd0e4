// Package term holds the code that all commands share: flags, help, output as text and JSON, file access, exit codes
// and progress displays. It strips control characters from untrusted text.
package term

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"unicode"
	"unicode/utf16"

	ucli "github.com/urfave/cli/v2"

	"truceline/cli/internal/outfile"
	"truceline/internal/durable"
	"truceline/internal/exit"
	"truceline/internal/plain"
	"truceline/sensorio/textio"
)

// PrintJSON prints v to standard output as one indented JSON value.
func PrintJSON(c *ucli.Context, v any) error {
	b, err := json.MarshalIndent(v, "", "  ")
	if err != nil {
		return fmt.Errorf("write the answer as JSON: %w", err)
	}
	_, err = fmt.Fprintf(c.App.Writer, "%s\n", Escaped(b))
	return err
}

// Escaped returns the JSON b with all non-printable characters escaped. JSON requires that only below U+0020, but
// others too can move a terminal's cursor or reverse the text direction.
func Escaped(b []byte) string {
	var out strings.Builder
	for _, r := range string(b) {
		if r == '\n' || unicode.IsPrint(r) {
			out.WriteRune(r)
			continue
		}
		for _, u := range utf16.Encode([]rune{r}) {
			fmt.Fprintf(&out, "\\u%04x", u)
		}
	}
	return out.String()
}

// Printf prints to standard output, which holds the command's result.
func Printf(c *ucli.Context, format string, args ...any) {
	fmt.Fprintf(c.App.Writer, format, args...)
}

// Note prints to standard error, which holds advice and warnings.
func Note(c *ucli.Context, format string, args ...any) {
	fmt.Fprintf(c.App.ErrWriter, format, args...)
}

// Printable returns untrusted text as one line without control characters, so that it cannot move the terminal's cursor
// or imitate this program's output.
func Printable(s string) string { return plain.Text(s) }

// PrintableLines is like Printable, but keeps line breaks. It indents the later lines, so that none looks like a
// separate message.
func PrintableLines(s string) string {
	lines := strings.Split(strings.TrimRight(s, "\n"), "\n")
	for i := range lines {
		if lines[i] = Printable(lines[i]); i > 0 {
			lines[i] = "  " + strings.TrimLeft(lines[i], " ")
		}
	}
	return strings.Join(lines, "\n")
}

// Indent prefixes every line of `block` with `by`.
func Indent(by, block string) string { return by + strings.ReplaceAll(block, "\n", "\n"+by) }

// ReadFile reads a file of at most limit bytes. Its errors have exit code 2.
func ReadFile(path string, limit int) ([]byte, error) {
	b, err := durable.ReadFile(path, limit)
	if err != nil {
		return nil, exit.BadInput(err)
	}
	return b, nil
}

// ReadText is like ReadFile for a text that a person has saved, and returns it as UTF-8. Only XML can name a code page.
func ReadText(path string, limit int) ([]byte, error) {
	b, err := ReadFile(path, limit)
	if err != nil {
		return nil, err
	}
	if bytes.HasPrefix(b, []byte("PK\x03\x04")) {
		return nil, exit.BadInput(fmt.Errorf("%s is an archive, such as KMZ or a workbook: unpack it, or save it as text", path))
	}
	if b, err = textio.FromDeclared(b); err == nil {
		b, err = textio.Decode(b, "")
	}
	if err != nil {
		return nil, exit.BadInput(fmt.Errorf("%s: %w", path, err))
	}
	return b, nil
}

// WriteNew creates a file, and never overwrites one. If the file exists with the same content, it succeeds.
func WriteNew(c *ucli.Context, path string, b []byte, perm fs.FileMode) error {
	err := outfile.Create(c.Context, path, b, perm)
	if !errors.Is(err, durable.ErrExists) {
		return exit.BadInput(err)
	}
	if old, err := outfile.Read(path, len(b)); err == nil && string(old) == string(b) {
		return nil
	}
	return exit.Usagef("%s exists with different content: move it away, or choose another name", path)
}

// MakeDir creates a folder and its parents. Its errors have exit code 2.
func MakeDir(dir string, perm fs.FileMode) error {
	if err := os.MkdirAll(dir, perm); err != nil {
		return exit.BadInput(fmt.Errorf("make the folder %s: %w", dir, err))
	}
	return nil
}

// Beside resolves the relative path `name` against dir. If `name` is empty or absolute, it is returned unchanged.
func Beside(dir, name string) string {
	if name == "" || filepath.IsAbs(name) {
		return name
	}
	return filepath.Join(dir, name)
}

// Columns writes rows as aligned columns, two spaces apart.
func Columns(w io.Writer, rows [][]string) { Table{Rows: rows}.Print(w) }

// Print writes the table, and clips no line.
func (t Table) Print(w io.Writer) {
	for _, l := range t.Lines(0) {
		fmt.Fprintln(w, l)
	}
}
