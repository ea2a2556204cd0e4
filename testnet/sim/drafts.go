package sim

import (
	"fmt"
	"net/http"
	"slices"
	"time"

	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// mostMembers keeps a decade's networks small: its length is what it is about.
const mostMembers = 6

// draft is an accord that follows another one at a time, and where its line lies: a nation may join or leave, and the
// line may move. All keys are new.
func (d *decade) draft(old *accord, at treaty.Time) (fix *treatytest.Fixture, north float64) {
	nations := slices.Clone(old.Net.Nations())
	d.say("accord %d is drafted, to follow at %s", old.Net.Accord.Epoch+1, clock(at))
	if d.rng.IntN(3) == 0 && len(nations) > 4 {
		i := d.rng.IntN(len(nations))
		d.say("  %s is to leave", nations[i])
		nations = slices.Delete(nations, i, i+1)
	}
	if d.rng.IntN(3) == 0 && len(nations) < mostMembers {
		for _, k := range treatytest.Names {
			if !slices.Contains(old.Net.Nations(), k) {
				d.say("  %s is to join", k)
				nations = append(nations, k)
				break
			}
		}
		slices.Sort(nations)
	}
	if north = []float64{-2, 0, 2, old.north, old.north, old.north}[d.rng.IntN(6)]; north != old.north {
		d.say("  the line is to lie %g km north of the first one", north)
	}
	fix = d.text(old, at, nations, north, "")
	if rules := fix.Net.Accord.Policy.Rules; rules != old.Net.Accord.Policy.Rules {
		d.say("  it is to have rules %d", rules)
	}
	return fix, north
}

// text is the text of an accord that follows another one, with keys for its members.
func (d *decade) text(
	old *accord, at treaty.Time, nations []treaty.Nation, north float64, name string,
) *treatytest.Fixture {
	fix := treatytest.NextOf(old.fix, at, nations, func(a *treaty.Accord) {
		if north != old.north {
			moved := d.terms(a.Members, at, north)
			a.Lines, a.Zones = moved.Lines, moved.Zones
		}
		if d.upgraded {
			a.Policy.Rules = max(a.Policy.Rules, treaty.DefaultRules)
		}
		if d.publishesFindings() {
			publishFindings(a)
		}
		a.Name += name
	})
	if err := fix.Net.Accord.CheckFollows(old.Net.Accord); err != nil {
		d.t.Fatal(err)
	}
	return fix
}

// decide has nations support the draft, and says whether it follows. Before that some may support another one.
func (d *decade) decide(old, next *accord) bool {
	voices := old.honest()
	d.rng.Shuffle(len(voices), func(i, k int) { voices[i], voices[k] = voices[k], voices[i] })
	epoch, few := next.Net.Accord.Epoch, voices[:old.Net.Q-1]
	if d.rng.IntN(3) == 0 {
		other := d.text(old, next.Net.Accord.Founded, old.Net.Nations(), old.north, ", another draft")
		withdrawn := d.rng.IntN(2) == 0
		d.say("%d nations support another draft first; it is withdrawn: %v", len(few), withdrawn)
		for _, i := range few {
			d.support(old, i, other.Founding())
			if withdrawn {
				d.support(old, i, nil)
			}
		}
	}
	if d.rng.IntN(4) == 0 {
		d.say("only %d nations support accord %d: it fails", len(few), epoch)
		for _, i := range few {
			d.support(old, i, next.fix.Founding())
		}
		return false
	}
	d.say("%d nations support accord %d: it follows", old.Net.Q, epoch)
	for _, i := range voices[:old.Net.Q] {
		d.support(old, i, next.fix.Founding())
	}
	return true
}

// support posts a founding document, or nothing, as a duty officer does; again if his node does not know yet what he
// posted last.
func (d *decade) support(a *accord, i int, founding []byte) {
	s, tries := a.seats[i], 0
	a.Wait(fmt.Sprintf("supported by %s", s.nation), time.Minute, func() bool {
		code, b := a.operate(s, s.up(), "/v1/supports", "application/octet-stream", founding)
		if tries++; tries == 100 {
			d.t.Logf("%d %s", code, b)
		}
		return code == http.StatusOK
	})
}

// mustStay catches a nation that goes over to an accord that was not decided on.
func (d *decade) mustStay(old, next *accord) {
	for _, k := range old.Net.Nations() {
		if d.computers[k].activeWorld() != old.World {
			d.t.Errorf("VIOLATION: %s has gone over to accord %d, which did not follow", k, next.Net.Accord.Epoch)
		}
	}
}

// mustHaveChangedOver catches an honest member of both accords whose sensors still report to the old one.
func (d *decade) mustHaveChangedOver(old, next *accord) {
	for _, i := range next.honest() {
		k := next.seats[i].nation
		j := old.Net.Index(k)
		if j >= 0 && old.seats[j].tamper == nil && d.computers[k].activeWorld() != next.World {
			d.t.Errorf("VIOLATION: %s has not changed over to accord %d", k, next.Net.Accord.Epoch)
		}
	}
}

// mayFail draws a nation that may fail too while one accord follows the other, as no more than f then do in either; "":
// there is none.
func (d *decade) mayFail(failing []treaty.Nation, accords ...*accord) treaty.Nation {
	k := accords[0].Net.Nations()[d.rng.IntN(accords[0].Net.N)]
	if d.rng.IntN(2) == 0 || slices.Contains(failing, k) {
		return ""
	}
	for _, a := range accords {
		failed := 0
		for _, s := range a.seats {
			if s.tamper != nil || slices.Contains(failing, s.nation) || s.nation == k {
				failed++
			}
		}
		if failed > a.Net.F {
			return ""
		}
	}
	return k
}

// wideNotice returns a notice for all classes and the whole line, in the form that the accord's rules require.
func (w *World) wideNotice(kind treaty.ExceptionKind, party treaty.Party, from, until treaty.Time) *treaty.Notice {
	n := &treaty.Notice{Kind: kind, Party: party, From: from, Until: until}
	if a := w.Net.Accord; a.Policy.NarrowsNotices() {
		n.Classes, n.Area = kind.Excusable(), treaty.Circle{Centre: a.Lines[0].Vertices[0], RadiusM: 50_000}
	}
	return n
}

// announce has nations announce an exercise that may outlast accords: f+1 of them, or f, so that it does not count.
func (d *decade) announce(a *accord) {
	party, until := treaty.Party("A"), d.now().Add(draftFor+time.Duration(d.rng.Int64N(int64(15*time.Minute))))
	if d.rng.IntN(2) == 0 {
		party = "B"
	}
	by := a.honest()[:a.Net.F+d.rng.IntN(2)]
	b := a.wideNotice(treaty.ExceptExercise, party, d.now(), until)
	for _, i := range by {
		s := a.seats[i]
		r, err := s.up().FileNotice(d.t.Context(), b)
		if err != nil {
			d.t.Errorf("%s announces an exercise: %v", s.nation, err)
			continue
		}
		a.acknowledge(s, s.up(), r.ID)
	}
	if len(by) <= a.Net.F {
		d.say("%d nations announce an exercise of %s under accord %d: too few", len(by), party, a.Net.Accord.Epoch)
		return
	}
	d.say("%d nations announce an exercise of %s until %s under accord %d",
		len(by), party, clock(until), a.Net.Accord.Epoch)
	from := d.now().Add(20 * time.Second) // it is FINAL after seconds, and due ten seconds before an act
	d.notices = append(d.notices, notice{a.Net.Accord.Epoch, party, from, until})
}
