package tally_test

import (
	"slices"
	"testing"
	"time"

	"truceline/consensus/tally"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// Would catch an answer that counts although its own record moves ledger time past the deadline.
func TestAnswerWithTheDeadlineIsLate(t *testing.T) {
	f := treatytest.NewWith(4, func(a *treaty.Accord) {
		treatytest.ConsultingNewest(a)
		a.Answers.FirstNs, a.Answers.FullNs = int64(5*time.Second), int64(10*time.Second)
	})
	state, seq := tally.New(f.Net), map[treaty.Nation]uint64{}
	var events []treaty.ConsultationEvent
	var last *treaty.Consultation
	say := func(k treaty.Nation, at time.Duration, body treaty.Body) {
		t.Helper()
		seq[k]++
		r, err := f.Signers[k].SignRecord(seq[k], start.Add(at), body)
		if err != nil {
			t.Fatal(err)
		}
		res := state.Apply(r)
		if !res.Taken || res.Rejected != "" {
			t.Fatalf("%+v", res)
		}
		for _, e := range res.Derived {
			if !treaty.IsConsultation(e) {
				continue
			}
			if last, err = f.Net.ParseConsultation(e); err != nil {
				t.Fatal(err)
			}
			events = append(events, last.Event)
		}
	}
	var opened treaty.Hash
	affirm := func(k treaty.Nation, at time.Duration) {
		t.Helper()
		raw, err := treaty.SignAnswer(f.Net, k, f.Keys[k].Government, &treaty.Answer{
			Consultation: opened, Number: 1, Stance: treaty.StanceAffirm, Mandate: treaty.MandateNotNeeded, Time: start,
		})
		if err != nil {
			t.Fatal(err)
		}
		say(k, at, &treaty.Delivery{Answer: raw})
	}
	for _, k := range f.Net.Nations() {
		say(k, 0, &treaty.Remark{Text: "Here."})
	}
	say("AUT", 0, &treaty.Request{Party: "B", Text: "Why."})
	say("BEL", 0, &treaty.Request{Party: "B", Text: "Why."})
	opened, _ = state.Consultation("B")
	affirm("AUT", time.Second)
	affirm("BEL", 30*time.Second)
	say("AUT", 30*time.Second, &treaty.Remark{Text: "Here."})
	affirm("CZE", 30*time.Second) // the third nation to sign this time, which makes it ledger time
	want := []treaty.ConsultationEvent{
		treaty.EventAsked, treaty.EventAnswer, treaty.EventAnswer, treaty.EventFirst, treaty.EventFull,
		treaty.EventAnswer,
	}
	if !slices.Equal(events, want) || last.State != treaty.ConsultationLapsed {
		t.Errorf("%v, %s; want %v, LAPSED: %s", events, last.State, want, last.Summary)
	}
}
