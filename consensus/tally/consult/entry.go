package consult

import (
	"fmt"
	"strings"

	"truceline/treaty"
)

// Counted is the number of governments with each position in a consultation.
type Counted struct {
	Affirm      int `json:"affirm"`      // governments whose yes to the guarantee currently counts
	Leaving     int `json:"leaving"`     // yes answers in Affirm that are retracted, but count for a grace period
	Pending     int `json:"pending"`     // yes answers that await a parliament's decision
	Conditional int `json:"conditional"` // yes answers whose conditions are not yet met
	Without     int `json:"without"`     // yes answers whose parliamentary mandate was refused or has expired
	Late        int `json:"late"`        // yes answers that came after the final deadline for answers
	Close       int `json:"close"`       // governments that want to close the consultation
}

// Count counts the governments' answers, as a consultation's ledger entry lists them. `now` is the ledger time of that
// entry.
func Count(stances []treaty.GovernmentStance, now treaty.Time) (n Counted) {
	for _, a := range stances {
		if a.Stance == treaty.StanceClose {
			n.Close++
		}
		switch {
		case a.Holds > now:
			n.Affirm++
			n.Leaving++
		case a.Stance != treaty.StanceAffirm:
		case a.Late:
			n.Late++
		case a.Mandate == treaty.MandatePending:
			n.Pending++
		case a.Mandate == treaty.MandateConditional:
			n.Conditional++
		case a.Mandate == treaty.MandateRefused, a.Until != 0 && a.Until <= now:
			n.Without++
		default: // the parliament has consented, or its consent is not required (as always under rules 0)
			n.Affirm++
		}
	}
	return n
}

// Words returns the counts as an English sentence, with the numbers of governments needed to affirm the guarantee and
// to close the consultation. The text is signed.
func (n Counted) Words(toAffirm, toClose int) string {
	some := func(n int, one, many string) string {
		if n == 1 {
			return "1 " + one
		}
		return fmt.Sprintf("%d %s", n, many)
	}
	out := []string{strings.Replace(some(n.Affirm, "affirms", "affirm"), "0 ", "None ", 1) +
		fmt.Sprintf(", of %d that it takes", toAffirm)}
	for _, x := range []struct {
		n         int
		one, many string
	}{
		{n.Leaving, "of them has taken it back, with effect later", "of them have taken it back, with effect later"},
		{n.Pending, "more if its parliament agrees", "more if their parliaments agree"},
		{n.Conditional, "more if conditions are met", "more if conditions are met"},
		{n.Without, "affirms without a mandate", "affirm without a mandate"},
		{n.Late, "affirms too late for this round", "affirm too late for this round"},
	} {
		if x.n > 0 {
			out = append(out, some(x.n, x.one, x.many))
		}
	}
	if n.Close > 0 {
		out = append(out, some(n.Close, "says", "say")+
			fmt.Sprintf(" that the matter is over, of %d that it takes", toClose))
	}
	return strings.Join(out, "; ") + "."
}

// stances returns the answers of the governments that have answered in the current round of answers, in roster order.
func (s *State) stances(m *consultation, now treaty.Time) []treaty.GovernmentStance {
	out := []treaty.GovernmentStance{}
	for k := range m.Answers {
		if m.Answers[k].Stance != 0 {
			out = append(out, s.stance(m, k, now))
		}
	}
	return out
}

// stance returns one government's answer as a ledger entry lists it. The field Stance is zero if the government has not
// answered.
func (s *State) stance(m *consultation, nation int, now treaty.Time) treaty.GovernmentStance {
	a := &m.Answers[nation]
	g := treaty.GovernmentStance{
		Nation: s.net.Members()[nation].Nation, Stance: a.Stance, Record: a.Record, Mandate: a.Mandate, Until: a.Until,
		Late: a.Late,
	}
	if s.Elapsed < a.GraceEnd && (a.GraceMandateEnd == 0 || now < a.GraceMandateEnd) {
		if g.Holds = now.Add(a.GraceEnd - s.Elapsed); a.GraceMandateEnd != 0 {
			g.Holds = min(g.Holds, a.GraceMandateEnd)
		}
	}
	return g
}

// entry returns the ledger entry for a change in party i's consultation. The caller sets c.Event (the kind of change)
// and the related fields, and this method adds the consultation's current state.
func (s *State) entry(i int, now treaty.Time, c treaty.Consultation) []byte {
	m := s.Parties[i].Current
	c.Opened, c.Party, c.State, c.Round = m.Opened, s.net.Accord.Parties[i].Code, m.State, m.Round
	c.Answers, c.Silent, c.Answered = s.stances(m, now), []treaty.Nation{}, m.Answered
	c.LedgerTime, c.Exercise = now, s.net.Accord.Exercise
	for k, n := range s.net.Nations() {
		if m.Answers[k].Stance == 0 {
			c.Silent = append(c.Silent, n)
		}
	}
	if w := s.net.Accord.Answers; m.inRound() && m.State != treaty.ConsultationClosed {
		if m.Phase == beforeFirstDeadline {
			c.First = now.Add(w.First() - (s.Elapsed - m.RoundStart))
		}
		c.Full = now.Add(w.Full() - (s.Elapsed - m.RoundStart))
	}
	if c.Summary = s.summary(&c); c.Exercise {
		c.Summary = "EXERCISE. " + c.Summary
	}
	// Round the times for the public log. Exact ones would reveal the moment of the verdict that met the trigger.
	p := &s.net.Accord.Policy
	c.LedgerTime, c.First, c.Full = p.EntryTime(now), p.PublicTime(c.First), p.PublicTime(c.Full)
	for k := range c.Answers {
		c.Answers[k].Holds = p.PublicTime(c.Answers[k].Holds)
	}
	return s.net.ConsultationEntry(&c)
}

