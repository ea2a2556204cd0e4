package index

import (
	"fmt"
	"slices"
	"testing"

	"truceline/internal/kv"
	"truceline/publish/ledgertest"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// Would catch a determination that the index shows although the tally has rejected it, exhibits that are lost or
// doubled, and damage to the keys of inquiries that fsck overlooks.
func TestInquiryAgreesWithTally(t *testing.T) {
	t.Parallel()
	w := ledgertest.New(t, ledgertest.Inquiring(false))
	w.Seal()
	valid := w.OpenInquiry(w.AreaRequest())
	w.OpenInquiry(w.AreaRequest()) // repeats every record
	w.Submit("AUT", &valid)
	for _, spoil := range []func(*treaty.Determination){
		func(*treaty.Determination) {},
		func(d *treaty.Determination) { d.Finding, d.Party, d.Clause = treaty.Breach, "Z", "1.2" },
		func(d *treaty.Determination) { d.Finding, d.Party, d.Clause = treaty.Breach, "A", "99" },
		func(d *treaty.Determination) { d.Exhibits = []treaty.CitedExhibit{{Kind: treaty.ExhibitPhoto}} },
	} {
		d := valid
		spoil(&d)
		w.Submit("AUT", &d)
	}
	for i := range treaty.MaxDeterminations + 1 {
		valid.Reasons = fmt.Sprint("revision ", i)
		w.Submit("BEL", &valid)
	}
	w.Cosign(w.Certify())
	x := open(w)
	want, _ := w.Tally().Inquiry(valid.Inquiry)
	got := ledgertest.Must(x.Inquiry(valid.Inquiry)).Determinations
	sameRecord := func(r Record, v treaty.InquiryVote) bool { return r.ID == v.Record }
	if len(got) != 2 || !slices.EqualFunc(got, want.Votes, sameRecord) {
		t.Errorf("determinations %+v, want %+v", got, want.Votes)
	}
	exhibits := ledgertest.Must(x.Exhibits(valid.Inquiry))
	if !slices.EqualFunc(exhibits, want.Exhibits, func(r Record, id treaty.Hash) bool { return r.ID == id }) {
		t.Errorf("exhibits %+v, want %v", exhibits, want.Exhibits)
	}
	if ofFile := ledgertest.Must(x.ExhibitsOfFile(valid.Exhibits[0].File)); len(ofFile) != 1 {
		t.Errorf("%d exhibits of one file", len(ofFile))
	}
	sound := findings(w)
	store(x, x.key(kindInquiryID, valid.Inquiry[:]), kv.Uint64(1<<40))
	if damaged := findings(w); len(sound) != 0 || len(damaged) != 1 {
		t.Errorf("fsck finds %+v before the damage, and %+v after it", sound, damaged)
	}
}

// Under rules 4 an open inquiry has several entries. Would catch an index that takes one of them for a new inquiry or
// for the end, and one that shows a lapsed determination.
func TestVotesLapseInIndex(t *testing.T) {
	t.Parallel()
	w := ledgertest.New(t, treatytest.NewWith(4, func(a *treaty.Accord) {
		treatytest.Inquiring(a)
		a.Policy.Rules = 4
	}))
	w.Seal()
	w.Decide(w.OpenInquiry(w.AreaRequest()), treaty.NoBreach, "")
	w.Cosign(w.Certify())
	x := open(w)
	at, _, _ := x.Log().Find(ledgertest.Must(x.InquiriesSince(0))[0].Latest.Verdict)
	subject := ledgertest.Must(x.Log().Entry(at))

	d := w.OpenInquiry(&treaty.InquiryRequest{Verdict: subject, Question: "Was it?"})
	d.Finding, d.Party, d.Clause = treaty.Breach, "A", "1.2"
	w.Submit("AUT", &d)
	w.Submit("BEL", &d)
	w.Withdraw(subject)
	view, _ := w.Tally().Inquiry(d.Inquiry)
	renewed := d
	renewed.Successor = view.Successor
	w.Submit("BEL", &renewed)
	w.Submit("BEL", &d)
	w.Cosign(w.Certify())

	all := ledgertest.Must(open(w).Inquiries(treaty.InquiryOpen, End, 10))
	if len(all) != 1 || all[0].Latest.Accused != "A" || len(all[0].Determinations) != 1 ||
		all[0].Determinations[0].Determination.Successor.IsZero() {
		t.Errorf("open inquiries: %+v", all)
	}
}
