package mirror

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"time"

	"truceline/internal/exit"
	"truceline/publish/view"
	"truceline/treaty"
)

// A state is a consistent view of a mirror's logs, from which it derives what it may claim.
type state struct {
	*Mirror
	list                 []logState
	shownAt              int // the index in `list` of the accord to show; the newest if the pinned one is missing
	errEarlier, errLater error
	settled              bool
}

type logState struct {
	*log
	status
}

func (m *Mirror) state() state {
	m.mu.Lock()
	defer m.mu.Unlock()
	s := state{Mirror: m, shownAt: len(m.logs) - 1, errEarlier: m.errEarlier, errLater: m.errLater, settled: m.settled}
	for i, l := range m.logs {
		if s.list = append(s.list, logState{l, l.status}); l.Net.Digest == m.cfg.Pinned {
			s.shownAt = i
		}
	}
	return s
}

func (m *Mirror) shown() *log {
	s := m.state()
	return s.list[s.shownAt].log
}

// asOf returns the time up to which the copy is complete. The time of the signatures proves less, since nations can
// sign a checkpoint long after its last entry.
func (l *log) asOf() treaty.Time { return l.saved.FinalLedgerTime() }

// hasEnded reports whether a successor is in force: by this computer's clock, or by the time of the copy.
func (l logState) hasEnded() bool {
	return l.successor != nil && max(treaty.TimeOf(time.Now()), l.asOf()) >= l.successor.From
}

// termEnd returns the time at which a log's accord is replaced, or the largest time.
func (s state) termEnd(i int) treaty.Time {
	if next := s.list[i].successor; next != nil {
		return next.From
	} else if i+1 < len(s.list) {
		return s.list[i+1].Net.Accord.Founded
	}
	return math.MaxInt64
}

// growsUntil returns the time up to which a log is expected to grow. An accord that has named its successor goes on
// adding and withdrawing verdicts during the period for late evidence. A day after that, its anchor binds the node.
func (s state) growsUntil(i int) treaty.Time {
	if next := s.list[i].successor; next != nil {
		if end := next.From.Add(treaty.LateEvidence); treaty.TimeOf(time.Now()) < end.Add(24*time.Hour) {
			return end
		}
	}
	return s.termEnd(i)
}

// lag returns an error unless the copy reaches the last whole hour before a time, or before the present. An old
// checkpoint stays genuine for ever, so a node could replay it to hide all that came later. Every log grows hourly.
func (s state) lag(i int, until treaty.Time) error {
	l := s.list[i]
	due := min(until, treaty.TimeOf(time.Now()).Add(-15*time.Minute-l.Net.Accord.Policy.Heartbeat()))
	if !l.copied || l.anchored || l.asOf() >= due-due%treaty.Time(time.Hour) {
		return nil
	}
	return fmt.Errorf("OUT OF DATE: the ledger of accord %s ends at %s UTC, and later verdicts may be withheld: "+
		"ask another node, and check your clock", l.Net.Digest.Short(), l.asOf().Std().Format(time.DateTime))
}

// missingLater returns an error if an accord that has taken over, or the pinned one, could not be opened.
func (s state) missingLater() error {
	newest := s.list[len(s.list)-1]
	switch pinned := s.cfg.Pinned; {
	case errors.Is(s.errLater, ErrNotServed):
		return exit.Unreachable(fmt.Errorf("accord %s has taken over, and this node does not have its ledger: "+
			"ask another node", newest.successor.Accord.Short()))
	case s.errLater != nil:
		return about(newest.successor.Accord, s.errLater)
	case s.settled && !pinned.IsZero() && s.list[s.shownAt].Net.Digest != pinned:
		return fmt.Errorf("no verified link leads from your accord %s to accord %s: check the address",
			s.cfg.Named.Net.Digest.Short(), pinned.Short())
	}
	return nil
}

