package people

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"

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

// watchConsultations polls for new consultations, and has every government answer each new one.
func (p person) watchConsultations() {
	known := map[treaty.Hash]bool{}
	for p.pause(20*time.Second, 40*time.Second) {
		a := p.accord()
		list, _ := p.consultations(p.honestNations()[0], a)
		for _, c := range list {
			if !known[c.ID] {
				known[c.ID] = true
				p.Say("consultation %s about %s is public", c.ID.Short(), c.Party)
				p.everyNation(func(p person, k treaty.Nation) { p.consult(k, a, c) })
			}
		}
	}
}

// consult exports a consultation for nation k's government, and files its answer. Some governments never answer.
func (p person) consult(k treaty.Nation, a *plot.Accord, c consultation) {
	stance := "affirm"
	if p.Plot.IsHostile(k) || p.chance(0.1) {
		stance = "reject"
	}
	for silent := p.chance(0.15); !silent && p.pause(10*time.Second, 3*time.Minute) && a == p.accord(); {
		folder, err := p.exportCase(p.honestNations()[0], a, c)
		if err != nil {
			p.tolerate("export of a consultation", err)
			continue
		}
		if answer, ok := p.answer(k, a, folder, stance); ok {
			if _, ok := p.insist(p.honestNations()[0], "consultation", "file", answer); ok {
				p.Say("the government of %s answers about %s: %s", k, c.Party, stance)
			}
		}
		return
	}
}

func (p person) exportCase(from treaty.Nation, a *plot.Accord, c consultation) (folder string, err error) {
	folder = p.newPath("case")
	return folder, p.Tools.Run(p.ctx, nil, "consultation", "export", c.ID.String(), "--out", folder, "--from",
		p.address(from, a))
}

// answer verifies the folder to which a consultation was exported, and signs a government's answer. Both steps are
// offline.
func (p person) answer(k treaty.Nation, a *plot.Accord, folder, stance string) (file string, ok bool) {
	defer os.RemoveAll(folder)
	if a.Net.Index(k)%3 == 0 {
		asFromALaterVersion(filepath.Join(folder, "briefing.html"))
	}
	if !p.verify("an exported consultation", "consultation", "verify", folder, "--policy", p.founding(a)) {
		return "", false
	}
	p.signing[k] <- struct{}{}
	defer func() { <-p.signing[k] }()
	file = p.newPath("answer")
	err := p.Tools.Run(p.uninterrupted(), nil, "consultation", "answer", folder, "--stance", stance, "--mandate",
		"not-needed",
		"--keys", p.governmentKeys(a, k), "--founding", p.founding(a), "--out", file)
	return file, p.Checker.Proved(fmt.Sprintf("the government of %s cannot answer", k), err)
}

// asFromALaterVersion marks an exported page with a format number that this version of the program does not know. The
// government must still be able to answer.
func asFromALaterVersion(file string) {
	if page, err := os.ReadFile(file); err == nil {
		_ = os.WriteFile(file, bytes.Replace(page, []byte(`format" content="`), []byte(`format" content="9`), 1), 0o644)
	}
}

// tolerate ignores an export that failed because a node was down or behind. It reports a violation if the export failed
// because a proof did not verify.
func (p person) tolerate(what string, err error) {
	if f, ok := errors.AsType[*access.Failure](err); ok && strings.Contains(strings.ToLower(f.Messages), "not verif") {
		p.Checker.Proved(what, err)
	}
}
