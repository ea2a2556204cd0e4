package report

import (
	"cmp"
	"maps"
	"math"
	"slices"

	"truceline/internal/messages"
	"truceline/publish/events"
	"truceline/publish/gazetteer"
	"truceline/publish/incursiontext"
	"truceline/treaty"
)

// FrontDays is the number of days in the bar chart, and FrontLatest the number of latest events that are listed.
const FrontDays, FrontLatest = 14, 6

// PeriodSummary summarizes the events of a day, or of a month up to Day, for the top of a page. Each event counts once.
type PeriodSummary struct {
	Day string `json:"day"`
	// Until is the ledger time up to which the events are counted, or zero if the day is over.
	Until     treaty.Time `json:"until,omitzero"`
	Kinds     []KindCount `json:"kinds"`
	Days      [][2]int    `json:"days"` // breaches by party, oldest first; the last is Day
	Villages  []Village   `json:"villages"`
	Undecided int         `json:"undecided"`
	// Killed and Hurt are confirmed numbers.
	Killed  int      `json:"killed"`
	Hurt    int      `json:"hurt"`
	Latest  []Latest `json:"latest"`
	Ballots []Ballot `json:"consultations"`
	// the poorly covered parts of the line; nil until nations report coverage
	Unheard *Unheard `json:"unheard,omitempty"`
	// Totals counts the period's events.
	Totals *events.Totals `json:"totals"`
	// Presumed counts the breaches in Days whose party is presumed instead of measured.
	Presumed [][2]int `json:"presumed_days"`
	// Since is when the node's ledgers begin. Earlier days have no counts, although Days has zeros for them.
	Since treaty.Time `json:"since"`
	// Weeks has each party's breaches in the last seven days and in the seven before. It is nil unless the
	// line was monitored in both weeks (see events.PeriodCoverage.Compares).
	Weeks [][2]int `json:"weeks,omitempty"`
	// Hit counts impacts and strikes by settlement, whoever caused them. The Party of each element is -1.
	Hit []Village `json:"hit"`

	// Gravest is the period's most serious event. It is nil unless one event stands out.
	Gravest *Gravest `json:"gravest,omitempty"`
	// Landings groups the breaches by the place that they hit, followed by the impacts that accuse nobody.
	Landings []Village `json:"landings"`
	// Sizes holds the numbers of shots and strikes that make up each count of breaches in Days. One breach, such as a
	// barrage, can consist of many of these acts. PresumedActs counts the acts in the breaches of Presumed, and
	// WeekActs those in the breaches of Weeks.
	Sizes        [][2]events.Size `json:"day_sizes"`
	PresumedActs [][2]int         `json:"presumed_acts"`
	WeekActs     [][2]int         `json:"week_acts,omitempty"`
	// Known says what else is known of each day in Days.
	Known []events.PeriodCoverage `json:"days_known"`
	// BasisSizes counts the rounds and strikes in each party's breaches, by treaty.Basis.
	BasisSizes [2][3]events.Size `json:"basis_sizes"`

	// Attacks lists the period's incursions and occupations, and the grave ones that last into it, gravest first.
	Attacks []Attack `json:"attacks,omitempty"`
	// Unsourced lists the parties whose totals or days include a breach that has lost its sources.
	Unsourced []treaty.Party `json:"unsourced,omitempty"`
	// Corrections lists the accusations about the period's events that no longer stand, the latest first.
	Corrections []events.Correction `json:"corrections,omitempty"`
	// CorrectedEarlier lists the parties that were cleared of a breach on an earlier day of Days.
	CorrectedEarlier []treaty.Party `json:"corrected_earlier,omitempty"`
	// Deaths groups the confirmed dead by settlement, whatever the verdict. Acts holds their number, the highest first.
	Deaths []Village `json:"deaths,omitempty"`
	// Trend compares the later half of Days with the earlier half. It is nil unless both were monitored.
	Trend *Trend `json:"-"`
	// Began says whose breaches began first. It is empty unless both parties have some.
	Began string `json:"-"`
}

