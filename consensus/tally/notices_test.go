package tally_test

import (
	"bytes"
	"testing"
	"time"

	"truceline/consensus/tally"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// One nation floods the tally with notices. Would catch unbounded growth, a flood that keeps out another nation's
// notice, a quota that is never released, and a decoded list that exceeds the quota.
func TestNoticeFlood(t *testing.T) {
	net := treatytest.New(4).Net
	s, b := tally.New(net), newBook(net)
	tick := func(at treaty.Time) {
		for _, k := range net.Nations() {
			must(t, s, b.record(k, at, &treaty.Remark{Text: "here"}), "")
		}
	}
	tick(start)
	notice := func(i int) *treaty.Notice {
		return &treaty.Notice{
			Kind: treaty.ExceptExercise, Party: "A", From: start,
			Until: start.Add(time.Hour + time.Duration(i)),
		}
	}
	for i := range treaty.MaxFilings { // latest end first, so that each notice is inserted at the front
		must(t, s, b.record("AUT", start, notice(treaty.MaxFilings-i)), "")
	}
	full := s.Encode()
	must(t, s, b.record("AUT", start, notice(0)), tally.RejectedQuota)
	must(t, s, b.record("BEL", start, notice(0)), "")
	if n := len(s.Facts(start).Filings); n != treaty.MaxFilings+1 {
		t.Errorf("%d notices kept", n)
	}
	if back, err := tally.Decode(net, full); err != nil || !bytes.Equal(back.Encode(), full) {
		t.Errorf("a full list cannot be stored: %v", err)
	}
	before := s.Clone()
	tick(start.Add(24 * time.Hour))
	if n := len(s.Facts(start.Add(48 * time.Hour)).Filings); n != 0 {
		t.Errorf("%d notices of yesterday are kept", n)
	}
	if n := len(before.Facts(start).Filings); n != treaty.MaxFilings+1 {
		t.Errorf("a copy has lost some with the original: %d", n)
	}
	must(t, s, b.record("AUT", start,
		&treaty.Notice{Kind: treaty.ExceptObserverFly, From: start, Until: start.Add(24 * time.Hour)}), "")
}
