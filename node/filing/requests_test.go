package filing

import (
	"strings"
	"testing"
	"time"

	"truceline/internal/fullset"
	"truceline/publish/ledgertest"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

var front, farAway = ledgertest.Place(48.01, 37.8), ledgertest.Place(48.01, 41)

// consulting returns a desk under rules 6, where one breach meets a trigger.
func consulting(t *testing.T) *desk {
	return newDesk(t, treatytest.NewWith(4, func(a *treaty.Accord) {
		treatytest.Consulting(a)
		treatytest.Inquiring(a)
		a.Policy.Rules = 6
		a.Answers = &treaty.Answers{FirstNs: int64(4 * time.Hour), FullNs: int64(5 * time.Hour)}
		a.Policy.HeartbeatNs = int64(20 * time.Minute)
	}))
}

// fire adds a breach by A.
func (d *desk) fire(at treaty.Position) { d.Judge(treaty.Breach, "A", at, treaty.Hash{}) }

// invade adds an incursion that sets A's fire at the front aside. The returned function withdraws the incursion.
func (d *desk) invade() (dismiss func()) {
	d.Advance(10 * time.Second)
	incident := d.Cross(front, treaty.Incursion{CameFrom: "B", Vehicles: 12, Armoured: 12, Major: true})
	id, _ := d.TallyVerdict(incident)
	d.finalize()
	return func() {
		d.Advance(2 * time.Second)
		d.finalize()
		before := d.index.Outcomes()[treaty.Breach]
		d.Withdraw(ledgertest.Must(d.Ledger.FinalEntry(id)))
		if d.finalize(); d.index.Outcomes()[treaty.Breach] == before {
			d.T.Fatal("the withdrawal restores no breach")
		}
		d.Advance(time.Minute)
	}
}

func (d *desk) closeConsultation() { d.answerClose(d.Net.Nations()[:d.Net.Q]...) }

func (d *desk) answerClose(governments ...treaty.Nation) {
	id, ok := d.Tally().Consultation("A")
	if !ok {
		d.T.Fatal("there is no consultation to close")
	}
	for _, k := range governments {
		d.Answer(k, treaty.Answer{Consultation: id, Number: 1, Stance: treaty.StanceClose})
	}
	d.Advance(10 * time.Second)
}

// requests runs a filer's check, and returns the texts of the requests that it signs.
func (d *desk) requests(f *Filer, inherited *Unfinished) (texts string) {
	d.Advance(2 * time.Second)
	d.finalize()
	d.signed = nil
	ledgertest.Must(f.RequestConsultations(d.T.Context(), inherited))
	for _, b := range d.signed {
		texts += b.(*treaty.Request).Text
	}
	return texts
}

// hideBreach has A fire under an incursion, and elsewhere. The governments are consulted only about the latter.
func (d *desk) hideBreach() (dismiss func()) {
	dismiss = d.invade()
	d.fire(front)
	d.Advance(time.Hour)
	d.fire(farAway)
	d.Advance(time.Hour)
	return dismiss
}

// Would catch restored breaches that get no round, or a second one; a request that expires during a round; and one for
// breaches that the tally counts itself.
func TestRestoredBreachesAreRequested(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		play func(*desk)
		due  bool
	}{
		"after a closing":    {func(d *desk) { dismiss := d.hideBreach(); d.closeConsultation(); dismiss() }, true},
		"still set aside":    {func(d *desk) { d.hideBreach(); d.closeConsultation() }, false},
		"during a round":     {func(d *desk) { d.hideBreach()() }, false},
		"when that is over":  {func(d *desk) { d.hideBreach()(); d.lapse() }, true},
		"before the closing": {func(d *desk) { d.hideBreach()(); d.closeConsultation() }, false},
		"closed by old answers": {func(d *desk) {
			dismiss := d.hideBreach()
			d.answerClose("AUT", "BEL")
			d.lapse()
			dismiss()
			d.answerClose("DNK")
		}, true},
		"after a void round": {func(d *desk) {
			d.fire(front)
			dismiss := d.invade()
			d.Advance(time.Hour)
			d.closeConsultation()
			dismiss()
		}, true},
		"covered before it was set aside": {func(d *desk) {
			d.fire(front)
			d.Advance(10 * time.Second)
			d.closeConsultation()
			d.invade()()
		}, false},
		"a barrage that the tally counts": {func(d *desk) {
			dismiss := d.invade()
			d.fire(front)
			d.fire(ledgertest.Place(48.05, 37.8))
			dismiss()
			d.lapse()
		}, false},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			d := consulting(t)
			c.play(d)
			f := d.filer("AUT")
			if got := d.requests(f, nil); strings.Contains(got, "stand again") != c.due {
				t.Fatalf("the request is %q", got)
			}
			if got := d.requests(f, nil); got != "" {
				t.Errorf("the request is repeated at once: %q", got)
			}
			if !c.due {
				return
			}
			d.requests(d.filer("BEL"), nil)
			d.requests(f, nil)
			if k, _, _ := d.index.LatestConsultation("A"); len(k.Asked) != 2 {
				t.Errorf("the requests begin no round: %+v", k)
			}
			d.lapse()
			if got := d.requests(f, nil) + d.requests(d.filer("CZE"), nil); got != "" {
				t.Errorf("after the round: %q", got)
			}
		})
	}
}

// Would catch a node that requests a round from a ledger that is out of date, and may lack that round.
func TestNoRequestWhileBehind(t *testing.T) {
	t.Parallel()
	d := consulting(t)
	dismiss := d.hideBreach()
	d.closeConsultation()
	dismiss()
	f := d.filer("AUT")
	f.Now = func() treaty.Time { return d.Now.Add(time.Hour) }
	if got := d.requests(f, nil); got != "" {
		t.Errorf("the request is %q", got)
	}
}

// Would catch a check that reads only the latest verdicts, which one nation can fill with false incidents.
func TestJunkHidesNoBreach(t *testing.T) {
	fullset.InCI(t)
	t.Parallel()
	d := consulting(t)
	dismiss := d.hideBreach()
	d.closeConsultation()
	dismiss()
	for range 1010 {
		d.Judge(treaty.Inconclusive, "", farAway, treaty.Hash{})
	}
	got := d.requests(d.filer("AUT"), nil)
	if junk := d.index.Outcomes()[treaty.Inconclusive]; got == "" || junk < 1010 {
		t.Errorf("after %d other verdicts the request is %q", junk, got)
	}
}

// lapse lets the current round of answers pass its last deadline.
func (d *desk) lapse() {
	step := d.Net.Accord.Policy.Heartbeat()
	for range d.Net.Accord.Answers.Full()/step + 1 {
		d.Advance(step)
	}
}
