package operator

import (
	"cmp"
	"html/template"
	"slices"
	"sync"
	"time"

	"truceline/attribution/cover"
	"truceline/consensus/tally"
	"truceline/internal/messages"
	"truceline/internal/plain"
	"truceline/node/alert"
	"truceline/node/operator/internal/inquirypage"
	"truceline/node/status"
	"truceline/publish/events"
	"truceline/publish/incursiontext"
	"truceline/publish/report"
	"truceline/treaty"
)

// situation is the content of the officer's first page.
type situation struct {
	Lead                                       row
	Waiting, Ground, Alarms, Breaches, Notices []row
	Maps                                       []template.HTML
	// Queue says how many findings await review. Settled holds those that this nation's vote cannot change.
	Queue, Continuing string
	Queued            bool
	Settled           []row
	Decided           []decidedRow
}

// A row is one item of the first page. Do is its remedy, and Note a remark in small print.
type row struct {
	Link, Tag, Head, About, Warning, State, Do, Note, Command string
	Lines                                                     []string
	Form                                                      *noticeForm
	English                                                   bool

	gravity  gravity
	attack   *treaty.Verdict // orders the attacks of one gravity
	deadline treaty.Time
}

// gravity decides which row leads the page.
type gravity int

const (
	calm gravity = iota
	minorFault
	oldAttack
	recentBreach
	task
	smallIncursion
	stoppedLedger
	blindSector
	graveAttack
)

// attackLeadsFor is how long after its last change an attack outranks newer events.
const attackLeadsFor = 24 * time.Hour

// Grave reports whether the row is shown as an emergency.
func (r row) Grave() bool { return r.gravity >= stoppedLedger }

func byGravity(a, b row) int { return cmp.Compare(b.gravity, a.gravity) }

// fillSituation adds the first page to p.
func (s *api) fillSituation(p *reviewPage) error {
	st, v := new(s.Status()), new(situation)
	p.Situation = v
	if err := s.addWaiting(p, st); err != nil {
		return err
	}
	overview := &report.Overview{Accord: s.Net.Accord, Places: s.Places, At: st.Clock.Now}
	s.addGround(p, st, overview)
	s.addBreaches(p, st, overview)
	v.Alarms = alarmRows(p, st)
	v.Maps = []template.HTML{
		inquirypage.InlineMap(overview.SVG(p.Words, 560, 480), "wide"),
		inquirypage.InlineMap(overview.SVG(p.Words, 380, 340), "narrow"),
	}
	v.Lead = slices.MinFunc(slices.Concat([]row{{Head: p.Text("calm")}}, v.Ground, v.Waiting, v.Breaches, v.Alarms),
		byGravity)
	if len(v.Ground) > 0 && v.Ground[0].gravity == v.Lead.gravity { // the lead shows all of it
		v.Ground = v.Ground[1:]
	}
	p.Head = v.Lead.Head
	return nil
}

// addGround adds the incursions, occupations and blind sectors.
func (s *api) addGround(p *reviewPage, st *status.Status, m *report.Overview) {
	t, rows := p.Words, []row(nil)
	for _, k := range slices.Backward(st.Incursions) {
		v := s.verdictOf(&k)
		if v == nil {
			continue
		}
		r := row{
			Head: incursiontext.Heading(t, p.Accord, v), About: s.whenAndWhere(t, k.Time, k.Position),
			Lines: []string{incursiontext.Story(t, p.Accord, v)}, Do: p.Text("do.incursion"), gravity: smallIncursion,
			attack: v,
		}
		if events.IsGraveAttack(v) {
			r.Do, r.gravity = p.Text("do.attack"), graveAttack
		}
		if !v.Inquiry.IsZero() {
			r.Do, r.Link = p.Text("do.breach"), "/inquiries/"+v.Inquiry.String()+p.Query
		}
		if st.Clock.Now.Sub(max(k.Incursion.CountedAt, k.ClosedAt)) > attackLeadsFor {
			r.Do, r.gravity = "", oldAttack
		}
		rows, m.Attacks = append(rows, r), append(m.Attacks, incursiontext.SymbolOf(t, p.Accord, v))
	}
	slices.SortStableFunc(rows, func(a, b row) int { return events.ByAttack(a.attack, b.attack) })
	for _, sector := range st.BlindSectors {
		rows = append(rows, row{
			Head: p.Say("blind", messages.Args{"km": sector.Km}), About: s.whenAndWhere(t, sector.Since, sector.Middle),
			Lines: []string{blindStory(p, &sector)}, Do: p.Text("do.blind"), gravity: blindSector,
		})
		m.Marks = append(m.Marks, report.Mark{Position: sector.Middle, Party: -1, RadiusM: uint32(sector.Km) * 500})
	}
	slices.SortStableFunc(rows, byGravity)
	p.Situation.Ground = rows
}

