package inquiry

import (
	"slices"
	"strings"
	"testing"
	"time"

	"truceline/consensus/tally"
	"truceline/node/filing"
	api "truceline/node/inquiry/inquiryapi"
	"truceline/publish/index"
	"truceline/publish/ledgertest"
	"truceline/publish/standing"
	"truceline/publish/view"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

func missionWithRules(t *testing.T, rules uint32) *mission {
	return newMission(t, treatytest.NewWith(4, func(a *treaty.Accord) {
		treatytest.Consulting(a)
		treatytest.Inquiring(a)
		a.Policy.Rules = rules
	}), nil)
}

// next starts the successor accord, and lets it continue the open inquiries.
func (m *mission) next(t *testing.T) *mission {
	next := newMission(t, treatytest.NextOf(m.Fixture, m.Now.Add(time.Hour), m.Net.Nations(), nil), m)
	for _, d := range slices.Repeat(next.desks, 2) {
		must(0, d.Continue(t.Context()))
	}
	return next
}

// barrage has B fire from one place, and returns the verdicts.
func (m *mission) barrage(rounds int, lon float64) (ids []treaty.Hash) {
	for range rounds {
		id, _ := m.TallyVerdict(m.Judge(treaty.Breach, "B", ledgertest.Place(47.9, lon), treaty.Hash{}).ID)
		ids = append(ids, id)
	}
	m.finalize()
	return ids
}

func (m *mission) breaches() (n int) {
	for _, e := range must(m.views.Events(m.T.Context(), &view.Filter{})) {
		n += e.Breaches()
	}
	return n
}

func (m *mission) filer(nation int) *filing.Filer {
	d := m.desks[nation]
	return &filing.Filer{
		Net: m.Net, Nation: d.Nation, Ledger: m.Ledger, Tally: d.Tally, Submit: d.Submit,
		Index: lookups{m.index, m.views}, Earlier: func() []filing.EarlierAccord { return nil },
	}
}

type lookups struct {
	*index.Index
	reader *view.Reader
}

func (l lookups) LatestConsultation(p treaty.Party) (view.Consultation, bool, error) {
	return l.reader.LatestConsultation(p)
}

// Would catch rounds that stand after their barrage is cleared, also across an amendment and a change of accord, and
// two requests that miss each other because the barrage has grown between them.
func TestInquiryClearsBarrage(t *testing.T) {
	old := missionWithRules(t, 5)
	old.barrage(1, 37.9)
	rounds := old.barrage(12, 37.5)
	o := &api.Open{Verdict: rounds[5], Event: true, Question: "Who?"}
	must(old.desks[0].Open(t.Context(), o))
	old.barrage(1, 37.5)
	must(old.desks[1].Open(t.Context(), o))
	amended := must(old.desks[0].Scope(rounds[11], false)).Verdict
	old.Judge(treaty.Breach, "B", amended.Position, amended.Incident)
	old.finalize()
	k := must(old.desks[2].Case(t.Context(), old.only()))
	if k.Subject.ID != rounds[0] || len(k.Covered) != 11 || k.Uncovered != 1 || slices.Contains(k.Covered, amended.ID) {
		t.Fatalf("the inquiry covers %v, and leaves %d", k.Covered, k.Uncovered)
	}
	m := old.next(t)
	for _, d := range m.desks[:3] {
		must(d.Determine(t.Context(), m.only(), &api.Determine{Finding: treaty.NoBreach, Reasons: "A quarry."}))
	}
	if n := m.breaches(); n != 2 {
		t.Errorf("%d breaches stand, want the other gun's and the later round", n)
	}
}

// Would catch a nation that joins a request which smuggles in another event's breach, or misstates a round.
func TestJoinChecksCoveredBreaches(t *testing.T) {
	m := missionWithRules(t, 5)
	rounds := append(m.barrage(2, 37.5), m.barrage(1, 37.9)...)
	moved, _ := treaty.CoveredBreachOf(must(m.index.StandingEntry(rounds[1])))
	foreign, _ := treaty.CoveredBreachOf(must(m.index.StandingEntry(rounds[2])))
	moved.Position = foreign.Position
	for want, b := range map[string]treaty.CoveredBreach{"differs": moved, "another event": foreign} {
		q := &treaty.InquiryRequest{Verdict: must(m.index.StandingEntry(rounds[0])), Question: "Who?"}
		q.Cover([]treaty.CoveredBreach{b})
		must(m.desks[3].Submit(t.Context(), q))
		if _, err := m.desks[0].Join(t.Context(), q.ID()); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("want %q, got %v", want, err)
		}
	}
}

