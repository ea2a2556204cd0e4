package sensor

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strconv"
	"time"

	ucli "github.com/urfave/cli/v2"

	"truceline/cli/internal/client"
	"truceline/cli/internal/command"
	"truceline/cli/internal/term"
	"truceline/internal/exit"
	"truceline/internal/sleep"
	"truceline/sensorio"
	"truceline/sensorio/pcap"
	"truceline/treaty"
)

// maxReplay limits the detections of one replay, because their times are sorted in memory.
const maxReplay = 1_000_000

// replay sends recorded detections to one node.
type replay struct {
	client *client.Client
	disp   *term.Display
	tape   *tape
	speed  float64
	tell   func(line int, reason string)

	accepted, refused int
}

func sensorReplay(c *ucli.Context) error {
	speed := c.Float64("speed")
	if !(speed >= 0 && speed <= sensorio.MaxSpeed) {
		return exit.Usagef("--speed %v: want 0 to %d", speed, sensorio.MaxSpeed)
	}
	var mode treaty.Mode
	if m := c.String("mode"); m != "" {
		if err := mode.UnmarshalText([]byte(m)); err != nil || mode == treaty.ModeReal {
			return exit.Usagef("--mode %q: want REPLAY, SIMULATED, TEST or EXERCISE", m)
		}
	}
	start, err := timeFlag(c, "start")
	if err != nil {
		return err
	}
	from, err := timeFlag(c, "from")
	if err != nil {
		return err
	}
	if from != 0 && start == 0 {
		return exit.Usagef("--from requires --start: it is the file's time that becomes --start")
	}
	cl, err := client.Operator(c)
	if err != nil {
		return err
	}
	lines, err := newTape()
	if err != nil {
		return exit.BadInput(err)
	}
	defer lines.file.Close()
	err = untilCancelled(c.Context, func() error {
		f, err := openSensorFile(c, c.Args().First())
		if err == nil {
			err = f.load(lines, mode, func(it item) {
				term.Note(c, "%s:%d: %s\n", term.Printable(f.path), it.line, plainReason(it.err))
			})
		}
		return err
	})
	if err != nil {
		return err
	}
	r := &replay{
		client: cl, disp: term.NewDisplay(c.App.ErrWriter), speed: speed, tape: lines,
		tell: func(line int, reason string) { term.Note(c, "line %d: %s\n", line, term.Printable(reason)) },
	}
	if start != 0 {
		lines.by = start.Sub(cmp.Or(from, lines.all[0].at))
	}
	err = r.run(c.Context)
	r.disp.Close()
	if err != nil {
		return fmt.Errorf("after %d of %d detections (repeat the replay with the same --start; "+
			"stored detections are not duplicated): %w", r.accepted+r.refused, len(r.tape.all), err)
	}
	sum := map[string]int{"sent": len(r.tape.all), "accepted": r.accepted, "dead_letters": r.refused}
	return command.PrintCheck(c, sum, r.refused == 0, func() {
		term.Printf(c, "%d detections sent: %d accepted, %d dead letters\n", len(r.tape.all), r.accepted, r.refused)
	})
}

// timeFlag parses a flag as a time, or as "now". It returns 0 if the flag is not set.
func timeFlag(c *ucli.Context, name string) (t treaty.Time, err error) {
	s := c.String(name)
	switch s {
	case "":
		return 0, nil
	case "now":
		return treaty.TimeOf(time.Now()), nil
	}
	if err := t.UnmarshalText([]byte(s)); err != nil {
		return 0, exit.Usagef("--%s %q: want now, or a time such as 2026-11-23T08:00:00Z", name, s)
	}
	return t, nil
}