// KindCount counts each party's breaches with one kind of weapon.
type KindCount struct {
	Kind   string         `json:"kind"`
	Counts [2]int         `json:"counts"`
	Sizes  [2]events.Size `json:"sizes"`
}

// Latest describes an event by its lead verdict, the one that represents it. Agree counts the nations that agree now,
// which may be more than when the verdict was reached.
type Latest struct {
	ID         treaty.Hash       `json:"id"`
	Time       treaty.Time       `json:"time"`
	Position   treaty.Position   `json:"position"`
	Outcome    treaty.Finding    `json:"outcome"`
	Party      treaty.Party      `json:"party,omitempty"`
	Class      treaty.EventClass `json:"class"`
	Likelihood treaty.PPM        `json:"likelihood_ppm"`
	Basis      treaty.Basis      `json:"basis"`
	Withdrawn  bool              `json:"withdrawn,omitempty"`
	Unsourced  bool              `json:"unsourced,omitempty"`
	Place      string            `json:"place"`
	Agree      int               `json:"agree"`
	Unsure     int               `json:"unsure"`
	Disagree   int               `json:"disagree"`
	Killed     int               `json:"killed"`
	Hurt       int               `json:"hurt"`
	Event      treaty.Hash       `json:"event"`
	Accord     treaty.Hash       `json:"accord,omitzero"` // set if another accord's log has the verdict
	// These sentences are in the reader's language.
	Title     string `json:"title"`
	Story     string `json:"story"`
	Harm      string `json:"harm,omitempty"`
	Agreement string `json:"agreement,omitempty"`
	// Corrected says who had been accused, and when that changed.
	Corrected string `json:"corrected,omitempty"`
	What      string `json:"what"` // the name of the class, or a neutral word for an unexplained blast
	// Course is the wording of Story for pages. It is empty in a report that was read from JSON.
	Course string `json:"-"`
	// SizeText states the number of rounds or strikes. It is empty if the title implies the number.
	SizeText string      `json:"size_text,omitempty"`
	Size     events.Size `json:"size"`
}

// Heading returns the title, followed by the number of rounds or strikes. The title implies a single strike.
func (l Latest) Heading() string {
	if l.SizeText == "" || l.Size == (events.Size{Strikes: 1, AtLeast: l.Size.AtLeast}) {
		return l.Title
	}
	return l.Title + " · " + l.SizeText
}

// LatestOf describes an event. It leaves Agree, Unsure and Disagree for the caller to fill in.
func LatestOf(w *messages.Catalogue, a *treaty.Accord, places *gazetteer.List, e *events.Event) Latest {
	v := e.LeadVerdict()
	l := Latest{
		ID: e.Lead, Event: e.ID, Accord: e.Member(e.Lead).Accord, Time: e.Time, Position: v.Position, Outcome: v.Outcome,
		Party: v.Party, Class: e.Class, Likelihood: v.Likelihood, Basis: v.Basis, Withdrawn: v.Withdrawn,
		Place: PlaceName(w, places, v.Position), Title: EventTitle(w, a, e), Story: EventSentence(w, a, places, e),
		Harm: EventHarm(w, places, e), Agreement: Agreement(w, v), What: eventClass(w, e),
		Course: course(w, a, places, e), Corrected: CorrectionsText(w, a, e.Corrections),
		Size: e.Size, SizeText: cmp.Or(incursiontext.Size(w, v), SizeText(w, statedSize(e))), Unsourced: e.Unsourced(),
	}
	if e.Harm != nil {
		l.Killed, l.Hurt = e.Harm.Confirmed.Killed, e.Harm.Confirmed.Hurt
	}
	return l
}

