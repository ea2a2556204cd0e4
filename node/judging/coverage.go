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
	"truceline/publish/events"
	"truceline/treaty"
)

// coverage computes, for each quarter-hour, where along the line fire would have led to a verdict, and files each day's
// totals a day later. It reads the revealed batches from disk, so that a restart leaves no gap. It runs on its own
// goroutine, so that it delays nothing else.
//
// The batches of a quarter-hour are read 15 minutes after its end, when they have arrived. Its coverage is computed 45
// minutes later still, because a sensor's outage is reported only after the sensor has reconnected.
type coverage struct {
	cfg       *Config
	overloads *overloads
	next      treaty.Time // the start of the next quarter-hour to read
	rolls     []*cover.Roll
	heard     map[cover.Device]treaty.Time // the last quarter-hour in which each microphone worked

	ears  *cover.Ears        // compares each microphone's detections with its claimed range
	alive []cover.Microphone // the microphones that worked within the last day

	mu     sync.Mutex // guards `latest`, which other goroutines read
	latest Listening

	unjudged unjudged
}

const (
	readAfter         = 15 * time.Minute
	undecidedQuarters = 3 // a quarter-hour's coverage is computed after this many later ones have been read
	rememberHeard     = 24 * time.Hour
)

// Listening describes the microphones that were working in the last quarter-hour that was evaluated.
type Listening struct {
	Quarter treaty.Time    // the start of the quarter-hour, or 0 if none has been read
	Hearing *cover.Hearing // the area that they covered; shared, so it must not be modified
	Absent  []cover.Absent // nations whose microphones worked within the last day but not now
	Deaf    []cover.Device // microphones that report as working, but miss shots in their claimed range
}

func newCoverage(cfg *Config, o *overloads) *coverage {
	return &coverage{
		cfg: cfg, overloads: o, heard: map[cover.Device]treaty.Time{}, ears: cover.NewEars(),
		unjudged: unjudged{dense: map[treaty.Time][]events.DenseFire{}},
	}
}

// run computes and files coverage until ctx ends.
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
		case <-c.overloads.marked:
		case <-time.After(min(max(due, 10*time.Second), time.Minute)): // final ledger time is a little behind the clock
		}
	}
}

// readNext reads the batches of the next quarter-hour, if that is due, and then computes the coverage of an older one.
// It reports whether it has read a quarter-hour.
func (c *coverage) readNext() bool {
	final := c.cfg.Ledger.FinalLedgerTime()
	if final == 0 {
		return false
	}
	if kept := quarterOf(c.cfg.expiredBefore(final).Add(cover.Quarter)); c.next < kept { // older batches are pruned
		c.next, c.rolls = kept, nil
	}
	if final < c.next.Add(cover.Quarter+readAfter) {
		return false
	}
	c.rolls = append(c.rolls, cover.NewRoll(c.cfg.Net.Accord, c.next))
	c.read(c.next, c.next.Add(cover.Quarter), c.rolls)
	if n := len(c.rolls); n > 1 { // the sound of the previous quarter-hour's last shots has now arrived
		c.checkReach(c.rolls[n-2])
	}
	c.ears.Forget(latestTime) // also arrivals with a future date, which would pile up
	c.updateListening()
	if c.next = c.next.Add(cover.Quarter); len(c.rolls) > undecidedQuarters {
		if err := c.decide(c.rolls[0]); err != nil {
			c.cfg.Log.Error("a quarter-hour's coverage cannot be stored; this nation will claim none for that hour",
				slog.Any("error", err))
		}
		c.rolls = c.rolls[1:]
	}
	return true
}

func quarterOf(t treaty.Time) treaty.Time { return t - t%treaty.Time(cover.Quarter) }

// read adds the revealed detections that were sealed in [from, until) to c.ears and to the given quarter-hours.
func (c *coverage) read(from, until treaty.Time, rolls []*cover.Roll) {
	length := c.cfg.Net.Accord.Policy.Window()
	first, last := treaty.WindowOf(from, length), treaty.WindowOf(until, length)-1
	var seals []tally.SealView
	c.cfg.Tally(func(s *tally.State) { seals = s.SealsBetween(first, last) })
	for _, s := range seals {
		b, err := c.cfg.Store.Batch(s.Digest)
		// Skip a batch that was withheld, or whose digest this seal has copied from another seal.
		if err != nil || b.Nation != s.Nation || b.Window != s.Window {
			continue
		}
		nation, sealed := c.cfg.Net.Index(s.Nation), s.Window.End(length)
		for i := range b.Detections {
			d := &b.Detections[i]
			// a detection that was sealed late does not count towards coverage
			late := s.Late || sealed.Sub(d.Time.Value) > treaty.MaxBehind
			c.ears.Hear(nation, d)
			for _, r := range rolls {
				r.Take(nation, d, late)
			}
		}
	}
}

