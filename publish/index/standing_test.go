package index

import (
	"cmp"
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"
	"time"

	"truceline/publish/ledgertest"
	"truceline/publish/standing"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// Random histories of one event, under each version of the rules. Would catch an index or a standing.Set that disagrees
// with the tally about the verdict that stands, or about the findings that are withdrawn.
func TestStandingAgreesWithTally(t *testing.T) {
	t.Parallel()
	reopened := 0
	for seed := range uint64(18) {
		rng, rules := rand.New(rand.NewPCG(seed, 0)), uint32(1+seed%3)
		w := ledgertest.New(t, treatytest.NewWith(4, func(a *treaty.Accord) {
			a.Policy.Rules = rules
			if rules == 3 {
				treatytest.Inquiring(a)
				a.Inquiries.HearingNs = int64(time.Second) // so that the tally still has the case
			}
		}))
		var set standing.Set
		var first, latest treaty.Hash
		var current FinalVerdict
		for step := range 7 {
			finding := treaty.Finding(1 + rng.IntN(3))
			party := map[treaty.Finding]treaty.Party{treaty.Breach: "A"}[finding]
			switch action := rng.IntN(4); {
			case step > 0 && action == 0 && current.Verdict.Outcome != treaty.Inconclusive:
				w.Withdraw(w.Net.VerdictEntry(current.Verdict))
			case step > 0 && action == 1 && rules == 3:
				request := &treaty.InquiryRequest{Verdict: w.Net.VerdictEntry(current.Verdict), Question: "Was it?"}
				w.Decide(w.OpenInquiry(request), finding, party)
			default:
				r := w.Judge(finding, party, ledgertest.Place(48.01, 37.9), latest)
				set.AddIncident(r.ID, r.Incident)
				first, latest = cmp.Or(first, r.ID), r.ID
			}
			w.Cosign(w.Certify())
			x, state := open(w), w.Tally()
			incident, _ := state.Incident(first)
			all := ledgertest.Must(x.Recent(0, End, 0, 100))
			for _, v := range all {
				set.Add(v.ID, v.Verdict)
			}
			for _, v := range all {
				status, fate := ledgertest.Must(x.Status(v)), ledgertest.Must(standing.Of(x, v.Entry()))
				if status.Stands() != (v.ID == incident.Current) || !reflect.DeepEqual(status, set.Status(v.ID)) {
					t.Fatalf("seed %d, step %d: verdict %d has status %+v", seed, step, v.Index, status)
				}
				annulled := slices.Contains(append(state.Withdrawn(), state.Overturned()...), v.ID)
				if annulled != (fate.Change.Annuls() && fate.Later.Verdict.Amends == v.ID) {
					t.Fatalf("seed %d, step %d: verdict %d has fate %+v", seed, step, v.Index, fate.Verdict)
				}
				if status.Stands() {
					current = v
				}
				if v.Verdict.Withdrawn && status.Superseded() {
					reopened++
				}
			}
			if found := findings(w); len(found) > 0 {
				t.Fatalf("seed %d: fsck finds %+v", seed, found)
			}
		}
	}
	if reopened == 0 {
		t.Error("no history has a verdict after a withdrawal")
	}
}