// Ballot is the vote count of a consultation. A government that is in neither Yes, Leaving nor No has not answered, or
// has not decided.
type Ballot struct {
	ID    treaty.Hash              `json:"id"`
	Party treaty.Party             `json:"party"`
	State treaty.ConsultationState `json:"state"`
	Yes   int                      `json:"yes"`
	// Leaving counts the governments that have given notice to withdraw their yes.
	Leaving  int         `json:"leaving,omitempty"`
	No       int         `json:"no"`
	Needed   int         `json:"needed"`
	Deadline treaty.Time `json:"deadline,omitzero"`
	Reply    string      `json:"reply,omitempty"` // the accused party's latest reply

	Corrections Corrections `json:"corrections,omitzero"`
	// AffirmedUnder is the previous accord, if the guarantee was affirmed under it and the governments now answer again.
	AffirmedUnder *treaty.Hash `json:"-"`
}

// Unheard is the part of the line on which artillery would have been detected in fewer than half of a day's hours.
type Unheard struct {
	Day   string              `json:"day"`
	Km    int                 `json:"km"`
	Paths [][]treaty.Position `json:"paths"`
}

// Kinds are the results of KindOf.
var Kinds = []string{"drone", "missile", "artillery", "mortar", "small_arms", "other"}

// KindOf returns the kind of weapon under which a class is counted.
func KindOf(c treaty.EventClass) string {
	switch c {
	case treaty.ClassUAV, treaty.ClassDroneStrike:
		return "drone"
	case treaty.ClassMissile, treaty.ClassGlideBomb, treaty.ClassAircraft:
		return "missile"
	case treaty.ClassArtillery, treaty.ClassRocketArtillery, treaty.ClassTank:
		return "artillery"
	case treaty.ClassMortar:
		return "mortar"
	case treaty.ClassSmallArms, treaty.ClassShot, treaty.ClassBurst:
		return "small_arms"
	}
	return "other"
}

// EventKind returns the kind under which an event is counted: one of Kinds, or of events.GroundRoles.
func EventKind(e *events.Event) string {
	switch f := e.LeadVerdict().Flight; {
	case e.GroundRole() != "":
		return string(e.GroundRole())
	case f != nil && f.Kind.IsMunition():
		return KindOf(treaty.ClassMissile)
	case e.Class == treaty.ClassLaunch: // radars alone cannot distinguish a distant gun from a rocket launcher
		return KindOf(treaty.ClassArtillery)
	}
	return KindOf(e.Class)
}

// NewFront describes a period of whole days that ends at `until`. The caller fills in the remaining fields.
func NewFront(w *messages.Catalogue, places *gazetteer.List, days *Days, until treaty.Time, u *events.Unjudged) *PeriodSummary {
	a, list, day, why := days.accord, days.Own(), until.Add(-oneDay), u.During(days.from, until)
	totals := u.Qualify(a, days.totals, days.Notable, days.from, until)
	f := &PeriodSummary{
		Day: day.Date(), Totals: &totals, Undecided: totals.Undecided, Killed: totals.Harm.Confirmed.Killed,
		Hurt: totals.Harm.Confirmed.Hurt, Kinds: []KindCount{}, Latest: []Latest{}, Ballots: []Ballot{},
		Gravest: gravestOf(w, a, places, list), Unsourced: unsourcedParties(a, list), BasisSizes: days.basisSizes,
		Corrections:      LatestFirst(slices.Clone(days.corrections)),
		CorrectedEarlier: slices.Sorted(maps.Keys(days.cleared)),
	}
	if totals.Parties[0].Breaches() > 0 && totals.Parties[1].Breaches() > 0 {
		f.Began = incursiontext.WhoBegan(w, a, list)
	}
	for _, role := range events.GroundRoles {
		if k, ok := days.kinds[string(role)]; ok {
			f.Kinds = append(f.Kinds, k)
		}
	}
	for _, kind := range Kinds {
		if k, ok := days.kinds[kind]; ok {
			f.Kinds = append(f.Kinds, k)
		}
	}
	for party := range f.BasisSizes {
		for i := range f.BasisSizes[party] {
			f.BasisSizes[party][i].Mark(why)
		}
		for i := range f.Kinds {
			f.Kinds[i].Sizes[party].Mark(why)
		}
	}
	f.locate(w, places, &days.villages)
	return f
}

