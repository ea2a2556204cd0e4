package operator

import (
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	"truceline/consensus/tally"
	"truceline/node/inspect"
	"truceline/node/status"
	"truceline/publish/events"
	"truceline/publish/report"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// Retracted exhibits change a breach's event without a new verdict. Would catch a first page that keeps showing the
// accusation without its caveat.
func TestLatestBreachesFollowTheirEvents(t *testing.T) {
	breach := events.Judged{ID: treaty.Hash{1}, Verdict: &treaty.Verdict{
		Outcome: treaty.Breach, Party: "B", Clause: "1.2", Class: treaty.ClassMortar, Basis: treaty.BasisInquiry,
		Time: treatytest.Founded, Position: treaty.Position{LatE7: 48e7, LonE7: 378e6},
	}}
	s := &api{Config: Config{Net: treatytest.New(4).Net, Inspector: &inspect.Inspector{
		Tally:      func(func(*tally.State)) {},
		FinalEvent: func(treaty.Hash) (events.Event, error) { return events.Join([]events.Judged{breach})[0], nil },
	}}}
	st := &status.Status{Now: time.Now(), Breaches: []status.Breach{{ID: breach.ID, Verdict: breach.ID}}}
	for _, breach.Unsourced = range []bool{false, true} {
		p := s.newReviewPage(httptest.NewRequest(http.MethodGet, "/review/", nil))
		p.Situation, st.Now = new(situation), st.Now.Add(time.Minute)
		s.addBreaches(p, st, new(report.Overview))
		if rows := p.Situation.Breaches; len(rows) != 1 || (rows[0].Warning != "") != breach.Unsourced {
			t.Errorf("unsourced: %t, but the page has %+v", breach.Unsourced, rows)
		}
	}
}
