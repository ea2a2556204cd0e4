package term

import (
	"fmt"
	"io"
	"os"
	"strings"
	"sync"
	"time"
	"unicode/utf8"

	"golang.org/x/term"
)

// Display shows the progress of long-running work. On a terminal it keeps a block of lines at the bottom, and redraws
// it at most ten times a second. Otherwise it prints occasional plain lines, suitable for a log. It is safe for
// concurrent use.
type Display struct {
	mu     sync.Mutex
	w      io.Writer
	live   bool
	colour bool
	width  func() int

	drawn   int       // number of lines of the block on the screen
	shown   time.Time // when the block was last drawn
	latest  func(width int) []string
	percent map[string]int // without a terminal: the last 10% step printed for each bar, by label
}

// redraw is the minimum interval between redraws.
const redraw = 100 * time.Millisecond

// NewDisplay returns a display on w. It is live if w is a terminal that supports cursor movement.
func NewDisplay(w io.Writer) *Display {
	d := &Display{w: w, percent: map[string]int{}, width: func() int { return 80 }}
	f, ok := w.(*os.File)
	if !ok || !term.IsTerminal(int(f.Fd())) || os.Getenv("TERM") == "dumb" {
		return d
	}
	d.live, d.colour = true, os.Getenv("NO_COLOR") == ""
	d.width = func() int {
		if n, _, err := term.GetSize(int(f.Fd())); err == nil && n > 0 {
			return n
		}
		return 80
	}
	return d
}

// Live reports whether the display redraws in place on a terminal.
func (d *Display) Live() bool { return d.live }

// Colour is an ANSI SGR code for Paint.
type Colour string

// The colours: Bad for breaches and failures, Warn for doubt, Good for success, and Dim for details.
const (
	Bad  Colour = "31"
	Warn Colour = "33"
	Good Colour = "32"
	Dim  Colour = "2"
)

// Paint colours s on a terminal, unless NO_COLOR is set.
func (d *Display) Paint(c Colour, s string) string {
	if !d.colour || s == "" {
		return s
	}
	return "\x1b[" + string(c) + "m" + s + "\x1b[0m"
}

// Line prints a permanent line above the progress block.
func (d *Display) Line(format string, args ...any) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.clear()
	fmt.Fprintf(d.w, format+"\n", args...)
	d.draw()
}

// Show sets the function that renders the block of progress lines. Redraws are rate-limited, so the function may be
// called late. It is never called if another function replaces it first, or if there is no terminal.
func (d *Display) Show(block func(width int) []string) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.latest = block; !d.live || time.Since(d.shown) < redraw {
		return
	}
	d.clear()
	d.draw()
}

// Progress shows b as the progress block. Without a terminal it prints a line at every 10%.
func (d *Display) Progress(b Bar) {
	if d.live {
		d.Show(func(width int) []string { return []string{b.String(width)} })
		return
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	tenth := int(b.share() * 10)
	if last, ok := d.percent[b.Label]; ok && tenth <= last {
		return
	}
	d.percent[b.Label] = tenth
	fmt.Fprintf(d.w, "%s: %s\n", b.Label, b.words())
}

// Close draws the progress block a last time, and leaves it on the screen.
func (d *Display) Close() {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.clear()
	d.draw()
	d.drawn, d.latest = 0, nil
}

func (d *Display) clear() {
	if d.live && d.drawn > 0 {
		fmt.Fprintf(d.w, "\x1b[%dA\r\x1b[J", d.drawn)
		d.drawn = 0
	}
}

func (d *Display) draw() {
	if !d.live || d.latest == nil {
		return
	}
	width := d.width()
	var b strings.Builder
	lines := d.latest(width)
	for _, l := range lines {
		b.WriteString(clip(l, width-1) + "\n")
	}
	_, _ = io.WriteString(d.w, b.String())
	d.drawn, d.shown = len(lines), time.Now()
}

// clip truncates s to width visible characters. Colour codes do not count.
func clip(s string, width int) string {
	n, escape := 0, false
	for i, r := range s {
		switch {
		case r == '\x1b':
			escape = true
		case escape:
			escape = r != 'm'
		case n == width:
			return s[:i] + "\x1b[0m"
		default:
			n++
		}
	}
	return s
}

// Bar is the state of a progress bar.
type Bar struct {
	Label string
	Done  int64
	Total int64 // 0 if unknown
	Unit  string
	// Note is a remark at the end of the bar, such as the time left.
	Note string
}

func (b Bar) share() float64 {
	if b.Total <= 0 {
		return 0
	}
	return min(1, max(0, float64(b.Done)/float64(b.Total)))
}

func (b Bar) words() string {
	s := fmt.Sprintf("%d of %d %s, %.0f %%", b.Done, b.Total, b.Unit, 100*b.share())
	if b.Total <= 0 {
		s = fmt.Sprintf("%d %s", b.Done, b.Unit)
	}
	if b.Note != "" {
		s += ", " + b.Note
	}
	return s
}

// String draws the bar within width characters.
func (b Bar) String(width int) string {
	words := b.words()
	room := width - utf8.RuneCountInString(b.Label) - utf8.RuneCountInString(words) - 5
	if room < 8 || b.Total <= 0 {
		return b.Label + "  " + words
	}
	full := int(b.share() * float64(room))
	return b.Label + " [" + strings.Repeat("#", full) + strings.Repeat(".", room-full) + "] " + words
}

// Table is a text table with an optional header row.
type Table struct {
	Head []string
	Rows [][]string
}

// Lines formats the table, clipping each line to width unless width is 0. Cells may contain colour codes.
func (t Table) Lines(width int) []string {
	all := t.Rows
	if t.Head != nil {
		all = append([][]string{t.Head}, t.Rows...)
	}
	var wide []int
	for _, r := range all {
		for i, cell := range r {
			if i == len(wide) {
				wide = append(wide, 0)
			}
			wide[i] = max(wide[i], visible(cell))
		}
	}
	var out []string
	for _, r := range all {
		var b strings.Builder
		for i, cell := range r {
			b.WriteString(cell)
			if i < len(r)-1 {
				b.WriteString(strings.Repeat(" ", wide[i]-visible(cell)+2))
			}
		}
		l := strings.TrimRight(b.String(), " ")
		if width > 0 {
			l = clip(l, width)
		}
		out = append(out, l)
	}
	return out
}

// visible returns the number of characters in s, not counting colour codes.
func visible(s string) int {
	n, escape := 0, false
	for _, r := range s {
		switch {
		case r == '\x1b':
			escape = true
		case escape:
			escape = r != 'm'
		default:
			n++
		}
	}
	return n
}

// EntryProgress returns a function that opens a progress bar on w, for work on a number of ledger entries.
func EntryProgress(w io.Writer) func(label string, total int64) (report func(done int64), end func()) {
	return func(label string, total int64) (func(int64), func()) {
		d := NewDisplay(w)
		return func(done int64) { d.Progress(Bar{Label: label, Done: done, Total: total, Unit: "entries"}) }, d.Close
	}
}
