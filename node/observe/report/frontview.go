package report

import (
	"bytes"
	"cmp"
	_ "embed"
	"html/template"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"truceline/internal/gazetteer"
	"truceline/internal/words"
	"truceline/treaty"
)

//go:embed front.html
var frontSource string

var frontPage = template.Must(template.New("front").Parse(frontSource))

// FrontView is a Front in a reader's language.
type FrontView struct {
	*Front
	*words.Words
	Accord *treaty.Accord
	Places *gazetteer.List // nil: the built-in names
	// Links leads from the verdicts to their pages on a node.
	Links bool
}

// HTML returns a part of front.html: "front" is all of it.
func (v FrontView) HTML(part string) (template.HTML, error) {
	var b bytes.Buffer
	err := frontPage.ExecuteTemplate(&b, part, v)
	return template.HTML(b.String()), err
}

// Say returns a message, with its placeholders given as pairs of name and value.
func (v FrontView) Say(key string, pairs ...any) string {
	args := words.Args{}
	for pair := range slices.Chunk(pairs, 2) {
		args[pair[0].(string)] = pair[1]
	}
	return v.Text(key, args)
}

func (v FrontView) day() time.Time {
	day, _ := time.Parse(time.DateOnly, v.Front.Day) // the node wrote it
	return day
}

func (v FrontView) date(key string, day time.Time) string {
	month := strings.Split(v.Text("months"), ",")[day.Month()-1]
	return v.Say(key, "d", day.Day(), "month", month, "y", strconv.Itoa(day.Year()))
}

// Dateline says which day it is.
func (v FrontView) Dateline() string {
	if v.Until == 0 {
		return v.date("date.long", v.day())
	}
	return v.Say("front.when", "day", v.date("date.long", v.day()), "time", v.Until.Std().Format("15:04"))
}

func sum(counts [2]int) int { return counts[0] + counts[1] }

// Headline gives the day's number.
func (v FrontView) Headline() string {
	n, key := sum(v.Days[FrontDays-1]), "front.headline"
	before := v.Days[:FrontDays-1]
	switch {
	case v.Until == 0:
		key += ".day"
	case n == 0:
		key += ".none"
	case n > 1 && !slices.ContainsFunc(before, func(d [2]int) bool { return sum(d) >= n }) && sum(before[0]) > 0:
		key += ".most"
	}
	return v.Say(key, "n", n)
}

// Harm says who was killed or injured, or is empty.
func (v FrontView) Harm() string { return v.harm("front", " ", v.Killed, v.Hurt) }

func (v FrontView) harm(prefix, separator string, killed, hurt int) string {
	var said []string
	if killed > 0 {
		said = append(said, v.Say(prefix+".killed", "n", killed))
	}
	if hurt > 0 {
		said = append(said, v.Say(prefix+".hurt", "n", hurt))
	}
	return strings.Join(said, separator)
}

// Lead says where most breaches were, how many events are undecided, and how many breaches the day before had.
func (v FrontView) Lead() string {
	var towns, said []string
	for _, p := range v.Villages {
		if p.Name != "" && len(towns) < 3 && !slices.Contains(towns, p.Name) {
			towns = append(towns, p.Name)
		}
	}
	if len(towns) > 0 {
		said = append(said, v.Say("front.where", "towns", strings.Join(towns, ", ")))
	}
	if v.Undecided > 0 {
		said = append(said, v.Say("report.inconclusive.n", "n", v.Undecided))
	}
	return strings.Join(append(said, v.Say("front.before", "n", sum(v.Days[FrontDays-2]))), " ")
}

// Summary is the first screen in a few sentences.
func (v FrontView) Summary() string {
	said := []string{v.Headline() + "."}
	for _, p := range v.Parties() {
		said = append(said, v.Say("barrages.count", "what", p.Name, "n", p.Count)+".")
	}
	return strings.Join(strings.Fields(strings.Join(append(said, v.Harm(), v.Lead()), " ")), " ")
}

// PartyCount is a party's number of breaches.
type PartyCount struct {
	treaty.PartyInfo
	Count int
}

// Parties returns both parties with their breaches of all kinds.
func (v FrontView) Parties() (out [2]PartyCount) {
	for i, p := range v.Accord.In(v.Code).Parties {
		out[i].PartyInfo = p
		for _, k := range v.Kinds {
			out[i].Count += k.Counts[i]
		}
	}
	return out
}

// Width returns the length of a bar in the table of kinds.
func (v FrontView) Width(n int) int {
	most := 1
	for _, k := range v.Kinds {
		most = max(most, k.Counts[0], k.Counts[1])
	}
	return (100*n + most - 1) / most
}

// Bar is a day in the chart, in its units: the first party's part begins at Y0 and the second's at Y1.
type Bar struct {
	X, Y0, H0, Y1, H1, Total int
	Label                    string
}

// Bars returns the chart of the days.
func (v FrontView) Bars() (bars []Bar) {
	const width, bottom, tallest = 34, 150, 130
	most := max(1, sum(slices.MaxFunc(v.Days, func(a, b [2]int) int { return sum(a) - sum(b) })))
	for i, d := range v.Days {
		b := Bar{X: i * width, H0: (d[0]*tallest + most - 1) / most, H1: (d[1]*tallest + most - 1) / most, Total: sum(d)}
		b.Y0, b.Y1 = bottom-b.H0, bottom-b.H0-b.H1
		if i%5 == 0 {
			b.Label = v.date("date.short", v.day().AddDate(0, 0, i+1-FrontDays))
		}
		bars = append(bars, b)
	}
	return bars
}

