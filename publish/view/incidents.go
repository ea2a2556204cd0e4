package view

import (
	"errors"
	"fmt"
	"slices"

	"truceline/publish/index"
	"truceline/treaty"
)

// Record is a FINAL record about an incident.
type Record struct {
	ID          treaty.Hash         `json:"id"`
	Index       uint64              `json:"index"`
	Nation      treaty.Nation       `json:"nation"`
	Time        treaty.Time         `json:"time"`
	Incident    *treaty.Incident    `json:"incident,omitempty"`
	Attestation *treaty.Attestation `json:"attestation,omitempty"`
	Remark      *treaty.Remark      `json:"remark,omitempty"`
}

// Incident is an incident with the FINAL entries about it. Records[0] is the record that proposed the incident, if the
// log has it. A public log has no such records. There is also no such record for an inquiry into an area or into an
// earlier accord's verdict.
type Incident struct {
	ID       treaty.Hash `json:"id"`
	Exercise bool        `json:"exercise"`
	Records  []Record    `json:"records"`
	Verdicts []Verdict   `json:"verdicts"`
	// Replies are the parties' replies about the incident or its verdicts.
	Replies []Reply `json:"replies,omitempty"`
	// Next is the path of the next page of records. Every page repeats the proposal and the verdicts.
	Next string `json:"next,omitempty"`
}

// Incident returns an incident with up to `limit` records whose log index is at least `from`.
func (r *Reader) Incident(id treaty.Hash, from uint64, limit int) (Incident, error) {
	out := Incident{ID: id, Exercise: r.Accord().Exercise, Records: []Record{}}
	verdicts, err := r.Index.VerdictsOn(id, MaxPage)
	if err != nil {
		return out, err
	}
	out.Verdicts, err = index.Load(verdicts, r.VerdictAt)
	if err != nil {
		return out, err
	}
	withoutProposal := slices.ContainsFunc(out.Verdicts, func(v Verdict) bool {
		return r.Index.Net().IsPublicLog() || v.Verdict.Basis == treaty.BasisInquiry
	})
	proposal, err := findProposal(r.Index, id)
	_, missing := errors.AsType[NotFoundError](err)
	switch {
	case err == nil:
		out.Records = append(out.Records, RecordOf(r.Index.Net(), proposal.Record, proposal.Index))
	case !missing || !withoutProposal:
		return out, err
	}
	subjects := []treaty.Hash{id}
	for _, v := range out.Verdicts {
		subjects = append(subjects, v.Subjects()...)
	}
	records, err := r.RecordsAbout(subjects, from, limit+1)
	if err != nil {
		return out, err
	}
	page, more := cutPage(records, limit)
	if more {
		out.Next = fmt.Sprintf("/v1/incidents/%s?from=%d&limit=%d", id, records[limit].Index, limit)
	}
	out.Records = append(out.Records, page...)
	out.Replies, err = r.Index.Replies(subjects...)
	return out, err
}

func findProposal(x *index.Index, id treaty.Hash) (index.Record, error) {
	e, err := FindEntry(x, id)
	if err != nil {
		return index.Record{}, err
	}
	proposal, err := x.Record(e.Index)
	if err == nil && proposal.Incident == nil {
		err = notFound("this id is not an incident")
	}
	return proposal, err
}

// RecordsAbout returns up to `limit` attestations and remarks about the subjects, starting at the log index `from`.
func (r *Reader) RecordsAbout(subjects []treaty.Hash, from uint64, limit int) (views []Record, err error) {
	records, err := r.Index.RecordsAbout(subjects, from, r.Index.Indexed(), limit)
	for _, record := range records {
		views = append(views, RecordOf(r.Index.Net(), record.Record, record.Index))
	}
	return views, err
}

// RecordOf describes the record at an index of the log.
func RecordOf(net *treaty.Network, r *treaty.Record, i uint64) Record {
	// A withdrawal carries a copy of the verdict that it withdraws. If the copy does not match the named verdict, it
	// may hold any values, and the tally ignores the withdrawal. Do not show such a copy.
	if m := r.Remark; m != nil && m.Withdraws != nil && net.WithdrawnID(m) != m.About {
		m.Withdraws, m.Earlier = nil, nil
	}
	return Record{r.ID, i, r.Nation, r.Time, r.Incident, r.Attestation, r.Remark}
}
