package sim

import (
	"encoding/json"
	"math/rand/v2"
	"net/http"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"truceline/internal/fullset"
	"truceline/node"
	"truceline/node/alert"
	api "truceline/node/inquiry/inquiryapi"
	"truceline/publish/view"
	"truceline/testnet/adversary"
	"truceline/testnet/scenario"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// Would catch f nations that open, block or steer an inquiry, and a node that signs for a file that it lacks.
func TestFramers(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		framer := func(w *World, i int) node.Tamper { return w.newTamper(i, adversary.Framer) }
		w := New(t, Options{Accord: allowInquiries, Hostile: map[int]func(*World, int) node.Tamper{3: framer}})
		w.StartAll()
		w.Ready()
		w.checkInquiry(rand.New(rand.NewPCG(1, 1)))

		request, _ := w.unseenAct()
		q := w.openInquiry(request, 0, 1)
		q.add(0, "fin")
		k := q.await(0, "the invented exhibit", func(k *api.Case) bool { return len(k.Exhibits) == 3 })
		i := slices.IndexFunc(k.Exhibits, func(x api.Exhibit) bool { return !x.Status.Held() })
		body := `{"finding": "NO_BREACH", "reasons": "Hearsay.", "exhibits": ["` + k.Exhibits[i].ID.String() + `"]}`
		code, answer := w.operate(w.seats[0], w.seats[0].up(), q.path("/determinations"),
			"application/json", []byte(body))
		if code != http.StatusBadRequest || !strings.Contains(string(answer), k.Exhibits[i].Name) {
			t.Errorf("a determination on a file that nobody has: %d %s", code, answer)
		}
		w.checkRoutes(0, "")
		w.End()
		w.fsckAll()
	})
}

// An inquiry overturns a breach while its evidence is still being searched. Would catch nodes that propose the shot
// again, also after a restart.
func TestInquiryClosesIncident(t *testing.T) {
	fullset.InCI(t)
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := New(t, Options{Accord: allowInquiries})
		w.StartAll()
		w.Ready()
		night := w.Play()
		w.Wait("a verdict", w.until(night.Ends)+time.Minute, func() bool { return len(w.Verdicts(0)) > 0 })
		breach := w.Verdicts(0)[0]
		q := w.openInquiry(api.Open{Verdict: breach.ID, Question: "Was it a gun?"}, 0, 1)
		for i := range w.Net.Q {
			q.determine(i, api.Determine{Finding: treaty.NoBreach, Reasons: "It was a quarry."})
		}
		decision, size := q.decision(0), len(w.entries(0))
		if !decision.Overturns(breach.Verdict) || decision.Amends != breach.ID {
			t.Fatalf("%s\nfollows\n%s", decision.Summary, breach.Verdict.Summary)
		}
		w.PowerCut(1)
		w.Start(1)
		w.playing.Wait()
		time.Sleep(time.Minute)
		for _, entry := range w.entries(0)[size:] {
			if treaty.IsVerdict(entry) || treaty.PeekType(entry) == treaty.TypeIncident {
				t.Error("the shot was proposed or judged again")
			}
		}
		w.checkRoutes(0, "")
		w.End()
		w.fsckAll()
	})
}

