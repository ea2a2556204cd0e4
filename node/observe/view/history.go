package view

import (
	"errors"
	"time"

	"truceline/consensus/ledger"
	"truceline/node/internal/index"
	"truceline/treaty"
)

// IncompleteError means that an answer needs history that this node has not fetched yet. A partial answer could omit a
// breach, or show one that has been withdrawn.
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
	// Previous is true if the previous accord's log is missing, and Later if this accord's or a later one's is.
	Previous, Later bool
	// Unavailable is set with Previous while no peer is known to have that log. It may be lost for good.
	Unavailable bool
}

func (r *Reader) uncopied() Uncopied {
	if r.Uncopied == nil {
		return Uncopied{}
	}
	return r.Uncopied()
}

// lacksOnlyUnavailable reports whether all missing history is unavailable. Only its periods are then withheld, so that
// this accord's own lists and items do not depend on a log that may never come.
func (r *Reader) lacksOnlyUnavailable() bool {
	if r.Index.LacksHistory() {
		return false
	}
	u := r.uncopied()
	only := u.Unavailable
	if !u.Previous {
		_ = r.readPrevious(0, func(p *Reader) error { // it returns only this function's error
			only = p.lacksOnlyUnavailable()
			return nil
		})
	}
	return only
}

// KnownSince returns the time from which this and the earlier accords' verdicts are complete, with their current
// status. It is 0 if no history is missing, and index.Never if all is.
func (r *Reader) KnownSince() treaty.Time {
	u := r.uncopied()
	if u.Later || r.Index.LaterLacksHistory() {
		return index.Never
	}
	var earlier treaty.Time
	if u.Previous {
		earlier = index.Never
	} else {
		_ = r.readPrevious(0, func(p *Reader) error { // it returns only this function's error
			earlier = p.KnownSince()
			return nil
		})
	}
	return max(r.Index.KnownSince(), min(earlier, r.Accord().Founded.Add(time.Minute)))
}

// Require returns an IncompleteError unless the verdicts on all acts from a time on are known.
func (r *Reader) Require(from treaty.Time) error { return requireFrom(from, r.KnownSince()) }

// RequireList is like Require, for a list of this accord's verdicts.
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
