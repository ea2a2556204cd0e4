// Package report counts a day's events, and describes events, verdicts and places in a reader's language. Package page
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

	"truceline/internal/events"
	"truceline/internal/gazetteer"
	"truceline/internal/standing"
	"truceline/treaty"
)

// Report is one day, as of a checkpoint.
type Report struct {
	Day      string `json:"day"` // 2026-12-20, UTC
	Network  string `json:"network"`
	Exercise bool   `json:"exercise"`
	// Size and Root are of the ledger that the report was made from, LedgerTime is its time.
	Size       uint64      `json:"size"`
	Root       treaty.Hash `json:"root"`
	LedgerTime treaty.Time `json:"ledger_time"`
	// Open says that acts of the day can still be judged, or judged again.
	Open     bool  `json:"open"`
	Breaches []Row `json:"breaches"`
	// Undecided is how many events had no finding, Reasons why; one event can have several.
	Undecided int `json:"undecided"`
	Withdrawn int `json:"withdrawn,omitempty"` // findings on acts of the day that nations no longer stand by
	// Presumed and ByInquiry count the day's breaches that were not measured.
	Presumed  int      `json:"presumed,omitempty"`
	ByInquiry int      `json:"by_inquiry,omitempty"`
	Reasons   []Reason `json:"reasons"`
	// Flights counts the day's passages and strikes, whatever their outcome.
	Flights []Flights `json:"flights,omitempty"`
	// Harm is what nations say of events of the day, beside the verdicts.
	Harm []Harm `json:"harm,omitempty"`
	// Uncovered is when fewer nations listened than Needed, as many as a finding needs.
	Uncovered []Span `json:"uncovered"`
	// UncoveredWithheld means that the accord does not publish those times.
	UncoveredWithheld bool `json:"uncovered_withheld,omitempty"`
	Needed            int  `json:"needed"`
	// Coverage is what the nations say of the day; nil: nothing yet.
	Coverage *Coverage `json:"coverage,omitempty"`
	// Consultations are those that have not ended, as of the checkpoint.
	Consultations []Consultation `json:"consultations"`
	// Before is the ledger of the accord before, where acts of the week are in it too.
	Before *Basis `json:"accord_before,omitempty"`
	// Notices were filed under earlier accords and excuse acts of the day.
	Notices []Notice `json:"notices_before,omitempty"`
	// Front is the day's first screen; nil from a node of an earlier version.
	Front *Front `json:"front,omitempty"`
	// Accord and Places are for the map and for names. Without Accord the report has no first screen.
	Accord *treaty.Accord  `json:"-"`
	Places *gazetteer.List `json:"-"`
}

// Basis is the checkpoint of another accord's ledger.
type Basis struct {
	Accord treaty.Hash `json:"accord"`
	Size   uint64      `json:"size"`
	Root   treaty.Hash `json:"root"`
}

// Where is which part of the line a row counts.
type Where string

// The parts. An accord without stretches has only the whole line.
const (
	Line      Where = "line"
	Stretch   Where = "stretch"
	Elsewhere Where = "elsewhere" // in no stretch
)

// Row counts the quarter-hours in which a party broke the accord in a part of the line. Week is the seven days that end
// with this one.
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

// Part is a row's day by clause and weapon. Quarter-hours with two weapons are in two parts.
type Part struct {
	Clause   treaty.ClauseID   `json:"clause"`
	Text     string            `json:"text"`
	Class    treaty.EventClass `json:"class"`
	Quarters int               `json:"quarters"`
	Verdicts int               `json:"verdicts"`
}

// Reason is how many of the day's undecided events have a reason.
type Reason struct {
	Reason treaty.Reason `json:"reason"`
	Events int           `json:"events"`
}

// Span is a time from quarter to quarter.
type Span struct {
	From  treaty.Time `json:"from"`
	Until treaty.Time `json:"until"`
}

// Consultation is how far the governments are about a party.
type Consultation struct {
	ID       treaty.Hash              `json:"id"`
	Party    treaty.Party             `json:"party"`
	Name     string                   `json:"name"`
	State    treaty.ConsultationState `json:"state"`
	Affirmed int                      `json:"affirmed"`
	Leaving  int                      `json:"leaving,omitempty"` // of Affirmed: taken back, with effect later
	ToAffirm int                      `json:"to_affirm"`
	Silent   []treaty.Nation          `json:"silent"`
	Deadline treaty.Time              `json:"deadline,omitempty"` // the last one; 0 once it has passed
}

