package briefing

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"truceline/consensus/tally/consult"
	"truceline/publish/standing"
	"truceline/treaty"
)

// section is a heading with notes and an optional table.
type section struct {
	Title string
	Notes []string
	Head  []string
	Rows  [][]string
}

func (p *page) sections() []section {
	scope := p.Text("case.incomplete", "time", p.minute(p.Last.LedgerTime))
	if p.Complete {
		scope = p.Text("case.complete", "time", p.Signed)
	}
	if p.Format >= Current && p.HarmProven {
		scope += " " + p.Text("scope.whole")
	} else if p.Format >= Format4 && p.Period != nil {
		scope += " " + p.Text("period.complete")
	}
	n := p.countAnswers()
	sections := []section{p.progress(n, n.Affirm-n.Leaving, "held"), p.breaches()}
	if p.Format >= Format4 {
		slices.Reverse(sections)
	}
	return append(append(sections, p.answers()...), p.howToVerify(scope))
}

func (p *page) countAnswers() consult.Counted {
	c := p.Case
	stances, now := c.Last.Answers, c.Last.LedgerTime
	if p.Format >= Current && c.Complete && c.Last.State == treaty.ConsultationOpen {
		now, _ = c.periodEnd() // a mandate may have expired since the last entry
	}
	// Under rules 0 an answer counts even if no entry of the consultation reports it, so count the answers themselves.
	if !c.Net.Accord.Policy.RoundsBind() {
		stances = nil
		for _, a := range c.Answers {
			if a.Current {
				stances = append(stances, treaty.GovernmentStance{Stance: a.Answer.Stance})
			}
		}
	}
	return consult.Count(stances, now)
}

// progress returns the section with the counts of the governments' answers and the deadlines. leavingKey is the key of
// the message that counts the governments that have retracted their affirmation.
func (p *page) progress(n consult.Counted, affirmed int, leavingKey string) section {
	counts := []string{p.Text("consultation.needed", "a", affirmed, "needed", p.Net.ToAffirm())}
	add := func(key string, n int) {
		if n > 0 {
			counts = append(counts, p.Text("consultation.more."+key, "n", n))
		}
	}
	add(leavingKey, n.Leaving)
	add("pending", n.Pending)
	add("conditional", n.Conditional)
	add("without", n.Without)
	add("late", n.Late)
	deadline := func(t treaty.Time) string {
		if t == 0 {
			return p.Text("consultation.passed")
		}
		return p.minute(t) + " UTC"
	}
	return section{Title: p.Text("case.follows"), Notes: []string{
		p.Text("consultation.affirmed") + ": " + strings.Join(counts, "; "),
		p.Text("consultation.first") + ": " + deadline(p.Last.First),
		p.Text("consultation.full") + ": " + deadline(p.Last.Full),
	}}
}

func (p *page) breaches() section {
	s := section{
		Title: p.Text("case.breaches"),
		Head:  p.texts("verdict.time", "verdict.status", "detail.where", "report.clause", "harm", "verdict.title"),
	}
	switch {
	case !p.Continues.IsZero():
		s.Notes = []string{p.Text("case.continues", "id", p.Continues.Short())}
	case len(p.Breaches) == 0:
		s.Notes = []string{p.Text("consultation.trigger") + ": " + p.Text("consultation.trigger.asked")}
	}
	if p.otherWithdrawn > 0 {
		s.Notes = append(s.Notes, p.Text("corrected.others", "a", p.otherWithdrawn))
	}
	counted := p.countedWithEvents()
	for _, b := range p.Breaches {
		v, accord, harm := b.Verdict, cmp.Or(b.Accord, p.Net.Accord).In(p.Language), p.harm(b.Harm)
		if counted[b.InForce().ID] {
			harm = p.Text("harm.event")
		}
		s.Rows = append(s.Rows, []string{
			p.second(v.Time), p.status(&b), p.placeOfBreach(accord, v), clause(accord, v.Clause), harm,
			b.ID.Short(),
		})
	}
	return s
}

func (p *page) status(b *Breach) string {
	later := b.Later.ID.Short()
	switch warning := p.sourceWarning(b.InForce().ID); {
	case b.Change == standing.Overturned:
		return p.Text("case.overturned", "id", later, "finding", p.finding(b.Later.Verdict))
	case b.Change == standing.Withdrawn:
		return p.Text("outcome.WITHDRAWN")
	case warning != "":
		return warning
	case p.Format >= Format6 && b.Change == standing.SetAside:
		return p.Text("case.superseded", "id", later, "finding", p.Text("contested.why"))
	case p.Format >= Current && b.Change == standing.Confirmed:
		return p.Text("case.confirmed", "id", later, "finding", p.finding(b.Later.Verdict))
	case b.Later.Verdict != nil:
		return p.Text("case.superseded", "id", later, "finding", p.finding(b.Later.Verdict))
	case p.Format >= Format4:
		word := p.finding(b.Verdict)
		if b.Verdict.Basis == treaty.BasisMeasured {
			word = p.Text("basis.measured") + ", " + p.likelihood(b.Verdict)
		}
		return p.Text("case.stands", "word", word) + ". " + p.agreement(b.Verdict)
	case b.Verdict.Basis != treaty.BasisMeasured:
		return p.Text("case.stands", "word", p.finding(b.Verdict))
	}
	return p.Text("case.stands", "word", p.likelihood(b.Verdict))
}

