package people

import (
	"context"
	"fmt"
	"slices"

	"truceline/testnet/sim/internal/access"
	"truceline/testnet/sim/internal/plot"
	"truceline/treaty"
)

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
	if p.Plot.Modelled {
		auditor.discloseRecordings(auditor.accord())
	}
}

func (p person) proveVerdicts(a *plot.Accord) {
	list, err := p.verdicts(p.honestNations()[0], a)
	p.Checker.Proved("the verdicts cannot be listed", err)
	// With --policy the command verifies every verdict, and that the node withholds none.
	p.Checker.Proved("the list of verdicts does not verify", p.Tools.Run(p.ctx, nil, "verdict", "list", "--policy",
		p.founding(a), "--checkpoint", p.newPath("checkpoint"), "--from", p.address(p.honestNations()[0], a)))
	if p.Plot.Publish == treaty.PublishFindings || a == p.accord() { // a copy of an earlier ledger need not have the seals
		p.Checker.Proved("the ledger does not verify", p.Tools.Run(p.ctx, nil, "ledger", "check",
			"http://"+p.address(p.honestNations()[0], a), "--policy", p.founding(a)))
	}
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
			if answer, ok := p.answer(k, a, folder, yes); ok {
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
		p.fetchExhibits(k, q.ID.String())
		p.Checker.Proved(fmt.Sprintf("%s cannot export inquiry %s", k, q.ID.Short()), p.proveInquiry(k, q.ID.String()))
	}
}

// proveInquiry exports an inquiry of the accord in force, and verifies its folder. It returns the error of the export.
func (p person) proveInquiry(k treaty.Nation, id string) error {
	folder, a := p.newPath("inquiry"), p.accord()
	err := p.Tools.RunAt(p.ctx, k, nil, "inquiry", "export", id, "--out", folder)
	if err == nil && a == p.accord() {
		p.verify("an exported inquiry", "inquiry", "verify", folder, "--policy", p.founding(a))
	}
	return err
}

// fetchExhibits has nation k fetch the files of the honest nations' exhibits in an inquiry.
func (p person) fetchExhibits(k treaty.Nation, id string) {
	var f caseFile
	p.Checker.Proved("an inquiry cannot be read", p.Tools.RunAt(p.ctx, k, &f, "inquiry", "show", id))
	for _, x := range f.Exhibits {
		if !p.Plot.IsHostile(x.Nation) {
			p.Checker.Fetched(x.Nation, p.Tools.RunAt(p.ctx, k, nil, "inquiry", "get", id, x.ID.String()))
		}
	}
}

// discloseRecordings has every honest witness of a ledger's first and last breach disclose its recording, and verifies
// that. It needs a modelled plot, which knows the cause of each detection.
func (p person) discloseRecordings(a *plot.Accord) {
	list, _ := access.JSON[struct{ Verdicts []verdict }](
		p.Tools.GetLedger(p.ctx, p.honestNations()[0], a.Net.Digest, "/v1/verdicts?limit=500&outcome=BREACH"))
	breaches := slices.DeleteFunc(list.Verdicts, func(v verdict) bool {
		return v.Basis == treaty.BasisInquiry || p.Plot.MovementAt(v.Position) != nil
	})
	if len(breaches) > 2 {
		breaches = slices.Delete(breaches, 1, len(breaches)-1)
	}
	for _, v := range breaches {
		for _, k := range v.Independent {
			sensor := p.Plot.SensorThatHeard(k, p.Plot.EventOf(v.Verdict))
			if sensor == "" || p.Plot.IsHostile(k) {
				continue
			}
			file, site := p.newPath("recording"), p.Tools.Sites[k]
			err := p.Tools.Run(p.ctx, nil, "evidence", "open", v.ID.String(), "--sensor", string(sensor), "--out", file,
				"--with-position", "--operator", site.Operator, "--dir", site.Dir)
			if p.Checker.Disclosed(k, v.Verdict, v.Index, err); err == nil {
				p.Checker.Proved("a recording does not verify",
					p.Tools.Run(p.ctx, nil, "evidence", "verify", file, "--founding", p.founding(a)))
			}
		}
	}
}