// Would catch an id that changes its meaning, and an address that is read by its accord's fingerprint.
func TestFindScope(t *testing.T) {
	m := missionWithRules(t, 4)
	rounds, site := m.barrage(3, 37.5), "https://example.org/accords/"+m.Net.Digest.String()
	for text, want := range map[string]treaty.Hash{
		" " + strings.ToUpper(rounds[1].Short()):           rounds[1],
		site + "/verdict/" + rounds[1].String() + "#proof": rounds[1],
		site + "/event/" + rounds[1].Short() + "?lang=uk":  rounds[0],
		"10.0.0.1:8701/event/" + rounds[1].String():        rounds[0],
		site: {}, "abcdef123456": {}, "": {},
	} {
		s, err := m.desks[0].FindScope(text, false)
		if (err != nil) != want.IsZero() || err == nil && (s.Verdict.ID != want || len(s.OtherBreaches()) != 2) {
			t.Errorf("%q: %+v, %v", text, s, err)
		}
	}
	_, err := m.desks[0].Open(t.Context(), &api.Open{Verdict: rounds[0], Event: true, Question: "Who?"})
	if err == nil || !strings.Contains(err.Error(), "withdraw --event") {
		t.Errorf("under rules 4: %v", err)
	}
}

// Would catch votes that are lost to the quota of pending withdrawals.
func TestWithdrawBarrage(t *testing.T) {
	for rules, lefts := range map[uint32][]int{4: {4, 0}, 5: {0}} {
		m := missionWithRules(t, rules)
		first := m.barrage(10, 37.5)[0]
		withdraw := func(nation int) *api.Withdrawals {
			return must(m.filer(nation).WithdrawEvent(t.Context(), must(m.desks[0].Scope(first, true)), "A quarry."))
		}
		other := *must(m.desks[0].Scope(first, true)).Verdict.Verdict
		for range tally.MaxWithdrawals - 6 {
			other.Incident = treaty.HashOf(other.Incident[:])
			m.Submit(m.desks[0].Nation, must(m.Net.Withdrawal(m.Net.VerdictEntry(&other), "Another event.")))
		}
		withdraw(1)
		withdraw(2)
		for _, left := range lefts {
			if done := withdraw(0); done.Left != left || m.breaches() != left {
				t.Fatalf("rules %d: %d breaches stand, want %d: %+v", rules, m.breaches(), left, done)
			}
		}
	}
}

// A barrage goes on while the officers decide. Would catch the withdrawal of rounds that they have not seen.
func TestWithdrawalCoversOnlyShownRounds(t *testing.T) {
	m := missionWithRules(t, 5)
	first := m.barrage(3, 37.5)[0]
	shown := must(m.desks[0].Scope(first, true))
	m.barrage(2, 37.5)
	grown := must(m.desks[0].Scope(first, true))
	grown.Before = shown.Before
	for nation := range 3 {
		done := must(m.filer(nation).WithdrawEvent(t.Context(), grown, "A quarry."))
		if len(done.Verdicts) != 3 || done.Later != 2 || done.Left != 0 {
			t.Errorf("nation %d: %+v", nation, done)
		}
	}
	if n := m.breaches(); n != 2 {
		t.Errorf("%d breaches stand, want the two later rounds", n)
	}
	_, err := m.filer(0).WithdrawEvent(t.Context(), grown, "A quarry.")
	if err == nil || !strings.Contains(err.Error(), "repeat the command") {
		t.Errorf("with only later rounds left: %v", err)
	}
}

