package inquiry

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"truceline/consensus/tally"
	"truceline/consensus/tally/inquiry"
	api "truceline/node/inquiry/inquiryapi"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// hostileLists are the ways in which one nation can alter a true list of breaches.
var hostileLists = map[string]func(b *treaty.CoveredBreach){
	"true":      func(*treaty.CoveredBreach) {},
	"misplaced": func(b *treaty.CoveredBreach) { b.Position.LatE7++ },
	"invented":  func(b *treaty.CoveredBreach) { b.Verdict[0]++; b.Incident[0]++ },
}

// fileHostile has the last nation alone request an inquiry into a verdict, and list the given breaches.
func (m *mission) fileHostile(subject treaty.Hash, breaches []treaty.Hash, alter func(*treaty.CoveredBreach)) treaty.Hash {
	request := &treaty.InquiryRequest{Verdict: must(m.index.StandingEntry(subject)), Question: inquiry.IncursionQuestion}
	for _, id := range breaches {
		b, _ := treaty.CoveredBreachOf(must(m.index.StandingEntry(id)))
		alter(&b)
		request.Covers = append(request.Covers, b)
	}
	must(m.desks[3].Submit(m.T.Context(), request))
	return request.ID()
}

// clearAll has the honest officers find no breach in each open inquiry in which their nodes let them, and returns the
// number of these inquiries.
func (m *mission) clearAll() (decided int) {
	for _, q := range m.Tally().Inquiries() {
		for _, d := range m.desks[:3] {
			_, _ = d.Determine(m.T.Context(), q.ID, &api.Determine{Finding: treaty.NoBreach, Reasons: "Civilians."})
		}
		if m.decision(q.ID, time.Minute) != nil {
			decided++
		}
	}
	return decided
}

// Would catch one nation's request that clears or invents breaches through an incursion's inquiry, or blocks that
// inquiry.
func TestLoneRequestChangesNoOtherVerdict(t *testing.T) {
	for _, rules := range []uint32{5, 6} {
		for name, alter := range hostileLists {
			t.Run(fmt.Sprint("rules ", rules, " ", name), func(t *testing.T) {
				m := newMission(t, groundFixtureWith(rules), nil)
				breaches := m.barrage(2, 37.9)
				m.pass(72 * time.Hour)
				hostile := m.fileHostile(m.count(5), breaches, alter)
				m.count(12)
				if v, _ := m.Tally().Inquiry(hostile); (v.State == treaty.InquiryOpen) != (rules == 5) {
					t.Errorf("one nation's request is %s", v.State)
				}
				for i, d := range m.desks[:3] { // the count grows between the nodes' requests
					must(0, d.Maintain(t.Context()))
					m.count(uint32(13 + i))
				}
				if decided := m.clearAll(); decided != 1 || m.breaches() != 2 || len(m.Tally().Overturned()) > 0 {
					t.Errorf("%d inquiries are decided, %d breaches stand, and %v are overturned",
						decided, m.breaches(), m.Tally().Overturned())
				}
			})
		}
	}
}

// Would catch a list that the honest nodes sign themselves, when they continue the inquiry under the next accord.
func TestLoneRequestLosesItsListAtAChange(t *testing.T) {
	old := newMission(t, groundFixture(), nil)
	breaches := old.barrage(2, 37.9)
	old.fileHostile(old.count(5), breaches, hostileLists["true"])
	old.count(12)
	m := newMission(t, treatytest.NextOf(old.Fixture, old.Now.Add(time.Hour), old.Net.Nations(), nil), old)
	for _, d := range m.desks[:3] {
		must(0, d.Continue(t.Context()))
	}
	covers := func(v tally.InquiryView) bool { return len(v.Covered) > 0 }
	if m.only(); slices.ContainsFunc(m.Tally().Inquiries(), covers) || m.clearAll() != 1 {
		t.Errorf("the inquiries are %+v", m.Tally().Inquiries())
	}
}

// Would catch a node that lets its officer join such a request, which would open it under any rules.
func TestUnrelatedListIsNotJoined(t *testing.T) {
	m := newMission(t, groundFixtureWith(6), nil)
	breaches := m.barrage(2, 37.9)
	_, err := m.desks[0].Join(t.Context(), m.fileHostile(m.count(5), breaches, hostileLists["true"]))
	if err == nil || !strings.Contains(err.Error(), "lists 2 breaches") {
		t.Errorf("got %v", err)
	}
}
