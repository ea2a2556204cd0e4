package people

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	"truceline/internal/sleep"
	"truceline/testnet/sim/internal/access"
	"truceline/testnet/sim/internal/plot"
	"truceline/treaty"
)

// consultation is a consultation as commands print it.
type consultation struct {
	ID    treaty.Hash
	Party treaty.Party
	State treaty.ConsultationState
}

// address returns the address of a nation's public site for an accord.
func (p person) address(k treaty.Nation, a *plot.Accord) string {
	return p.Tools.Sites[k].Public + "/accords/" + a.Net.Digest.String()
}

func (p person) consultations(k treaty.Nation, a *plot.Accord) ([]consultation, error) {
	var list struct{ Consultations []consultation }
	err := p.Tools.Run(p.ctx, &list, "consultation", "list", "--from", p.address(k, a))
	return list.Consultations, err
}

// watchConsultations polls for new consultations, and has the governments answer each new one.
func (p person) watchConsultations() {
	known := map[treaty.Hash]bool{}
	for p.pause(20*time.Second, 40*time.Second) {
		a := p.accord()
		list, _ := access.JSON[struct{ Consultations []consultation }](
			p.Tools.GetPublic(p.ctx, p.honestNations()[0], "/accords/"+a.Net.Digest.String()+"/v1/consultations"))
		for _, c := range list.Consultations {
			if !known[c.ID] {
				known[c.ID] = true
				p.Say("consultation %s about %s is public", c.ID.Short(), c.Party)
				p.spawn(func(p person) { p.deliberate(a, c) })
			}
		}
	}
}

// position holds the flags of a government's answer.
type position []string

var (
	yes = position{"--stance", "affirm", "--mandate", "not-needed"}
	no  = position{"--stance", "reject", "--mandate", "not-needed"}
	// briefYes has a mandate that expires within two minutes of its signing.
	briefYes = position{"--stance", "affirm", "--mandate", "given", "--measures", "Sanctions."}
	// notYes lists the answers that affirm nothing, although some look like a yes.
	notYes = []position{
		no,
		{"--stance", "not-yet", "--mandate", "pending"},
		{"--stance", "affirm", "--mandate", "pending"},
		{"--stance", "affirm", "--mandate", "refused"},
		{"--stance", "affirm", "--mandate", "conditional"},
	}
)

// deliberate has one government too few, just enough, or all honest ones affirm the guarantee, or sometimes vote to
// close the consultation. The others answer otherwise, too late, or never.
func (p person) deliberate(a *plot.Accord, c consultation) {
	terms, q := a.Net.Accord.Answers, plot.Quorum(len(a.Nations))
	majority, needed := yes, cmp.Or(int(terms.Affirm), q)
	if p.chance(0.2) {
		majority, needed = position{"--stance", "close", "--mandate", "not-needed"}, q
	}
	honest := p.shuffled(p.Plot.Honest(a))
	if p.chance(0.3) {
		p.fileDenial(c.Party, c.ID)
	}
	inFavour := honest[:p.around(needed, len(honest))]
	for _, k := range a.Nations {
		p.spawn(func(p person) {
			switch {
			case slices.Contains(inFavour, k) && p.chance(0.15):
				p.consult(k, a, c, briefYes)
			case slices.Contains(inFavour, k):
				if p.consult(k, a, c, majority); p.chance(0.15) {
					p.consult(k, a, c, no)
				} else if terms.Full() < time.Hour && p.chance(0.25) && sleep.For(p.ctx, terms.Full()-30*time.Second) {
					p.consult(k, a, c, majority) // it renews its answer after the round
				}
			case p.chance(0.4) && terms.Full() < time.Hour:
				if sleep.For(p.ctx, terms.Full()-10*time.Second) {
					p.consult(k, a, c, yes)
				}
			case p.chance(0.8):
				p.consult(k, a, c, notYes[p.IntN(len(notYes))])
			}
		})
	}
}

