package sim

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"truceline/publish/view"
	"truceline/sensorio"
	"truceline/testnet/scenario"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// Escalation plays two consultations on a whole network in virtual time. A pattern of breaches over several days meets
// a trigger. Five of seven governments affirm, one of them with its spare key because the first was stolen; one
// rejects, and one answers too late. Then a breach is withdrawn, a quiet week passes, a government retracts its
// affirmation, and the consultation is closed. Finally nations request a consultation about the other party, which
// lapses. The clock runs fast except around the shots.
type Escalation struct {
	// Say receives a line that describes each step. Step receives the number of steps played so far.
	Say  func(line string)
	Step func(done, total int)
}

// scene is one step of an Escalation, such as a shot or an answer, at a time since the start.
type scene struct {
	at   time.Duration
	say  string
	do   func(*escalationRun)
	shot bool // a gun fires, so the clock runs slowly during this scene
}

// shotLength is how long the sensor clock runs slowly after a shot, measured on that clock.
const shotLength = 5 * time.Minute

// escalationRun is the state of a running Escalation.
type escalationRun struct {
	*World
	number uint64
	shots  int
}

const hour = time.Hour

func scenes() []scene {
	fire := func(at time.Duration, where string, alongKm float64) scene {
		return scene{at, "a gun of the Southern side fires in the " + where, func(e *escalationRun) {
			e.fire(alongKm)
		}, true}
	}
	answer := func(at time.Duration, nation int, s treaty.Stance, party treaty.Party) scene {
		return scene{at, fmt.Sprintf("government %d answers: %s", nation+1, s), func(e *escalationRun) {
			e.answer(nation, s, party, false)
		}, false}
	}
	out := []scene{fire(2*hour, "west", 5), fire(11*hour, "east", 21), fire(27*hour, "west", 8)}
	for i, s := range []treaty.Stance{
		treaty.StanceAffirm, treaty.StanceAffirm, treaty.StanceReject,
		treaty.StanceAffirm, treaty.StanceAffirm,
	} {
		out = append(out, answer(30*hour+time.Duration(i)*2*hour, i, s, "B"))
	}
	out = append(out,
		scene{
			40 * hour, "government 6 has lost its key, and answers with the spare one: affirm",
			func(e *escalationRun) {
				e.answer(5, treaty.StanceAffirm, "B", true)
			}, false,
		},
		scene{41 * hour, "whoever has the lost key answers: reject, to no effect", func(e *escalationRun) {
			e.answer(5, treaty.StanceReject, "B", false)
		}, false},
		scene{
			60 * hour, "five nations no longer stand by the first breach: it is withdrawn",
			(*escalationRun).withdrawFirst, false,
		},
		// This answer comes after the last deadline for answers, which passes at about 99 hours.
		answer(110*hour, 6, treaty.StanceAffirm, "B"),
		answer(200*hour, 0, treaty.StanceReject, "B"), // a retraction, which takes effect a day later
	)
	for i := range 5 {
		out = append(out, answer(226*hour+time.Duration(i)*hour/2, i, treaty.StanceClose, "B"))
	}
	for i := range 3 {
		out = append(out, scene{
			230*hour + time.Duration(i)*hour,
			fmt.Sprintf("nation %d asks for a consultation about the Northern side", i+1),
			func(e *escalationRun) {
				e.submit(i, &treaty.Request{Party: "A", Text: "Why does it move its guns?"})
			}, false,
		})
	}
	out = append(out, answer(240*hour, 0, treaty.StanceAffirm, "A"), answer(241*hour, 4, treaty.StanceNotYet, "A"))
	return append(out, scene{310 * hour, "the time to answer is over", func(*escalationRun) {}, false})
}

// expectedEvents lists, in order, the changes that each party's consultation must go through. It leaves out the
// governments' answers.
var expectedEvents = map[treaty.Party][]treaty.ConsultationEvent{
	"B": {
		treaty.EventTrigger, treaty.EventAffirmed, treaty.EventFirst, treaty.EventWithdrawn, treaty.EventUndone,
		treaty.EventFull, treaty.EventQuiet,
		treaty.EventTooFew, treaty.EventClosed,
	},
	"A": {treaty.EventAsked, treaty.EventFirst, treaty.EventFull},
}

// Play runs the escalation, and returns the ledger's consultations. It must be called inside a synctest bubble.
func (p Escalation) Play(t *testing.T) []view.Consultation {
	began, base := time.Now(), treaty.TimeOf(time.Now())
	w := New(t, Options{
		Nations: 7, Seed: 1, Clock: clockOf(t, began, base),
		Accord: func(a *treaty.Accord) {
			treatytest.ConsultingNewest(a)
			a.Policy.HeartbeatNs = int64(hour)
			a.Stretches = []treaty.Stretch{
				{ID: "west", ToMm: 14_000_000},
				{ID: "east", FromMm: 14_000_000, ToMm: 40_000_000},
			}
			a.Triggers = []treaty.Trigger{{
				ID: "pattern", Clauses: []treaty.ClauseID{"1"}, Quarters: 3,
				WithinNs: int64(72 * hour), Stretches: 2,
			}}
		},
	})
	e := &escalationRun{World: w}
	w.StartAll()
	all := scenes()
	for i, s := range all {
		time.Sleep(w.until(base.Add(s.at)))
		p.Step(i, len(all))
		p.Say(fmt.Sprintf("%s  %s", dayOf(base, w.now()), s.say))
		s.do(e)
	}
	w.Settle(5 * time.Minute)
	list := e.consultations("")
	w.End()
	return list
}

func dayOf(base, t treaty.Time) string {
	d := t.Sub(base)
	return fmt.Sprintf("day %2d %s", 1+int(d/(24*hour)), t.Std().Format("15:04"))
}