// An inquiry overturns the verdict on a missile's passage. Would catch a strike that still accuses a party on the basis
// of that passage.
func TestStrikeFallsWithOverturnedPassage(t *testing.T) {
	fullset.Only(t, "the same as the withdrawal in TestRaid, by an inquiry")
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := New(t, Options{Scenario: "raid", Accord: allowInquiries})
		w.StartAll()
		w.Ready()
		s := *w.Scenario
		s.Start, s.Duration = time.Now().Add(time.Second), time.Minute
		s.Events, s.Faults, s.Noise, s.Sensors.Acoustic = nil, nil, scenario.Noise{}, 100
		s.Flights = []scenario.FlightSpec{{
			ID: "missile", Kind: scenario.FlyerMissile, SpeedMS: 240, Side: "A", At: 10 * time.Second, Strikes: true,
			Path: []scenario.FlightPoint{
				{AlongKm: 11, OffM: 7000, HeightM: 90},
				{AlongKm: 11, OffM: -900, HeightM: 90},
				{AlongKm: 11, OffM: -1200},
			},
		}}
		night := must(s.Play(w.Net.Nations()))
		for _, seat := range w.seats {
			w.playing.Go(func() { w.sensors(seat, night.Feed[seat.nation]) })
		}
		strike := func() view.Verdict {
			for _, v := range w.Verdicts(0) {
				if f := v.Verdict.Flight; f != nil && f.Act == treaty.ActStrike && v.Verdict.Outcome == treaty.Breach {
					return v
				}
			}
			return view.Verdict{}
		}
		w.Wait("the strike", 5*time.Minute, func() bool { return strike().Verdict != nil })
		q := w.openInquiry(api.Open{Verdict: strike().Verdict.Flight.Passage, Question: "Did it cross?"}, 0, 1)
		for i := range w.Net.Q {
			q.determine(i, api.Determine{Finding: treaty.NoBreach, Reasons: "The radars were spoofed."})
		}
		w.Wait("the withdrawal of the strike", 2*time.Minute, func() bool { return strike().Withdrawn })
		w.playing.Wait()
		w.End()
	})
}

// Two inquiries are open when one nation replaces another. Would catch an exhibit or a vote that the change loses, a
// new member that cannot take part, and a withdrawn subject that leaves two standing verdicts.
func TestInquiryOutlastsAccord(t *testing.T) {
	fullset.InCI(t)
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		run := NewDecade(1, []int{4})
		run.peaceful, run.firstRules = true, new(uint32(3))
		d := run.foundDecade(t)
		old := d.inForce
		request, breach := old.unseenAct()
		q := old.openInquiry(request, 0, 3)
		breach.Exhibits = []treaty.Hash{q.add(0, "fin"), q.add(1, "engine")}
		q.determine(0, breach)
		q.determine(1, breach)
		withdrawal := inquireIntoWithdrawn(old.World)

		at, members := d.now().Add(80*time.Second), slices.Concat(treatytest.Names[:3], treatytest.Names[4:5])
		next := d.open(treatytest.NextOf(old.fix, at, members, nil))
		for i := range old.Net.Q {
			d.support(old, i, next.fix.Founding())
		}
		d.sleepUntil(at.Add(130 * time.Second))

		const newcomer = 3
		q.await(0, "the transfer", func(k *api.Case) bool { return k.State == treaty.InquiryTransferred })
		q.World = next.World
		q.await(newcomer, "both votes", func(k *api.Case) bool { return len(k.Determinations) == 2 })
		if !slices.ContainsFunc(next.conditions(newcomer),
			func(c alert.Condition) bool { return c.Kind == alert.Inquiry }) {
			t.Error("the new member's officer has no alarm")
		}
		q.determine(newcomer, breach)
		if v := q.decision(0); v.Party != breach.Party || len(next.consultations()) != 1 {
			t.Errorf("%s\nconsultations: %+v", v.Summary, next.consultations())
		}

		q.id = next.seats[0].up().Status().Inquiries[0].ID
		for i := range next.Net.Q {
			q.determine(i+1, api.Determine{Finding: treaty.NoBreach, Reasons: "It was a quarry after all."})
		}
		v := q.decision(0)
		if v.Amends != withdrawal || v.EarlierAccord != old.Net.Digest || old.Verdicts(0)[1].SupersededBy != v.ID {
			t.Errorf("the verdict %+v does not supersede %+v", v.Verdict, old.Verdicts(0)[1])
		}
		next.checkRoutes(0, "")
		d.end(old)
		d.end(next)
	})
}