// Would catch harm that is refused or lost because its event has no verdict yet, also at a change of accord.
func TestHarmDuringInquiry(t *testing.T) {
	old := missionWithRules(t, 4)
	id, at := old.open(treaty.Hash{}), old.Now
	harm := treaty.Harm{Numbers: treaty.HarmNumbers{Killed: new(uint32(21))}, Source: "own-medics"}
	must(old.filer(0).Remark(t.Context(), harm.Remark(id)))
	m := old.next(t)
	must(m.filer(1).Remark(t.Context(), harm.Remark(id)))
	for _, d := range m.desks[:3] {
		must(d.Determine(t.Context(), id, &api.Determine{Finding: treaty.Inconclusive, Time: at, Reasons: "Unclear."}))
	}
	if e := must(m.views.EventOf(m.decision(id, 0).ID)); e.Harm == nil || e.Harm.Confirmed.Killed != 21 {
		t.Errorf("the harm is %+v", e.Harm)
	}
	if _, err := m.filer(0).Remark(t.Context(), harm.Remark(treaty.Hash{1})); err == nil {
		t.Error("harm is accepted for an unknown id")
	}
}

// Would catch a breach that loses its sources unnoticed, and an alarm that outlasts the verdict.
func TestBreachLosesItsSources(t *testing.T) {
	for _, c := range []struct {
		rules uint32
		later bool // the retraction is filed under the next accord
	}{{3, false}, {4, false}, {5, false}, {5, true}} {
		m := missionWithRules(t, c.rules)
		id, exhibits := m.open(treaty.Hash{}), []treaty.Hash{m.file(0, "a"), m.file(1, "b"), m.file(2, "c")}
		m.accuse(api.Determine{Clause: "1.2", Class: treaty.ClassArtillery, Time: m.Now, Exhibits: exhibits}, 0, 1, 2)
		verdict := m.decision(id, 25*time.Hour).ID
		if c.later {
			m = m.next(t)
		}
		d := m.desks[3]
		for i := range 2 {
			must(m.desks[i].Retract(t.Context(), id, &api.Retract{Exhibit: exhibits[i], Reason: "Forged."}))
			lost, s := must(d.CheckSources()), must(d.Case(t.Context(), id)).Sources
			if len(lost) != i || len(d.Unsourced()) != i || len(s.Nations) != 3 || s.Remaining != 2-i {
				t.Fatalf("%+v: after %d retractions: %v, %s", c, i+1, lost, s)
			}
		}
		if c.later {
			continue
		}
		if announced := must(m.index.Unsourced(verdict)); announced != (c.rules == 5) {
			t.Errorf("%+v: announced is %t", c, announced)
		}
		m.Withdraw(must(m.index.StandingEntry(verdict)))
		m.finalize()
		if m.index.NoteUnsourced(must(d.CheckSources())); len(d.Unsourced()) != 0 || !must(m.index.Unsourced(verdict)) {
			t.Errorf("%+v: after the withdrawal: %v", c, d.Unsourced())
		}
	}
}

// A second inquiry reviews the first. Would catch officers who are told that a confirmed breach has fallen.
func TestCaseSaysWhatBecameOfItsVerdict(t *testing.T) {
	for party, want := range map[treaty.Party]standing.Change{"B": standing.Confirmed, "A": standing.Overturned} {
		m := missionWithRules(t, 5)
		first := m.OpenInquiry(m.AreaRequest())
		m.FindBreach(first, "B", "1.2")
		m.finalize()
		breach := must(m.desks[0].Case(t.Context(), first.Inquiry)).Decision
		review := &treaty.InquiryRequest{Verdict: m.Net.VerdictEntry(breach.Verdict), Question: "Was it B?"}
		m.FindBreach(m.OpenInquiry(review), party, "1.2")
		m.finalize()
		if got, _ := must(m.desks[0].Case(t.Context(), first.Inquiry)).Decision.StandingChange(); got != want {
			t.Errorf("after a finding against %s, the first verdict is %s", party, got)
		}
	}
}
