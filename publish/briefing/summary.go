package briefing

import (
	"html/template"
	"slices"

	"truceline/treaty"
)

// summary is the top of the page: the governments' ballot, and the standing breaches as a table and a map.
type summary struct {
	Status, Question, Consequence string
	Yes, Open, No, Needed         int

	Parties []treaty.PartyInfo
	Totals  [2]int // by party
	Kinds   []kindCount
	Map     template.HTML
}

type kindCount struct {
	Kind   string
	Counts [2]int // by party
}

func (p *page) summary() *summary {
	s, accord := p.ballot(), p.Net.Accord
	var standing []*treaty.Verdict
	for _, b := range p.Breaches {
		v := b.InForce().Verdict
		if !b.Change.Annuls() && v.Outcome == treaty.Breach && accord.Party(v.Party) >= 0 {
			standing = append(standing, v)
			s.Totals[accord.Party(v.Party)]++
		}
	}
	for _, kind := range []string{"drone", "missile", "artillery", "mortar", "small_arms", "other"} {
		var counts [2]int
		for _, v := range standing {
			if kindOf(v.Class) == kind {
				counts[accord.Party(v.Party)]++
			}
		}
		if counts != [2]int{} {
			s.Kinds = append(s.Kinds, kindCount{kind, counts})
		}
	}
	s.Parties = accord.In(p.Language).Parties
	if p.Format < Format4 || p.Period == nil { // otherwise the map is in the section that compares the parties
		s.Map = template.HTML(p.drawMap(standing))
	}
	return s
}

func (p *page) ballot() *summary {
	n, members, party := p.countAnswers(), len(p.Net.Accord.Members), p.party(p.Last.Party)
	s := &summary{Yes: n.Affirm - n.Leaving, Needed: p.Net.ToAffirm()}
	for _, a := range p.Answers {
		if a.Current && a.Answer.Stance == treaty.StanceReject {
			s.No++
		}
	}
	s.Open = max(0, members-s.Yes-s.No)
	s.Question = p.Text("front.question", "party", party)
	s.Status = p.Text("front.state", "state", p.state())
	if p.Last.State == treaty.ConsultationOpen && p.Last.Full != 0 {
		s.Status = p.Text("front.due", "time", p.minute(p.Last.Full))
	}
	s.Consequence = p.Text("front.follows", "needed", s.Needed, "of", members)
	if p.Last.State == treaty.ConsultationAffirmed {
		s.Consequence = p.Text("today.consultation.affirmed", "party", party, "a", s.Yes, "needed", s.Needed)
	}
	if p.isReplaced() {
		s.Status, s.Consequence = p.Text("scope.replaced.title"), ""
	} else if n.Leaving > 0 {
		s.Consequence += " " + p.Text("consultation.held", "n", n.Leaving)
	}
	return s
}

// Boxes returns a CSS class for each government's box in the row that shows the answers: yes, open (undecided) or no.
func (s *summary) Boxes() []string {
	return slices.Concat(slices.Repeat([]string{"yes"}, s.Yes), slices.Repeat([]string{"open"}, s.Open),
		slices.Repeat([]string{"no"}, s.No))
}

// BarWidth returns the width of the bar for n breaches.
func (s *summary) BarWidth(n int) int {
	most := 1
	for _, k := range s.Kinds {
		most = max(most, k.Counts[0], k.Counts[1])
	}
	return (100*n + most - 1) / most
}

func kindOf(c treaty.EventClass) string {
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
