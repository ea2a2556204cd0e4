package page

import (
	"errors"

	"truceline/internal/words"
	"truceline/node/internal/index"
	"truceline/node/observe/report"
	"truceline/node/observe/view"
	"truceline/treaty"
)

// Dossier returns the printable page of a verdict. base is the scheme and host by which the reader reaches the server.
func (b *Builder) Dossier(id treaty.Hash, lang *words.Words, base string) ([]byte, error) {
	v, err := b.views.Verdict(id)
	if err != nil {
		return nil, err
	}
	subjects, log := append([]treaty.Hash{v.Verdict.Incident}, v.Subjects()...), b.index.Log()
	records, errRecords := b.views.RecordsAbout(subjects, 0, index.MaxRecordsAbout)
	replies, errReplies := b.index.Replies(subjects...)
	d := DossierOf(b.index.Net(), &v, records, replies)
	d.From, d.Size, d.Time = base, log.CosignedSize(), log.FinalLedgerTime()
	d.Root, err = log.RootAt(d.Size)
	if err := errors.Join(errRecords, errReplies, err); err != nil {
		return nil, err
	}
	if v.Verdict.Basis == treaty.BasisInquiry {
		q, err := b.views.Inquiry(v.Verdict.Inquiry)
		if err != nil {
			return nil, err
		}
		d.Question, d.Determinations = q.Question, q.Determinations
	}
	return d.HTML(lang, true)
}

// DossierOf assembles a dossier from a node's answers. records are about the verdict and its incident, oldest first.
func DossierOf(net *treaty.Network, v *view.Verdict, records []view.Record, replies []view.Reply) *report.Dossier {
	d := &report.Dossier{
		ID: v.ID, Index: v.Index, Verdict: v.Verdict, Net: net, Uncertainty: v.Uncertainty,
		SupersededBy: v.SupersededBy, Standing: v.Standing, Withdrawn: v.Withdrawn, Harm: v.Harm, Places: v.Gazetteer(),
		Said: map[treaty.Nation]report.Said{}, More: len(records) >= index.MaxRecordsAbout,
	}
	// An inquiry shares the incident of its subject, but does not rest on the attestations.
	attestable := v.Verdict.Inquiry.IsZero()
	remarks := map[treaty.Nation]int{}
	for _, r := range records {
		_, attested := d.Said[r.Nation] // only a nation's first attestation counts
		if attestable && r.Attestation != nil && r.Attestation.Incident == v.Verdict.Incident && !attested {
			d.Said[r.Nation] = report.Said{Time: r.Time, Assessment: r.Attestation.Assessment}
		}
		if _, isHarm := treaty.ReadHarm(r.Remark); r.Remark == nil || isHarm { // harm has its own section
			continue
		}
		remarks[r.Nation]++
		if remarks[r.Nation] > index.RemarksPerNation {
			d.More = true
			continue
		}
		d.Remarks = append(d.Remarks, report.Remark{
			Nation: r.Nation, Time: r.Time, Text: r.Remark.Text, Withdraws: r.Remark.Withdraws != nil,
		})
	}
	for _, r := range replies {
		d.Replies = append(d.Replies, report.Reply{Party: r.Party, Text: r.Text, Nations: r.Nations})
	}
	for _, m := range v.Misbehaviour {
		d.Notes = append(d.Notes, report.Note{Nation: m.Nation, Kind: m.Kind})
	}
	for _, n := range v.Notices {
		d.Notices = append(d.Notices, report.Notice{Notice: n.Notice, Nations: n.Nations, Accord: n.Accord})
	}
	return d
}
