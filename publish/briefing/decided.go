package briefing

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"truceline/treaty"
)

// Decided is an inquiry that ended in a verdict.
type Decided struct {
	ID             treaty.Hash
	Question       string
	Verdict        treaty.Hash
	Determinations []Determination
}

// Determination is a determination with its author.
type Determination struct {
	Nation treaty.Nation
	*treaty.Determination
}

// reasonsAtOnce is the number of distinct reasons, given by an inquiry's majority, that the page shows at first. The
// rest are collapsed.
const reasonsAtOnce = 3

// decidedInquiry is an inquiry as the page shows it. Nations that gave the same reasons share one box (a card).
type decidedInquiry struct {
	Title, Question, Exhibits, Note, Warning string
	Reasons, MoreReasons, Dissents           []card

	at treaty.Time
}

// decidedInquiries returns the inquiries whose verdicts are current and appear on the page. They are sorted by the time
// of the act, the latest first.
func (p *page) decidedInquiries() (list []decidedInquiry) {
	standing := map[treaty.Hash]*treaty.Verdict{}
	for _, b := range p.Breaches {
		if now := b.InForce(); now != b.Entry || !b.Change.Annuls() {
			standing[now.ID] = now.Verdict
		}
	}
	for _, e := range p.events {
		for _, m := range e.Members {
			standing[m.ID] = m.Verdict
		}
	}
	for _, q := range p.Decided {
		if v := standing[q.Verdict]; v != nil {
			list = append(list, p.decidedInquiry(&q, v))
		}
	}
	slices.SortStableFunc(list, func(a, b decidedInquiry) int { return cmp.Compare(b.at, a.at) })
	return list
}

func (p *page) decidedInquiry(q *Decided, v *treaty.Verdict) decidedInquiry {
	var majority, dissents []Determination
	for _, d := range q.Determinations {
		switch {
		case slices.Contains(v.Attesters, d.Nation):
			majority = append(majority, d)
		case !d.IsPlaceholder():
			dissents = append(dissents, d)
		}
	}
	reasons := p.reasonCards(majority, false)
	n := min(len(reasons), reasonsAtOnce)
	return decidedInquiry{
		Title: p.finding(v) + " · " + p.minute(v.Time) + " UTC · " + p.shortPlace(v.Position), Question: q.Question,
		Exhibits: p.exhibits(majority), Reasons: reasons[:n], MoreReasons: reasons[n:],
		Dissents: p.reasonCards(dissents, true), at: v.Time, Warning: p.sourceWarning(q.Verdict),
		Note: p.sureness(v) + " " + p.Text("decided.ids", "id", q.ID.Short(), "verdict", q.Verdict.Short()),
	}
}

// reasonCards groups determinations by finding and reasons, and returns one box (card) for each group, the largest
// group first.
func (p *page) reasonCards(all []Determination, dissent bool) (cards []card) {
	var groups [][]Determination
	for _, d := range all {
		i := slices.IndexFunc(groups, func(g []Determination) bool {
			return g[0].Reasons == d.Reasons && g[0].Finding == d.Finding && g[0].Party == d.Party &&
				g[0].Clause == d.Clause
		})
		if i < 0 {
			i, groups = len(groups), append(groups, nil)
		}
		groups[i] = append(groups[i], d)
	}
	slices.SortStableFunc(groups, func(a, b []Determination) int { return len(b) - len(a) })
	for _, g := range groups {
		var names []string
		for _, d := range g {
			name := string(d.Nation)
			// The nation may have been a member of the previous accord only. The page then shows its code.
			if m, ok := p.Net.Member(d.Nation); ok {
				name = m.Name
			}
			names = append(names, name)
		}
		k := card{Title: strings.Join(names, ", "), Quote: g[0].Reasons}
		if dissent {
			k.Tags = []string{p.finding(&treaty.Verdict{Outcome: g[0].Finding, Party: g[0].Party})}
			k.Note = p.exhibits(g)
			if g[0].Clause != "" {
				k.Tags = append(k.Tags, p.Text("report.clause")+" "+string(g[0].Clause))
			}
		}
		cards = append(cards, k)
	}
	return cards
}

// exhibits returns a sentence that counts, by kind of exhibit, the distinct files on which the given determinations
// rely.
func (p *page) exhibits(all []Determination) string {
	seen, counts := map[treaty.Hash]bool{}, map[treaty.ExhibitKind]int{}
	for _, d := range all {
		for _, x := range d.Exhibits {
			if !seen[x.File] {
				seen[x.File] = true
				counts[x.Kind]++
			}
		}
	}
	var kinds []string
	for kind := treaty.ExhibitKind(1); kind.Valid(); kind++ {
		if counts[kind] > 0 {
			kinds = append(kinds, fmt.Sprintf("%s (%d)", p.Text("exhibit."+kind.String()), counts[kind]))
		}
	}
	return p.Text("decided.exhibits", "kinds", cmp.Or(strings.Join(kinds, ", "), p.Text("none")))
}