// checkReach compares the microphones' claimed ranges with the breaches of a quarter-hour. It thus finds the
// microphones that were in range of a shot but did not detect it. c.ears must hold the next quarter-hour's arrivals.
func (c *coverage) checkReach(r *cover.Roll) {
	end := r.Begin().Add(cover.Quarter)
	shots := c.breachesBetween(r.Begin(), end)
	if len(shots) == 0 {
		return
	}
	c.read(r.Begin(), end, nil)
	working := r.Microphones()
	for _, v := range shots {
		c.ears.Shot(working, v.Position, v.Time, v.Class)
	}
}

// breachesBetween returns the standing breaches in [from, until). It reads the verdicts, because one nation's
// attestation could name a place or time at which the honest microphones heard nothing.
func (c *coverage) breachesBetween(from, until treaty.Time) (found []*treaty.Verdict) {
	var ids []treaty.Hash
	inPeriod := func(t treaty.Time) bool { return from <= t && t < until }
	c.cfg.Tally(func(s *tally.State) {
		for _, v := range s.Kept() {
			if v.Outcome == treaty.Breach && v.Verdict == v.Current &&
				slices.ContainsFunc(v.Attestations, func(a tally.AttestationView) bool { return inPeriod(a.Time) }) {
				ids = append(ids, v.Verdict)
			}
		}
	})
	for _, id := range ids {
		if v := c.cfg.finalVerdict(id); v != nil && inPeriod(v.Time) {
			found = append(found, v)
		}
	}
	return found
}

// reliableMicrophones returns the microphones that worked in a quarter-hour, except those that miss shots within their
// claimed range.
func (c *coverage) reliableMicrophones(r *cover.Roll) []cover.Microphone {
	return slices.DeleteFunc(r.Microphones(), func(m cover.Microphone) bool { return c.ears.Deaf(m.Device) })
}

// updateListening publishes the state of the microphones in the quarter-hour that was just read.
func (c *coverage) updateListening() {
	now := Listening{Quarter: c.next, Hearing: cover.NewHearing(c.cfg.Net, treaty.DayOf(c.next))}
	work := c.reliableMicrophones(c.rolls[len(c.rolls)-1])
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

// listening returns the state of the microphones in the last quarter-hour that was read.
func (c *coverage) listening() Listening {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.latest
}

// marks returns the places and nations whose evidence could not be judged in a quarter-hour, including those that were
// stored before the last start.
func (c *coverage) marks(quarter treaty.Time) (quarterMarks, error) {
	stored, err := c.cfg.Store.Overloads(quarter)
	marks := c.overloads.of(quarter)
	marks.merge(stored)
	return marks, err
}

// saveOverloads publishes and stores the new places at which evidence could not be judged. They must survive a restart,
// because the node may then compute a quarter-hour's coverage without searching it again.
func (c *coverage) saveOverloads() (failed error) {
	for _, quarter := range c.overloads.takeUnsaved() {
		marks, err := c.marks(quarter)
		c.noteDense(quarter, marks)
		if err == nil {
			err = c.cfg.Store.PutOverloads(quarter, marks.encode())
		}
		failed = errors.Join(failed, err)
	}
	return failed
}

// decide computes and stores the coverage of a quarter-hour.
func (c *coverage) decide(r *cover.Roll) error {
	day := treaty.DayOf(r.Begin())
	if !c.cfg.Net.Accord.SameLines(r.Begin(), day.Add(treaty.CoverageDay-1)) {
		return nil // the line moved later that day, and coverage is reported along the new line
	}
	marks, err := c.marks(r.Begin())
	if err != nil {
		return err
	}
	h := cover.NewHearing(c.cfg.Net, day)
	for _, m := range c.reliableMicrophones(r) {
		if len(marks) > 0 {
			km, near := c.overloads.line(day).nearest(m.At)
			if near && marks[markKey{nation: m.Nation, km: km}].microphones {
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

// fileDense submits a report of the hours of a day in which fire was too dense to judge. It submits nothing if there
// were no such hours.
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
	report := treaty.Coverage{Day: day, TooDense: true, Hours: cover.DenseHours(a.CoveragePieces(day), &quarters)}
	if len(report.Hours) == 0 || slices.Max(report.Hours) == 0 {
		return nil
	}
	_, err := c.cfg.Submit(ctx, report.Remark())
	return err
}

// file submits the coverage of each day that is due, and then deletes that day's data. After a crash between the two
// steps it submits the day again, which is harmless.
func (c *coverage) file(ctx context.Context) error {
	ctx, stop := context.WithTimeout(ctx, time.Minute) // Submit blocks while the node may not sign
	defer stop()
	for {
		first, err := c.cfg.Store.FirstCoverage()
		if err != nil || first == 0 {
			return err
		}
		day := treaty.DayOf(first)
		report := treaty.Coverage{Day: day}
		if min(c.cfg.Clock(), c.cfg.Ledger.FinalLedgerTime()) < report.Due() {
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
			report.Class, report.Hours = k.Class, cover.Hours(i, km, &quarters)
			if len(report.Hours) == 0 || slices.Max(report.Hours) == 0 {
				continue // a missing report already means that there was no coverage
			}
			if _, err := c.cfg.Submit(ctx, report.Remark()); err != nil {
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