// BallotView is a consultation in words. Boxes has one entry for each government: yes, open or no.
type BallotView struct {
	Ballot
	Status, Question, Follows, Brief, Replied string
	Open                                      int
	Boxes                                     []string
}

// BallotViews returns the consultations that have not ended.
func (v FrontView) BallotViews() (out []BallotView) {
	of := len(v.Accord.Members)
	for _, b := range v.Ballots {
		party := v.Accord.PartyName(v.Code, b.Party)
		x := BallotView{
			Ballot: b, Status: v.Say("front.state", "state", v.Text("state."+b.State.String())), Open: max(0, of-b.Yes-b.No),
			Question: v.Say("front.question", "party", party), Follows: v.Say("front.follows", "needed", b.Needed, "of", of),
			Brief: v.Say("front.brief", "a", b.Yes, "needed", b.Needed),
		}
		if b.State == treaty.ConsultationOpen && b.Deadline != 0 {
			x.Status = v.Say("front.due", "time", v.Time(b.Deadline.Std()))
		}
		if b.State == treaty.ConsultationAffirmed {
			x.Follows = v.Say("today.consultation.affirmed", "party", party, "a", b.Yes, "needed", b.Needed)
		}
		if b.Leaving > 0 {
			x.Follows += " " + v.Say("consultation.held", "n", b.Leaving)
		}
		if b.Reply != "" {
			x.Replied = v.Say("front.reply", "party", party, "text", b.Reply)
		}
		x.Boxes = slices.Concat(slices.Repeat([]string{"yes"}, b.Yes), slices.Repeat([]string{"open"}, x.Open),
			slices.Repeat([]string{"no"}, b.No))
		out = append(out, x)
	}
	return out
}

// LatestView is a recent verdict in words. Side is its party's index, or "none".
type LatestView struct {
	Latest
	Clock, Side, Letter, What, Harm, Sure string
}

// LatestViews returns the recent verdicts.
func (v FrontView) LatestViews() (out []LatestView) {
	for _, l := range v.Latest {
		x := LatestView{Latest: l, Clock: l.Time.Std().Format("15:04"), Side: "none", Letter: "?"}
		if l.Time.Date() != v.Front.Day {
			x.Clock = v.date("date.short", l.Time.Std())
		}
		what, who := v.Text("class."+l.Class.String()), v.Text("outcome."+l.Outcome.String())
		x.What = v.Say("front.finding", "finding", who, "what", what)
		if i := v.Accord.Party(l.Party); i >= 0 {
			x.What = capital(v.Say("front.by", "what", what, "party", v.Accord.PartyName(v.Code, l.Party)))
			x.Side, x.Letter = strconv.Itoa(i), string(l.Party)
		}
		said := []string{v.Say("front.agree", "a", l.Agree, "of", len(v.Accord.Members))}
		if l.Outcome != treaty.Inconclusive && l.Basis != treaty.BasisInquiry {
			said[0] = capital(v.Text("likelihood."+treaty.Likelihood(l.Likelihood))) + " · " + said[0]
		}
		said[0] = v.Text("basis."+l.Basis.String()) + " · " + said[0]
		if l.Unsure > 0 {
			said = append(said, v.Say("front.unsure", "n", l.Unsure))
		}
		if l.Disagree > 0 {
			said = append(said, v.Say("front.disagree", "n", l.Disagree))
		}
		x.Place, x.Sure, x.Harm = capital(l.Place), strings.Join(said, "; "), v.harm("front.tag", ", ", l.Killed, l.Hurt)
		if l.Withdrawn {
			x.Sure = v.Text("front.withdrawn")
		}
		if l.Withdrawn || l.Outcome == treaty.NoBreach {
			x.Side, x.Letter = "none", "–"
		}
		out = append(out, x)
	}
	return out
}

func capital(s string) string {
	first, size := utf8.DecodeRuneInString(s)
	if size == 0 {
		return s
	}
	return string(unicode.ToUpper(first)) + s[size:]
}

// IsThisAll says where fire could have gone unheard.
func (v FrontView) IsThisAll() string {
	if v.Unheard == nil {
		return v.Text("today.heard.none")
	}
	day, _ := time.Parse(time.DateOnly, v.Unheard.Day) // the node wrote it
	key := "front.all.gaps"
	if v.Unheard.Km == 0 {
		key = "front.all.heard"
	}
	return v.Say(key, "day", v.date("date.long", day), "km", v.Unheard.Km)
}

// WhoSaysSo says who judges.
func (v FrontView) WhoSaysSo() string {
	n := len(v.Accord.Members)
	return v.Say("front.who.text", "of", n, "needed", treaty.Quorum(n))
}

// Map returns the day's map.
func (v FrontView) Map() template.HTML {
	m := Overview{Accord: v.Accord, At: cmp.Or(v.Until, treaty.TimeOf(v.day().Add(24*time.Hour))-1), Places: v.Places, Villages: v.Villages}
	if v.Unheard != nil {
		m.Hatched = v.Unheard.Paths
	}
	return template.HTML(m.SVG(v.Words))
}
