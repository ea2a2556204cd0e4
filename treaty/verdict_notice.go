package treaty

import (
	"cmp"
	"fmt"
	"slices"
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
	// End, under rules 6, ends the nation's part in the notice that it has filed with the same other fields.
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
	// Ended is when the nation ended its part, or zero.
	Ended Time `json:"ended,omitzero"`
}

// Docket holds the ledger's notices up to the ledger time in the field `Through`. The zero Docket has seen none of the
// ledger, so any notice may still arrive. With a zero Docket, an act that a notice could excuse is therefore never a
// breach.
type Docket struct {
	Through Time
	Filings []Filing // in any order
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

// CountedNotice is a notice that enough nations have filed, with the ledger time since which it counts. If too many of
// them have ended their part, its period ends then.
type CountedNotice struct {
	Notice Notice `cbor:"1,keyasint" json:"notice"`
	Since  Time   `cbor:"2,keyasint" json:"since"`
	// Accord is the digest of the accord in whose ledger the notice counts, or zero for this accord.
	Accord Hash `cbor:"3,keyasint,omitzero" json:"accord,omitzero"`
}

// Counted returns, in a fixed order, the notices that at least `need` distinct nations have filed. After them come the
// notices taken over from another accord (d.Carried).
func (d *Docket) Counted(need int) []CountedNotice {
	return append(countFilings(d.Filings, d.Through, need), d.Carried...)
}

// countNotices is like Docket.Counted, but returns only the notices whose period contains t.
func (d *Docket) countNotices(t Time, need int) []CountedNotice {
	var fs []Filing
	for _, f := range d.Filings {
		if inSpan(f.Notice.From, f.Notice.Until, t) {
			fs = append(fs, f)
		}
	}
	return slices.DeleteFunc(append(countFilings(fs, d.Through, need), d.Carried...), func(n CountedNotice) bool {
		return !inSpan(n.Notice.From, n.Notice.Until, t)
	})
}

// countFilings returns the notices that at least `need` distinct nations have filed by the given ledger time. Each
// notice counts from the time of the filing that completed that number, until fewer nations are left. It is listed again
// if a further nation then completes the number. Only a nation's first MaxFilings filings count, so that a flood from one
// nation cannot displace other notices.
func countFilings(filings []Filing, through Time, need int) []CountedNotice {
	steps := slices.Clone(filings) // a step with Notice.End is the end of a nation's part
	for _, f := range filings {
		if f.Ended != 0 {
			f.At, f.Notice.End = f.Ended, true
			steps = append(steps, f)
		}
	}
	steps = slices.DeleteFunc(steps, func(f Filing) bool { return f.At > through })
	slices.SortStableFunc(steps, func(a, b Filing) int {
		return cmp.Or(cmp.Compare(a.At, b.At), cmp.Compare(a.Nation, b.Nation), a.Notice.compare(b.Notice))
	})
	filed, who, listed := map[Nation]int{}, map[Notice]map[Nation]bool{}, map[Notice]int{}
	var out []CountedNotice
	for _, f := range steps {
		n := f.Notice.Filed()
		if who[n] == nil {
			who[n] = map[Nation]bool{}
		}
		switch {
		case f.Notice.End:
			if who[n][f.Nation] && len(who[n]) == need {
				out[listed[n]].Notice.Until = min(n.Until, f.At)
			}
			delete(who[n], f.Nation)
		case filed[f.Nation] < MaxFilings && !who[n][f.Nation]:
			filed[f.Nation]++
			if who[n][f.Nation] = true; len(who[n]) == need {
				listed[n], out = len(out), append(out, CountedNotice{Notice: n, Since: f.At})
			}
		}
	}
	return slices.DeleteFunc(out, func(n CountedNotice) bool { return n.Notice.Until <= n.Notice.From })
}

// inSpan reports whether t lies in [from, until). If `until` is 0, the interval has no end.
func inSpan(from, until, t Time) bool { return t >= from && (until == 0 || t < until) }

func (n Notice) compare(o Notice) int {
	return cmp.Or(cmp.Compare(n.Kind, o.Kind), cmp.Compare(n.From, o.From), cmp.Compare(n.Until, o.Until),
		cmp.Compare(n.Party, o.Party), cmp.Compare(n.Zone, o.Zone), cmp.Compare(n.Classes, o.Classes),
		cmp.Compare(n.Area.RadiusM, o.Area.RadiusM), cmp.Compare(n.Area.Centre.LatE7, o.Area.Centre.LatE7),
		cmp.Compare(n.Area.Centre.LonE7, o.Area.Centre.LonE7), cmp.Compare(n.Area.Centre.HAEmm, o.Area.Centre.HAEmm))
}