// OtherCount counts the events that accuse nobody and that share one status and one origin.
type OtherCount struct {
	Name   string
	Status events.Status
	Origin treaty.Party
	Count  int
	// Size counts the events' rounds, strikes and blasts. It is zero for crossings of the line, each of which is one
	// act.
	Size events.Size
}

// OtherCounts returns the counts of the events that are not breaches. It omits counts of zero.
func (f *PeriodSummary) OtherCounts(w *messages.Catalogue, a *treaty.Accord) (counts []OtherCount) {
	t := f.Totals
	counts = append(counts, OtherCount{Name: w.Text("status.incursion"), Status: events.Incursion, Count: t.Incursions})
	for _, p := range t.Parties {
		name := w.Text("totals.crossings", messages.Args{"party": a.PartyName(w.Code, p.Party)})
		counts = append(counts, OtherCount{name, events.Crossing, p.Party, p.Crossings, events.Size{}})
	}
	of := func(s events.Status, n int, size events.Size) OtherCount {
		return OtherCount{w.Text("status." + string(s)), s, "", n, size}
	}
	counts = append(counts,
		OtherCount{w.Text("totals.outside"), events.Crossing, events.Outside, t.OtherCrossings, events.Size{}},
		of(events.Impact, t.Impacts, t.Sizes.Impacts), of(events.Undecided, t.Undecided, t.Sizes.Undecided),
		of(events.Unconfirmed, t.Unconfirmed, t.Sizes.Unconfirmed), of(events.NoBreach, t.NoBreach, t.Sizes.NoBreach))
	return slices.DeleteFunc(counts, func(c OtherCount) bool { return c.Count == 0 })
}

// UnheardOn returns the parts of the line on which a day's coverage of artillery was poor. `hours` holds the covered
// hours for each 10 km piece of the line.
func UnheardOn(a *treaty.Accord, day treaty.Time, hours []int) *Unheard {
	u := &Unheard{Day: day.Date()}
	u.Paths, u.Km = PartsOfLine(a, day.Add(treaty.CoverageDay-1), treaty.CoveragePieceMm, func(i int) bool {
		return i < len(hours) && hours[i] < 12
	})
	return u
}

// PartsOfLine cuts the lines in force at a time into pieces of pieceMm millimetres. It returns the pieces for which
// `chosen` returns true, as paths, and their total length in kilometres.
func PartsOfLine(
	a *treaty.Accord, at treaty.Time, pieceMm int64, chosen func(piece int) bool,
) (paths [][]treaty.Position, km int) {
	paths = [][]treaty.Position{}
	var before, total int64
	for _, l := range a.Lines {
		if !inForce(l.From, l.Until, at) {
			continue
		}
		open := false
		for i, to := range l.Vertices[1:] {
			from := l.Vertices[i]
			plane := treaty.PlaneAt(from)
			north, east := plane.Offset(to)
			length := 10 * int64(math.Hypot(float64(north), float64(east)))
			point := func(mm int64) treaty.Position {
				part := float64(mm-before) / float64(length)
				return treaty.Position{
					LatE7: from.LatE7 + int64(part*float64(to.LatE7-from.LatE7)),
					LonE7: from.LonE7 + int64(part*float64(to.LonE7-from.LonE7)),
				}
			}
			for mm := before; mm < before+length; {
				end, was := min((mm/pieceMm+1)*pieceMm, before+length), open
				open = chosen(int(mm / pieceMm))
				if open && !was {
					paths = append(paths, []treaty.Position{point(mm)})
				}
				if open {
					paths[len(paths)-1], total = append(paths[len(paths)-1], point(end)), total+end-mm
				}
				mm = end
			}
			before += length
		}
	}
	return paths, int((total + 999_999) / 1_000_000)
}

func inForce(from, until, at treaty.Time) bool { return from <= at && (until == 0 || at < until) }
