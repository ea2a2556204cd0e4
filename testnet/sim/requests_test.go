package sim

import (
	"slices"
	"strings"
	"testing"
	"time"

	"truceline/internal/fullset"
	"truceline/testnet/scenario"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// fireIn returns one trigger, which is met by fire in the given number of quarter-hours.
func fireIn(quarters uint32) []treaty.Trigger {
	return []treaty.Trigger{{ID: "fire", Clauses: []treaty.ClauseID{"1"}, Quarters: quarters, WithinNs: int64(hour)}}
}

// stageIncursion has all nations attest a column that invades party B at the place of a verdict, just after its act.
func (e *escalationRun) stageIncursion(at *treaty.Verdict) {
	file, err := e.seats[0].node.Inspector().CaseFile(at.Incident)
	if err != nil {
		e.t.Fatal(err)
	}
	in := treaty.Incursion{CameFrom: "A", Vehicles: 12, Armoured: 12, Major: true, CountedAt: e.now()}
	crossed, cites := at.Time.Add(30*time.Second), file.Proposed.Cites
	// The leader orders its own incident first, so the others can attest it before their nodes do.
	incident, err := e.seats[e.Leader()].node.Member().Submit(e.t.Context(), &treaty.Incident{
		Time: crossed, Position: at.Position, Class: in.Class(), Cites: cites, IncursionFrom: in.CameFrom,
	})
	if err != nil {
		e.t.Fatal(err)
	}
	for i := range e.seats {
		e.playing.Go(func() {
			e.submit(i, &treaty.Attestation{Incident: incident.ID, Assessment: treaty.Assessment{
				Finding: treaty.Inconclusive, Class: in.Class(), Time: crossed, Position: at.Position, Incursion: &in,
				Covariance: treaty.Covariance{EE: 1e8, NN: 1e8}, Confidence: treaty.ConfidenceModerate, Cites: cites,
				Control: treaty.PartyOdds{B: treaty.Certain}, Method: "test",
			}})
		})
	}
	e.playing.Wait()
}

// A breach is set aside, the governments close the void consultation, and then the incursion is withdrawn. Would catch
// nodes that request no consultation about the restored breach, or that request another after a restart.
func TestRestoredBreachGetsConsultation(t *testing.T) {
	fullset.InCI(t)
	t.Parallel()
	forEachSeed(t, func(t *testing.T, seed uint64) {
		terms := func(a *treaty.Accord) {
			treatytest.Consulting(a)
			a.Policy.Rules, a.Stretches = 6, nil
			a.Triggers = fireIn(1)
		}
		e := &escalationRun{World: New(t, Options{Seed: seed, Nations: 4, Timing: realTiming, Accord: terms})}
		expect := func(when string, want ...treaty.ConsultationState) {
			t.Helper()
			time.Sleep(90 * time.Second)
			var got []treaty.ConsultationState
			for _, c := range e.consultations("B") {
				got = append(got, c.State)
			}
			if !slices.Equal(got, want) {
				t.Fatalf("%s the consultations are %v, want %v", when, got, want)
			}
		}
		closeIt := func() {
			for i := range e.Net.Q {
				e.answer(i, treaty.StanceClose, "B", false)
			}
		}
		e.StartAll()
		e.Ready()
		e.expectVerdicts(e.Play())
		e.stageIncursion(e.Verdicts(0)[0].Verdict)
		expect("after the incursion", treaty.ConsultationVoid)
		closeIt()
		expect("after the answers", treaty.ConsultationClosed)
		for _, v := range e.Verdicts(0) {
			for i := range e.Net.Q {
				if v.Verdict.Incursion != nil {
					e.withdraw(i, &v)
				}
			}
		}
		expect("after the withdrawal", treaty.ConsultationOpen, treaty.ConsultationClosed)
		closeIt()
		time.Sleep(10 * time.Second)
		e.Stop(0, 1, 2, 3)
		e.StartAll()
		e.Ready()
		expect("after a restart", treaty.ConsultationClosed, treaty.ConsultationClosed)
		e.End()
	})
}

// A gun fires once under each of two accords. Would catch nodes that do not add up the two breaches.
func TestTriggerIsMetAcrossAccords(t *testing.T) {
	fullset.InCI(t)
	t.Parallel()
	forEachSeed(t, func(t *testing.T, seed uint64) {
		run := NewDecade(seed, []int{4})
		run.peaceful = true
		time.Sleep(12 * time.Minute) // so that the second shot is in the next quarter-hour
		land, err := scenario.Builtin("escalation")
		if err != nil {
			t.Fatal(err)
		}
		d := &decade{run.run.newSuccession(t), run, land}
		old := d.open(treatytest.NewWith(4, func(a *treaty.Accord) {
			treatytest.Consulting(a) // gives the governments keys
			*a = *d.terms(a.Members)
			a.Triggers = fireIn(2)
		}))
		d.inForce = old
		old.Ready()
		at := d.now().Add(90 * time.Second)
		next := d.open(d.text(old, at, old.Net.Nations()))
		for i := range old.Net.Q {
			d.support(old, i, next.fix.Founding())
		}
		d.fireOnce(old)
		d.sleepUntil(at.Add(150 * time.Second))
		e := &escalationRun{World: next.World}
		if early := e.consultations(""); len(early) > 0 {
			t.Fatalf("after one breach: %+v", early)
		}
		d.fireOnce(next)
		d.sleepUntil(at.Add(5 * time.Minute))
		got := e.consultations("")
		if len(got) != 1 || len(got[0].Asked) == 0 || !strings.Contains(got[0].Asked[0].Text, "together meet") {
			t.Errorf("after two breaches: %+v", got)
		}
		d.end(old)
		d.end(next)
	})
}
