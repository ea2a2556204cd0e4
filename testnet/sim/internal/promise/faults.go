package promise

import (
	"math"
	"slices"
	"time"

	"truceline/testnet/sim/internal/plot"
	"truceline/treaty"
)

// faults lists the faults with the times at which they really began and ended. An active fault ends `never`.
type faults []plot.Fault

const never = treaty.Time(math.MaxInt64 / 2)

// reconnectWithin is how long the nodes may take to reconnect and catch up after a repair.
const reconnectWithin = 40 * time.Second

// The kinds of fault that stop a node, that restart it, and that leave the network's work undisturbed.
var (
	stopping   = []plot.FaultKind{plot.PowerCut, plot.Pause}
	restarting = []plot.FaultKind{
		plot.PowerCut, plot.Restart, plot.WrongClock, plot.Replacement, plot.LostRawLog, plot.FullDisk,
	}
	harmless = append([]plot.FaultKind{
		plot.LostArchive, plot.LostExhibit, plot.SlowLink, plot.LowDisk, plot.SilentSensors, plot.BadMessages,
	}, plot.Defects...)
)

// at reports whether a nation has a fault of one of the given kinds at any time in a period.
func (fs faults) at(k treaty.Nation, from, until treaty.Time, kinds ...plot.FaultKind) bool {
	return slices.ContainsFunc(fs, func(f plot.Fault) bool {
		return f.From <= until && f.Until > from && slices.Contains(kinds, f.Kind) && f.Affects(k)
	})
}

// restarted reports whether a nation's node has started within a period.
func (fs faults) restarted(k treaty.Nation, from, until treaty.Time) bool {
	within := func(t treaty.Time) bool { return t >= from && t <= until }
	return fs.at(k, from, until, plot.Restart) || slices.ContainsFunc(fs, func(f plot.Fault) bool {
		return slices.Contains(restarting, f.Kind) && f.Affects(k) && (within(f.From) || within(f.Until))
	})
}

// linked reports whether two nations run, and can exchange messages.
func (fs faults) linked(a, b treaty.Nation, t treaty.Time) bool {
	return !slices.ContainsFunc(fs, func(f plot.Fault) bool {
		return f.From <= t && t < f.Until &&
			(f.Cuts(a, b) || f.Cuts(b, a) || slices.Contains(stopping, f.Kind) && (f.Affects(a) || f.Affects(b)))
	})
}

// reach returns how many of the given nations a nation is linked with. It counts the nation itself, if that runs.
func (fs faults) reach(k treaty.Nation, nations []treaty.Nation, t treaty.Time) (n int) {
	for _, other := range nations {
		if fs.linked(k, other, t) {
			n++
		}
	}
	return n
}

// chainAround returns the period of the faults that disturb the network and overlap f, directly or through others.
func (fs faults) chainAround(f plot.Fault) (from, until treaty.Time) {
	from, until = f.From, f.Until
	for range fs {
		for _, g := range fs {
			if !slices.Contains(harmless, g.Kind) && g.From <= until && g.Until.Add(reconnectWithin) >= from {
				from, until = min(from, g.From), max(until, g.Until)
			}
		}
	}
	return from, until
}

// hinders reports whether a fault excuses a delay. A hostile nation may stop whenever it likes, so that is no fault.
func (c *Checker) hinders(f plot.Fault) bool {
	isHonest := func(k treaty.Nation) bool { return !c.plot.IsHostile(k) }
	deserted := slices.Contains(stopping, f.Kind) && !slices.ContainsFunc(f.Nations, isHonest)
	outlastsLease := f.Kind == plot.SlowLink && c.plot.Brief != nil // a brief plot has short timeouts
	return outlastsLease || !slices.Contains(harmless, f.Kind) && !deserted
}

// healedAfter returns the first time from t on after which no fault hinders a verdict for as long as that may take.
func (c *Checker) healedAfter(t treaty.Time) treaty.Time {
	for range c.faults {
		for _, f := range c.faults {
			if c.hinders(f) && f.From <= t.Add(c.plot.Limit()) {
				t = max(t, f.Until)
			}
		}
	}
	return t
}

