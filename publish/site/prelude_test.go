package site_test

import (
	"strings"
	"testing"
	"time"

	"truceline/publish/internal/apitest"
	"truceline/publish/ledgertest"
	"truceline/treaty"
)

// Would catch a reply that is told without the attack before it, and a count of breaches that are later, older than a
// day, far away or withdrawn.
func TestBreachIsToldWithItsPrelude(t *testing.T) {
	t.Parallel()
	w := apitest.NewWith(t, ledgertest.Inquiring(false))
	breach := func(pause time.Duration, party treaty.Party, lon float64) treaty.Hash {
		w.Watch(pause)
		lat := map[treaty.Party]float64{"A": 48.05, "B": 47.95}[party]
		id, _ := w.TallyVerdict(w.Judge(treaty.Breach, party, ledgertest.Place(lat, lon), treaty.Hash{}).ID)
		w.Finish()
		return id
	}
	breach(time.Hour, "B", 38)
	attack := breach(20*time.Hour, "B", 38.1) // on the day before the reply
	breach(time.Hour, "B", 38.6)
	at, _, _ := w.Ledger.Find(breach(time.Hour, "B", 37.9))
	w.Withdraw(ledgertest.Must(w.Ledger.Entry(at)))
	reply := breach(4*time.Hour, "A", 38)
	const sentence = "In the 24 hours before, within 30 km, the Southern side was held responsible for 1 breach, " +
		"and the Northern side for 0. An earlier incident may have gone undetected"
	c, _, _ := w.Server.Views.LatestConsultation("A")
	for _, path := range []string{"/", "/event/" + reply.String(), "/consultation/" + c.ID.String()} {
		if document := reads(t, w, path, sentence); !strings.Contains(document, attack.String()+`?lang=en">In the 24`) {
			t.Errorf("%s does not link the sentence to the attack", path)
		}
	}
	reads(t, w, "/report/"+w.Now.Date()+"?format=markdown", sentence)
	breach(time.Hour, "B", 38)
	reads(t, w, "/event/"+reply.String(), sentence)
	reads(t, w, "/event/"+attack.String(), "!In the 24 hours before")
}
