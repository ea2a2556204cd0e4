package treaty

import (
	"cmp"
	"fmt"
	"slices"
	"time"
)

// Notice announces or reports something for which an exception of the accord asks a notice: training, return fire, a
// flight of the observers. A nation files it as a record; it counts once f+1 nations have filed the same one.
type Notice struct {
	Kind  ExceptionKind `cbor:"1,keyasint" json:"kind"`
	Party Party         `cbor:"2,keyasint,omitempty" json:"party,omitempty"` // whose act; empty: either's, or the observers'
	Zone  string        `cbor:"3,keyasint,omitempty" json:"zone,omitempty"`  // only there; empty: anywhere
	From  Time          `cbor:"4,keyasint" json:"from"`
	Until Time          `cbor:"5,keyasint" json:"until"`
	// Classes and Area, under rules 3, limit the notice to those classes and to a circle (verdict_notice_scope.go).
	Classes ClassSet `cbor:"6,keyasint,omitempty" json:"classes,omitempty"`
	Area    Circle   `cbor:"7,keyasint,omitzero" json:"area,omitzero"`
}

// DecodeNotice reads canonical bytes and checks them.
func DecodeNotice(b []byte) (*Notice, error) {
	n := new(Notice)
	if err := Decode(b, MaxNotice, n); err != nil {
		return nil, fmt.Errorf("notice: %w", err)
	}
	return n, n.Check()
}

// Check bounds a notice: one that covers more than 30 days covers nothing in particular.
func (n *Notice) Check() error {
	switch {
	case !n.Kind.Valid():
		return fmt.Errorf("%w: notice without a kind", ErrMalformed)
	case n.Kind == ExceptAirDefence:
		return fmt.Errorf("%w: air defence needs no notice", ErrMalformed)
	case n.From <= 0 || n.Until <= n.From || int64(n.Until-n.From) > maxNoticeNs:
		return fmt.Errorf("%w: a notice covers a span of at most 30 days", ErrMalformed)
	case n.Kind != ExceptObserverFly && n.Party == "":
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

// Filing is a notice that a nation has signed, the record that has it, and the ledger time at which it was ordered.
type Filing struct {
	Nation Nation `json:"nation"`
	Record Hash   `json:"record"`
	At     Time   `json:"at"`
	Notice Notice `json:"notice"`
}

// Docket is what the ledger held of notices up to a ledger time. The zero docket knows nothing: every exception that
// may still be notified is then open, and nobody is accused against it.
type Docket struct {
	Through Time
	Filings []Filing // in any order
	// Carried are notices that count without filings here: they do so in the ledger of another accord (Accord.Carry).
	Carried []CountedNotice
	// Passages are the verdicts on the passages that a strike may have made.
	Passages Passages
	// Deprecated: PassagesSince has no effect.
	PassagesSince Time
}

// NoticeWait is how long after an act nations wait for notices of it at most: well within what a live search for events
// covers. An exception that gives more time than that leaves what it may cover INCONCLUSIVE.
const NoticeWait = 90 * time.Second

// actTimeSlack is how far apart the moments may lie that nations, or leave-out runs, find for one act.
const actTimeSlack = 10 * time.Second

// NoticesUntil is the ledger time up to which what was filed is weighed for an act at t. It follows from the accord and
// the act alone, so every nation weighs the same notices, whenever it does. asked is false if no clause asks for
// notices.
func (a *Accord) NoticesUntil(t Time) (through Time, asked bool) {
	wait := int64(0)
	for i := range a.Clauses {
		for _, e := range a.Clauses[i].Exceptions {
			wait, asked = max(wait, e.AfterNs), asked || e.Kind != ExceptAirDefence
		}
	}
	return t.Add(min(time.Duration(wait), NoticeWait) + actTimeSlack), asked
}

// NoticeCovers is the first moment of a notice's span of which it excuses an act under some clause, if it counts since
// a ledger time; 0: it came too late for all of them. asked is false if no clause has such an exception.
func (a *Accord) NoticeCovers(n *Notice, since Time) (from Time, asked bool) {
	for i := range a.Clauses {
		for _, e := range a.Clauses[i].Exceptions {
			if e.Kind != n.Kind {
				continue
			}
			asked = true
			// An act at t is covered if since <= e.due(t), and e.due moves with t.
			if t := max(n.From, since-(e.due(n.From)-n.From)); t < n.Until && (from == 0 || t < from) {
				from = t
			}
		}
	}
	return from, asked
}

// CountedNotice is a notice that enough nations have filed, and the ledger time since when.
type CountedNotice struct {
	Notice Notice `cbor:"1,keyasint" json:"notice"`
	Since  Time   `cbor:"2,keyasint" json:"since"`
	Accord Hash   `cbor:"3,keyasint,omitzero" json:"accord,omitzero"` // in whose ledger it counts; zero: this one's
}

// Counted is every notice that at least need distinct nations have filed, in a fixed order.
func (d *Docket) Counted(need int) []CountedNotice {
	return append(countFilings(d.Filings, d.Through, need), d.Carried...)
}

// countNotices is every notice of an act at time t that counts, as Counted says.
func (d *Docket) countNotices(t Time, need int) []CountedNotice {
	var fs []Filing
	for _, f := range d.Filings {
		if inSpan(f.Notice.From, f.Notice.Until, t) {
			fs = append(fs, f)
		}
	}
	out := countFilings(fs, d.Through, need)
	for _, n := range d.Carried {
		if inSpan(n.Notice.From, n.Notice.Until, t) {
			out = append(out, n)
		}
	}
	return out
}

// countFilings is every notice that at least need distinct nations have filed through a ledger time, with the time of
// the need-th, in a fixed order. Of each nation the first MaxFilings count: who files more than that drowns nobody
// else.
func countFilings(filings []Filing, through Time, need int) []CountedNotice {
	fs := slices.DeleteFunc(slices.Clone(filings), func(f Filing) bool { return f.At > through })
	slices.SortFunc(fs, func(a, b Filing) int {
		return cmp.Or(cmp.Compare(a.At, b.At), cmp.Compare(a.Nation, b.Nation), a.Notice.compare(b.Notice))
	})
	filed, who := map[Nation]int{}, map[Notice]map[Nation]bool{}
	var out []CountedNotice
	for _, f := range fs {
		if who[f.Notice] == nil {
			who[f.Notice] = map[Nation]bool{}
		}
		if filed[f.Nation] >= MaxFilings || who[f.Notice][f.Nation] {
			continue
		}
		filed[f.Nation]++
		if who[f.Notice][f.Nation] = true; len(who[f.Notice]) == need {
			out = append(out, CountedNotice{Notice: f.Notice, Since: f.At})
		}
	}
	return out
}

// inSpan reports whether t lies in [from, until); until 0 is for ever.
func inSpan(from, until, t Time) bool { return t >= from && (until == 0 || t < until) }

func (n Notice) compare(o Notice) int {
	return cmp.Or(cmp.Compare(n.Kind, o.Kind), cmp.Compare(n.From, o.From), cmp.Compare(n.Until, o.Until),
		cmp.Compare(n.Party, o.Party), cmp.Compare(n.Zone, o.Zone), cmp.Compare(n.Classes, o.Classes),
		cmp.Compare(n.Area.RadiusM, o.Area.RadiusM), cmp.Compare(n.Area.Centre.LatE7, o.Area.Centre.LatE7),
		cmp.Compare(n.Area.Centre.LonE7, o.Area.Centre.LonE7), cmp.Compare(n.Area.Centre.HAEmm, o.Area.Centre.HAEmm))
}
