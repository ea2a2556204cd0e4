package treaty_test

import (
	"slices"
	"strconv"
	"strings"
	"testing"

	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// Catches a request that is admitted although the entry that ends its inquiry would not fit in the ledger, and a list
// of breaches that older nodes cannot read or that would supersede a verdict twice.
func TestCoveredBreaches(t *testing.T) {
	net, v := treatytest.New(4).Net, fullVerdict()
	q := treaty.InquiryRequest{Verdict: net.VerdictEntry(v), Question: strings.Repeat("?", treaty.MaxText)}
	subject, _ := treaty.CoveredBreachOf(q.Verdict)
	rounds := make([]treaty.CoveredBreach, 1000)
	for i := range rounds {
		rounds[i] = subject
		rounds[i].Verdict = h(strconv.Itoa(i))
	}
	q.Cover(rounds)
	if err := q.Check(); err != nil || len(q.Covers) < 400 || !slices.Equal(q.Covered(), rounds[:len(q.Covers)]) {
		t.Fatalf("%d rounds are covered: %v", len(q.Covers), err)
	}
	name := strings.Repeat("x", treaty.MaxName)
	vote := treaty.InquiryVote{Nation: "BEL", Party: treaty.Party(name), Clause: treaty.ClauseID(name)}
	if _, err := net.ParseInquiry(net.InquiryEntry(&treaty.Inquiry{
		Request: q, State: treaty.InquiryDecided, Summary: strings.Repeat("x", 1200),
		Joined: slices.Repeat([]treaty.Nation{"BEL"}, treaty.MaxNations),
		Votes:  slices.Repeat([]treaty.InquiryVote{vote}, treaty.MaxNations),
	})); err != nil {
		t.Error(err)
	}
	if (&treaty.Record{InquiryRequest: &q}).CheckRules(treaty.Policy{Rules: 4}) == nil {
		t.Error("rules 4 accept the list")
	}
	for fault, covers := range map[string][]treaty.CoveredBreach{
		"too many": rounds, "twice": {rounds[0], rounds[0]}, "the subject": {subject}, "empty": {{}},
	} {
		if q.Covers = covers; q.Check() == nil {
			t.Errorf("%s: accepted", fault)
		}
	}
}
