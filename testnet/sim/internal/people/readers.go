package people

import (
	"context"
	"fmt"
	"os"
	"time"

	"truceline/testnet/sim/internal/plot"
	"truceline/treaty"
)

// browse periodically reads a random honest node's site, and verifies one of its verdicts offline.
func (p person) browse() {
	for p.pause(10*time.Second, 50*time.Second) {
		k := p.honestNations()[0]
		p.Checker.Read(p.ctx, k)
		a := p.accord()
		if list, _ := p.verdicts(k, a); len(list) > 0 {
			p.tolerate("export of a verdict", p.proveVerdict(k, a, list[p.IntN(len(list))].ID))
		}
	}
}

// Reload reads the site of a starting node at growing intervals, like a reader whose page has just failed to load.
// A replaced node fetches its history within seconds, so the first intervals are short.
func (p *People) Reload(ctx context.Context, k treaty.Nation) {
	reader := p.person(ctx, uint64(now()))
	for wait := 200 * time.Millisecond; wait < 20*time.Second && reader.pause(wait, 2*wait); wait += wait / 2 {
		p.Checker.Read(ctx, k)
	}
}

func (p person) verdicts(k treaty.Nation, a *plot.Accord) ([]verdict, error) {
	var list struct{ Verdicts []verdict }
	err := p.Tools.Run(p.ctx, &list, "verdict", "list", "--limit", "20", "--from", p.address(k, a))
	return list.Verdicts, err
}

// proveVerdict exports a verdict and verifies the file. It returns the error of the export.
func (p person) proveVerdict(k treaty.Nation, a *plot.Accord, id treaty.Hash) error {
	file := p.newPath("verdict.txt")
	defer os.Remove(file)
	err := p.Tools.Run(p.ctx, nil, "verdict", "export", id.String(), "--out", file, "--from", p.Tools.Sites[k].Public)
	if err == nil {
		p.verify("an exported verdict", "verdict", "verify", file, p.founding(a))
	}
	return err
}

// verify runs truceline-verify, and reports whether it accepts the files.
func (p person) verify(what string, args ...string) bool {
	return p.Checker.Proved(what+" does not verify", p.Tools.Verify(p.uninterrupted(), args...))
}

// uninterrupted returns a context that is never cancelled, for offline commands, which take no virtual time.
func (p person) uninterrupted() context.Context { return context.WithoutCancel(p.ctx) }

// Conclude exports and verifies the results of every accord, and answers each open consultation once more. Call it
// after all faults have healed: any failure then counts as a violation.
func (p *People) Conclude(ctx context.Context) {
	auditor := p.person(ctx, uint64(p.Plot.End))
	for _, a := range p.Plot.Accords {
		if a.Fails {
			continue
		}
		auditor.proveVerdicts(a)
		auditor.proveConsultations(a)
		if a.Before != nil {
			err := p.Tools.Run(ctx, nil, "accord", "history", p.founding(a.Before), "--next", p.founding(a),
				"--from", p.Tools.Sites[auditor.honestNations()[0]].Public, "--out", p.newPath("link"))
			p.Checker.Proved(fmt.Sprintf("an observer finds no link to accord %d", a.Net.Accord.Epoch), err)
		}
	}
	auditor.proveInquiries()
}

func (p person) proveVerdicts(a *plot.Accord) {
	list, err := p.verdicts(p.honestNations()[0], a)
	p.Checker.Proved("the verdicts cannot be listed", err)
	for _, v := range list {
		k := p.honestNations()[0]
		p.Checker.Proved(fmt.Sprintf("%s cannot export verdict %s", k, v.ID.Short()), p.proveVerdict(k, a, v.ID))
	}
}

func (p person) proveConsultations(a *plot.Accord) {
	list, err := p.consultations(p.honestNations()[0], a)
	p.Checker.Proved("the consultations cannot be listed", err)
	for _, c := range list {
		k := p.honestNations()[0]
		folder, err := p.exportCase(k, a, c)
		switch {
		case !p.Checker.Proved(fmt.Sprintf("%s cannot export consultation %s", k, c.ID.Short()), err):
		case a != p.accord() || c.State != treaty.ConsultationOpen:
			p.verify("an exported consultation", "consultation", "verify", folder, "--policy", p.founding(a))
		default:
			if answer, ok := p.answer(k, a, folder, "affirm"); ok {
				_, err := p.sign(k, "consultation", "file", answer)
				p.Checker.Proved(fmt.Sprintf("%s cannot file its government's answer", k), err)
			}
		}
	}
}

func (p person) proveInquiries() {
	var list []struct {
		ID, Accord treaty.Hash
		State      treaty.InquiryState
	}
	k := p.honestNations()[0]
	if p.accord().Net.Accord.Inquiries == nil ||
		!p.Checker.Proved("the inquiries cannot be listed", p.Tools.RunAt(p.ctx, k, &list, "inquiry", "list")) {
		return
	}
	for _, q := range list {
		if q.State == treaty.InquiryRequested || q.Accord != p.accord().Net.Digest {
			continue
		}
		folder := p.newPath("inquiry")
		err := p.Tools.RunAt(p.ctx, k, nil, "inquiry", "export", q.ID.String(), "--out", folder)
		if p.Checker.Proved(fmt.Sprintf("%s cannot export inquiry %s", k, q.ID.Short()), err) {
			p.verify("an exported inquiry", "inquiry", "verify", folder, "--policy", p.founding(p.accord()))
		}
	}
}
