package sim

import (
	"encoding/json"
	"fmt"
	"net/http"
	"testing"
	"time"

	"truceline/node"
	"truceline/node/alert"
	"truceline/node/status"
	"truceline/publish/view"
	"truceline/testnet/scenario"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// decade is a fixture for tests of one step in a change of accord.
type decade struct {
	*succession
	*decadeOptions
	land *scenario.Scenario
}

// decadeOptions holds the choices from which a decade is founded.
type decadeOptions struct {
	run        *Run
	peaceful   bool    // no nation is hostile
	firstRules *uint32 // the first accord's rules; nil means random
}

// NewDecade draws the number of nations.
func NewDecade(seed uint64, sizes []int) *decadeOptions {
	return &decadeOptions{run: Rehearsal{Decade: true}.Draw(seed, sizes)}
}

// publishesFindings reports whether the accords may have a public log.
func (o *decadeOptions) publishesFindings() bool { return o.run.Seed%3 == 1 && o.firstRules == nil }

// foundDecade starts the first accord's network.
func (o *decadeOptions) foundDecade(t *testing.T) *decade {
	land, err := scenario.Builtin("escalation") // this scenario's accord has consultations
	if err != nil {
		t.Fatal(err)
	}
	d := &decade{o.run.newSuccession(t), o, land}
	first := treatytest.NewWith(d.Nations, func(a *treaty.Accord) {
		treatytest.Consulting(a) // gives the governments keys
		*a = *d.terms(a.Members)
		a.Policy.Rules = d.rng.Uint32N(treaty.DefaultRules)
		if o.firstRules != nil {
			a.Policy.Rules = *o.firstRules
		}
		if a.Policy.AllowsInquiries() {
			allowInquiries(a)
		}
		if o.publishesFindings() && d.Seed%2 == 0 {
			publishFindings(a)
		}
	})
	d.inForce = d.open(first)
	d.inForce.Ready()
	return d
}

// open starts the network of an accord, with up to f nations that are hostile under it.
func (d *decade) open(fix *treatytest.Fixture) *accord {
	nations := fix.Net.Nations()
	hostile := map[int]func(*World, int) node.Tamper{}
	for _, i := range d.rng.Perm(len(nations))[:d.rng.IntN(fix.Net.F+1)] {
		if d.peaceful {
			break
		}
		text := drawCast(d.rng, nations)
		hostile[i] = func(w *World, i int) node.Tamper { return w.newTamper(i, text) }
		d.say("%s is hostile under accord %d: %s", nations[i], fix.Net.Accord.Epoch, text)
	}
	return d.connect(Options{Fixture: fix, Hostile: hostile})
}

// end runs the final checks on an accord's network, and removes it from the computers.
func (d *decade) end(a *accord) {
	d.inspect(a)
	d.leave(a)
}

// terms returns the text of a first accord.
func (d *decade) terms(members []treaty.Member) *treaty.Accord {
	a, err := d.land.Accord(members, treatytest.Founded)
	if err != nil {
		d.t.Fatal(err)
	}
	exceptExercises(a)
	a.Answers = &treaty.Answers{FirstNs: int64(10 * time.Minute), FullNs: int64(time.Hour)}
	return a
}

// text returns a successor of old that comes into force at the given time, with keys for its members.
func (d *decade) text(old *accord, at treaty.Time, nations []treaty.Nation) *treatytest.Fixture {
	fix := treatytest.NextOf(old.fix, at, nations, func(a *treaty.Accord) {
		if d.publishesFindings() {
			publishFindings(a)
		}
	})
	if err := fix.Net.Accord.CheckFollows(old.Net.Accord); err != nil {
		d.t.Fatal(err)
	}
	return fix
}

// support posts a founding document to a nation's node, as a duty officer does to support a successor. It retries until
// the node accepts, because the node may not yet have processed the officer's previous statement.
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

// wideNotice returns a notice for all classes and the whole line, in the form that the accord's rules require.
func (w *World) wideNotice(kind treaty.ExceptionKind, party treaty.Party, from, until treaty.Time) *treaty.Notice {
	n := &treaty.Notice{Kind: kind, Party: party, From: from, Until: until}
	a := w.Net.Accord
	if a.Policy.NarrowsNotices() {
		n.Classes = kind.Excusable()
	}
	if a.Policy.RequiresNoticeArea() {
		n.Area = treaty.Circle{Centre: a.Lines[0].Vertices[0], RadiusM: 50_000}
	}
	return n
}

// exceptExercises adds an exception to every top-level clause for exercises that are announced ten seconds ahead.
func exceptExercises(a *treaty.Accord) {
	for i := range a.Clauses {
		if a.Clauses[i].ID.Parent() == "" {
			e := treaty.Exception{Kind: treaty.ExceptExercise, AheadNs: int64(10 * time.Second)}
			a.Clauses[i].Exceptions = []treaty.Exception{e}
		}
	}
}

// conditions returns the alarm conditions in a nation's status under this accord.
func (a *accord) conditions(i int) []alert.Condition {
	n := a.seats[i].up()
	if n == nil {
		return nil
	}
	s := n.Status()
	return status.Conditions(&s, s.Now)
}

func (a *accord) consultations() []view.Consultation {
	var list view.ConsultationList
	if code, b := a.get(a.honest()[0], "/v1/consultations"); code != http.StatusOK || json.Unmarshal(b, &list) != nil {
		a.t.Fatalf("consultations: %d %s", code, b)
	}
	return list.Consultations
}
