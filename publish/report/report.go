// Package report counts a day's events, and describes events, verdicts and places in a reader's language. Package site
// lays them out as HTML.
//
// The output depends only on the input, and users' text is escaped in every format. The caller checks that the input is
// FINAL.
package report

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"truceline/publish/events"
	"truceline/publish/gazetteer"
	"truceline/publish/standing"
	"truceline/treaty"
)

// Report summarizes the verdicts on one day's acts, as of a checkpoint.
type Report struct {
	Day      string `json:"day"` // 2026-12-20, UTC
	Network  string `json:"network"`
	Exercise bool   `json:"exercise"`
	// Size, Root and LedgerTime identify the ledger checkpoint from which the report was made.
	Size       uint64      `json:"size"`
	Root       treaty.Hash `json:"root"`
	LedgerTime treaty.Time `json:"ledger_time"`
	// Open is true while acts of the day can still get a verdict, or have their verdict superseded.
	Open     bool  `json:"open"`
	Breaches []Row `json:"breaches"`
	// Undecided counts the events without a finding. Reasons breaks them down; one event can have several reasons.
	Undecided int `json:"undecided"`
	Withdrawn int `json:"withdrawn,omitempty"` // counts the withdrawn findings on the day's acts
	// Presumed and ByInquiry count the day's breaches whose party was presumed or found by an inquiry, and not
	// measured.
	Presumed  int      `json:"presumed,omitempty"`
	ByInquiry int      `json:"by_inquiry,omitempty"`
	Reasons   []Reason `json:"reasons"`
	// Flights counts the day's passages and strikes, whatever their outcome.
	Flights []Flights `json:"flights,omitempty"`
	// Harm lists the casualties and damage that nations have reported for the day's events. It is part of no verdict.
	Harm []Harm `json:"harm,omitempty"`
	// Uncovered lists the periods in which fewer than Needed nations were sealing, too few for a finding.
	Uncovered []Span `json:"uncovered"`
	// UncoveredWithheld means that the accord does not publish the periods in Uncovered.
	UncoveredWithheld bool `json:"uncovered_withheld,omitempty"`
	Needed            int  `json:"needed"`
	// Coverage is the day's sensor coverage, or nil until the nations have reported it.
	Coverage *Coverage `json:"coverage,omitempty"`
	// Consultations lists the consultations that had not ended at the checkpoint.
	Consultations []Consultation `json:"consultations"`
	// Before is the checkpoint of the previous accord's ledger, if that ledger also has verdicts on acts of the week.
	Before *Basis `json:"accord_before,omitempty"`
	// Notices lists the notices that were filed under earlier accords and that excuse acts of the report's day.
	Notices []Notice `json:"notices_before,omitempty"`
	// Front is the summary at the top of the day's page. It is nil until the caller of Make adds it.
	Front *PeriodSummary `json:"front,omitempty"`
	// Accord and Places supply the map and the place names.
	Accord *treaty.Accord  `json:"-"`
	Places *gazetteer.List `json:"-"`
}

// IsComplete reports whether a report that a node has sent has all the parts that its rendering reads.
func (r *Report) IsComplete() bool {
	f := r.Front
	return f != nil && f.Totals != nil && len(f.Days) == FrontDays && len(f.Presumed) == FrontDays &&
		len(f.Sizes) == FrontDays && len(f.PresumedActs) == FrontDays
}

// Basis is the checkpoint of another accord's ledger.
type Basis struct {
	Accord treaty.Hash `json:"accord"`
	Size   uint64      `json:"size"`
	Root   treaty.Hash `json:"root"`
}

// Where is the kind of part of the line that a Row counts.
type Where string

// The values of Where. An accord without stretches has only Line.
const (
	Line      Where = "line"
	Stretch   Where = "stretch"
	Elsewhere Where = "elsewhere" // in no stretch
)

// Row counts the quarter-hours in which a party broke the accord in a part of the line. Week covers the seven days that
// end with the report's day.
type Row struct {
	Where    Where           `json:"where"`
	Stretch  string          `json:"stretch,omitempty"`
	Watchers []treaty.Nation `json:"watchers,omitempty"` // of the stretch
	Party    treaty.Party    `json:"party"`
	Name     string          `json:"name"` // the party's
	Day      int             `json:"day"`
	Before   int             `json:"day_before"`
	Week     int             `json:"week"`
	Verdicts int             `json:"verdicts"`
	Parts    []Part          `json:"parts"`
}