// takesPart reports whether a nation surely works with a quorum of its accord.
func (fs faults) takesPart(k treaty.Nation, a *plot.Accord, t treaty.Time) bool {
	// A replaced node signs nothing until a quorum has answered it, which other faults can delay.
	inBackupMode := slices.ContainsFunc(fs, func(f plot.Fault) bool {
		if f.Kind != plot.Replacement || !f.Affects(k) || t < f.From {
			return false
		}
		_, until := fs.chainAround(f)
		return t < until
	})
	lingers := slices.ContainsFunc(fs, func(f plot.Fault) bool {
		return f.Affects(k) && f.Until <= t && t < f.Until.Add(f.Lingers())
	})
	return fs.reach(k, a.Nations, t) >= plot.Quorum(len(a.Nations)) && !inBackupMode && !lingers &&
		!fs.at(k, t, t, plot.OneWayCut, plot.WrongClock, plot.LockedKeys)
}

// networkState says which nations take part in one second, and whether anything becomes FINAL.
type networkState struct {
	absent                       []treaty.Nation
	mayFinalize, surelyFinalizes bool
}

// stateAt returns the state of an accord's network in the second of t.
func (c *Checker) stateAt(a *plot.Accord, t treaty.Time) networkState {
	key := stateKey{a, t / treaty.Time(time.Second)}
	s, known := c.states[key]
	if known {
		return s
	}
	q, working := plot.Quorum(len(a.Nations)), 0
	for _, k := range a.Nations {
		s.mayFinalize = s.mayFinalize || c.faults.reach(k, a.Nations, t) >= q
		if !c.faults.takesPart(k, a, t) {
			s.absent = append(s.absent, k)
		} else if !c.plot.IsHostile(k) {
			working++
		}
	}
	s.surelyFinalizes = working >= q
	c.states[key] = s
	return s
}

type stateKey struct {
	accord *plot.Accord
	second treaty.Time
}

// awaited is how long a nation may be absent without making its evidence late. The others wait 30 s for its seals, and
// it needs some of that time to start and reconnect.
const awaited = 10 * time.Second

// signsAgainWithin bounds the time from a node's stop to its next seal, if it restarts at once. It must not sign while
// its peers remember the old process, which could still be running.
const signsAgainWithin = 11 * time.Second

// onTime reports whether an honest nation has surely delivered its evidence of time t on time. As
// docs/governments/trust.md says, it must have been connected whenever finality advanced, until the evidence was
// revealed, apart from a brief absence. Before rules 4, a fault of all links is the only absence that cannot make
// evidence late.
func (c *Checker) onTime(a *plot.Accord, k treaty.Nation, t treaty.Time) bool {
	if c.faults.at(k, t.Add(-time.Second), t.Add(plot.HeardWithin+time.Second), plot.SilentSensors, plot.FullDisk) {
		return false
	}
	needed := reconnectWithin + time.Duration(len(c.plot.Hostile))*plot.HostileDelay
	from, until := t.Add(-reconnectWithin), t.Add(-reconnectWithin)
	var missed, catchingUp time.Duration
	wasAbsent, stalled, waits := false, false, a.Net.Accord.Policy.SealsReportWait()
	for ; needed > 0; until = until.Add(time.Second) {
		s := c.stateAt(a, until)
		absent := slices.Contains(s.absent, k)
		switch {
		case absent && s.mayFinalize:
			missed += time.Second
			catchingUp = max(5*time.Second, signsAgainWithin-missed)
		case catchingUp > 0 && !s.mayFinalize: // the others' wait has begun, and an outage does not suspend it
			missed += time.Second
		default:
			catchingUp -= time.Second
		}
		// Before rules 4, a leader waits only 5 s for a nation that returns from an outage after the others.
		if stalled = stalled || !s.mayFinalize; missed > awaited || missed > 0 && stalled && !waits {
			return false
		}
		if wasAbsent = wasAbsent || absent; until > t && s.surelyFinalizes {
			needed -= time.Second
		}
	}
	lostData := c.faults.restarted(k, t, until) && c.faults.at(k, t, until, plot.Replacement, plot.LostRawLog)
	stopped := c.faults.at(k, from, until, stopping...) || c.faults.restarted(k, from, until)
	if stopped || c.faults.at(k, from, until, plot.FullDisk) { // sensors that die lose their backlog
		lostData = lostData || c.faults.at(k, t, until, plot.SilentSensors)
	}
	return !lostData && (waits || !wasAbsent || !stopped)
}