// Half of the nations are lost during an inquiry, so the old ledger never transfers it, and the governments hand over.
// Would catch an inquiry or a vote that is lost then, and a second inquiry that counts the same breach again.
func TestInquiryAfterHandover(t *testing.T) {
	fullset.InCI(t)
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		run := NewDecade(1, []int{4})
		run.peaceful, run.firstRules = true, new(uint32(3))
		d := run.foundDecade(t)
		old := d.inForce
		request, breach := old.unseenAct()
		q := old.openInquiry(request, 0, 3)
		breach.Exhibits = []treaty.Hash{q.add(0, "fin"), q.add(1, "engine")}
		q.determine(0, breach)
		old.Settle(time.Minute)
		for _, lost := range treatytest.Names[2:4] {
			d.computers[lost].stop()
		}

		at, members := d.now().Add(10*time.Second), slices.Concat(treatytest.Names[:2], treatytest.Names[4:6])
		next := d.open(treatytest.NextOf(old.fix, at, members, nil))
		link := handoverLink(old, next)
		for _, survivor := range members[:2] {
			c := d.computers[survivor]
			c.stop()
			c.parts[1].handover = link
			c.start()
		}
		d.sleepUntil(at.Add(10 * old.Net.Accord.Policy.Heartbeat())) // until the old network counts as lost

		q.World = next.World
		q.await(2, "the earlier vote", func(k *api.Case) bool { return len(k.Determinations) == 1 })
		q.determine(2, breach)
		q.determine(3, breach)
		verdict := q.decision(3)
		if verdict.Party != breach.Party {
			t.Error(verdict.Summary)
		}

		request.Question = "Who else fired?"
		again := next.openInquiry(request, 2, 3)
		breach.Exhibits, breach.Time = []treaty.Hash{again.add(3, "fuse")}, breach.Time.Add(-30*time.Second)
		code, answer := next.operate(next.seats[3], next.seats[3].up(), again.path("/determinations"),
			"application/json", must(json.Marshal(breach)))
		if code != http.StatusBadRequest || !strings.Contains(string(answer), verdict.ID.String()) {
			t.Errorf("a second breach for the same act: %d %s", code, answer)
		}
		breach.Position = &next.Net.Accord.Lines[0].Vertices[1]
		breach.OtherAct = []string{verdict.ID.Short()}
		again.determine(3, breach)
		d.end(next)
		d.leave(old)
	})
}

// handoverLink has a quorum of governments name a successor and the last checkpoint of the old ledger.
func handoverLink(old, next *accord) *treaty.Link {
	link, last := &treaty.Link{Founding: next.fix.Founding()}, treaty.Handover{Accord: next.Net.Digest}
	_, link.Checkpoint = old.get(0, "/checkpoint")
	if _, b := old.get(0, "/v1/checkpoint"); json.Unmarshal(b, &last) != nil {
		old.t.Fatalf("checkpoint: %s", b)
	}
	for _, k := range old.Net.Nations()[:old.Net.Q] {
		link.Handovers = append(link.Handovers, must(treaty.SignHandover(old.Net, k, old.fix.Keys[k].Government, &last)))
	}
	must(old.Net.HandedOver(link))
	return link
}

// inquireIntoWithdrawn opens an inquiry into a verdict, and then has that verdict withdrawn. It returns the
// withdrawal's id.
func inquireIntoWithdrawn(w *World) treaty.Hash {
	request, _ := w.unseenAct()
	first := w.openInquiry(request, 0, 1)
	for i := range w.Net.Q {
		first.determine(i, api.Determine{Finding: treaty.NoBreach, Reasons: "It was a quarry."})
	}
	second := w.openInquiry(api.Open{Verdict: first.decision(0).ID, Question: "Was it?"}, 0, 1)
	for i := range w.Net.Q {
		w.withdraw(i, &w.Verdicts(0)[0])
	}
	return second.await(0, "the withdrawal", func(k *api.Case) bool { return k.Subject.Withdrawn }).Subject.ID
}
