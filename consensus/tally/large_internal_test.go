package tally

import (
	"bytes"
	"encoding/binary"
	"slices"
	"testing"
	"time"

	"truceline/consensus/tally/inquiry"
	"truceline/consensus/tally/internal/verdicts"
	"truceline/internal/fullset"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// The state after 15 years of 5,000 verdicts a day. All are breaches, one in 100 is withdrawn, one in 10 is overturned
// by an inquiry, and one in 1,000 is an inquiry's breach. Would catch a state that the tally writes but cannot read.
func TestStateAfterALongWar(t *testing.T) {
	fullset.InCI(t)
	const perDay, total = 5_000, 15 * 365 * 5_000
	net := treatytest.NewWith(4, func(a *treaty.Accord) {
		treatytest.Inquiring(a)
		treatytest.ConsultingNewest(a)
	}).Net
	id := func(k int) (h treaty.Hash) {
		binary.BigEndian.PutUint64(h[:], uint64(k+1))
		return h
	}
	at := func(k int) treaty.Time { return treatytest.Founded.Add(24 * time.Hour / perDay * time.Duration(k)) }
	s := New(net)
	s.consult.Breaches = slices.Grow(s.consult.Breaches, 63*perDay)[:63*perDay]
	for k := range s.consult.Breaches {
		b := &s.consult.Breaches[k]
		b.Verdict, b.Time, b.Triggers = id(k), at(k), 1
	}
	for k := range total / 100 {
		s.withdrawals = append(s.withdrawals, withdrawal{Verdict: id(k), By: 0b111, Act: &verdicts.ClosedAct{Time: at(100 * k)}})
	}
	for k := range 90 * perDay / 10 {
		s.inquiries.Ended = append(s.inquiries.Ended, inquiry.Ended{ID: id(k), At: at(0), Verdict: id(k)})
	}
	for k := range total / 1_000 {
		s.inquiries.Accusations = append(s.inquiries.Accusations, inquiry.Accusation{Decision: treaty.Inquiry{Verdict: id(k)}})
		s.contests = append(s.contests, treaty.Contest{Verdict: id(k)})
	}
	// Passages and cases last only for the horizon, but a mass raid makes as many.
	for k := range treaty.MaxVertices + 1 {
		s.passages = append(s.passages, treaty.Passage{Verdict: id(k), Kind: treaty.FlightUnknown})
		s.incidentsTaken++
		s.nations[0].cases = append(s.nations[0].cases, &eventCase{Incidents: []*incident{{
			ID: id(k), Proposer: net.Nations()[0], Order: s.incidentsTaken,
			Body: treaty.Incident{Time: at(0), Class: treaty.ClassOther, Cites: treaty.NewCites([]treaty.Ref{{Seal: id(k)}})},
		}}})
	}
	stored := s.Encode()
	got, err := Decode(net, stored)
	if err != nil {
		t.Fatal(err)
	}
	if !bytes.Equal(got.Clone().Encode(), stored) {
		t.Error("the decoded state differs")
	}
	if !got.IsWithdrawn(id(total/100-1)) || !got.actClosed(at(total-100), treaty.Position{}) {
		t.Error("the decoded state has forgotten a withdrawal")
	}
}
