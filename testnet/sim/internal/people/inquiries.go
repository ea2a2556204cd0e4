package people

import (
	"fmt"
	"os"
	"slices"
	"time"

	"truceline/testnet/sim/internal/plot"
	"truceline/testnet/sim/internal/promise"
	"truceline/treaty"
)

// inquiry is an inquiry, and what an honest officer will conclude from its exhibits.
type inquiry struct {
	id     string
	act    *plot.Act
	clause treaty.ClauseID
}

// caseFile is the output of truceline inquiry show.
type caseFile struct {
	State    treaty.InquiryState
	Subject  struct{ ID treaty.Hash }
	Exhibits []struct {
		ID     treaty.Hash
		Nation treaty.Nation
	}
	Determinations []determination
}

type determination struct {
	Record  treaty.Hash
	Nation  treaty.Nation
	Finding treaty.Finding
	Party   treaty.Party
}

// inquire opens an inquiry into an act. Often another officer asks a second question on the same subject.
func (p person) inquire(act *plot.Act, clause treaty.ClauseID, subject ...string) {
	if p.accord().Net.Accord.Inquiries == nil {
		return
	}
	for _, question := range []string{"Who fired?", "Which weapon was it?"}[:1+min(1, p.IntN(3))] {
		p.spawn(func(p person) {
			if p.pause(time.Second, time.Minute) {
				p.hold(inquiry{act: act, clause: clause}, slices.Concat(subject, []string{"--question", question}))
			}
		})
	}
}

// hold requests an inquiry, and lets every nation's officer work on it.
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
	for _, k := range nations[len(nations)-2:] {
		p.spawn(func(p person) {
			if p.pause(10*time.Second, 2*time.Minute) {
				p.addExhibit(k, q)
			}
		})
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
		"--yes"); ok {
		p.Say("%s files an exhibit in inquiry %.12s", k, q.id)
	}
}

// look waits, and then reads an inquiry. It reports false once the inquiry has ended, or the person has stopped.
func (p person) look(k treaty.Nation, q inquiry, least, most time.Duration) (f caseFile, pending bool) {
	for p.pause(least, most) {
		if f = (caseFile{}); p.Tools.RunAt(p.ctx, k, &f, "inquiry", "show", q.id) == nil &&
			f.State != treaty.InquiryRequested {
			return f, f.State == treaty.InquiryOpen
		}
	}
	return f, false
}

// examine is an honest officer's work. Some officers vote before the exhibits are in, some return only much later,
// and some adopt a colleague's determination.
func (p person) examine(k treaty.Nation, q inquiry) {
	hasty := p.chance(0.5)
	f, pending := p.look(k, q, 15*time.Second, time.Minute)
	for ; pending; f, pending = p.look(k, q, 20*time.Second, 3*time.Minute) {
		var sources []string
		for _, x := range f.Exhibits {
			if !p.Plot.IsHostile(x.Nation) {
				sources = append(sources, "--exhibit", x.ID.String())
			}
		}
		agreed := slices.IndexFunc(f.Determinations, func(d determination) bool {
			return d.Party == q.act.Party && !p.Plot.IsHostile(d.Nation)
		})
		switch {
		case len(sources) < 4 && hasty:
			hasty = !p.determine(k, q, f, "inconclusive", "--finding", "inconclusive", "--text",
				"The exhibits are not in yet.")
		case len(sources) < 4:
		case agreed >= 0 && p.chance(0.5):
			if p.adopt(k, q, f, f.Determinations[agreed]) {
				return
			}
		default:
			if p.accuse(k, q, f, q.act.Party, sources...) {
				return
			}
		}
	}
}

// sabotage is a hostile officer's work: a forged exhibit, the wrong party, and any vote that hides the breach.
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
		case doubt >= 0:
			p.adopt(k, q, f, f.Determinations[doubt])
		}
	}
}

func (p person) accuse(k treaty.Nation, q inquiry, seen caseFile, party treaty.Party, exhibits ...string) bool {
	flags := append(exhibits, "--finding", "breach", "--party", string(party), "--clause", string(q.clause),
		"--text", "The fragments are theirs.")
	if seen.Subject.ID.IsZero() {
		flags = append(flags, "--class", "missile", "--time", stamp(q.act.At))
	}
	return p.determine(k, q, seen, "a breach by "+string(party), flags...)
}

func (p person) adopt(k treaty.Nation, q inquiry, seen caseFile, d determination) bool {
	return p.determine(k, q, seen, "like "+string(d.Nation), "--adopt", d.Record.String())
}

func (p person) determine(k treaty.Nation, q inquiry, seen caseFile, story string, flags ...string) bool {
	p.Checker.Stating(k, seen.Subject.ID)
	_, err := p.sign(k, slices.Concat([]string{"inquiry", "determine", q.id, "--yes"}, flags)...)
	if err == nil {
		p.Say("%s determines in inquiry %.12s: %s", k, q.id, story)
	}
	return err == nil
}