// Part counts a Row's breaches of the day for one clause and weapon. A quarter-hour with two weapons counts in two
// Parts.
type Part struct {
	Clause   treaty.ClauseID   `json:"clause"`
	Text     string            `json:"text"`
	Class    treaty.EventClass `json:"class"`
	Quarters int               `json:"quarters"`
	Verdicts int               `json:"verdicts"`
}

// Reason counts the day's undecided events that have one reason.
type Reason struct {
	Reason treaty.Reason `json:"reason"`
	Events int           `json:"events"`
}

// Span is a period of whole quarter-hours.
type Span struct {
	From  treaty.Time `json:"from"`
	Until treaty.Time `json:"until"`
}

// Consultation summarizes the state of the governments' consultation about a party.
type Consultation struct {
	ID       treaty.Hash              `json:"id"`
	Party    treaty.Party             `json:"party"`
	Name     string                   `json:"name"`
	State    treaty.ConsultationState `json:"state"`
	Affirmed int                      `json:"affirmed"`
	// how many of the governments in Affirmed have announced that they will withdraw their yes
	Leaving  int             `json:"leaving,omitempty"`
	ToAffirm int             `json:"to_affirm"`
	Silent   []treaty.Nation `json:"silent"`
	Deadline treaty.Time     `json:"deadline,omitempty"` // the final deadline, or 0 once it has passed

	Corrections Corrections `json:"corrections,omitzero"`
}

// withoutSuperseded returns the verdicts that no other verdict of the list supersedes.
func withoutSuperseded(judged []events.Judged) []events.Judged {
	var all standing.Set
	for _, j := range judged {
		all.Add(j.ID, j.Verdict)
	}
	return slices.DeleteFunc(slices.Clone(judged), func(j events.Judged) bool { return all.Superseded(j.ID) })
}

// Since returns the start of the week that ends with a day.
func Since(day time.Time) time.Time { return day.AddDate(0, 0, -6) }

// Make fills in the report's counts of quarter-hours with breaches. `judged` must hold all verdicts on the day's acts,
// and on those of the adjacent minutes. Make ignores a verdict that another of those verdicts supersedes. A verdict
// with an Accord is one of the previous accord, `before`. An act that both accords have judged counts once. `earlier`
// holds the Breaches of the reports on the six days before, the latest first.
func (r *Report) Make(a, before *treaty.Accord, day time.Time, judged []events.Judged, earlier ...[]Row) {
	r.Day, r.Network, r.Exercise = day.Format(time.DateOnly), a.Name, a.Exercise
	r.Breaches, r.Reasons = []Row{}, []Reason{}
	judged = withoutSuperseded(judged)
	counts := map[place]*count{}
	for i := range a.Parties {
		counts[place{Line, -1, i}] = newCount()
	}
	for _, j := range judged {
		v := j.Verdict
		inBoth := !j.Accord.IsZero() && v.Time.Sub(a.Founded).Abs() < time.Minute &&
			slices.ContainsFunc(judged, func(own events.Judged) bool {
				return own.Accord.IsZero() && own.Verdict.SameAct(v) && (v.Party == "" || v.Party == own.Verdict.Party)
			})
		if treaty.DayOf(v.Time) != treaty.TimeOf(day) || inBoth {
			continue
		}
		if j.Harm != nil && j.YieldsTo.IsZero() {
			r.Harm = append(r.Harm, Harm{j.ID, v.Time, *j.Harm})
		}
		if v.Flight != nil && j.YieldsTo.IsZero() && !v.Withdrawn {
			r.countFlight(a, v)
		}
		if v.Withdrawn {
			r.Withdrawn++
		}
		party := a.Party(v.Party)
		if v.Outcome != treaty.Breach || party < 0 {
			continue
		}
		at := []place{{Line, -1, party}}
		if len(a.Stretches) > 0 {
			if s := a.StretchOf(v.Position, max(v.Time, a.Founded)); s >= 0 {
				at = append(at, place{Stretch, s, party})
			} else {
				at = append(at, place{Elsewhere, len(a.Stretches), party})
			}
		}
		terms := a
		if !j.Accord.IsZero() {
			terms = before
		}
		for _, p := range at {
			if counts[p] == nil {
				counts[p] = newCount()
			}
			counts[p].add(v, clauseText(terms, v.Clause))
		}
	}
	for ago, rows := range earlier {
		for _, row := range rows {
			p := row.place(a)
			if counts[p] == nil {
				counts[p] = newCount()
			}
			counts[p].before += one(ago == 0) * row.Day
			counts[p].earlier += row.Day
		}
	}
	for _, p := range slices.SortedFunc(maps.Keys(counts), place.compare) {
		r.Breaches = append(r.Breaches, counts[p].row(a, p))
	}
}

