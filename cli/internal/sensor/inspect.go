package sensor

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"strings"

	ucli "github.com/urfave/cli/v2"

	"truceline/cli/internal/term"
	"truceline/internal/exit"
	"truceline/node/casefile"
)

func sensorInspect(c *ucli.Context) error {
	f, head, err := probeFile(c, c.Args().First())
	if err != nil {
		return err
	}
	if f.capture && c.String("format") == "auto" {
		return inspectCapture(c, f)
	}
	if c.String("format") == "auto" && isRecording(head) {
		return inspectRecording(c, f)
	}
	if err := f.chooseFormat(c, head); err != nil {
		return err
	}
	limit, shown, bad := c.Int("limit"), 0, 0
	list := jsonList{to: c.App.Writer}
	var same similarProblems
	err = f.each(func(it item) error {
		if limit > 0 && shown >= limit {
			return errEnough
		}
		switch {
		case it.err != nil:
			bad++
			if reason := plainReason(it.err); same.add(it.line, reason) {
				term.Note(c, "%s:%d: %s\n", term.Printable(f.path), it.line, term.Printable(reason))
			}
		case f.unplacedSound() && isOpenGap(it.d):
		case f.unplacedSound():
			shown++
			if c.Bool("json") {
				return list.add(f.viewSound(it.d))
			}
			term.Printf(c, "%s\n", f.viewSound(it.d))
		case c.Bool("json"):
			shown++
			return list.add(it.d)
		default:
			shown++
			term.Printf(c, "%s\n%s", term.Printable(casefile.Describe(it.d)), casefile.Originals(it.d, "  "))
		}
		return nil
	})
	same.rest(func(line, more int) { term.Note(c, "... and %d more with the problem of line %d\n", more, line) })
	if err == errEnough {
		err = nil
	}
	if c.Bool("json") && (err == nil || shown > 0) {
		err = errors.Join(err, list.end())
	}
	if err != nil {
		return err
	}
	notes := f.passed.lines(f.path)
	if f.unplacedSound() {
		notes += f.soundAdvice(shown)
	}
	if c.Bool("json") {
		term.Note(c, "%s", notes)
	} else {
		term.Printf(c, "%s", notes)
	}
	term.Note(c, "%s", f.passed.partsNote(f.path))
	if bad > 0 {
		return exit.ErrAnswerIsNo
	}
	return nil
}

// errEnough stops reading a file once --limit is reached.
var errEnough = fmt.Errorf("enough")

// jsonList streams a JSON array, with one element per line.
type jsonList struct {
	to    io.Writer
	begun bool
}

func (l *jsonList) add(v any) error {
	b, err := json.MarshalIndent(v, "", "")
	if err != nil {
		return fmt.Errorf("write the answer as JSON: %w", err)
	}
	before := ",\n"
	if !l.begun {
		before, l.begun = "[\n", true
	}
	// Collapse the element to one line. This is safe, because newlines inside JSON strings are escaped.
	_, err = io.WriteString(l.to, before+strings.ReplaceAll(strings.ReplaceAll(term.Escaped(b), ",\n", ", "), "\n", ""))
	return err
}

func (l *jsonList) end() error {
	after := "\n]\n"
	if !l.begun {
		after = "[]\n"
	}
	_, err := io.WriteString(l.to, after)
	return err
}
