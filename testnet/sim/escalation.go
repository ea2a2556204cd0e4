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

	"truceline/node/observe/view"
	"truceline/sensorio"
	"truceline/testnet/feed"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// Escalation plays how breaches come to the governments, and all that can go differently: a pattern of breaches over
// days, a trigger, five of seven governments that affirm, one of them with its spare key because the first is stolen,
// one that refuses, and one that comes too late. A breach is withdrawn, a quiet week passes, a government takes its
// affirmation back, and the others close the matter. Then nations ask about the other party, and that lapses. It is a
// whole network in virtual time; only the hours in which somebody fires are played at length.
type Escalation struct {
	// Say takes a line of the story, Step how much of it is played.
	Say  func(line string)
	Step func(done, total int)
}

// scene is something that happens at an hour of the accord's time.
type scene struct {
	at   time.Duration
	say  string
	do   func(*escalating)
	shot bool // it is played at length
}

// shotLength is how much of the time around a shot is played at length.
const shotLength = 5 * time.Minute

// escalating is the play while it runs.
type escalating struct {
	*World
	number uint64
	shots  int
}

const hour = time.Hour

func scenes() []scene {
	fire := func(at time.Duration, where string, alongKm float64) scene {
		return scene{at, "a gun of the Southern side fires in the " + where, func(e *escalating) {
			e.fire(alongKm)
		}, true}
	}
	answer := func(at time.Duration, nation int, s treaty.Stance, party treaty.Party) scene {
		return scene{at, fmt.Sprintf("%s answers: %s", treatytest.Names[nation], s), func(e *escalating) {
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
		scene{40 * hour, string(treatytest.Names[5]) + " has lost its key, and answers with the spare one: affirm", func(e *escalating) {
			e.answer(5, treaty.StanceAffirm, "B", true)
		}, false},
		scene{41 * hour, "whoever has the lost key answers: reject, to no effect", func(e *escalating) {
			e.answer(5, treaty.StanceReject, "B", false)
		}, false},
		scene{
			60 * hour, "five nations no longer stand by the first breach: it is withdrawn",
			(*escalating).withdrawFirst, false,
		},
		answer(110*hour, 6, treaty.StanceAffirm, "B"), // the last deadline was at about 99 hours
		answer(200*hour, 0, treaty.StanceReject, "B"), // with effect a day later
	)
	for i := range 5 {
		out = append(out, answer(226*hour+time.Duration(i)*hour/2, i, treaty.StanceClose, "B"))
	}
	for i := range 3 {
		out = append(out, scene{
			230*hour + time.Duration(i)*hour,
			fmt.Sprintf("%s asks for a consultation about the Northern side", treatytest.Names[i]),
			func(e *escalating) {
				e.submit(i, &treaty.Request{Party: "A", Text: "Why does it move its guns?"})
			}, false,
		})
	}
	out = append(out, answer(240*hour, 0, treaty.StanceAffirm, "A"), answer(241*hour, 4, treaty.StanceNotYet, "A"))
	return append(out, scene{310 * hour, "the time to answer is over", func(*escalating) {}, false})
}

// should is what must follow: what the ledger tells of each party's consultation beside answers, one after the other.
var should = map[treaty.Party][]treaty.ConsultationEvent{
	"B": {
		treaty.EventTrigger, treaty.EventAffirmed, treaty.EventFirst, treaty.EventWithdrawn, treaty.EventUndone,
		treaty.EventFull, treaty.EventQuiet,
		treaty.EventTooFew, treaty.EventClosed,
	},
	"A": {treaty.EventAsked, treaty.EventFirst, treaty.EventFull},
}

// Play does it in a bubble and returns what the ledger says of the consultations.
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
	e := &escalating{World: w}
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

// clockOf runs a thousand times as fast as the bubble, but four times while somebody fires.
func clockOf(t testing.TB, began time.Time, base treaty.Time) *sensorio.Clock {
	const fast, slow = 1000, 4
	c, err := sensorio.NewClock(began, base, slow) // the network gets together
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

// fire plays a shot. Nations speak while it is judged, so that ledger time goes on.
func (e *escalating) fire(alongKm float64) {
	e.shots++
	start := e.now().Std()
	s := *e.Scenario
	s.Start, s.Seed = start, uint64(e.shots)
	s.Events = []feed.EventSpec{s.Events[0]}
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

func (e *escalating) submit(i int, b treaty.Body) {
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	if _, err := e.seats[i].node.Submit(ctx, b); err != nil {
		e.t.Errorf("%s: %v", e.seats[i].nation, err)
	}
}

// withdrawFirst has five nations withdraw the first breach.
func (e *escalating) withdrawFirst() {
	var list view.VerdictList
	if code, b := e.get(0, "/v1/verdicts?outcome=BREACH"); code != 200 || json.Unmarshal(b, &list) != nil || len(list.Verdicts) == 0 {
		e.t.Fatalf("breaches: %d %s", code, b)
	}
	first := list.Verdicts[len(list.Verdicts)-1]
	for i := range 5 {
		e.submit(i, &treaty.Remark{About: first.ID, Text: "The recordings were of a quarry.", Withdraws: first.Verdict})
	}
}

// answer signs as a government does, and has another nation's node bring it into the ledger.
func (e *escalating) answer(i int, stance treaty.Stance, party treaty.Party, spare bool) {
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

func (e *escalating) consultations(party treaty.Party) []view.Consultation {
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

// Compared is what should and what did happen, a line for each consultation, and whether they agree.
func Compared(list []view.Consultation) (lines []string, ok bool) {
	ok = len(list) == len(should)
	for _, c := range slices.Backward(list) {
		var did []treaty.ConsultationEvent
		for _, e := range c.Events {
			if e.Event != treaty.EventAnswer {
				did = append(did, e.Event)
			}
		}
		ok = ok && slices.Equal(did, should[c.Party])
		lines = append(lines, fmt.Sprintf("about %s: should %v", c.Party, should[c.Party]),
			fmt.Sprintf("about %s: did    %v", c.Party, did))
	}
	return lines, ok
}

// ToldLine is a line that Alone prints: the story as it goes on, and at the end the consultations.
type ToldLine struct {
	Say           string              `json:"say,omitempty"`
	Done          int                 `json:"done,omitempty"`
	Total         int                 `json:"total,omitempty"`
	Consultations []view.Consultation `json:"consultations,omitempty"`
}

// PlayEscalationAlone plays it in this process, which does nothing else, prints ToldLines as JSON, and ends the
// process, with 0 if all nations held the same.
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
