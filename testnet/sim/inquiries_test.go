package sim

import (
	"math/rand/v2"
	"net/http"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"truceline/internal/fullset"
	api "truceline/internal/inquiryapi"
	"truceline/node"
	"truceline/node/alert"
	"truceline/testnet/adversary"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// Would catch f nations that open, block or steer an inquiry, and a node that signs for a file that it lacks.
func TestFramers(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		framer := func(w *World, i int) node.Tamper { return w.play(i, adversary.Framer) }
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
		w.checkRoutes(0)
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
		w.checkRoutes(0)
		w.End()
		w.fsckAll()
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
		next := d.open(treatytest.NextOf(old.fix, at, members, nil), 0)
		for i := range old.Net.Q {
			d.support(old, i, next.fix.Founding())
		}
		d.pass(at.Add(130 * time.Second))

		const newcomer = 3
		q.await(0, "the transfer", func(k *api.Case) bool { return k.State == treaty.InquiryTransferred })
		q.World = next.World
		q.await(newcomer, "both votes", func(k *api.Case) bool { return len(k.Determinations) == 2 })
		if !slices.ContainsFunc(next.told(newcomer), func(c alert.Condition) bool { return c.Kind == alert.Inquiry }) {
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
		next.checkRoutes(0)
		d.end(old)
		d.end(next)
	})
}

// inquireIntoWithdrawn leaves an inquiry open whose subject was since withdrawn. It returns the withdrawal.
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