// CountEvents fills in the counts of the day's events. It also replaces r.Harm, which Make lists by verdict, with a
// list by event.
func (r *Report) CountEvents(a *treaty.Accord, list []events.Event) {
	totals := events.Count(a, list)
	first, second := totals.Parties[0], totals.Parties[1]
	r.Undecided, r.Presumed, r.ByInquiry = totals.Undecided, first.Presumed+second.Presumed, first.Inquiry+second.Inquiry
	r.Harm = harmOfEvents(list)
	reasons := map[treaty.Reason]int{}
	for _, e := range list {
		if e.Status != events.Undecided {
			continue
		}
		for _, why := range e.LeadVerdict().Reasons {
			reasons[why]++
		}
	}
	for why, n := range reasons {
		r.Reasons = append(r.Reasons, Reason{why, n})
	}
	slices.SortFunc(r.Reasons, func(x, y Reason) int {
		return cmp.Or(cmp.Compare(y.Events, x.Events), cmp.Compare(x.Reason, y.Reason))
	})
}

// place identifies a Row: a part of the line, and the indexes of the stretch and the party in the accord.
type place struct {
	where          Where
	stretch, party int
}

func (r *Row) place(a *treaty.Accord) place {
	p := place{r.Where, len(a.Stretches), a.Party(r.Party)}
	if r.Where != Elsewhere {
		p.stretch = slices.IndexFunc(a.Stretches, func(s treaty.Stretch) bool {
			return r.Where == Stretch && s.ID == r.Stretch
		})
	}
	return p
}

func (p place) compare(q place) int {
	return cmp.Or(cmp.Compare(p.stretch, q.stretch), cmp.Compare(p.party, q.party))
}

// count accumulates the sets of quarter-hours with breaches for one Row.
type count struct {
	day map[treaty.Time]bool
	// `before` counts the quarter-hours of the day before, and `earlier` those of the six days before.
	verdicts, before, earlier int
	parts                     map[kind]*part
}

type kind struct {
	clause treaty.ClauseID
	class  treaty.EventClass
	text   string // the clause's text, which may differ between accords
}

type part struct {
	quarters map[treaty.Time]bool
	verdicts int
}

func newCount() *count { return &count{day: map[treaty.Time]bool{}, parts: map[kind]*part{}} }

func (c *count) add(v *treaty.Verdict, text string) {
	q, k := v.Time/treaty.Time(treaty.Quarter), kind{v.Clause, v.Class, text}
	if c.parts[k] == nil {
		c.parts[k] = &part{quarters: map[treaty.Time]bool{}}
	}
	c.day[q], c.parts[k].quarters[q] = true, true
	c.verdicts++
	c.parts[k].verdicts++
}

func (c *count) row(a *treaty.Accord, p place) Row {
	out := Row{
		Where: p.where, Party: a.Parties[p.party].Code, Name: a.Parties[p.party].Name,
		Day: len(c.day), Before: c.before, Week: len(c.day) + c.earlier, Verdicts: c.verdicts, Parts: []Part{},
	}
	if p.where == Stretch {
		out.Stretch, out.Watchers = a.Stretches[p.stretch].ID, a.Stretches[p.stretch].Watchers.All()
	}
	for k, n := range c.parts {
		out.Parts = append(out.Parts, Part{k.clause, k.text, k.class, len(n.quarters), n.verdicts})
	}
	slices.SortFunc(out.Parts, func(x, y Part) int {
		return cmp.Or(cmp.Compare(x.Clause, y.Clause), cmp.Compare(x.Class, y.Class), cmp.Compare(x.Text, y.Text))
	})
	return out
}

func clauseText(a *treaty.Accord, id treaty.ClauseID) string {
	i := slices.IndexFunc(a.Clauses, func(c treaty.Clause) bool { return c.ID == id })
	if i < 0 {
		return ""
	}
	return strings.Join(strings.Fields(a.Clauses[i].Text), " ")
}
