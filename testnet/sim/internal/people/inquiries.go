package people

import (
	"cmp"
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	"truceline/testnet/sim/internal/plot"
	"truceline/testnet/sim/internal/promise"
	"truceline/treaty"
)

// inquiry holds an inquiry's id, with the true act and the broken clause. An honest officer will conclude both from the
// exhibits.
type inquiry struct {
	id     string
	act    *plot.Act
	clause treaty.ClauseID
	// `subject` is the verdict for which the inquiry was requested, or zero.
	subject treaty.Hash
	// `doubts` are the findings among which honest officers choose if the exhibits prove nothing. It is usually empty.
	doubts []treaty.Finding
}

// caseFile is the output of truceline inquiry show.
type caseFile struct {
	State   treaty.InquiryState
	Subject struct {
		ID        treaty.Hash
		Incursion *treaty.Incursion
	}
	Exhibits []struct {
		ID     treaty.Hash
		Nation treaty.Nation
	}
	Decision struct {
		ID treaty.Hash
		*treaty.Verdict
	}
	Determinations []determination
	Lapsed         []treaty.Nation
	Overlaps       []overlap
}

// overlap is a verdict or another inquiry that is close in time and place to an inquiry's subject.
type overlap struct {
	ID      treaty.Hash
	Verdict *treaty.Verdict
	Inquiry *treaty.Inquiry
}

// concerns reports whether the nearby verdict or inquiry x is about the given act. The simulation assumes that an
// honest officer always recognizes this correctly.
func (x overlap) concerns(act *plot.Act) bool {
	subject := x.Verdict
	if x.Inquiry != nil {
		subject, _ = x.Inquiry.Request.Subject()
	}
	if subject != nil && subject.Incursion != nil {
		return act.Kind == plot.Column
	}
	if act.Kind != plot.DeepStrike {
		return false
	}
	if x.Verdict != nil {
		return x.Verdict.Time.Sub(act.At).Abs() < time.Minute
	}
	return x.Inquiry.Request.From.Sub(act.At.Add(-time.Minute)).Abs() < 2*time.Second
}

// yields reports whether another inquiry into the same act takes precedence. Officers prefer the one with the lower id.
func (f caseFile) yields(q inquiry) bool {
	return slices.ContainsFunc(f.Overlaps, func(x overlap) bool {
		return x.concerns(q.act) && x.Inquiry != nil && x.ID.String() < q.id
	})
}

type determination struct {
	Record  treaty.Hash
	Nation  treaty.Nation
	Finding treaty.Finding
	Party   treaty.Party
	Lapsed  bool
}

// inquire opens an inquiry into an act. Often another officer opens a second inquiry into the same act, with another
// question.
func (p person) inquire(q inquiry, subject ...string) {
	if p.accord().Net.Accord.Inquiries == nil {
		return
	}
	if p.chance(0.3) {
		q.doubts = []treaty.Finding{treaty.NoBreach, treaty.Inconclusive}[:1+p.IntN(2)]
	}
	for _, question := range []string{"Who fired?", "Which weapon was it?"}[:1+min(1, p.IntN(3))] {
		p.spawn(func(p person) {
			if p.pause(time.Second, time.Minute) {
				p.hold(q, slices.Concat(subject, []string{"--question", question}))
			}
		})
	}
}

// areaOf returns the flags that request an inquiry into an act that no sensor has reported.
func areaOf(act *plot.Act) []string {
	lat, lon := act.Place.Degrees()
	return []string{
		"--place", fmt.Sprintf("%.5f,%.5f", lat, lon),
		"--since", stamp(act.At.Add(-time.Minute)), "--until", stamp(now()),
	}
}

// hold requests an inquiry, and has every nation's officer work on it.
func (p person) hold(q inquiry, request []string) {
	nations := p.honestNations()
	requested, ok := p.insist(nations[0], append([]string{"inquiry", "open"}, request...)...)
	if !ok {
		return
	}
	q.id = requested.Inquiry.String()
	p.Say("%s requests inquiry %.12s into the act at %s", nations[0], q.id, plot.Clock(q.act.At))
	for _, k := range nations[1:][:p.accord().Net.F] {
		p.spawn(func(p person) {
			if p.pause(3*time.Second, 20*time.Second) {
				p.insist(k, "inquiry", "join", q.id)
			}
		})
	}
	if q.act.Kind == plot.DeepStrike && q.act.Killed > 0 {
		p.spawn(func(p person) { p.countTheDeadIn(q) })
	}
	p.workOn(q, nations)
}