// summary returns the text that describes a consultation entry and its count of answers. The text is signed, so
// rewording it requires a new version of the rules.
func (s *State) summary(c *treaty.Consultation) string {
	name, silent := s.partyName(c.Party), "All governments have answered."
	if n := len(c.Silent); n > 0 {
		silent = fmt.Sprintf("Silent: %s. Silence is no consent.", plural(n, "government"))
	}
	counted := Count(c.Answers, c.LedgerTime).Words(s.net.ToAffirm(), s.net.ToClose())
	switch c.Event {
	case treaty.EventTrigger:
		g, where := c.Grounds, ""
		if len(g.Stretches) > 0 {
			where = ", in " + strings.Join(g.Stretches, ", ")
		}
		return fmt.Sprintf("Breaches by %s in %s%s meet trigger %s: "+
			"the governments are asked whether the guarantee applies. %s",
			name, plural(int(g.Quarters), "quarter-hour"), where, g.Trigger, counted)
	case treaty.EventAsked:
		return fmt.Sprintf("%s ask for a consultation about %s: "+
			"the governments are asked whether the guarantee applies. %s",
			plural(s.net.F+1, "nation"), name, counted)
	case treaty.EventAnswer:
		return s.answerText(c) + " " + counted
	case treaty.EventFirst:
		return fmt.Sprintf("The first time to answer about %s is over. %s %s", name, counted, silent)
	case treaty.EventFull:
		return fmt.Sprintf("The time to answer about %s has passed. %s %s", name, counted, silent)
	case treaty.EventAffirmed:
		return fmt.Sprintf("Enough governments say that the guarantee applies against %s. %s", name, counted)
	case treaty.EventTooFew:
		return fmt.Sprintf("Fewer governments than it takes say now that the guarantee applies against %s. %s", name,
			counted)
	case treaty.EventUndone:
		if c.State == treaty.ConsultationVoid {
			return fmt.Sprintf("The breaches by %s that were put to the governments stand no more.", name)
		}
		return fmt.Sprintf("The breaches by %s that were put to the governments stand no more. "+
			"What these have said counts until they change it. %s", name, counted)
	case treaty.EventWithdrawn:
		return fmt.Sprintf("The nations have withdrawn a breach by %s: verdict %s. %s", name, c.Withdrawn.Short(),
			counted)
	case treaty.EventQuiet:
		return fmt.Sprintf("It has been quiet for %s: the consultation about %s stands down "+
			"until the governments close it. %s",
			treaty.SpanWords(s.net.Accord.Quiet()), name, counted)
	case treaty.EventAgain:
		return fmt.Sprintf("%s has broken the accord again: the consultation does not stand down. %s", name, counted)
	default:
		return fmt.Sprintf("%d governments have closed the consultation about %s.",
			Count(c.Answers, c.LedgerTime).Close, name)
	}
}

// answerText returns the sentence that describes the answer c.Answer. The text is signed.
func (s *State) answerText(c *treaty.Consultation) string {
	for _, a := range c.Answers {
		if a.Record != c.Answer {
			continue
		}
		says := map[treaty.Stance]string{
			treaty.StanceAffirm: "the guarantee applies", treaty.StanceNotYet: "it is looking into it",
			treaty.StanceReject: "the guarantee does not apply", treaty.StanceClose: "the matter is over",
		}[a.Stance]
		m, _ := s.net.Member(a.Nation)
		out := fmt.Sprintf("%s says that %s", m.Name, says)
		if a.Stance == treaty.StanceAffirm {
			out += map[treaty.Mandate]string{
				treaty.MandateNotNeeded:   ", and needs no mandate of its parliament",
				treaty.MandatePending:     ", if its parliament agrees",
				treaty.MandateGiven:       ", with its parliament's mandate",
				treaty.MandateRefused:     ", and its parliament has refused",
				treaty.MandateConditional: ", if its parliament's conditions are met",
			}[a.Mandate]
		}
		if a.Late {
			out += ", too late for this round"
		}
		return out + "."
	}
	return ""
}

func (s *State) partyName(code treaty.Party) string {
	if i := s.net.Accord.Party(code); i >= 0 {
		return s.net.Accord.Parties[i].Name
	}
	return string(code)
}

func plural(n int, what string) string {
	if n == 1 {
		return "1 " + what
	}
	return fmt.Sprintf("%d %ss", n, what)
}
