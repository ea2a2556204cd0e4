package treaty

import (
	"cmp"
	"fmt"
	"time"
)

// Notice announces an act that an exception of the accord can excuse: training, return fire, or an observers' flight. A
// nation files it as a record, and it counts once f+1 nations have filed the same notice.
type Notice struct {
	Kind ExceptionKind `cbor:"1,keyasint" json:"kind"`
	// Party is the acting party. It is empty for either party, or for the observers.
	Party Party  `cbor:"2,keyasint,omitempty" json:"party,omitempty"`
	Zone  string `cbor:"3,keyasint,omitempty" json:"zone,omitempty"` // the zone covered; empty: anywhere
	From  Time   `cbor:"4,keyasint" json:"from"`
	Until Time   `cbor:"5,keyasint" json:"until"`
	// Classes and Area, from rules 3 on, limit the notice to those classes and to a circle.
	Classes ClassSet `cbor:"6,keyasint,omitempty" json:"classes,omitempty"`
	Area    Circle   `cbor:"7,keyasint,omitzero" json:"area,omitzero"`
	// End, under rules 6, asks to end the notice that the nation has filed with the same other fields (NoticeCount).
	End bool `cbor:"8,keyasint,omitempty" json:"end,omitempty"`
}

// Filed returns the notice without the field End.
func (n Notice) Filed() Notice {
	n.End = false
	return n
}

// Check validates a notice. Its period is at most 30 days, so that it cannot become a blanket excuse.
func (n *Notice) Check() error {
	switch {
	case !n.Kind.Valid():
		return fmt.Errorf("%w: notice without a kind", ErrMalformed)
	case n.Kind == ExceptAirDefence:
		return fmt.Errorf("%w: air defence needs no notice", ErrMalformed)
	case n.From <= 0 || n.Until <= n.From:
		return fmt.Errorf("%w: a notice needs a start, and an end after it, at most 30 days later", ErrMalformed)
	case int64(n.Until-n.From) > maxNoticeNs:
		return fmt.Errorf("%w: a notice covers a span of at most 30 days", ErrMalformed)
	case n.Kind != ExceptObserverFly && n.Kind != ExceptConvoy && n.Party == "":
		return fmt.Errorf("%w: a notice of %s names the party whose act it is", ErrMalformed, n.Kind)
	}
	if err := checkText("party", string(n.Party), MaxName); err != nil {
		return err
	}
	if err := checkText("zone", n.Zone, MaxName); err != nil {
		return err
	}
	return n.checkScope()
}

// Filing is a notice that one nation has filed, with the id of its record and the ledger time at which it was ordered.
type Filing struct {
	Nation Nation `json:"nation"`
	Record Hash   `json:"record"`
	At     Time   `json:"at"`
	Notice Notice `json:"notice"`
	// Ended is when the nation signed the notice's end, but no earlier than ledger time then. It is zero without an end.
	Ended Time `json:"ended,omitzero"`
}

// LedgerFacts holds the ledger's notices up to the ledger time in the field `Through`. The zero LedgerFacts has seen
// none of the ledger, so any notice may still arrive. With a zero LedgerFacts, an act that a notice could excuse is
// therefore never a breach.
type LedgerFacts struct {
	Through Time
	Filings []Filing // in any order
	// Lag is how far ledger time may be behind the clock (Policy.SealAhead). The end of a notice takes effect that much
	// later, so that a backdated end cannot precede an act that came before its signature.
	Lag time.Duration
	// Carried are notices that count because they were filed under the predecessor or successor (Accord.Carry).
	Carried []CountedNotice
	// Passages are the passages that already have a verdict, and to which a strike may belong.
	Passages Passages
	// Contested is the ground on which an invaded party is not accused.
	Contested Contests
}

// NoticeWait is the longest time after an act that nations wait for a notice of that act. It is well within the period
// that a node's search of recent evidence covers. If an exception allows a notice to come later than NoticeWait, the
// acts that the exception could excuse stay INCONCLUSIVE.
const NoticeWait = 90 * time.Second

// actTimeSlack bounds the difference between two estimates of one act's time. Estimates differ between nations, and
// when a computation is repeated with some nations' evidence left out.
const actTimeSlack = 10 * time.Second

// NoticesUntil returns the ledger time up to which filed notices count for an act at t. The result depends only on the
// accord and t, so every nation considers the same notices. The second result is false if no clause has an exception
// that needs a notice. Convoys do not count, because no accusation depends on their notices.
func (a *Accord) NoticesUntil(t Time) (through Time, asked bool) {
	wait := int64(0)
	for i := range a.Clauses {
		for _, e := range a.Clauses[i].Exceptions {
			wait, asked = max(wait, e.AfterNs), asked || e.Kind != ExceptAirDefence && e.Kind != ExceptConvoy
		}
	}
	return t.Add(min(time.Duration(wait), NoticeWait) + actTimeSlack), asked
}

// NoticeCovers returns the time of the earliest act that a notice can excuse under any clause, or 0 if the notice came
// too late for every clause. The argument `since` is the ledger time at which enough nations had filed the notice. The
// second result is false if no clause has an exception of the notice's kind.
func (a *Accord) NoticeCovers(n *Notice, since Time) (from Time, asked bool) {
	for i := range a.Clauses {
		for _, e := range a.Clauses[i].Exceptions {
			if e.Kind != n.Kind {
				continue
			}
			asked = true
			// A notice must be filed by a deadline, which is the act's time plus a fixed offset (see Exception.due). So
			// the earliest act that the notice excuses is at the time of filing minus that offset.
			if t := max(n.From, since-(e.due(n.From)-n.From)); t < n.Until && (from == 0 || t < from) {
				from = t
			}
		}
	}
	return from, asked
}

// inSpan reports whether t lies in [from, until). If `until` is 0, the interval has no end.
func inSpan(from, until, t Time) bool { return t >= from && (until == 0 || t < until) }

func (n Notice) compare(o Notice) int {
	return cmp.Or(cmp.Compare(n.Kind, o.Kind), cmp.Compare(n.From, o.From), cmp.Compare(n.Until, o.Until),
		cmp.Compare(n.Party, o.Party), cmp.Compare(n.Zone, o.Zone), cmp.Compare(n.Classes, o.Classes),
		cmp.Compare(n.Area.RadiusM, o.Area.RadiusM), cmp.Compare(n.Area.Centre.LatE7, o.Area.Centre.LatE7),
		cmp.Compare(n.Area.Centre.LonE7, o.Area.Centre.LonE7), cmp.Compare(n.Area.Centre.HAEmm, o.Area.Centre.HAEmm))
}