// workOn has the last two of the given nations file exhibits, and every nation's officer work on the inquiry.
func (p person) workOn(q inquiry, nations []treaty.Nation) {
	for _, k := range nations[len(nations)-2:] {
		p.spawn(func(p person) {
			if p.pause(10*time.Second, 2*time.Minute) {
				p.addExhibit(k, q)
			}
		})
	}
	if p.chance(0.65) {
		p.spawn(func(p person) { p.recant(q, nations[len(nations)-1-min(1, p.IntN(3)):]) })
	}
	p.everyNation(func(p person, k treaty.Nation) {
		if p.Plot.IsHostile(k) {
			p.sabotage(k, q)
		} else {
			p.examine(k, q)
		}
	})
}

func (p person) addExhibit(k treaty.Nation, q inquiry) {
	file := p.newPath(promise.Confidential + ".txt")
	if err := os.WriteFile(file, fmt.Appendf(nil, "EXERCISE. Fragments that %s found for %s.\n", k, q.id),
		0o644); err != nil {
		p.Say("%s cannot write an exhibit: %v", k, err)
		return
	}
	if _, ok := p.insist(k, "inquiry", "add", q.id, file, "--kind", "wreckage", "--producer", promise.Confidential,
		"--held-by", promise.Confidential, "--yes"); ok {
		p.Say("%s files an exhibit in inquiry %.12s", k, q.id)
	}
}

// look pauses, and then reads the state of an inquiry. It returns false once the inquiry has ended or the rehearsal has
// stopped its people.
func (p person) look(k treaty.Nation, q inquiry, least, most time.Duration) (f caseFile, pending bool) {
	for p.pause(least, most) {
		if f = (caseFile{}); p.Tools.RunAt(p.ctx, k, &f, "inquiry", "show", q.id) == nil &&
			f.State != treaty.InquiryRequested {
			return f, f.State == treaty.InquiryOpen
		}
	}
	return f, false
}

// examine plays an honest officer in an inquiry. Some officers vote before the exhibits are filed, some return much
// later, and some adopt a colleague's determination. All vote again if their vote lapses because the verdict that it
// was about has been superseded.
func (p person) examine(k treaty.Nation, q inquiry) {
	hasty, done := p.chance(0.3) && q.act.Kind != plot.Column, false // everybody knows of an invasion
	f, pending := p.look(k, q, 15*time.Second, time.Minute)
	for seen := cmp.Or(q.subject, f.Subject.ID); pending; f, pending = p.look(k, q, 20*time.Second, 3*time.Minute) {
		if f.Subject.ID != seen && q.act.Kind != plot.Column && p.doubtStale(k, q, seen) {
			return
		}
		seen = f.Subject.ID
		if done && f.yields(q) && slices.ContainsFunc(f.Determinations,
			func(d determination) bool { return d.Nation == k && d.Finding == treaty.Breach }) {
			p.doubt(k, q, f, treaty.Inconclusive, "Another inquiry decides this act.")
			return
		}
		if done && !slices.Contains(f.Lapsed, k) {
			continue
		}
		if p.chance(0.4) && !p.pause(10*time.Second, 90*time.Second) { // the case may change while the officer studies it
			return
		}
		sources := p.honestSources(f)
		agreed := slices.IndexFunc(f.Determinations, func(d determination) bool {
			return d.Party == q.act.Party && !p.Plot.IsHostile(d.Nation) && !d.Lapsed
		})
		switch {
		case len(sources) < 4 && hasty:
			hasty = !p.doubt(k, q, f, treaty.Inconclusive, "The exhibits are not in yet.")
		case len(sources) < 4:
		case len(q.doubts) > 0:
			done = p.doubt(k, q, f, q.doubts[p.IntN(len(q.doubts))], "The fragments are old.", sources...)
		case agreed >= 0 && p.chance(0.5):
			done = p.adopt(k, q, f, f.Determinations[agreed])
		default:
			done = p.accuse(k, q, f, q.act.Party, sources...)
			if done && p.chance(0.3) { // the officer files it again, with other words
				p.accuse(k, q, f, q.act.Party, sources...)
			}
		}
		if done && p.chance(0.15) && p.pause(3*time.Second, 9*time.Second) && p.accord().Before == nil {
			p.tolerate("export of an inquiry", p.proveInquiry(k, q.id))
		}
	}
}

// honestSources returns the flags that cite the honest nations' exhibits: two for each.
func (p person) honestSources(f caseFile) (flags []string) {
	for _, x := range f.Exhibits {
		if !p.Plot.IsHostile(x.Nation) {
			flags = append(flags, "--exhibit", x.ID.String())
		}
	}
	return flags
}