// load reads a whole file into a temporary file (the tape) for a replay. It rejects a file with problems, and REAL
// detections, because a replay must not pass for a live event. If a capture's last packet is truncated, it calls `torn`
// and keeps the other packets.
func (f *sensorFile) load(to *tape, mode treaty.Mode, torn func(item)) error {
	err := f.each(func(it item) error {
		switch {
		case errors.Is(it.err, pcap.ErrTorn):
			torn(it)
			return nil
		case it.err != nil:
			return exit.Usagef("%s:%d: %s (all problems: truceline sensor lint)", f.path, it.line, plainReason(it.err))
		case len(to.all) == maxReplay:
			return exit.Usagef("%s has more than %d detections: split it", f.path, maxReplay)
		}
		if mode != 0 {
			it.d.Mode = mode
		}
		if it.d.Mode == treaty.ModeReal {
			return exit.Usagef("%s:%d: a replay must not deliver REAL detections: give --mode REPLAY", f.path, it.line)
		}
		return to.add(it)
	})
	if err == nil && len(to.all) == 0 {
		err = exit.Usagef("%s holds no detections", f.path)
	}
	if err != nil {
		return err
	}
	return to.sort()
}

// move shifts every time in a detection.
func move(d *treaty.Detection, by time.Duration) {
	d.Time.Value = d.Time.Value.Add(by)
	if d.Trajectory != nil {
		for i := range d.Trajectory.Points {
			d.Trajectory.Points[i].Time = d.Trajectory.Points[i].Time.Add(by)
		}
	}
	if d.Gap != nil {
		d.Gap.Begin, d.Gap.End = d.Gap.Begin.Add(by), d.Gap.End.Add(by)
	}
}

// One POST carries the detections that are due within one `gather` interval, up to maxPost bytes and maxPostLine lines.
// Both limits are well below those of the node.
const (
	gather      = 100 * time.Millisecond
	maxPost     = 1 << 20
	maxPostLine = 500
)

func (r *replay) run(ctx context.Context) error {
	began, first, last := time.Now(), r.tape.all[0].at, r.tape.all[len(r.tape.all)-1].at
	due := func(at treaty.Time) time.Time {
		if r.speed == 0 {
			return began
		}
		return began.Add(time.Duration(float64(at.Sub(first)) / r.speed))
	}
	all := r.tape.all
	for i := 0; i < len(all); {
		r.progress(i, due(last))
		if !sleep.For(ctx, time.Until(due(all[i].at))) {
			return ctx.Err()
		}
		n, size, until := i, 0, time.Now().Add(gather)
		for n < len(all) && n-i < maxPostLine && size+all[n].size <= maxPost &&
			(n == i || !due(all[n].at).After(until)) {
			size += all[n].size
			n++
		}
		if err := r.post(ctx, all[i:n]); err != nil {
			return err
		}
		i = n
	}
	r.progress(len(r.tape.all), time.Now())
	return nil
}

func (r *replay) progress(done int, end time.Time) {
	b := term.Bar{Label: "replay", Done: int64(done), Total: int64(len(r.tape.all)), Unit: "detections"}
	if left := time.Until(end).Round(time.Second); left > 0 {
		b.Note = left.String() + " left"
	}
	r.disp.Progress(b)
}

// maxBusy is how long `post` keeps retrying while the node responds with HTTP 503.
const maxBusy = 2 * time.Minute

// post sends lines, and retries while the node is busy. Resending is safe, because the node ignores duplicates.
func (r *replay) post(ctx context.Context, lines []tapeLine) error {
	body, err := r.tape.read(lines)
	if err != nil {
		return exit.BadInput(err)
	}
	for giveUp := time.Now().Add(maxBusy); ; {
		b, err := r.client.Do(ctx, http.MethodPost, "/v1/detections", sensorio.MediaNDJSON, body, client.MaxAnswer)
		if s, ok := errors.AsType[*client.Status](err); ok && s.StatusCode == http.StatusServiceUnavailable && time.Now().Before(giveUp) {
			seconds, _ := strconv.Atoi(s.RetryAfter)
			if !sleep.For(ctx, time.Duration(min(max(seconds, 1), 10))*time.Second) {
				return ctx.Err()
			}
			continue
		}
		if err != nil {
			return err
		}
		var a sensorio.Answer
		if err := json.Unmarshal(b, &a); err != nil {
			return exit.Unreachable(fmt.Errorf("the node sent a response that this version of "+
				"Truceline cannot read: %w", err))
		}
		r.accepted, r.refused = r.accepted+a.Accepted, r.refused+a.DeadLetters
		for _, p := range a.Problems {
			if p.Line >= 1 && p.Line <= len(lines) {
				r.tell(lines[p.Line-1].from, p.Reason)
			}
		}
		return nil
	}
}