// Judged is a verdict and its id. Standing says that an earlier verdict on the event goes on to stand beside it.
type Judged struct {
	ID       treaty.Hash
	Verdict  *treaty.Verdict
	Standing bool
	Harm     *treaty.HarmCount // nil: nothing is said
	// Before is the accord before, if the verdict is in the ledger of that one. An act that is in both counts once.
	Before *treaty.Accord
}

// withoutSuperseded returns the verdicts that no other verdict of the list supersedes.
func withoutSuperseded(judged []Judged) []Judged {
	var all standing.Set
	for _, j := range judged {
		all.Add(j.ID, j.Verdict)
	}
	return slices.DeleteFunc(slices.Clone(judged), func(j Judged) bool { return all.Superseded(j.ID) })
}

// Since returns the start of the week that ends with a day.
func Since(day time.Time) time.Time { return day.AddDate(0, 0, -6) }

// Make counts the quarter-hours with breaches, given all verdicts on acts of the day's week. It ignores the verdicts
// that another among them supersedes.
func (r *Report) Make(a *treaty.Accord, day time.Time, judged []Judged) {
	r.Day, r.Network, r.Exercise = day.Format(time.DateOnly), a.Name, a.Exercise
	r.Breaches, r.Reasons = []Row{}, []Reason{}
	judged = withoutSuperseded(judged)
	counts := map[place]*count{}
	for i := range a.Parties {
		counts[place{Line, -1, i}] = newCount()
	}
	for _, j := range judged {
		v := j.Verdict
		ago := int(day.Sub(v.Time.Std().Truncate(24*time.Hour)) / (24 * time.Hour)) // days before this one
		inBoth := j.Before != nil && v.Time.Sub(a.Founded).Abs() < time.Minute &&
			slices.ContainsFunc(judged, func(own Judged) bool {
				return own.Before == nil && own.Verdict.SameAct(v)
			})
		if ago < 0 || ago > 6 || inBoth {
			continue
		}
		if j.Harm != nil && ago == 0 && !j.Standing {
			r.Harm = append(r.Harm, Harm{j.ID, v.Time, *j.Harm})
		}
		if v.Flight != nil && ago == 0 && !j.Standing && !v.Withdrawn {
			r.countFlight(a, v)
		}
		if v.Withdrawn && ago == 0 {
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
		for _, p := range at {
			if counts[p] == nil {
				counts[p] = newCount()
			}
			counts[p].add(v, ago, clauseText(cmp.Or(j.Before, a), v.Clause))
		}
	}
	for _, p := range slices.SortedFunc(maps.Keys(counts), place.compare) {
		r.Breaches = append(r.Breaches, counts[p].row(a, p))
	}
}

// CountEvents fills in the counts of the day's events, and replaces the harm of each verdict by that of each event.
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

// place is where and by whom: a part of the line, the stretch's place in the accord, and the party's.
type place struct {
	where          Where
	stretch, party int
}

func (p place) compare(q place) int {
	return cmp.Or(cmp.Compare(p.stretch, q.stretch), cmp.Compare(p.party, q.party))
}

// count collects quarters; a quarter is in it once.
type count struct {
	day, before, week map[treaty.Time]bool
	verdicts          int
	parts             map[kind]*part
}

type kind struct {
	clause treaty.ClauseID
	class  treaty.EventClass
	text   string // of the clause: the next accord may say it otherwise
}

type part struct {
	quarters map[treaty.Time]bool
	verdicts int
}

func newCount() *count {
	return &count{
		day: map[treaty.Time]bool{}, before: map[treaty.Time]bool{}, week: map[treaty.Time]bool{},
		parts: map[kind]*part{},
	}
}

func (c *count) add(v *treaty.Verdict, ago int, text string) {
	q := v.Time / treaty.Time(treaty.Quarter)
	c.week[q] = true
	switch ago {
	case 0:
		c.day[q] = true
		c.verdicts++
		k := kind{v.Clause, v.Class, text}
		if c.parts[k] == nil {
			c.parts[k] = &part{quarters: map[treaty.Time]bool{}}
		}
		c.parts[k].quarters[q] = true
		c.parts[k].verdicts++
	case 1:
		c.before[q] = true
	}
}

func (c *count) row(a *treaty.Accord, p place) Row {
	out := Row{
		Where: p.where, Party: a.Parties[p.party].Code, Name: a.Parties[p.party].Name,
		Day: len(c.day), Before: len(c.before), Week: len(c.week), Verdicts: c.verdicts, Parts: []Part{},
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