// sabotage plays a hostile officer in an inquiry. The officer files a forged exhibit, and accuses the wrong party,
// perhaps many times. The officer then copies any other nation's determination that finds no breach, and finally
// retracts the exhibit.
func (p person) sabotage(k treaty.Nation, q inquiry) {
	for try := range 4 {
		f, pending := p.look(k, q, 20*time.Second, 3*time.Minute)
		doubt := slices.IndexFunc(f.Determinations, func(d determination) bool {
			return d.Finding != treaty.Breach && d.Nation != k
		})
		switch {
		case !pending:
			return
		case try == 0:
			p.addExhibit(k, q)
			p.accuse(k, q, f, plot.Other(q.act.Party), "--exhibit", "all")
			for range p.IntN(2) * p.accord().Net.Q { // if every change of mind counted, this would be a quorum
				p.doubt(k, q, f, treaty.Inconclusive, "Who knows?")
				p.accuse(k, q, f, plot.Other(q.act.Party), "--exhibit", "all")
			}
		case doubt >= 0 && p.adopt(k, q, f, f.Determinations[doubt]):
		case try == 2 && p.accuse(k, q, f, q.act.Party, "--exhibit", "all"): // it may complete a quorum
		case len(f.Lapsed) > 0: // the node refuses to copy a vote that no longer counts, so cast a new one
			p.doubt(k, q, f, treaty.Inconclusive, "Who knows?")
		}
		for _, x := range f.Exhibits {
			if try == 3 && x.Nation == k {
				_, _ = p.sign(k, "inquiry", "retract", q.id, x.ID.String(), "--text", promise.Confidential, "--yes")
			}
		}
	}
}

func (p person) accuse(k treaty.Nation, q inquiry, seen caseFile, party treaty.Party, exhibits ...string) bool {
	flags := append(exhibits, "--finding", "breach", "--party", string(party), "--clause", string(q.clause),
		"--text", fmt.Sprintf("%d fragments are theirs.", 2+p.IntN(1000)))
	if seen.Subject.ID.IsZero() {
		flags = append(flags, "--class", "missile", "--time", stamp(q.act.At))
	}
	p.Checker.Determining(k, q.id, treaty.Breach, party)
	return p.determine(k, q, seen, "a breach by "+string(party), flags...)
}

// doubt signs a determination that names no party.
func (p person) doubt(k treaty.Nation, q inquiry, seen caseFile, f treaty.Finding, why string, exhibits ...string) bool {
	p.Checker.Determining(k, q.id, f, "")
	word := strings.ReplaceAll(strings.ToLower(f.String()), "_", "-")
	return p.determine(k, q, seen, word+". "+why, append(exhibits, "--finding", word, "--text", why)...)
}

// doubtStale doubts a subject that has since been superseded: with the command, and then with a form of the console
// that has stayed open. It reports whether the node has signed.
func (p person) doubtStale(k treaty.Nation, q inquiry, subject treaty.Hash) bool {
	const why = "The first verdict is doubtful."
	var stale caseFile
	if stale.Subject.ID = subject; p.doubt(k, q, stale, treaty.Inconclusive, why) {
		return true
	}
	_, err := p.Tools.Post(p.ctx, k, "/v1/inquiries/"+q.id+"/determinations",
		fmt.Sprintf(`{"finding": "INCONCLUSIVE", "reasons": %q, "subject": "%s"}`, why, subject))
	return err == nil
}

func (p person) adopt(k treaty.Nation, q inquiry, seen caseFile, d determination) bool {
	p.Checker.Determining(k, q.id, d.Finding, d.Party)
	return p.determine(k, q, seen, "like "+string(d.Nation), "--adopt", d.Record.String())
}

func (p person) determine(k treaty.Nation, q inquiry, seen caseFile, story string, flags ...string) bool {
	p.Checker.Stating(k, seen.Subject.ID)
	if !seen.Subject.ID.IsZero() {
		flags = append(flags, "--subject", seen.Subject.ID.String())
	}
	for _, x := range seen.Overlaps {
		answer := "--other-act"
		if x.concerns(q.act) && !p.Plot.IsHostile(k) {
			answer = "--same-act"
		}
		flags = append(flags, answer, x.ID.String())
	}
	_, err := p.sign(k, slices.Concat([]string{"inquiry", "determine", q.id, "--yes"}, flags)...)
	if err == nil {
		p.Say("%s determines in inquiry %.12s: %s", k, q.id, story)
	}
	return err == nil
}
