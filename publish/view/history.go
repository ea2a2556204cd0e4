package view

import (
	"errors"
	"time"

	"truceline/consensus/ledger"
	"truceline/publish/index"
	"truceline/treaty"
)

// IncompleteError means that an answer needs earlier log entries that this node has not fetched yet. A partial answer
// could omit a breach, or show a breach that has been withdrawn.
type IncompleteError struct {
	// Since is the time from which the node can answer, or index.Never.
	Since treaty.Time
	// Unknown is set if the requested item is not in the known history. Another accord's log may have it.
	Unknown bool
}

func (e *IncompleteError) Error() string {
	period := ""
	if e.Since != index.Never {
		period = " before " + e.Since.Std().Format("2006-01-02 15:04") + " UTC"
	}
	return "this node is still fetching the verdicts" + period + ", and shows no list or total that needs them; " +
		"ask another nation's node"
}

// Is matches ledger.ErrIncomplete.
func (e *IncompleteError) Is(target error) bool { return target == ledger.ErrIncomplete }

// Uncopied identifies the accords whose logs this machine has not copied yet.
type Uncopied struct {
	// Previous is true if the previous accord's log is missing. Later is true if the log of this accord or of a later
	// one is missing.
	Previous, Later bool
	// Unavailable is set together with Previous while no peer is known to have the previous accord's log, which may
	// then be lost for good. It is also set while that accord's node on this machine is down.
	Unavailable bool
}

func (r *Reader) uncopied() Uncopied {
	if r.Uncopied == nil {
		return Uncopied{}
	}
	return r.Uncopied()
}

// lacksOnlyUnavailable reports whether the only missing history is an earlier accord's log that no peer is known to
// have. In that case only queries about the earlier accord's period are refused. Queries about this accord are
// answered, because the missing log may never arrive.
func (r *Reader) lacksOnlyUnavailable() bool {
	if r.Index.LacksHistory() || r.Index.AwaitsFirstCheckpoint() {
		return false
	}
	u := r.uncopied()
	only := u.Unavailable
	if !u.Previous {
		_ = r.readPrevious(0, func(p *Reader) error { // if that store has failed, `only` stays as it is
			only = p.lacksOnlyUnavailable()
			return nil
		})
	}
	return only
}

// KnownSince returns the time from which the node has all verdicts of this and earlier accords, and knows whether each
// is superseded. It is 0 if no history is missing, and index.Never if no period is complete.
func (r *Reader) KnownSince() treaty.Time {
	u := r.uncopied()
	if u.Later || r.Index.LaterLacksHistory() || r.Index.AwaitsFirstCheckpoint() {
		return index.Never
	}
	var earlier treaty.Time
	if u.Previous {
		earlier = index.Never
	} else if r.readPrevious(0, func(p *Reader) error { earlier = p.KnownSince(); return nil }) != nil {
		earlier = index.Never // the previous accord's store has just failed
	}
	return max(r.Index.KnownSince(), min(earlier, r.Accord().Founded.Add(time.Minute)))
}

// Require returns an IncompleteError unless the verdicts on all acts at or after the given time are known.
func (r *Reader) Require(from treaty.Time) error { return requireFrom(from, r.KnownSince()) }

// RequireList is like Require, for a list of this accord's verdicts. It tolerates the lack of an earlier accord's log
// that no peer has.
func (r *Reader) RequireList(from treaty.Time) error {
	if err := r.Require(from); err != nil && !r.lacksOnlyUnavailable() {
		return err
	}
	return nil
}

func requireFrom(from, since treaty.Time) error {
	if since != 0 && from < since {
		return &IncompleteError{Since: since}
	}
	return nil
}

// RequireWholeLog returns an IncompleteError unless the whole log of this accord is indexed.
func (r *Reader) RequireWholeLog() error {
	if r.Index.LacksHistory() {
		return &IncompleteError{Since: r.KnownSince()}
	}
	return nil
}

// Explain turns err into an IncompleteError if missing history may have caused it.
func (r *Reader) Explain(err error) error {
	_, notFound := errors.AsType[NotFoundError](err)
	if !notFound && !errors.Is(err, ledger.ErrIncomplete) {
		return err
	}
	since := r.KnownSince()
	unknown := !errors.Is(err, ledger.ErrIncomplete)
	if since == 0 || unknown && r.lacksOnlyUnavailable() {
		return err
	}
	return &IncompleteError{Since: since, Unknown: unknown}
}