// clockOf returns a sensor clock that runs 1,000 times as fast as virtual time. Around each shot it runs only 4 times
// as fast.
func clockOf(t testing.TB, began time.Time, base treaty.Time) *sensorio.Clock {
	const fast, slow = 1000, 4
	c, err := sensorio.NewClock(began, base, slow) // start slowly, while the nodes connect
	at, shown := began.Add(time.Minute), 4*time.Minute
	for _, s := range scenes() {
		if err == nil && s.shot {
			c, err = c.Then(at, fast)
			at = at.Add((s.at - time.Minute - shown) / fast)
			if err == nil {
				c, err = c.Then(at, slow)
			}
			at, shown = at.Add((shotLength+time.Minute)/slow), s.at+shotLength
		}
	}
	if err == nil {
		c, err = c.Then(at, fast)
	}
	if err != nil {
		t.Fatal(err)
	}
	return c
}

// fire plays one shot. The nations submit remarks while the shot is judged, so that ledger time advances.
func (e *escalationRun) fire(alongKm float64) {
	e.shots++
	start := e.now().Std()
	s := *e.Scenario
	s.Start, s.Seed = start, uint64(e.shots)
	s.Events = []scenario.EventSpec{s.Events[0]}
	s.Events[0].AlongKm = alongKm
	night, err := s.Play(e.Net.Nations())
	if err != nil {
		e.t.Fatal(err)
	}
	for _, seat := range e.seats {
		e.playing.Go(func() { e.sensors(seat, night.Feed[seat.nation]) })
	}
	for until := e.now().Add(shotLength - 30*time.Second); e.now() < until; time.Sleep(e.until(e.now().Add(15 * time.Second))) {
		for i := range e.seats {
			e.submit(i, &treaty.Remark{Text: "we listen"})
		}
	}
}

func (e *escalationRun) submit(i int, b treaty.Body) {
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	if _, err := e.seats[i].node.Member().Submit(ctx, b); err != nil {
		e.t.Errorf("%s: %v", e.seats[i].nation, err)
	}
}

// withdrawFirst has five nations withdraw the first breach.
func (e *escalationRun) withdrawFirst() {
	var list view.VerdictList
	if code, b := e.get(0, "/v1/verdicts?outcome=BREACH"); code != 200 || json.Unmarshal(b, &list) != nil || len(list.Verdicts) == 0 {
		e.t.Fatalf("breaches: %d %s", code, b)
	}
	first := list.Verdicts[len(list.Verdicts)-1]
	for i := range 5 {
		e.submit(i, &treaty.Remark{About: first.ID, Text: "The recordings were of a quarry.", Withdraws: first.Verdict})
	}
}

// answer signs a government's answer, and submits it through another nation's node.
func (e *escalationRun) answer(i int, stance treaty.Stance, party treaty.Party, spare bool) {
	list := e.consultations(party)
	if len(list) == 0 {
		e.t.Fatalf("%s: there is no consultation about %s", e.seats[i].nation, party)
	}
	e.number++
	nation := e.seats[i].nation
	key := e.keys[nation].Government
	if spare {
		key = e.keys[nation].Spare
	}
	raw, err := treaty.SignAnswer(e.Net, nation, key, &treaty.Answer{
		Consultation: list[0].ID, Number: e.number, Stance: stance, Mandate: treaty.MandateNotNeeded, Time: e.now(),
	})
	if err != nil {
		e.t.Fatal(err)
	}
	e.submit((i+1)%len(e.seats), &treaty.Delivery{Answer: raw})
}

func (e *escalationRun) consultations(party treaty.Party) []view.Consultation {
	path := "/v1/consultations"
	if party != "" {
		path += "?party=" + string(party)
	}
	var list view.ConsultationList
	if code, b := e.get(0, path); code != 200 || json.Unmarshal(b, &list) != nil {
		e.t.Fatalf("%s: %d %s", path, code, b)
	}
	return list.Consultations
}

// Compared returns two lines for each consultation: the changes that it should have gone through, and those that it did
// go through. It reports whether they agree for all consultations.
func Compared(list []view.Consultation) (lines []string, ok bool) {
	ok = len(list) == len(expectedEvents)
	for _, c := range slices.Backward(list) {
		var did []treaty.ConsultationEvent
		for _, e := range c.Events {
			if e.Event != treaty.EventAnswer {
				did = append(did, e.Event)
			}
		}
		ok = ok && slices.Equal(did, expectedEvents[c.Party])
		lines = append(lines, fmt.Sprintf("about %s: should %v", c.Party, expectedEvents[c.Party]),
			fmt.Sprintf("about %s: did    %v", c.Party, did))
	}
	return lines, ok
}

// ToldLine is one JSON line of PlayEscalationAlone's output. It holds a description of one step, the progress, or at
// the end the consultations.
type ToldLine struct {
	Say           string              `json:"say,omitempty"`
	Done          int                 `json:"done,omitempty"`
	Total         int                 `json:"total,omitempty"`
	Consultations []view.Consultation `json:"consultations,omitempty"`
}

// PlayEscalationAlone runs the escalation in this process, prints ToldLines as JSON, and exits, with status 0 if all
// checks passed. The process must do nothing else.
func PlayEscalationAlone(stdout io.Writer) {
	alone("escalation", func(t *testing.T) {
		out := json.NewEncoder(stdout)
		tell := func(l ToldLine) {
			if err := out.Encode(l); err != nil {
				t.Error(err)
			}
		}
		synctest.Test(t, func(t *testing.T) {
			list := Escalation{Say: func(l string) {
				tell(ToldLine{Say: l})
			}, Step: func(done, total int) { tell(ToldLine{Done: done, Total: total}) }}.Play(t)
			tell(ToldLine{Consultations: list})
		})
	})
}