// fileDenial has f or more nations file a party's reply to a verdict or a consultation.
func (p person) fileDenial(party treaty.Party, id treaty.Hash) {
	nations := p.honestNations()
	for _, k := range nations[:p.around(p.accord().Net.F+1, len(nations))] {
		_, _ = p.sign(k, "consultation", "reply", id.String(), "--party", string(party), "--text", "We deny it.")
	}
}

// consult exports a consultation for nation k's government, and files its answer at any honest nation's node.
func (p person) consult(k treaty.Nation, a *plot.Accord, c consultation, says position) {
	for p.pause(10*time.Second, 90*time.Second) && a == p.accord() {
		folder, err := p.exportCase(p.honestNations()[0], a, c)
		if err != nil {
			p.tolerate("export of a consultation", err)
			continue
		}
		if answer, ok := p.answer(k, a, folder, says); ok {
			if p.fileAnswer(a, c, answer) {
				p.Say("the government of %s answers about %s: %s", k, c.Party, strings.Join(says, " "))
			}
		}
		return
	}
}

// fileAnswer tries one honest node after the other. If all refuse the answer although the consultation is open, that
// breaks the promise of proof.
func (p person) fileAnswer(a *plot.Accord, c consultation, file string) (filed bool) {
	const answerIsNo = 1 // the exit code of a refusal
	var err error
	nations, refusals := p.honestNations(), 0
	for _, k := range nations {
		if _, err = p.sign(k, "consultation", "file", file); err == nil {
			return p.Checker.Proved("an answer is refused", nil)
		}
		if f, ok := errors.AsType[*access.Failure](err); ok && f.Code == answerIsNo {
			refusals++
		}
	}
	// The public log may not show yet that the consultation has closed, and the entry that closes it may not be FINAL.
	if refusals < len(nations) || !sleep.For(p.ctx, 10*time.Second) {
		return false
	}
	list, _ := access.JSON[struct{ Consultations []consultation }](
		p.Tools.GetLedger(p.ctx, nations[0], a.Net.Digest, "/v1/consultations"))
	c.State = treaty.ConsultationOpen
	if a == p.accord() && slices.Contains(list.Consultations, c) {
		p.Checker.Proved("every node refuses an answer to an open consultation", err)
	}
	return false
}

func (p person) exportCase(from treaty.Nation, a *plot.Accord, c consultation) (folder string, err error) {
	folder = p.newPath("case")
	language := []string{"en", "en", "uk", "de"}[p.IntN(4)]
	return folder, p.Tools.Run(p.ctx, nil, "consultation", "export", c.ID.String(), "--out", folder, "--lang", language,
		"--from", p.address(from, a))
}

// answer verifies the folder to which a consultation was exported, and signs a government's answer. Both steps are
// offline.
func (p person) answer(k treaty.Nation, a *plot.Accord, folder string, says position) (file string, ok bool) {
	defer os.RemoveAll(folder)
	if !p.verify("an exported consultation", "consultation", "verify", folder, "--policy", p.founding(a)) {
		return "", false
	}
	p.signing[k] <- struct{}{}
	defer func() { <-p.signing[k] }()
	file = p.newPath("answer")
	if slices.Equal(says, briefYes) {
		says = slices.Concat(says, position{"--until", stamp(now().Add(time.Duration(30+p.IntN(90)) * time.Second))})
	}
	err := p.Tools.Run(p.uninterrupted(), nil, slices.Concat([]string{"consultation", "answer", folder}, says,
		[]string{"--keys", p.governmentKeys(a, k), "--founding", p.founding(a), "--out", file})...)
	if err != nil && a != p.accord() { // the command refuses a consultation whose accord has been replaced meanwhile
		return "", false
	}
	return file, p.Checker.Proved(fmt.Sprintf("the government of %s cannot answer", k), err)
}

// tolerate ignores an export that failed because a node was down or behind. It reports a violation if the export failed
// because a proof did not verify.
func (p person) tolerate(what string, err error) {
	if f, ok := errors.AsType[*access.Failure](err); ok && strings.Contains(strings.ToLower(f.Messages), "not verif") {
		p.Checker.Proved(what, err)
	}
}