// verdictOf returns the officers' verdict on contested ground, or else the latest count in the form of a verdict. It
// returns nil for an occupation whose verdict is not FINAL here.
func (s *api) verdictOf(k *treaty.Contest) *treaty.Verdict {
	if k.ClosedAt != 0 {
		if e, err := s.Inspector.FinalEvent(k.Verdict); err == nil && events.IsAttack(e.LeadVerdict()) {
			return e.LeadVerdict()
		}
	}
	if k.Incursion.CameFrom == "" {
		return nil
	}
	return &treaty.Verdict{Outcome: treaty.Inconclusive, Time: k.Time, Position: k.Position, Incursion: &k.Incursion}
}

func blindStory(p *reviewPage, sector *cover.BlindSector) string {
	var sides []string
	for _, party := range sector.Sides {
		sides = append(sides, p.Accord.PartyName(p.Words.Code, party))
	}
	return p.Say("blind.story", messages.Args{
		"km": sector.Km, "nations": plain.List(sector.Nations), "sides": p.Words.List(sides),
	})
}

func (s *api) whenAndWhere(t *messages.Catalogue, at treaty.Time, place treaty.Position) string {
	return formatTime(t, at) + " \u00b7 " + inquirypage.Place(t, s.Places, place)
}

// addBreaches adds the latest events with a breach.
func (s *api) addBreaches(p *reviewPage, st *status.Status, m *report.Overview) {
	for _, e := range s.latestBreaches.events(st, s.Inspector.FinalEvent) {
		v, public := e.LeadVerdict(), report.LatestOf(p.Words, p.Accord, s.Places, &e)
		r := row{
			Head: public.Title, About: s.whenAndWhere(p.Words, e.Time, v.Position) + " \u00b7 " + e.Lead.Short(),
			Lines: []string{public.Story}, Warning: public.Corrected,
		}
		if public.Unsourced {
			r.Warning = p.Words.Text("corrected.unsourced")
		}
		if v.Outcome == treaty.Breach {
			r.Do, r.gravity = p.Text("do.breach"), recentBreach
			m.Marks = append(m.Marks, report.Mark{Position: v.Position, Party: s.Net.Accord.Party(v.Party)})
		}
		s.Inspector.Tally(func(t *tally.State) {
			if t.Knows(v.Incident) {
				r.Link = "/review/" + v.Incident.String() + p.Query
			}
		})
		if !v.Inquiry.IsZero() {
			r.Link = "/inquiries/" + v.Inquiry.String() + p.Query
		}
		p.Situation.Breaches = append(p.Situation.Breaches, r)
	}
}

// maxBreachEvents limits the breaches on the first page.
const maxBreachEvents = 5

// breachCacheLife limits how long the page can lag behind an event that changes without a new breach, as when it loses
// its sources.
const breachCacheLife = 15 * time.Second

// breachCache keeps the events of the latest breaches, because joining them is too costly for every update of a page.
type breachCache struct {
	mu       sync.Mutex
	filled   time.Time
	breaches []status.Breach
	latest   []events.Event
}

func (c *breachCache) events(st *status.Status, find func(treaty.Hash) (events.Event, error)) []events.Event {
	c.mu.Lock()
	defer c.mu.Unlock()
	breaches := st.Breaches
	if slices.Equal(c.breaches, breaches) && st.Now.Sub(c.filled).Abs() < breachCacheLife {
		return c.latest
	}
	c.filled, c.breaches, c.latest = st.Now, breaches, nil
	// A verdict can be missing from its own event, so the number of look-ups has a limit too.
	for i, lookups := len(breaches)-1, 4*maxBreachEvents; i >= 0 && lookups > 0 && len(c.latest) < maxBreachEvents; i-- {
		id := breaches[i].Verdict
		if slices.ContainsFunc(c.latest, func(e events.Event) bool { return e.Member(id) != nil }) {
			continue
		}
		lookups--
		e, err := find(id)
		if err == nil && !slices.ContainsFunc(c.latest, func(o events.Event) bool { return o.ID == e.ID }) {
			c.latest = append(c.latest, e)
		}
	}
	return c.latest
}

// inOwnSection lists the kinds of condition that other parts of the page show, in the officer's language.
var inOwnSection = []alert.Kind{
	alert.Incursion, alert.SectorBlind, alert.Review, alert.AnswerDue, alert.InquiryDue, alert.Breach,
	alert.BreachUndone,
}

// alarmRows returns the remaining conditions of `truceline node status`.
func alarmRows(p *reviewPage, st *status.Status) (rows []row) {
	for _, c := range status.Conditions(st, st.Now) {
		if slices.Contains(inOwnSection, c.Kind) || c.Silent && c.Class == alert.News {
			continue
		}
		r := row{Tag: string(c.Kind), Head: report.Capital(c.What), Do: report.Capital(c.Do), English: true}
		switch {
		case c.Kind == alert.Finality || c.Kind == alert.NoQuorum:
			r.gravity = stoppedLedger
		case c.Class != alert.News:
			r.gravity = minorFault
		}
		if c.Kind == alert.Inquiry {
			r.Link = "/inquiries/" + c.About[:2*len(treaty.Hash{})] + p.Query
		}
		rows = append(rows, r)
	}
	return rows
}
