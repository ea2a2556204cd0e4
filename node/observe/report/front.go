package report

import (
	"cmp"
	"math"
	"slices"
	"time"

	"truceline/internal/gazetteer"
	"truceline/internal/words"
	"truceline/treaty"
)

// FrontDays is the number of days in the bar chart, and FrontLatest that of the verdicts listed.
const FrontDays, FrontLatest = 14, 6

// Front is the first screen: one whole day's breaches by party, kind and village, and what follows from them. The node
// draws it as HTML and SVG (front.html). The page's script draws the same from this JSON (web/today.js).
type Front struct {
	Day string `json:"day"`
	// Until is the ledger's time if the day is not over.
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
	Unheard *Unheard `json:"unheard,omitempty"` // nil until the nations have assessed a day
}

// KindCount is the breaches of one kind of weapon, by party.
type KindCount struct {
	Kind   string `json:"kind"`
	Counts [2]int `json:"counts"`
}

// Village is one party's breaches near one settlement. Lat and Lon are the mean of their positions.
type Village struct {
	Party   int     `json:"party"`
	Name    string  `json:"name"`
	Count   int     `json:"count"`
	Lat     float64 `json:"lat"`
	Lon     float64 `json:"lon"`
	TownLat float64 `json:"town_lat"`
	TownLon float64 `json:"town_lon"`
}

// Latest is a recent verdict. Agree counts the nations that agree now, which may be more than at the quorum.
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
	Place      string            `json:"place"`
	Agree      int               `json:"agree"`
	Unsure     int               `json:"unsure"`
	Disagree   int               `json:"disagree"`
	Killed     int               `json:"killed"`
	Hurt       int               `json:"hurt"`
}

// Ballot is the state of a consultation. The other governments have not answered, or have not decided.
type Ballot struct {
	ID       treaty.Hash              `json:"id"`
	Party    treaty.Party             `json:"party"`
	State    treaty.ConsultationState `json:"state"`
	Yes      int                      `json:"yes"`
	Leaving  int                      `json:"leaving,omitempty"` // have taken their yes back, with effect later
	No       int                      `json:"no"`
	Needed   int                      `json:"needed"`
	Deadline treaty.Time              `json:"deadline,omitzero"`
	Reply    string                   `json:"reply,omitempty"` // the party's latest
}

// Unheard is the part of the line on which artillery would have been found in less than half of a day's hours.
type Unheard struct {
	Day   string              `json:"day"`
	Km    int                 `json:"km"`
	Paths [][]treaty.Position `json:"paths"`
}

// Act is a verdict that stands, with the fields that a day's counts need.
type Act struct {
	Time     treaty.Time
	Position treaty.Position
	Outcome  treaty.Finding
	Party    treaty.Party
	Class    treaty.EventClass
	Town     *gazetteer.Town // the nearest; nil if there is none
}

// ActOf returns the act of a verdict. It looks up the town of a breach.
func ActOf(v *treaty.Verdict, places *gazetteer.List) Act {
	a := Act{Time: v.Time, Position: v.Position, Outcome: v.Outcome, Party: v.Party, Class: v.Class}
	if v.Outcome == treaty.Breach {
		if p := places.Near(v.Position.Degrees()); p != nil {
			a.Town = p.Town
		}
	}
	return a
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

// NewFront counts the acts of a day and of the days before it. The caller adds the remaining fields.
func NewFront(w *words.Words, a *treaty.Accord, day treaty.Time, acts []Act) *Front {
	f := &Front{
		Day: day.Date(), Days: make([][2]int, FrontDays), Kinds: []KindCount{}, Latest: []Latest{}, Ballots: []Ballot{},
	}
	var breaches []Act
	for _, act := range acts {
		ago, party := int(day.Sub(treaty.DayOf(act.Time))/(24*time.Hour)), a.Party(act.Party)
		if ago == 0 && act.Outcome == treaty.Inconclusive {
			f.Undecided++
		}
		if ago < 0 || ago >= FrontDays || act.Outcome != treaty.Breach || party < 0 {
			continue
		}
		f.Days[FrontDays-1-ago][party]++
		if ago == 0 {
			breaches = append(breaches, act)
		}
	}
	f.count(w, a, breaches)
	return f
}

// count groups breaches by kind and by village.
func (f *Front) count(w *words.Words, a *treaty.Accord, breaches []Act) {
	type key struct {
		party int
		town  *gazetteer.Town
	}
	byKind, index := map[string][2]int{}, map[key]int{}
	f.Villages = []Village{}
	for _, b := range breaches {
		k, counts := key{a.Party(b.Party), b.Town}, byKind[KindOf(b.Class)]
		counts[k.party]++
		byKind[KindOf(b.Class)] = counts
		i, known := index[k]
		if !known {
			i, index[k] = len(f.Villages), len(f.Villages)
			f.Villages = append(f.Villages, Village{Party: k.party})
		}
		v := &f.Villages[i]
		if b.Town != nil {
			v.Name, v.TownLat, v.TownLon = b.Town.NameIn(w.Code), b.Town.Lat, b.Town.Lon
		}
		lat, lon := b.Position.Degrees()
		v.Count++
		v.Lat, v.Lon = v.Lat+(lat-v.Lat)/float64(v.Count), v.Lon+(lon-v.Lon)/float64(v.Count)
	}
	for i := range f.Villages {
		v := &f.Villages[i]
		v.Lat, v.Lon = math.Round(v.Lat*1e5)/1e5, math.Round(v.Lon*1e5)/1e5
	}
	slices.SortFunc(f.Villages, func(x, y Village) int {
		return cmp.Or(y.Count-x.Count, cmp.Compare(x.Name, y.Name), x.Party-y.Party, cmp.Compare(x.Lat, y.Lat))
	})
	for _, kind := range Kinds {
		if counts, ok := byKind[kind]; ok {
			f.Kinds = append(f.Kinds, KindCount{kind, counts})
		}
	}
}

// ConfirmedHarm returns the people who are confirmed dead and injured. h may be nil.
func ConfirmedHarm(h *treaty.HarmCount) (killed, hurt int) {
	if h != nil && h.Confirmed.Killed != nil {
		killed = int(*h.Confirmed.Killed)
	}
	if h != nil && h.Confirmed.Hurt != nil {
		hurt = int(*h.Confirmed.Hurt)
	}
	return killed, hurt
}

// UnheardOn returns where a day's coverage of artillery, in hours by piece of the line, was poor.
func UnheardOn(a *treaty.Accord, day treaty.Time, hours []int) *Unheard {
	u := &Unheard{Day: day.Date()}
	u.Paths, u.Km = PartsOfLine(a, day.Add(treaty.CoverageDay-1), treaty.CoveragePieceMm, func(i int) bool {
		return i < len(hours) && hours[i] < 12
	})
	return u
}

// PartsOfLine cuts the lines in force at a time into pieces of a length. It returns the chosen pieces as paths, and
// their length in kilometres.
func PartsOfLine(a *treaty.Accord, at treaty.Time, pieceMm int64, chosen func(piece int) bool) (paths [][]treaty.Position, km int) {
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
					LatE7: from.LatE7 + int64(part*float64(to.LatE7-from.LatE7)), LonE7: from.LonE7 + int64(part*float64(to.LonE7-from.LonE7)),
				}
			}
			for mm := before; mm < before+length; {
				end, was := min((mm/pieceMm+1)*pieceMm, before+length), open
				if open = chosen(int(mm / pieceMm)); open && !was {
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
