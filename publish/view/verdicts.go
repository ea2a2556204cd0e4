package view

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"truceline/publish/events"
	"truceline/publish/gazetteer"
	"truceline/publish/index"
	"truceline/publish/report"
	"truceline/publish/standing"
	"truceline/treaty"
)

// Verdict is a FINAL verdict with its current status and the paths of its proof.
type Verdict struct {
	ID     treaty.Hash `json:"id"`
	Index  uint64      `json:"index"`
	Status string      `json:"status"` // FINAL or SUPERSEDED
	// Change is what has become of the finding, and ChangedBy the verdict that made it so (see standing.Result).
	Change    standing.Change `json:"change,omitzero"`
	ChangedBy treaty.Hash     `json:"changed_by,omitzero"`
	// Corrections names the parties that are cleared: of this breach, or by this verdict.
	Corrections []events.Correction `json:"corrections,omitempty"`
	// SupersededBy is the id of the verdict that supersedes this one.
	SupersededBy treaty.Hash `json:"superseded_by,omitzero"`
	// Withdrawn is true if SupersededBy is a withdrawal.
	Withdrawn bool `json:"withdrawn,omitempty"`
	// Contested is true if SupersededBy has set this breach aside, because its ground is contested. It is false again
	// once the breach is restored.
	Contested bool `json:"contested,omitempty"`
	// Unsourced is true for a standing breach that has lost its sources (see events.Judged).
	Unsourced bool `json:"unsourced,omitempty"`
	// WithdrawnLater is set if a later accord withdrew the verdict. This accord's keys cannot prove that, so a
	// verifying page shows the withdrawal as unverified.
	WithdrawnLater *LaterSuccessor `json:"withdrawn_later,omitempty"`
	// SupersededLater is like WithdrawnLater, but is set if an inquiry under a later accord superseded the verdict.
	SupersededLater *LaterSuccessor `json:"superseded_later,omitempty"`
	// YieldsTo is set for an INCONCLUSIVE that did not replace an earlier verdict on the same event. It is the id of
	// that earlier verdict, which remains in force.
	YieldsTo treaty.Hash `json:"standing,omitzero"`
	// Settled is true if no open incident could still supersede the verdict.
	Settled  bool `json:"settled,omitempty"`
	Exercise bool `json:"exercise"`
	// a term such as "very likely", from the US standard ICD 203; empty for an inquiry
	Likelihood string `json:"likelihood"`
	// Uncertainty is the median radius, in metres, of the 95 % error regions that the agreeing nations gave for the
	// position.
	Uncertainty uint32          `json:"uncertainty_m,omitempty"`
	Verdict     *treaty.Verdict `json:"verdict"`
	// Misbehaviour lists the proven misbehaviour of the attesting nations, including any that was proven after the
	// verdict.
	Misbehaviour []Conviction `json:"misbehaviour,omitempty"`
	// Notices are the notices that excuse the act, if the verdict cites an exception of the accord.
	Notices []Notice `json:"notices,omitempty"`
	// Replied is true if a party has replied to the verdict. The replies are listed with the verdict's incident.
	Replied bool `json:"replied,omitempty"`
	// Harm is the casualties and damage that nations have reported for the event. It is not part of the verdict.
	Harm  *treaty.HarmCount `json:"harm,omitempty"`
	Place *Place            `json:"place,omitempty"`
	Links Links             `json:"links"`
	// Protection names the signatures that prove the verdict.
	Protection Protection `json:"protection,omitempty"`
}

// The API shows these types of the index unchanged.
type (
	Conviction = index.Conviction
	Notice     = index.Notice
	Reply      = index.Reply
	Request    = index.Request
)

// Place names a position in all languages. Names are not signed.
type Place struct {
	Town  *gazetteer.Town   `json:"town,omitempty"`
	Names map[string]string `json:"names"`

	list *gazetteer.List
}

// PlaceOf names a position. If `places` is nil, it uses the built-in names.
func PlaceOf(places *gazetteer.List, at treaty.Position) *Place {
	names, town := report.PlaceNames(places, at)
	return &Place{town, names, places}
}

// Gazetteer returns the list from which the verdict's place was named, or nil for the built-in list.
func (v *Verdict) Gazetteer() *gazetteer.List {
	if v.Place == nil {
		return nil
	}
	return v.Place.list
}

// LikelihoodOf returns a verdict's likelihood in the words of the US intelligence standard ICD 203, or "" for an
// inquiry, which computes no likelihood.
func LikelihoodOf(v *treaty.Verdict) string {
	if v.Basis == treaty.BasisInquiry {
		return ""
	}
	return treaty.Likelihood(v.Likelihood)
}

// VerdictLinks returns the paths of a verdict's entry, proof and incident.
func VerdictLinks(id treaty.Hash, v *treaty.Verdict) Links {
	links := linksOf("verdicts", id)
	links.Incident = "/v1/incidents/" + v.Incident.String()
	return links
}

// Subjects returns the ids by which remarks and replies can refer to the verdict, apart from its incident.
func (v *Verdict) Subjects() []treaty.Hash {
	if v.Verdict.Basis == treaty.BasisInquiry && v.Verdict.Inquiry != v.Verdict.Incident {
		return []treaty.Hash{v.ID, v.Verdict.Inquiry}
	}
	return []treaty.Hash{v.ID}
}

