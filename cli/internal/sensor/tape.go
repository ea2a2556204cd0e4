package sensor

import (
	"bufio"
	"cmp"
	"fmt"
	"os"
	"slices"
	"time"

	"truceline/sensorio/ndjson"
	"truceline/treaty"
)

// tape stores a replay's detections as canonical NDJSON lines in a temporary file, so that a large replay takes little
// memory.
type tape struct {
	file *os.File
	out  *bufio.Writer
	end  int64
	all  []tapeLine    // ordered by time once `sort` has been called
	by   time.Duration // time shift that `read` applies to each detection
}

type tapeLine struct {
	at    treaty.Time
	from  int // line number in the original file
	begin int64
	size  int
}

func newTape() (*tape, error) {
	f, err := os.CreateTemp("", "truceline-replay-*")
	if err != nil {
		return nil, fmt.Errorf("a replay needs room for a temporary file: %w", err)
	}
	_ = os.Remove(f.Name()) // unlink now, so that the file is freed even after a crash
	return &tape{file: f, out: bufio.NewWriter(f)}, nil
}

func (t *tape) add(it item) error {
	text, err := ndjson.Encode(it.d)
	if err != nil {
		return fmt.Errorf("line %d: %w", it.line, err)
	}
	t.all = append(t.all, tapeLine{it.d.Time.Value, it.line, t.end, len(text) + 1})
	t.end += int64(len(text) + 1)
	_, err = t.out.Write(append(text, '\n'))
	return err
}

// sort orders the lines by time, and flushes the file. Call it after the last `add`.
func (t *tape) sort() error {
	slices.SortStableFunc(t.all, func(a, b tapeLine) int { return cmp.Compare(a.at, b.at) })
	return t.out.Flush()
}

// read returns the given lines as NDJSON, with their times shifted.
func (t *tape) read(lines []tapeLine) (out []byte, err error) {
	for _, l := range lines {
		from := len(out)
		out = append(out, make([]byte, l.size)...)
		if _, err := t.file.ReadAt(out[from:], l.begin); err != nil {
			return nil, err
		}
		if t.by == 0 {
			continue
		}
		d, err := ndjson.Decode(out[from : len(out)-1])
		if err != nil {
			return nil, fmt.Errorf("line %d: %w", l.from, err)
		}
		move(&d, t.by)
		text, err := ndjson.Encode(&d)
		if err != nil {
			return nil, fmt.Errorf("line %d: %w", l.from, err)
		}
		out = append(append(out[:from], text...), '\n')
	}
	return out, nil
}