func (p *page) finding(v *treaty.Verdict) string {
	if v.Outcome == treaty.Breach {
		return p.Text("breach."+v.Basis.String(), "party", p.party(v.Party))
	}
	return p.Text("outcome." + v.Outcome.String())
}

// likelihood formats a verdict's likelihood, truncated to tenths of a percent as in the signed summary.
func (p *page) likelihood(v *treaty.Verdict) string {
	if v.Outcome == treaty.Inconclusive {
		return ""
	}
	return fmt.Sprintf("%s (%d%s%d\u00a0%%)", p.Text("likelihood."+treaty.Likelihood(v.Likelihood)),
		v.Likelihood/10_000, p.Text("decimal.separator"), v.Likelihood/1_000%10)
}

func clause(a *treaty.Accord, id treaty.ClauseID) string {
	if i := slices.IndexFunc(a.Clauses, func(c treaty.Clause) bool { return c.ID == id }); i >= 0 {
		return string(id) + " " + strings.Join(strings.Fields(a.Clauses[i].Text), " ")
	}
	return string(id)
}

func (p *page) harm(c *treaty.HarmCount) string {
	switch {
	case c == nil && p.isHarmUnproven():
		return p.Text("scope.unproven")
	case c == nil:
		return p.Text("case.unharmed")
	case p.isHarmUnproven():
		c = &treaty.HarmCount{Least: c.Least, Most: c.Most, From: c.From, By: c.By}
	}
	var sentences, sources []string
	for kind, name := range p.texts("harm.killed", "harm.hurt", "harm.buildings") {
		if most := c.Most.Of(kind); most != nil {
			sentences = append(sentences, name+": "+p.harmRange(*c.Least.Of(kind), *most, c.Confirmed.Of(kind))+".")
		}
	}
	for _, s := range c.From {
		sources = append(sources, p.Text("harm.source."+string(s)))
	}
	if p.isHarmUnproven() {
		sentences = append(sentences, p.Text("scope.unproven"))
	}
	note := p.Text("harm.note", "nations", joinNations(c.By), "from", strings.Join(sources, ", "))
	return strings.Join(append(sentences, note), " ")
}

func (p *page) harmRange(least, most uint32, confirmed *uint32) string {
	reported := p.Text("harm.said", "least", int(least), "most", int(most))
	if least == most {
		reported = p.Text("harm.one", "n", int(most))
	}
	if confirmed == nil {
		return reported
	}
	text := p.Text("harm.confirmed", "n", int(*confirmed))
	if least == most && most == *confirmed {
		return text
	}
	return text + "; " + reported
}

func joinNations(nations []treaty.Nation) string {
	codes := make([]string, len(nations))
	for i, n := range nations {
		codes[i] = string(n)
	}
	return strings.Join(codes, ", ")
}

// answers returns a table with a row for each government, and a table of the replaced answers if there are any.
func (p *page) answers() []section {
	current, earlier := p.answerTable("consultation.current"), p.answerTable("consultation.earlier")
	row := func(i int) []string {
		m, _ := p.Net.Member(p.Answers[i].Nation)
		cells := p.answerRow(i, m.Name)
		if act := p.Answers[i].Answer.Act; !act.IsZero() {
			cells[1] += ". " + p.Text("consultation.act", "text", act.String())
		}
		return cells
	}
	for _, m := range p.Net.Members() {
		i := slices.IndexFunc(p.Answers, func(a Answer) bool { return a.Current && a.Nation == m.Nation })
		if i < 0 {
			current.Rows = append(current.Rows, []string{m.Name, p.Text("consultation.silent"), "", ""})
			continue
		}
		current.Rows = append(current.Rows, row(i))
	}
	for i, a := range p.Answers {
		if !a.Current {
			earlier.Rows = append(earlier.Rows, row(i))
		}
	}
	if len(earlier.Rows) == 0 {
		return []section{current}
	}
	return []section{current, earlier}
}

func (p *page) answerTable(titleKey string) section {
	return section{
		Title: p.Text(titleKey), Head: p.texts("verdict.nation", "case.answer", "case.by", "consultation.measures"),
	}
}

func (p *page) answerRow(i int, nation string) []string {
	filed := &p.Answers[i]
	a := &filed.Answer
	details := p.texts("stance."+a.Stance.String(), "mandate."+a.Mandate.String())
	if a.Until != 0 {
		details = append(details, p.Text("consultation.until", "time", p.minute(a.Until)))
	}
	details = append(details, p.Text("consultation.received", "time", p.minute(filed.Received)))
	if filed.Late {
		details = append(details, p.Text("consultation.late"))
	}
	if slices.ContainsFunc(p.Answers[i+1:], func(later Answer) bool { return later.Nation == filed.Nation }) {
		details = append(details, p.Text("consultation.replaced"))
	}
	signer := slices.DeleteFunc([]string{a.Person, a.Office, a.Article}, func(s string) bool { return s == "" })
	measures := a.Measures
	if !a.Confidential.IsZero() {
		measures = strings.TrimSpace(measures + " " + p.Text("consultation.confidential"))
	}
	return []string{nation, strings.Join(details, "; "), strings.Join(signer, ", "), measures}
}

func (p *page) howToVerify(scope string) section {
	return section{Title: p.Text("detail.check"), Notes: []string{
		scope, p.Text("case.check"), "truceline consultation verify FOLDER --policy founding.cbor", p.ID.String(),
	}}
}
