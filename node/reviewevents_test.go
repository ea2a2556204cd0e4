package node

import (
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"truceline/node/alert"
	"truceline/node/status"
	"truceline/sensorio"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// reviewDesk is an idle node of four, into whose ledger and review queue a test puts incidents.
type reviewDesk struct {
	*Node
	t       *testing.T
	fix     *treatytest.Fixture
	seq     map[treaty.Nation]uint64
	seals   map[treaty.Nation]treaty.Hash
	applied uint64
	flight  *treaty.Flight // of the incidents that are queued next
	amends  treaty.Hash    // what the next count amends
}

// newReviewDesk returns a desk whose clock starts an hour after the founding.
func newReviewDesk(t *testing.T, fix *treatytest.Fixture) *reviewDesk {
	cfg := isolatedConfig(t, vfs.NewMem())
	cfg.Tamper = signsAlone{}
	cfg.Net, cfg.Review = fix.Net, true
	var err error
	if cfg.Clock, err = sensorio.NewClock(time.Now(), treatytest.Founded.Add(time.Hour), 1); err != nil {
		t.Fatal(err)
	}
	return &reviewDesk{
		Node: openNode(t, cfg), t: t, fix: fix, seq: map[treaty.Nation]uint64{}, seals: map[treaty.Nation]treaty.Hash{},
	}
}

// run lets the node sign. It has no peers, so none of its records is ever ordered.
func (d *reviewDesk) run() {
	var running sync.WaitGroup
	d.t.Cleanup(running.Wait)
	running.Go(func() { _ = d.Run(d.t.Context()) })
}

// queue adds an incident that waits for review, and that some other nations have attested alike.
func (d *reviewDesk) queue(second, km int, class treaty.EventClass, clause treaty.ClauseID, attesters int) {
	at, others := treatytest.Founded.Add(time.Hour+time.Duration(second)*time.Second), d.fix.Net.Nations()[1:]
	var records []*treaty.Record
	sign := func(k treaty.Nation, body treaty.Body) treaty.Hash {
		d.seq[k]++
		r, err := d.fix.Signers[k].SignRecord(d.seq[k], at.Add(5*time.Second), body)
		if err != nil {
			d.t.Fatal(err)
		}
		records = append(records, r)
		return r.ID
	}
	var cites []treaty.Ref
	for _, k := range others {
		w := treaty.WindowOf(at, d.fix.Net.Accord.Policy.Window())
		seal := &treaty.Seal{Window: w, Prev: d.seals[k], Digest: treaty.HashOf([]byte(k)), Count: 2}
		if d.fix.Net.Accord.Policy.SealsHaveRoots() {
			seal.Root = seal.Digest
		}
		d.seals[k] = sign(k, seal)
		cites = append(cites, treaty.Ref{Seal: d.seals[k]})
	}
	a := treaty.Assessment{
		Finding: treaty.Inconclusive, Class: class, Time: at, Likelihood: 990_000, Confidence: treaty.ConfidenceHigh,
		Position:   treaty.Position{LatE7: 479e6, LonE7: 372e6 + int64(km)*134_000},
		Covariance: treaty.Covariance{EE: 1e8, NN: 1e8}, Control: treaty.PartyOdds{B: treaty.Certain},
		Contributors: others, Modalities: []treaty.Modality{treaty.ModalityAcoustic}, Cites: treaty.NewCites(cites),
		Resilience: 1, Method: "test/1", Flight: d.flight,
	}
	if clause != "" {
		a.Finding, a.Party, a.Clause = treaty.Breach, "B", clause
	}
	incident := sign(others[0], &treaty.Incident{Time: at, Position: a.Position, Class: a.Class, Cites: a.Cites})
	for _, k := range others[:attesters] {
		sign(k, &treaty.Attestation{Incident: incident, Assessment: a})
	}
	d.applied++
	d.member.Ledger().Apply(d.applied, 1, records)
	if err := d.member.Evidence().PutReview(&treaty.Attestation{Incident: incident, Assessment: a}, at); err != nil {
		d.t.Fatal(err)
	}
}

// page sends a form, or gets the page if form is nil.
func (d *reviewDesk) page(path string, form url.Values) (code int, body string) {
	if form == nil {
		return get(d.operator, path)
	}
	r := httptest.NewRequest(http.MethodPost, "http://127.0.0.1"+path, strings.NewReader(form.Encode()))
	r.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	r.Header.Set("Sec-Fetch-Site", "same-origin")
	w := httptest.NewRecorder()
	d.operator.ServeHTTP(w, r)
	return w.Code, w.Body.String()
}

func inOrder(t *testing.T, text string, parts ...string) {
	t.Helper()
	rest := text
	for _, part := range parts {
		found := false
		if _, rest, found = strings.Cut(rest, part); !found {
			t.Fatalf("%q is missing or out of order in:\n%s", part, text)
		}
	}
}

// Would catch a form or an alert for every round, decided cases before open ones, a blast that is called fire, and a
// decision that covers an accusation which arrived after the page was shown.
func TestReviewByEvent(t *testing.T) {
	fix, cfg := treatytest.New(4), isolatedConfig(t, vfs.NewMem())
	cfg.Net, cfg.Review = fix.Net, true
	d := &reviewDesk{
		Node: openNode(t, cfg), t: t, fix: fix, seq: map[treaty.Nation]uint64{}, seals: map[treaty.Nation]treaty.Hash{},
	}
	d.queue(0, 20, treaty.ClassArtillery, "", 3) // a quorum has agreed on INCONCLUSIVE
	for i := range 3 {
		d.queue(10+10*i, 0, treaty.ClassMortar, "1.2", 3-i)
	}
	_, queue := d.page("/review/", nil)
	inOrder(t, queue, "vote is needed", "3 × mortar: Breach by Southern side, clause 1.2", "deadline", "2 events wait",
		"Already decided", "blast", "The nations have decided: Inconclusive")
	if strings.Contains(queue, "artillery") || strings.Contains(queue, "can still change") {
		t.Error(queue)
	}
	s, alerts := d.Status(), 0
	for _, c := range status.Conditions(&s, time.Now()) {
		if c.Kind == alert.Review && !c.Silent {
			alerts++
		}
	}
	if alerts != 2 {
		t.Errorf("%d alerts for 2 events", alerts)
	}

	barrage := func() string {
		items, err := d.inspector.Reviews()
		if err != nil || items[0].Settled || !items[len(items)-1].Settled {
			t.Fatalf("%+v, %v", items, err)
		}
		return items[0].Event.String()
	}
	decline := func(event string) (int, string) {
		return d.page("/review/"+event, url.Values{
			"choice": {"decline"}, "officer": {"Maj. Nowak"}, "why": {"a range"}, "event": {event}, "seen": {event},
		})
	}
	shown := barrage()
	_, page := d.page("/review/"+shown, nil)
	inOrder(t, page, "One decision covers this event", `name="event" value="`+shown, "sign every finding", "further")
	d.queue(40, 0, treaty.ClassMortar, "1.2", 0)
	if barrage() != shown {
		t.Error("a further round has changed the event's id")
	}
	d.queue(50, 0, treaty.ClassMortar, "1", 0)
	if code, page := decline(shown); code == http.StatusOK || !strings.Contains(page, "has changed") {
		t.Errorf("a decision on an outdated event: %d %s", code, page)
	}
	if code, page := decline(barrage()); code != http.StatusOK {
		t.Errorf("%d %s", code, page)
	}
	if code, body := get(d.Operator(), "/v1/incidents/"+shown); code != http.StatusOK {
		t.Errorf("the subject of an earlier alert: %d %s", code, body)
	}
	_, queue = d.page("/review/", nil)
	inOrder(t, queue, "1 finding waits", "Declined, nothing signed: Breach", "this decision covers: 4.")
}

// Would catch an officer who signs a presumption unawares, a missile that is called an impact, a decided breach that
// reads as inconclusive, and an alert whose subject decides only a part of its event.
func TestReviewDescribesEventsAsThePublicPage(t *testing.T) {
	fix, cfg := treatytest.NewWith(4, func(a *treaty.Accord) { a.Policy.Rules = 3 }), isolatedConfig(t, vfs.NewMem())
	cfg.Net, cfg.Review = fix.Net, true
	d := &reviewDesk{
		Node: openNode(t, cfg), t: t, fix: fix, seq: map[treaty.Nation]uint64{}, seals: map[treaty.Nation]treaty.Hash{},
	}
	d.queue(0, 0, treaty.ClassMortar, "", 3)
	d.queue(10, 0, treaty.ClassMortar, "1.2", 3)
	d.queue(20, 0, treaty.ClassMortar, "1.2", 3)
	d.flight = &treaty.Flight{Act: treaty.ActStrike, Kind: treaty.FlightSmallDrone, CameFrom: "B", Towards: "A"}
	d.queue(30, 20, treaty.ClassDroneStrike, "1.2", 0)
	d.flight = &treaty.Flight{Act: treaty.ActStrike, Kind: treaty.FlightMissile, CameFrom: "B", Towards: "A"}
	d.queue(40, 40, treaty.ClassImpact, "1.2", 0)
	_, queue := d.page("/review/", nil)
	inOrder(t, queue, "Presumed breach by Southern side", "Missile", "3 events wait", "have decided: Breach")

	s, presumed := d.Status(), 0
	for _, c := range status.Conditions(&s, time.Now()) {
		if c.Kind != alert.Review || c.Silent {
			continue
		}
		if _, page := d.page("/review/"+c.About, nil); strings.Contains(strings.ToLower(c.What), "presumed") {
			inOrder(t, page, "<form", "not who launched it", "Approve and sign: Presumed breach")
			if presumed++; strings.Contains(page, "almost certain") {
				t.Error("a presumption is called certain")
			}
		}
		d.page("/review/"+c.About,
			url.Values{"choice": {"decline"}, "officer": {"Desk"}, "why": {"a"}, "seen": {c.About}})
	}
	if waiting := d.Status().Review; waiting != 0 || presumed != 1 {
		t.Errorf("%d findings still wait, and %d alerts name a presumption", waiting, presumed)
	}
}
