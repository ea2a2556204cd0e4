package promise

import (
	"testing"

	"truceline/testnet/sim/internal/plot"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// Would catch a checker that lets a quorum's withdrawal go unheeded, or that counts a withdrawal whose own record ended
// an inquiry's hearing, and so superseded the finding.
func TestWithdrawalAtEndOfHearing(t *testing.T) {
	finding := treaty.Hash{1}
	withdrawal := func(k treaty.Nation, at treaty.Time) entry {
		remark := &treaty.Remark{About: finding, Withdraws: new(treaty.Verdict)}
		return entry{time: at, record: &treaty.Record{Nation: k, Remark: remark}}
	}
	seal := entry{time: 3, record: &treaty.Record{Nation: "AUT", Seal: new(treaty.Seal)}}
	for name, c := range map[string]struct {
		last   []entry
		basis  treaty.Basis
		broken bool
	}{
		"the withdrawal ends the hearing":   {[]entry{withdrawal("BEL", 2)}, treaty.BasisInquiry, false},
		"a later record ends the hearing":   {[]entry{withdrawal("BEL", 2), seal}, treaty.BasisInquiry, true},
		"ledger time does not advance":      {[]entry{withdrawal("BEL", 1)}, treaty.BasisInquiry, true},
		"the successor is a sensor verdict": {[]entry{withdrawal("BEL", 2)}, treaty.BasisMeasured, true},
	} {
		l := &ledger{q: 2, entries: append([]entry{withdrawal("AUT", 1)}, c.last...)}
		v := &treaty.Verdict{Amends: finding, Basis: c.basis}
		l.verdicts = []verdict{{Index: uint64(len(l.entries)), Verdict: v}}
		l.entries = append(l.entries, entry{time: c.last[len(c.last)-1].time, verdict: v})
		checker := &Checker{plot: new(plot.Plot), outcomes: map[Name]Outcome{}}
		checker.checkWithdrawals(l)
		if got := len(checker.outcomes[Consent].Violations) > 0; got != c.broken {
			t.Errorf("%s: broken is %t", name, got)
		}
	}
}

// Would catch a checker that takes one nation's list of breaches for the officers' consent.
func TestListedBreachIsConsent(t *testing.T) {
	net, breach := treatytest.New(4).Net, treaty.Hash{1}
	accusing := &treaty.Verdict{Outcome: treaty.Breach, Party: "B"}
	for name, c := range map[string]struct {
		subject *treaty.Verdict
		joined  int
		want    bool
	}{
		"two nations ask about a breach":    {accusing, 2, true},
		"one nation asks":                   {accusing, 1, false},
		"the subject is not a breach":       {&treaty.Verdict{Outcome: treaty.Inconclusive}, 2, false},
		"the subject accuses another party": {&treaty.Verdict{Outcome: treaty.Breach, Party: "A"}, 2, false},
	} {
		q := &treaty.Inquiry{Joined: net.Nations()[:c.joined], Request: treaty.InquiryRequest{
			Verdict: net.VerdictEntry(c.subject), Covers: []treaty.CoveredBreach{{Verdict: breach, Party: "B"}},
		}}
		l := &ledger{f: net.F, entries: []entry{{inquiry: q}}}
		v := verdict{Verdict: &treaty.Verdict{Amends: breach, Inquiry: q.Request.ID(), Outcome: treaty.NoBreach}}
		if got := l.isCovered(v, map[treaty.Hash]treaty.Verdict{breach: *accusing}); got != c.want {
			t.Errorf("%s: got %t", name, got)
		}
	}
}
