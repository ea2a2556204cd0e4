package judging

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"time"

	"truceline/attribution/cover"
	"truceline/consensus/tally"
	"truceline/treaty"
)

// coverage finds out, quarter-hour by quarter-hour, where along the line fire would reach a verdict, and files what
// came of each day a day after it. It reads what all nations have revealed from the disk, so that a restart leaves no
// hole, and in a goroutine of its own (run), so that nothing waits for it.
//
// A quarter-hour is read 15 minutes after its end, when its batches are here, and decided 45 minutes later: of a gap is
// told only when the sensor is connected again.
type coverage struct {
	cfg       *Config
	overloads *overloads
	next      treaty.Time // the quarter-hour that is read next
	rolls     []*cover.Roll
	heard     map[cover.Device]treaty.Time // the last quarter-hour in which each microphone worked

	ears  *cover.Ears        // of what each microphone hears, beside what it says
	alive []cover.Microphone // that worked in the last quarter-hour, or within a day before it

	mu     sync.Mutex // guards latest, which others read
	latest Listening
}

const (
	readAfter     = 15 * time.Minute
	undecided     = 3 // quarter-hours that are read before one is decided
	rememberHeard = 24 * time.Hour
)

// Listening is who listened in the last quarter-hour that was read.
type Listening struct {
	Quarter treaty.Time    // its beginning; 0: none was read yet
	Hearing *cover.Hearing // what they would have heard; shared, so read it only
	Absent  []cover.Absent // whose microphones worked within a day before it, and not in it
	Deaf    []cover.Device // microphones that say they work, and hear less than they say
}

func newCoverage(cfg *Config, o *overloads) *coverage {
	return &coverage{cfg: cfg, overloads: o, heard: map[cover.Device]treaty.Time{}, ears: cover.NewEars()}
}

// run works until ctx ends.
func (c *coverage) run(ctx context.Context) {
	for {
		if err := c.saveOverloads(); err != nil {
			c.cfg.Log.Error("the places where fire was too dense to judge cannot be stored", slog.Any("error", err))
		}
		for ctx.Err() == nil && c.readNext() {
		}
		if err := c.file(ctx); err != nil && ctx.Err() == nil {
			c.cfg.Log.Error("this nation's coverage of a day is not filed yet; the node will try again",
				slog.Any("error", err))
		}
		due := c.cfg.Until(c.next.Add(cover.Quarter + readAfter))
		select {
		case <-ctx.Done():
			return
		case <-time.After(min(max(due, 10*time.Second), time.Minute)): // final ledger time is a little behind the clock
		}
	}
}

// readNext reads the next quarter-hour if it is time, and decides an older one.
func (c *coverage) readNext() bool {
	final, policy := c.cfg.Ledger.FinalLedgerTime(), &c.cfg.Net.Accord.Policy
	if final == 0 {
		return false
	}
	if kept := quarterOf(final.Add(cover.Quarter - policy.Horizon())); c.next < kept { // what lies before it is pruned
		c.next, c.rolls = kept, nil
	}
	if final < c.next.Add(cover.Quarter+readAfter) {
		return false
	}
	c.rolls = append(c.rolls, cover.NewRoll(c.cfg.Net.Accord, c.next))
	c.read(treaty.WindowOf(c.next, policy.Window()), treaty.WindowOf(c.next.Add(cover.Quarter), policy.Window())-1)
	if n := len(c.rolls); n > 1 { // of its last shots the sound has come since
		c.compare(c.rolls[n-2])
	}
	c.announce()
	if c.next = c.next.Add(cover.Quarter); len(c.rolls) > undecided {
		if err := c.decide(c.rolls[0]); err != nil {
			c.cfg.Log.Error("a quarter-hour's coverage cannot be stored; this nation will claim none for that hour",
				slog.Any("error", err))
		}
		c.rolls = c.rolls[1:]
	}
	return true
}

func quarterOf(t treaty.Time) treaty.Time { return t - t%treaty.Time(cover.Quarter) }

// read hands what was revealed of some windows to all quarter-hours that are not decided.
func (c *coverage) read(first, last treaty.Window) {
	var seals []tally.SealView
	c.cfg.Tally(func(s *tally.State) { seals = s.SealsBetween(first, last) })
	for _, s := range seals {
		b, err := c.cfg.Store.Batch(s.Digest)
		if err != nil || b.Nation != s.Nation || b.Window != s.Window { // withheld, or another's
			continue
		}
		nation, sealed := c.cfg.Net.Index(s.Nation), s.Window.End(c.cfg.Net.Accord.Policy.Window())
		for i := range b.Detections {
			d := &b.Detections[i]
			late := s.Late || sealed.Sub(d.Time.Value) > treaty.MaxBehind // what it heard then is searched by nobody
			c.ears.Hear(nation, d)
			for _, r := range c.rolls {
				r.Take(nation, d, late)
			}
		}
	}
}

// compare holds what microphones say of their reach against the breaches of a quarter-hour: who was near, and heard
// none of them?
func (c *coverage) compare(r *cover.Roll) {
	end := r.Begin().Add(cover.Quarter)
	var shots []tally.AttestationView // one of each breach
	c.cfg.Tally(func(s *tally.State) {
		for _, v := range s.Kept() {
			i := slices.IndexFunc(v.Attestations,
				func(a tally.AttestationView) bool { return a.Finding == treaty.Breach })
			if v.Outcome == treaty.Breach && i >= 0 && v.Attestations[i].Time >= r.Begin() &&
				v.Attestations[i].Time < end {
				shots = append(shots, v.Attestations[i])
			}
		}
	})
	working := r.Microphones()
	for _, a := range shots {
		c.ears.Shot(working, a.Position, a.Time, a.Class)
	}
	c.ears.Forget(end)
}