// faults returns every reason why the copies may be out of date. An honest node may lack the earliest logs, so that
// is no fault: the server then refuses the questions that need them. A gap is one, because it can hide corrections.
func (s state) faults() (faults []error) {
	first := slices.IndexFunc(s.list[:s.shownAt], func(l logState) bool { return l.copied })
	if first < 0 {
		first = s.shownAt
	}
	for i, l := range s.list {
		switch {
		case l.err == nil || i < first && !isFatal(l.err):
		case len(s.list) > 1:
			faults = append(faults, about(l.Net.Digest, l.err))
		default:
			faults = append(faults, l.err)
		}
		faults = append(faults, s.lag(i, s.growsUntil(i)))
	}
	if isFatal(s.errEarlier) {
		faults = append(faults, about(s.list[0].Net.Accord.Follows, s.errEarlier))
	}
	return slices.DeleteFunc(append(faults, s.missingLater()), func(err error) bool { return err == nil })
}

// isFatal reports whether an error is a forgery, or a fault of this computer.
func isFatal(err error) bool {
	return errors.Is(err, errFalse) || exit.Code(err) == exit.Usage
}

// failure returns the result of Sync.
func (m *Mirror) failure(ctx context.Context) error {
	s := m.state()
	shown, faults := s.list[s.shownAt], s.faults()
	if err := cmp.Or(ctx.Err(), m.Corrupt()); err != nil {
		return err
	}
	if i := slices.IndexFunc(faults, isFatal); i >= 0 {
		return faults[i]
	}
	if shown.err != nil || shown.Net.Digest == m.cfg.Pinned {
		return shown.err
	}
	if m.cfg.Pinned.IsZero() && errors.Is(s.errLater, ErrNotServed) {
		return fmt.Errorf("%w. For the replaced accord's list, add /accords/%s to --from", s.missingLater(),
			shown.Net.Digest)
	}
	return s.missingLater()
}

// Warnings returns the reasons why the answers may be out of date or incomplete, although Sync has succeeded.
func (m *Mirror) Warnings() []error {
	s := m.state()
	warnings := s.faults()
	for _, l := range s.list {
		if l.copied && m.uncopied(l.log).Previous {
			warnings = append(warnings, fmt.Errorf("the node does not provide the ledger of the earlier accord %s",
				l.Net.Accord.Follows.Short()))
		}
	}
	return warnings
}

// Covers returns an error unless the copies are recent enough to count the acts of the period [from, until).
func (m *Mirror) Covers(from, until treaty.Time) error {
	s := m.state()
	for i, l := range s.list[:s.shownAt+1] {
		if i < s.shownAt && from >= s.list[i+1].Net.Accord.Founded || until < l.Net.Accord.Founded {
			continue
		}
		if err := s.lag(i, min(until, s.termEnd(i))); err != nil {
			return fmt.Errorf("%w: %w", errFalse, err)
		}
	}
	return nil
}

// Summary describes the copy of the shown accord's log.
type Summary struct {
	Views *view.Reader
	// The nations signed the log at the time Signed, and it is complete up to AsOf.
	Signed, AsOf treaty.Time
	Verdicts     int
	Successor    *treaty.Successor
	// Newest is the last accord whose log is copied.
	Newest treaty.Hash
}

// Summary describes the result of the last Sync.
func (m *Mirror) Summary() Summary {
	s := m.state()
	l := s.list[s.shownAt]
	return Summary{l.server.Views, l.signed, l.asOf(), l.verdicts(), l.successor, s.newestCopied().Net.Digest}
}

func (s state) newestCopied() *log {
	for _, l := range slices.Backward(s.list[s.shownAt:]) {
		if l.copied {
			return l.log
		}
	}
	return s.list[s.shownAt].log
}

func (l *log) verdicts() (n int) {
	for _, count := range l.server.Index.Outcomes() {
		n += count
	}
	return n
}

// uncopied tells l's server whether the previous accord's log is missing. A folder is read as a record of its own.
func (m *Mirror) uncopied(l *log) view.Uncopied {
	earlier := l.Net.Accord.Follows
	missing := !earlier.IsZero() && !m.cfg.Folder &&
		!slices.ContainsFunc(m.state().list, func(o logState) bool { return o.copied && o.Net.Digest == earlier })
	return view.Uncopied{Previous: missing, Unavailable: missing}
}
