package consultation

import (
	"fmt"
	"maps"
	"net/url"
	"slices"
	"strings"

	"truceline/cli/internal/term"
	"truceline/cli/offline"
	"truceline/node/observe/view"
	"truceline/treaty"
)

// noteInquiry records the inquiry that produced v, if any, so that decidedInquiries fetches it.
func (k *collector) noteInquiry(v *treaty.Verdict) {
	if !v.Inquiry.IsZero() && !v.Withdrawn {
		k.inquiries[v.Inquiry] = true
	}
}

// decidedInquiries handles the inquiries that produced any of the verdicts fetched so far. For each inquiry it fetches
// the ledger entry that ended it and its determinations, and adds them to d.
func (k *collector) decidedInquiries(d *offline.Dossier) error {
	for _, v := range k.views {
		k.noteInquiry(v.Verdict)
	}
	for _, id := range slices.SortedFunc(maps.Keys(k.inquiries), treaty.CompareHash) {
		var shown view.Inquiry
		if err := k.read("/v1/inquiries/"+id.String(), &shown); err != nil {
			return err
		}
		last := strings.TrimSuffix(strings.TrimPrefix(shown.Links.Proof, "/v1/inquiries/"), "/proof")
		entryID, err := treaty.ParseHash(last)
		if err != nil {
			return term.Unreachable(fmt.Errorf("the node shows no proof of inquiry %s: ask another node",
				id.Short()))
		}
		entry, err := k.record("inquiries", entryID)
		if err != nil {
			return err
		}
		q, err := k.net.ParseInquiry(entry.Entry)
		if err != nil {
			return term.Unreachable(fmt.Errorf("inquiry %s: ask another node: %w", id.Short(), err))
		}
		d.Inquiries = append(d.Inquiries, entry)
		if shown.Unsourced && !q.Unsourced {
			d.Unsourced = append(d.Unsourced, q.Verdict)
		}
		for _, vote := range q.Votes {
			p, err := k.record("inquiries", vote.Record)
			if err != nil {
				return err
			}
			d.Determinations = append(d.Determinations, p)
		}
	}
	return nil
}

// otherConsultation fetches the last entry of the latest consultation about the other party. It returns nil if there
// is none.
func (k *collector) otherConsultation(own treaty.Party) (*offline.Proven, error) {
	other := k.net.Accord.Parties[0].Code
	if other == own {
		other = k.net.Accord.Parties[1].Code
	}
	var list view.ConsultationList
	if err := k.read("/v1/consultations?limit=2&party="+url.QueryEscape(string(other)), &list); err != nil {
		return nil, err
	}
	for _, c := range list.Consultations {
		for _, e := range slices.Backward(c.Events) {
			if k.covers(e.Index) {
				p, err := k.entry(e.Index)
				return &p, err
			}
		}
	}
	return nil, nil
}