// believed are the microphones that worked in a quarter-hour, but for those that hear less than they say.
func (c *coverage) believed(r *cover.Roll) []cover.Microphone {
	return slices.DeleteFunc(r.Microphones(), func(m cover.Microphone) bool { return c.ears.Deaf(m.Device) })
}

// announce lets others know who listened in the quarter-hour that was just read.
func (c *coverage) announce() {
	now := Listening{Quarter: c.next, Hearing: cover.NewHearing(c.cfg.Net, treaty.DayOf(c.next))}
	work := c.believed(c.rolls[len(c.rolls)-1])
	for _, m := range c.rolls[len(c.rolls)-1].Microphones() {
		if c.ears.Deaf(m.Device) {
			now.Deaf = append(now.Deaf, m.Device)
		}
	}
	for _, m := range work {
		now.Hearing.Add(m)
		c.heard[m.Device] = c.next
	}
	silent := slices.DeleteFunc(c.alive, func(m cover.Microphone) bool {
		last := c.heard[m.Device]
		if last < c.next.Add(-rememberHeard) {
			delete(c.heard, m.Device)
			return true
		}
		return last == c.next
	})
	now.Absent, c.alive = now.Hearing.Absent(silent), append(work, silent...)
	c.mu.Lock()
	defer c.mu.Unlock()
	c.latest = now
}

// listening is who listened lately.
func (c *coverage) listening() Listening {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.latest
}

// marks returns a quarter-hour's marks of unjudged evidence, with those that were stored before the last start.
func (c *coverage) marks(quarter treaty.Time) (quarterMarks, error) {
	stored, err := c.cfg.Store.Overloads(quarter)
	marks := c.overloads.of(quarter)
	marks.merge(stored)
	return marks, err
}

// saveOverloads stores new marks. After a restart a quarter-hour may be decided before it has been searched again.
func (c *coverage) saveOverloads() (failed error) {
	for _, quarter := range c.overloads.takeUnsaved() {
		marks, err := c.marks(quarter)
		if err == nil {
			err = c.cfg.Store.PutOverloads(quarter, marks.encode())
		}
		failed = errors.Join(failed, err)
	}
	return failed
}

// decide stores where fire was covered in a quarter-hour.
func (c *coverage) decide(r *cover.Roll) error {
	day := treaty.DayOf(r.Begin())
	if !c.cfg.Net.Accord.SameLines(r.Begin(), day.Add(treaty.CoverageDay-1)) {
		return nil // the line that the day is told along was not there yet
	}
	marks, err := c.marks(r.Begin())
	if err != nil {
		return err
	}
	h := cover.NewHearing(c.cfg.Net, day)
	for _, m := range c.believed(r) {
		if len(marks) > 0 {
			km, near := c.overloads.line(day).nearest(m.At)
			if near && marks[markKey{m.Nation, km}].microphones {
				continue
			}
		}
		h.Add(m)
	}
	covered := h.Map()
	for km, dense := range marks.dense(c.cfg.Net, r.Begin()) {
		if dense {
			covered.Uncover(km)
		}
	}
	return c.cfg.Store.PutCoverage(r.Begin(), covered)
}

// fileDense files in how many hours of a day fire was too dense to judge, if there were any.
func (c *coverage) fileDense(ctx context.Context, day treaty.Time) error {
	a := c.cfg.Net.Accord
	if !a.Policy.ReportsDenseFire() {
		return nil
	}
	var quarters [cover.DayQuarters][]bool
	for i := range quarters {
		quarter := day.Add(time.Duration(i) * cover.Quarter)
		marks, err := c.marks(quarter)
		if err != nil {
			return err
		}
		quarters[i] = marks.dense(c.cfg.Net, quarter)
	}
	said := treaty.Coverage{Day: day, TooDense: true, Hours: cover.DenseHours(a.CoveragePieces(day), &quarters)}
	if len(said.Hours) == 0 || slices.Max(said.Hours) == 0 {
		return nil
	}
	_, err := c.cfg.Submit(ctx, said.Remark())
	return err
}

// file says what came of each day of which it is time, and forgets the day. After a crash in between it says it again,
// which changes nothing.
func (c *coverage) file(ctx context.Context) error {
	ctx, stop := context.WithTimeout(ctx, time.Minute) // a node that signs nothing now would wait for ever
	defer stop()
	for {
		first, err := c.cfg.Store.FirstCoverage()
		if err != nil || first == 0 {
			return err
		}
		day := treaty.DayOf(first)
		said := treaty.Coverage{Day: day}
		if min(c.cfg.Clock(), c.cfg.Ledger.FinalLedgerTime()) < said.Due() {
			return nil
		}
		var quarters [cover.DayQuarters]cover.Map
		for i := range quarters {
			if quarters[i], err = c.cfg.Store.Coverage(day.Add(time.Duration(i) * cover.Quarter)); err != nil {
				return err
			}
		}
		km := len(c.cfg.Net.Accord.CoverageStops(day))
		for i, k := range cover.Kinds {
			said.Class, said.Hours = k.Class, cover.Hours(i, km, &quarters)
			if len(said.Hours) == 0 || slices.Max(said.Hours) == 0 {
				continue // saying nothing says the same
			}
			if _, err := c.cfg.Submit(ctx, said.Remark()); err != nil {
				return fmt.Errorf("%s of %s: %w", k.Class, day.Date(), err)
			}
		}
		if err := c.fileDense(ctx, day); err != nil {
			return fmt.Errorf("dense fire of %s: %w", day.Date(), err)
		}
		if err := c.cfg.Store.ForgetCoverage(day.Add(treaty.CoverageDay)); err != nil {
			return err
		}
	}
}
