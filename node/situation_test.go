package node

import (
	"net/http"
	"net/url"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// Three nations have counted a column of B. Would catch an officers' page that offers no notice, or one for the
// attacker, and a form that files another notice than the page showed.
func TestPageOffersReturnFire(t *testing.T) {
	fix := treatytest.NewWith(4, func(a *treaty.Accord) {
		a.Policy.Rules = 6
		a.Clauses[0].Exceptions = []treaty.Exception{{Kind: treaty.ExceptReturnFire, AfterNs: int64(10 * time.Second)}}
	})
	cfg := isolatedConfig(t, vfs.NewMem())
	cfg.Net = fix.Net
	d, now := &reviewDesk{Node: openNode(t, cfg), t: t}, treaty.TimeOf(time.Now())
	var records []*treaty.Record
	seq, others := map[treaty.Nation]uint64{}, fix.Net.Nations()[1:]
	sign := func(k treaty.Nation, body treaty.Body) treaty.Hash {
		seq[k]++
		r, err := fix.Signers[k].SignRecord(seq[k], now, body)
		if err != nil {
			t.Fatal(err)
		}
		records = append(records, r)
		return r.ID
	}
	window := treaty.WindowOf(now, fix.Net.Accord.Policy.Window()) - 1
	seal := sign(others[0], &treaty.Seal{Window: window, Digest: treaty.Hash{1}, Root: treaty.Hash{1}, Count: 1})
	a := treaty.Assessment{
		Finding: treaty.Inconclusive, Class: treaty.ClassVehicle, Time: now, Confidence: treaty.ConfidenceModerate,
		Position: treaty.Position{LatE7: 48e7, LonE7: 378e6}, Covariance: treaty.Covariance{EE: 1e8, NN: 1e8},
		Control: treaty.PartyOdds{Neither: treaty.Certain}, Cites: treaty.NewCites([]treaty.Ref{{Seal: seal}}),
		Method: "test/1", Incursion: &treaty.Incursion{CameFrom: "B", Vehicles: 4, CountedAt: now},
	}
	incident := sign(others[0], &treaty.Incident{
		Time: now, Position: a.Position, Class: a.Class, Cites: a.Cites, IncursionFrom: "B",
	})
	for _, k := range others {
		sign(k, &treaty.Attestation{Incident: incident, Assessment: a})
	}
	d.member.Ledger().Apply(1, 1, records)

	_, page := d.page("/review/", nil)
	inOrder(t, page, "Return fire: Northern side", "40 km", "No nation has filed it yet", "File the notice")
	if code, _ := d.page("/review/", url.Values{"notice": {incident.String()}}); code != http.StatusConflict {
		t.Errorf("a notice that was not offered gets status %d", code)
	}
}
