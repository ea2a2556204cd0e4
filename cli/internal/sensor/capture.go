package sensor

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"maps"
	"math"
	"net/netip"
	"slices"
	"strings"
	"time"

	ucli "github.com/urfave/cli/v2"

	"truceline/cli/internal/command"
	"truceline/cli/internal/term"
	"truceline/internal/exit"
	"truceline/sensorio/pcap"
	"truceline/sensorio/sources"
	"truceline/treaty"
)

// flowView summarises the datagrams from one sender to one destination.
type flowView struct {
	From      string      `json:"from"` // an IP address without port, because source ports vary
	To        string      `json:"to"`
	Datagrams int         `json:"datagrams"`
	Bytes     int64       `json:"bytes"`
	Smallest  int         `json:"smallest"`
	Largest   int         `json:"largest"`
	First     treaty.Time `json:"first"`
	Last      treaty.Time `json:"last"`
	// Formats counts the datagrams by their detected format. Unrecognized datagrams are not counted.
	Formats map[string]int `json:"formats"`
}

// captureView is the result of `sensor inspect` for a packet capture.
type captureView struct {
	File     string        `json:"file"`
	Flows    []*flowView   `json:"flows"` // the largest first
	Others   int           `json:"others"`
	Problems []lintProblem `json:"problems"`
	// Refused counts the unreadable packets. `Problems` describes the first few.
	Refused int `json:"refused"`
}

// maxFlows limits the flows in one result, because a capture of a port scan has millions.
const maxFlows = 10_000

// surveyCapture groups a capture's datagrams into flows. A nonzero port selects only datagrams sent to it.
func surveyCapture(file string, in io.Reader, port uint16, progress func(read int64)) (*captureView, error) {
	r, err := pcap.NewReader(in)
	if err != nil {
		return nil, exit.BadInput(fmt.Errorf("read %s: %w", file, err))
	}
	type ends struct {
		from netip.Addr
		to   netip.AddrPort
	}
	list, flows := sources.Builtin(), map[ends]*flowView{}
	v := &captureView{File: file, Problems: []lintProblem{}}
	for n := 1; ; n++ {
		if n%4096 == 0 {
			progress(r.Read())
		}
		d, err := r.Next()
		if errors.Is(err, io.EOF) {
			break
		}
		if bad, one := errors.AsType[*pcap.PacketError](err); one {
			if v.Refused++; len(v.Problems) < maxProblems {
				v.Problems = append(v.Problems, lintProblem{bad.Number, plainReason(errors.Unwrap(bad))})
			}
			continue
		}
		if err != nil {
			return nil, exit.BadInput(fmt.Errorf("read %s: %w", file, err))
		}
		if port != 0 && port != d.To.Port() {
			v.Others++
			continue
		}
		key := ends{d.From.Addr(), d.To}
		f := flows[key]
		if f == nil {
			if len(flows) == maxFlows {
				return nil, exit.BadInput(fmt.Errorf("%s has more than %d flows: give --port", file, maxFlows))
			}
			f = &flowView{
				From: key.from.String(), To: key.to.String(), Smallest: math.MaxInt, First: d.Time,
				Formats: map[string]int{},
			}
			flows[key] = f
		}
		f.Datagrams++
		f.Bytes += int64(len(d.Payload))
		f.Smallest, f.Largest = min(f.Smallest, len(d.Payload)), max(f.Largest, len(d.Payload))
		f.First, f.Last = min(f.First, d.Time), max(f.Last, d.Time)
		if name := list.Guess(d.Payload); name != "" {
			f.Formats[name]++
		}
	}
	v.Others += r.Other()
	v.Flows = slices.SortedFunc(maps.Values(flows), func(a, b *flowView) int {
		return cmp.Or(cmp.Compare(b.Bytes, a.Bytes), cmp.Compare(a.To, b.To), cmp.Compare(a.From, b.From))
	})
	return v, nil
}

// survey reads the whole capture and summarises it. If the capture comes from standard input, this consumes it.
func (f *sensorFile) survey(c *ucli.Context) (*captureView, error) {
	in, err := f.open()
	if err != nil {
		return nil, err
	}
	defer in.Close()
	disp := term.NewDisplay(c.App.ErrWriter)
	defer disp.Close()
	return surveyCapture(f.path, in, f.port, func(read int64) {
		if disp.Live() {
			disp.Progress(term.Bar{Label: f.path, Done: read, Total: f.total, Unit: "bytes"})
		}
	})
}

// formatOfCapture detects the format of a capture's datagrams. It fails unless all have the same format.
func (f *sensorFile) formatOfCapture(c *ucli.Context) (string, error) {
	if f.stdin != nil {
		return "", exit.Usagef("a capture from standard input: give --format")
	}
	v, err := f.survey(c)
	if err != nil {
		return "", err
	}
	all, known := 0, map[string]int{}
	for _, flow := range v.Flows {
		all += flow.Datagrams
		for name, n := range flow.Formats {
			known[name] += n
		}
	}
	if all == 0 {
		return "", exit.Usagef("%s: the capture has no datagrams, or none for --port", f.path)
	}
	for name, n := range known {
		if n == all {
			return name, nil
		}
	}
	return "", exit.Usagef("%s: its %d datagrams are not all known to be of one format%s: see truceline sensor inspect, and give --format, --port or both",
		f.path, all, counts(known))
}

// inspectCapture prints the flows in a packet capture.
func inspectCapture(c *ucli.Context, f *sensorFile) error {
	v, err := f.survey(c)
	if err != nil {
		return err
	}
	return command.PrintCheck(c, v, v.Refused == 0, func() { printCapture(c, v) })
}

func printCapture(c *ucli.Context, v *captureView) {
	t := term.Table{Head: []string{"FROM", "TO", "DATAGRAMS", "BYTES", "SIZES", "FIRST", "FOR", "LOOKS LIKE"}}
	for _, w := range v.Flows {
		looks := strings.Trim(counts(w.Formats), " ()")
		t.Rows = append(t.Rows, []string{
			w.From, w.To, fmt.Sprint(w.Datagrams), fmt.Sprint(w.Bytes), fmt.Sprintf("%d-%d", w.Smallest, w.Largest),
			w.First.Std().Format(time.DateTime), w.Last.Sub(w.First).Round(time.Millisecond).String(),
			cmp.Or(looks, "?"),
		})
	}
	t.Print(c.App.Writer)
	for _, p := range v.Problems {
		term.Note(c, "%s:%d: %s\n", term.Printable(v.File), p.Line, term.Printable(p.Reason))
	}
	term.Printf(c, "%d flows of datagrams, %d other packets, %d refused. To decode them, use --format NAME, "+
		"with --port N for one flow\n", len(v.Flows), v.Others, v.Refused)
}
