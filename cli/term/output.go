// Package term holds what all commands share: flags, help, output as text and JSON, file access, exit codes and
// progress displays. It strips control characters from outside text.
package term

import (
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

	"truceline/internal/durable"
	"truceline/internal/outfile"
	"truceline/internal/plain"
)

// PrintJSON is an answer for machines: one indented value.
func PrintJSON(c *ucli.Context, v any) error {
	b, err := json.MarshalIndent(v, "", "  ")
	if err != nil {
		return fmt.Errorf("write the answer as JSON: %w", err)
	}
	_, err = fmt.Fprintf(c.App.Writer, "%s\n", Escaped(b))
	return err
}

// Escaped is the same JSON value without what could move a terminal's cursor or turn its text around: JSON itself
// demands that of the lower control characters only.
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

// Printf writes to the command's answer.
func Printf(c *ucli.Context, format string, args ...any) {
	fmt.Fprintf(c.App.Writer, format, args...)
}

// Note is for people beside the answer.
func Note(c *ucli.Context, format string, args ...any) {
	fmt.Fprintf(c.App.ErrWriter, format, args...)
}

// Printable is one line of text from outside, without what could move a terminal's cursor or pose as our own output.
func Printable(s string) string { return plain.Text(s) }

// PrintableLines keeps line breaks, indented so that no line can pose as another message.
func PrintableLines(s string) string {
	lines := strings.Split(strings.TrimRight(s, "\n"), "\n")
	for i := range lines {
		if lines[i] = Printable(lines[i]); i > 0 {
			lines[i] = "  " + strings.TrimLeft(lines[i], " ")
		}
	}
	return strings.Join(lines, "\n")
}

// Indent sets every line of a block apart.
func Indent(by, block string) string { return by + strings.ReplaceAll(block, "\n", "\n"+by) }

// ReadFile reads a bounded file; what cannot be read is the caller's to repair, so it exits with 2.
func ReadFile(path string, limit int) ([]byte, error) {
	b, err := durable.ReadFile(path, limit)
	if err != nil {
		return nil, BadInput(err)
	}
	return b, nil
}

// WriteNew writes a document that must not change under its readers: the same bytes again are fine, others are refused.
func WriteNew(c *ucli.Context, path string, b []byte, perm fs.FileMode) error {
	err := outfile.Create(c.Context, path, b, perm)
	if !errors.Is(err, durable.ErrExists) {
		return BadInput(err)
	}
	if old, err := outfile.Read(path, len(b)); err == nil && string(old) == string(b) {
		return nil
	}
	return Usagef("%s exists with different content: move it away, or choose another name", path)
}

// MakeDir makes a folder of the node's own.
func MakeDir(dir string, perm fs.FileMode) error {
	if err := os.MkdirAll(dir, perm); err != nil {
		return BadInput(fmt.Errorf("make the folder %s: %w", dir, err))
	}
	return nil
}

// Beside resolves a name in a file against the file's folder.
func Beside(dir, name string) string {
	if name == "" || filepath.IsAbs(name) {
		return name
	}
	return filepath.Join(dir, name)
}

// Columns writes rows in columns, two spaces apart, as wide as they need to be.
func Columns(w io.Writer, rows [][]string) {
	for _, l := range (Table{Rows: rows}).Lines(0) {
		fmt.Fprintln(w, l)
	}
}
