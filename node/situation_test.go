package node

import (
	"context"
	"crypto/x509"
	"net/http"
	"net/url"
	"strings"
	"testing"
	"time"

	"truceline/node/access"
	"truceline/node/judging"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

func allowingReturnFire(a *treaty.Accord) {
	a.Policy.Rules = 6
	a.Clauses[0].Exceptions = []treaty.Exception{{Kind: treaty.ExceptReturnFire, AfterNs: int64(10 * time.Second)}}
}

// count adds the count of a column that crossed at a longitude. The other nations attest it, and it may wait for
// review. Without vehicles, it is a patrol on foot.
func (d *reviewDesk) count(from treaty.Party, lonE7 int64, vehicles uint32, queued bool) treaty.Hash {
	began, others := treatytest.Founded.Add(time.Hour-time.Minute), d.fix.Net.Nations()[1:]
	now := began.Add(time.Duration(d.applied+1) * 10 * time.Second)
	var records []*treaty.Record
	sign := func(k treaty.Nation, body treaty.Body) treaty.Hash {
		d.seq[k]++
		r, err := d.fix.Signers[k].SignRecord(d.seq[k], now, body)
		if err != nil {
			d.t.Fatal(err)
		}
		records = append(records, r)
		return r.ID
	}
	d.seals[others[0]] = sign(others[0], &treaty.Seal{
		Window: treaty.WindowOf(now, d.fix.Net.Accord.Policy.Window()) - 1, Prev: d.seals[others[0]],
		Digest: treaty.Hash{1}, Root: treaty.Hash{1}, Count: 1,
	})
	a := treaty.Assessment{
		Finding: treaty.Inconclusive, Class: treaty.ClassVehicle, Time: began, Confidence: treaty.ConfidenceModerate,
		Position: treaty.Position{LatE7: 48e7, LonE7: lonE7}, Covariance: treaty.Covariance{EE: 1e8, NN: 1e8},
		Control: treaty.PartyOdds{Neither: treaty.Certain}, Method: "test/1",
		Cites: treaty.NewCites([]treaty.Ref{{Seal: d.seals[others[0]]}}),
		Incursion: &treaty.Incursion{
			CameFrom: from, Vehicles: vehicles, DepthM: 900, Major: vehicles >= 12,
			CountedAt: now,
		},
	}
	if vehicles == 0 {
		a.Incursion.People = 3
		a.Class = a.Incursion.Class()
	}
	attestation := &treaty.Attestation{Assessment: a, Incident: sign(others[0], &treaty.Incident{
		Time: began, Position: a.Position, Class: a.Class, Cites: a.Cites, IncursionFrom: from, Amends: d.amends,
	})}
	for _, k := range others {
		sign(k, attestation)
	}
	if queued {
		if err := d.member.Evidence().PutReview(attestation, now); err != nil {
			d.t.Fatal(err)
		}
		d.amends = attestation.Incident
	}
	d.applied++
	d.member.Ledger().Apply(d.applied, 1, records)
	return attestation.Incident
}

// Would catch a first page that hides an invasion, or leads with a lesser item; an offer without its reason, or for the
// attacker; and a form that files a notice which is not offered.
func TestFirstPageShowsAnInvasion(t *testing.T) {
	d := newReviewDesk(t, treatytest.NewWith(4, allowingReturnFire))
	d.count("A", 360e6, 4, false)
	incident := d.count("B", 378e6, 20, false)
	_, page := d.page("/review/", nil)
	inOrder(t, page, "<h1>Major incursion · about 20 vehicles", "Tell your government at once", "Waiting for this nation",
		"Return fire: Northern side", "20 vehicles crossed from the Southern side’s ground", "40 km", "File the notice",
		`class="incursion"`, "about 4 vehicles")
	s := staff(t, d.Node)
	if code := s.ask("POST /review/notices/"+incident.String(), s.cfg.OperatorToken, "{}"); code != http.StatusConflict {
		t.Errorf("a notice that was not offered gets status %d", code)
	}
}

// Would catch a first page that leads with the latest of two attacks, although the other is graver.
func TestGravestAttackLeads(t *testing.T) {
	d := newReviewDesk(t, treatytest.NewWith(4, allowingReturnFire))
	d.count("B", 378e6, 80, false)
	d.count("A", 360e6, 13, false)
	_, page := d.page("/review/", nil)
	inOrder(t, page, "<h1>Major incursion · about 80 vehicles", `id="ground"`, "about 13 vehicles")
}

// Vehicles follow a patrol. Would catch a finding with no acts for the earlier count.
func TestIncursionIsOneAct(t *testing.T) {
	d := newReviewDesk(t, treatytest.NewWith(4, allowingReturnFire))
	d.count("B", 378e6, 0, true)
	latest := d.count("B", 378e6, 6, true)
	e, _, err := d.inspector.FindReviewEvent(latest)
	if err != nil || e == nil || len(e.Items) != 2 || len(e.Findings) != 1 || e.Findings[0].Acts != 1 {
		t.Errorf("%+v, %v", e, err)
	}
}

// Would catch a row for each count, a stale count at the top, a decision that covers a count which arrived after the
// page was shown, and a short id that its address refuses.
func TestIncursionIsOneItem(t *testing.T) {
	d := newReviewDesk(t, treatytest.NewWith(4, allowingReturnFire))
	event := func() string {
		all, err := d.inspector.ReviewEvents()
		if err != nil || len(all) != 1 {
			t.Fatalf("%d events, %v", len(all), err)
		}
		return all[0].ID.String()
	}
	decline := func(event string) int {
		code, _ := d.page("/review/"+event,
			url.Values{"choice": {"decline"}, "officer": {"Desk"}, "why": {"tractors"}, "seen": {event}})
		return code
	}
	first := d.count("B", 378e6, 5, true)
	shown := event()
	d.count("B", 378e6, 9, true)
	d.count("B", 378e6, 20, true)
	if code := decline(shown); code != http.StatusNotFound || d.Status().Review != 3 {
		t.Errorf("a decision on the count of 5 gets status %d", code)
	}
	_, page := d.page("/review/"+shown, nil)
	inOrder(t, page, "<h1", "Major incursion", "about 20 vehicles", "about 9 vehicles", "about 5 vehicles", "<form")
	if strings.Contains(page, "change:") || strings.Contains(page, `name="further"`) {
		t.Errorf("the form offers what the node refuses:\n%s", page)
	}
	if code, _ := d.page("/review/"+first.Short(), nil); code != http.StatusSeeOther {
		t.Errorf("a short id gets status %d", code)
	}
	if code := decline(event()); code != http.StatusOK || d.Status().Review != 0 {
		t.Errorf("a decision on all counts gets status %d", code)
	}
}

// Two notices are offered, to an officer with a certificate and a keyboard, and to a colleague whose page is frozen.
// The node runs alone, so its ledger lags. Would catch an update that moves the focus to another offer, a notice without
// a confirmation, a second signature, a colleague's act that is reported as one's own, and a lost outcome.
func TestNoticeForms(t *testing.T) {
	o := newOffice(t, allowingReturnFire)
	o.desk.count("B", 378e6, 14, false)
	o.desk.count("A", 360e6, 20, false)
	o.desk.run()
	certificate := &x509.Certificate{RawSubjectPublicKeyInfo: []byte{1}, NotAfter: time.Now().Add(time.Hour)}
	if _, _, err := o.cfg.Access.Officers.Add("ines", access.DutyOfficer, certificate, time.Now()); err != nil {
		t.Fatal(err)
	}
	o.certificate.Store(certificate)
	ines, colleague := o.open("/review/"), o.open("/review/")
	const second = `document.querySelectorAll("[name=notice] button")[1]`
	colleague.do(`const send = fetch;
		window.fetch = (...a) => a[1]?.headers && !window.thawed ? Promise.reject() : send(...a);`)
	ines.do(second + `.focus(); confirm = (question) => { window.asked = question; return window.agreed; };`)
	o.desk.count("A", 340e6, 30, false)
	ines.do(update + `await see("about 30 vehicles");`)
	ines.pressEnter()
	asked := ines.do(`await get("main:not(:has([data-busy]))"); window.agreed = true; return asked;`)
	inOrder(t, asked, "File the notice", "Return fire: Southern side", "20 vehicles crossed from the Northern side’s")
	ines.pressEnter()
	ines.do(`await see("Your form is signed"); await see("once the network has recorded it");`)

	colleague.do(second + `.click(); await see("your nation has acted on this meanwhile");`)
	o.cut.Store(new(true))
	ines.do(`await submit("notice"); await see("may have been signed");`)
	o.down.Store(false)
	ines.do(`await until("the outcome", () => document.body.innerText.split("Your form is signed").length === 3);`)

	x, err := o.cfg.Access.Audit.Read(access.Query{Officer: "ines"})
	var signed []string
	for _, e := range x.Entries {
		for _, s := range e.Signed {
			signed = append(signed, s.Says)
		}
	}
	if err != nil || len(signed) != 2 || !strings.Contains(signed[0], "return_fire for B") ||
		!strings.Contains(signed[1], "return_fire for A") {
		t.Errorf("the audit log has %q, %v", signed, err)
	}
}

// order applies the records that the node has signed since the last call, and returns the notices among them.
func (d *reviewDesk) order() (notices []treaty.Notice) {
	var records []*treaty.Record
	for r, err := range d.member.Evidence().Outbox() {
		if err != nil {
			d.t.Fatal(err)
		}
		if r.Seq > d.seq[r.Nation] {
			d.seq[r.Nation], records = r.Seq, append(records, r)
			if r.Notice != nil {
				notices = append(notices, *r.Notice)
			}
		}
	}
	d.applied++
	d.member.Ledger().Apply(d.applied, 1, records)
	return notices
}

// Would catch an end that is signed without a confirmation, as a second filing, for another notice or twice, and a page
// that says nothing of the nations that the end still needs.
func TestEndingANotice(t *testing.T) {
	o := newOffice(t, allowingReturnFire)
	d := o.desk
	d.count("B", 378e6, 20, false)
	d.run()
	o.signIn(access.DutyOfficer, "/review/").do(`await submit("notice"); await see("Your form is signed");`)
	filed, other := d.order()[0], d.fix.Net.Nations()[1]
	d.seq[other]++
	joined, err := d.fix.Signers[other].SignRecord(d.seq[other], d.cfg.Clock.Now(), &filed)
	if err != nil {
		t.Fatal(err)
	}
	d.applied++
	d.member.Ledger().Apply(d.applied, 1, []*treaty.Record{joined})

	tab := o.open("/review/")
	asked := tab.do(`await see("The notice counts"); let asked; confirm = (question) => { asked = question; return false; };
		await submit("notice"); await get("main:not(:has([data-busy]))"); return asked;`)
	inOrder(t, asked, "Sign the end", "Return fire: Northern side")
	if signed := d.order(); signed != nil {
		t.Fatalf("signed without a confirmation: %+v", signed)
	}
	tab.do(`confirm = () => true; await submit("notice"); await see("Your form is signed");`)
	for _, query := range []string{"?earlier=filed", ""} { // the ledger still lacks the end
		again := "POST /review/notices/" + treaty.HashOf(treaty.Encode(&filed)).String() + query
		if code := o.ask(again, o.tokens[access.DutyOfficer], `{"end": true}`); code != http.StatusConflict {
			t.Errorf("%s gets status %d", again, code)
		}
	}
	if signed := d.order(); len(signed) != 1 || !signed[0].End || signed[0].Filed() != filed {
		t.Fatalf("signed %+v, want the end of %+v", signed, filed)
	}
	tab.do(update + `await see("Its end is signed by AUT. Nations needed to end it: 2");
		if (document.querySelector("[name=notice] button")) throw new Error("a form is left");`)
}

// Would catch an audit log that omits the finding, or a round that a standing decision signs.
func TestAuditStatesFindings(t *testing.T) {
	d := newReviewDesk(t, treatytest.New(4))
	s := staff(t, d.Node)
	d.queue(0, 0, treaty.ClassMortar, "1.2", 0)
	d.queue(10, 20, treaty.ClassMortar, "1.2", 0)
	waiting, err := d.inspector.Reviews()
	if err != nil {
		t.Fatal(err)
	}
	d.run()
	s.ask("POST /v1/review/"+waiting[0].Incident.String(), s.tokens[access.DutyOfficer],
		`{"action": "change", "finding": "NO_BREACH"}`)
	// The judging applies a standing decision in this way, outside any request.
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	_, err = d.member.Decide(ctx, waiting[1].Incident, judging.Decision{Action: "approve", Officer: "duty-officer"})
	x, errRead := s.cfg.Access.Audit.Read(access.Query{Officer: "duty-officer"})
	if err != nil || errRead != nil || len(x.Entries) != 2 || x.Entries[1].Officer != access.StandingDecision {
		t.Fatalf("%+v, %v, %v", x, err, errRead)
	}
	for i, want := range []string{"NO_BREACH", "BREACH by B"} {
		if signed := x.Entries[i].Signed; len(signed) != 1 || !strings.HasPrefix(signed[0].Says, want) {
			t.Errorf("%+v, want %s", signed, want)
		}
	}
}