// VerdictList is a page of verdicts, newest first.
type VerdictList struct {
	Exercise bool      `json:"exercise"`
	Size     uint64    `json:"size"`
	Verdicts []Verdict `json:"verdicts"`
	// Next is the path of the next, older page, if there is one.
	Next string `json:"next,omitempty"`
	// EarlierAccord is the predecessor, if any. Its own list is below /accords/DIGEST/.
	EarlierAccord treaty.Hash `json:"earlier_accord,omitzero"`
}

// Verdict returns the verdict with the given id.
func (r *Reader) Verdict(id treaty.Hash) (Verdict, error) {
	e, err := FindVerdict(r.Index, id)
	if err != nil {
		return Verdict{}, err
	}
	return r.VerdictAt(e.Index)
}

// VerdictAt returns the verdict at the given log index.
func (r *Reader) VerdictAt(i uint64) (Verdict, error) {
	final, err := r.Index.Verdict(i)
	if err != nil {
		return Verdict{}, err
	}
	id, v := final.ID, final.Verdict
	status, errStatus := r.Index.Status(final)
	result, errResult := standing.Of(r.Index, final.Entry())
	notices, errNotices := r.noticesBehind(final)
	uncertainty, errUncertainty := r.Index.UncertaintyM(i)
	harm, errHarm := r.Index.Harm(v.Incident)
	if err := errors.Join(errStatus, errResult, errNotices, errUncertainty, errHarm); err != nil {
		return Verdict{}, fmt.Errorf("verdict at %d: %w", i, err)
	}
	out := Verdict{
		ID: id, Index: i, Exercise: v.Exercise,
		Likelihood: LikelihoodOf(v), Uncertainty: uncertainty, Verdict: v,
		Misbehaviour: convictionsOfAttesters(r.Index, v), Notices: notices, Harm: harm,
		Place: PlaceOf(r.Places, v.Position), Links: VerdictLinks(id, v),
	}
	out.SetProtection(r.hasPostQuantumKeys(), r.covered())
	replies, err := r.Index.Replies(append(out.Subjects(), v.Incident)...)
	if err != nil {
		return Verdict{}, err
	}
	out.Replied = len(replies) > 0
	out.Settled = !status.Superseded() && r.Settled != nil && r.Settled(id, v)
	later, accord := r.Index.LaterSuccessor(id)
	if later.ID != status.Successor.ID {
		accord = treaty.Hash{}
	}
	out.SetStanding(status, result, accord)
	caused, err := r.correctionsBy(v)
	out.Corrections = append(out.Corrections, caused...)
	return out, err
}

// convictionsOfAttesters returns the proven misbehaviour of all nations that attested, including the dissenters.
func convictionsOfAttesters(x *index.Index, v *treaty.Verdict) (all []Conviction) {
	for _, nation := range v.Attesters {
		all = append(all, x.Convictions(nation)...)
	}
	for _, d := range v.Dissents {
		all = append(all, x.Convictions(d.Nation)...)
	}
	return all
}

// noticesBehind returns the notices that excuse an act whose verdict cites an exception of the accord. It returns nil
// for any other verdict.
func (r *Reader) noticesBehind(final index.FinalVerdict) ([]Notice, error) {
	v := final.Verdict
	signedBy, required := r.Accord().NoticesUntil(v.Time)
	if !required || !slices.Contains(v.Reasons, treaty.ReasonException) {
		return nil, nil
	}
	notices, err := r.Index.Notices(v.Time, signedBy, final.Index)
	return append(notices, r.EarlierNotices(v.Time, v.Time+1)...), err
}

// EarlierNotices returns the notices of earlier accords that overlap [from, until).
func (r *Reader) EarlierNotices(from, until treaty.Time) (notices []Notice) {
	if r.CarriedNotices == nil {
		return nil
	}
	for _, n := range r.CarriedNotices() {
		if n.Notice.From < until && n.Notice.Until > from {
			notices = append(notices, Notice{Notice: n.Notice, Nations: []treaty.Nation{}, Accord: n.Accord})
		}
	}
	return notices
}

// Paging selects a page of a list that is ordered newest first.
type Paging struct {
	Before uint64 // an index of the log
	Limit  int
	// Next returns the URL path of the page that lists the items below a log index.
	Next func(before uint64) string
}

// Verdicts returns a page of the verdicts that match f.
func (r *Reader) Verdicts(ctx context.Context, f *Filter, p Paging) (VerdictList, error) {
	list := VerdictList{Exercise: r.Accord().Exercise, Size: r.Index.Indexed(), EarlierAccord: r.Accord().Follows}
	missing := r.RequireList(f.From)
	indexes, err := r.Index.Matching(ctx, f, 0, min(p.Before, list.Size), p.Limit+1)
	if err != nil {
		return list, err
	}
	indexes, more := cutPage(indexes, p.Limit)
	if more {
		list.Next = p.Next(indexes[p.Limit-1])
		// The page is not full, so more verdicts may be among the entries that the node still lacks.
	} else if missing != nil {
		return list, missing
	}
	list.Verdicts, err = index.Load(indexes, r.VerdictAt)
	return list, err
}
