package sim

import (
	"fmt"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"truceline/consensus/raftnet"
	"truceline/node"
	"truceline/testnet/feed"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// decade is accords that follow one another, each played for some minutes around its changes: nations join and leave,
// keys are stolen, the line moves, drafts fail, notices run on, programs are upgraded, and guns fire around every
// change.
type decade struct {
	*Run
	t         *testing.T
	land      *feed.Scenario
	began     time.Time
	inForce   *accord
	observed  *treaty.Network // the accord up to which an observer has got, who knows the first one's fingerprint alone
	computers map[treaty.Nation]*computer
	acts      []act
	notices   []notice
	nights    int  // how many scenarios of gunfire were played, one for each change
	upgraded  bool // all nations have upgraded once: drafts name the newest rules
}

// accord is one of a decade's, with its network.
type accord struct {
	*World
	fix          *treatytest.Fixture
	north        float64 // by how many km its line lies north of the first accord's
	before, next *accord // nil: there is none
}

// changes is how often a decade's accord changes, or a change fails.
const changes = 3

// Of the time that a change is played for: from the draft to the change, and from then until all acts are judged.
const (
	draftFor = 170 * time.Second
	judgeFor = 210 * time.Second
)

// playDecade lets accords follow one another.
func (r *Run) playDecade(t *testing.T) {
	// The first accord is then peaceful, because among four nations backup mode needs all three others.
	r.agesQuickly, r.peaceful = r.usesArchives(), r.usesArchives()
	d := r.foundDecade(t)
	if r.agesQuickly {
		d.age()
		r.peaceful = false
	}
	for range changes {
		d.change()
	}
	d.judged(d.inForce)
	d.end(d.inForce)
	d.did.Virtual = time.Since(d.began)
}

// foundDecade starts the first accord's network.
func (r *Run) foundDecade(t *testing.T) *decade {
	land, err := feed.Builtin("escalation") // where breaches come to the governments
	if err != nil {
		t.Fatal(err)
	}
	if r.story == nil {
		r.story = t.Output()
	}
	d := &decade{Run: r, t: t, land: land, began: time.Now(), computers: map[treaty.Nation]*computer{}}
	first := treatytest.NewWith(r.Nations, func(a *treaty.Accord) {
		treatytest.Consulting(a) // the governments have keys
		*a = *d.terms(a.Members, treatytest.Founded, 0)
		a.Policy.Rules = d.rng.Uint32N(treaty.DefaultRules) // older rules, so that an upgrade can follow
		if r.agesQuickly {
			a.Policy.HorizonNs = int64(shortHorizon)
		}
		if r.firstRules != nil {
			a.Policy.Rules = *r.firstRules
		}
		if a.Policy.AllowsInquiries() {
			allowInquiries(a)
		}
		if r.publishesFindings() && r.Seed%2 == 0 {
			publishFindings(a)
		}
	})
	d.say("the first accord has rules %d", first.Net.Accord.Policy.Rules)
	d.observed = first.Net
	d.inForce = d.open(first, 0)
	d.inForce.Ready()
	return d
}

// say tells the story.
func (d *decade) say(format string, args ...any) {
	_, _ = fmt.Fprintf(d.story, "%s%s  %s\n", storyMark, clock(d.now()), fmt.Sprintf(format, args...))
}

func clock(t treaty.Time) string { return t.Std().Format("15:04:05") }

func (d *decade) now() treaty.Time { return treaty.TimeOf(time.Now()) }

// terms are those of an accord whose line lies so far north of the first one's.
func (d *decade) terms(members []treaty.Member, founded treaty.Time, north float64) *treaty.Accord {
	land := *d.land
	land.Terms.LineKm = slices.Clone(land.Terms.LineKm)
	for i := range land.Terms.LineKm {
		land.Terms.LineKm[i][1] += north
	}
	a, err := land.Accord(members, founded)
	if err != nil {
		d.t.Fatal(err)
	}
	announced(a)
	a.Answers = &treaty.Answers{FirstNs: int64(10 * time.Minute), FullNs: int64(time.Hour)}
	return a
}

// open starts the network of an accord, with up to f nations that are hostile under it: their keys are stolen, or
// somebody there has changed the program.
func (d *decade) open(fix *treatytest.Fixture, north float64) *accord {
	a, nations := &accord{fix: fix, north: north}, fix.Net.Nations()
	hostile := map[int]func(*World, int) node.Tamper{}
	for _, i := range d.rng.Perm(len(nations))[:d.rng.IntN(fix.Net.F+1)] {
		if d.peaceful {
			break
		}
		text := drawCast(d.rng, nations)
		hostile[i] = func(w *World, i int) node.Tamper { return w.play(i, text) }
		d.say("%s is hostile under accord %d: %s", nations[i], fix.Net.Accord.Epoch, text)
	}
	a.World = New(d.t, Options{
		Seed: d.Seed, Fixture: fix, Hostile: hostile, Archive: true, Timing: raftnet.DefaultTiming(),
		Config: func(_ int, cfg *node.Config) {
			cfg.Founding = fix.Founding()
			if d.agesQuickly {
				cfg.KeepEntries = 10 // or the Raft log alone would restore an empty disk
			}
		},
	})
	a.unload = func() {
		for _, k := range nations {
			d.computers[k].remove(a.World)
		}
	}
	for _, k := range nations {
		if d.computers[k] == nil {
			d.computers[k] = newComputer(d.t, k, d.say)
		}
		d.computers[k].join(a.World)
	}
	d.awaitComputers()
	return a
}

// awaitComputers returns once every computer with power runs the nodes of all its accords. Computers reopen their nodes
// on their own, but not before the caller next sleeps, so the caller may use the nodes until then.
func (d *decade) awaitComputers() {
	deadline := time.Now().Add(time.Minute)
	for {
		synctest.Wait()
		var late []treaty.Nation
		for k, c := range d.computers {
			if c.opening() {
				late = append(late, k)
			}
		}
		if len(late) == 0 {
			return
		}
		if time.Now().After(deadline) {
			d.t.Fatalf("VIOLATION: after a minute not all nodes of %v run", late)
		}
		time.Sleep(100 * time.Millisecond)
	}
}

// change drafts an accord that follows the one in force, has nations support it, and lets guns fire around its time.
func (d *decade) change() {
	old, at := d.inForce, d.now().Add(draftFor)
	d.did.Faults++
	fix, north := d.draft(old, at)
	next := d.open(fix, north)
	next.before = old
	old.Settle(time.Minute)
	next.Ready()
	follows := d.decide(old, next)
	in := old // the accord under which an exercise is announced
	if follows {
		old.next = next
		in = []*accord{old, next}[d.rng.IntN(2)]
	}
	d.announce(in)
	absent := d.mayFail(nil, old, next)
	liar := d.mayFail([]treaty.Nation{absent}, old, next)
	d.fire(at, absent, liar, old, next)
	if d.rng.IntN(2) == 0 {
		d.upgrade(old, at.Add(-70*time.Second))
	}
	d.pass(at.Add(-15 * time.Second))
	if absent != "" {
		d.computers[absent].cut()
		d.say("%s has no power", absent)
	}
	d.pass(at.Add(time.Minute))
	if absent != "" {
		for _, a := range []*accord{old, next} {
			d.mustTell(a, absent)
		}
		d.computers[absent].start()
		d.say("%s has power again", absent)
	}
	d.pass(at.Add(judgeFor))
	if !follows {
		d.mustStay(old, next)
		d.leave(next)
		return
	}
	d.mustHaveChangedOver(old, next)
	d.mustBeCalm(next)
	d.mustGoOn(old, next)
	d.judged(old)
	d.observe(old, next)
	d.end(old)
	d.inForce = next
}

// upgradeEvery is the time between two nations that upgrade.
const upgradeEvery = 8 * time.Second

// upgrade has an accord's nations restart their nodes one by one from a time on, as an upgrade of the package does. The
// program stays the same: older ones run as real processes in the tests of package testnet.
func (d *decade) upgrade(a *accord, at treaty.Time) {
	nations := a.Net.Nations()
	for _, i := range d.rng.Perm(len(nations)) {
		d.pass(at)
		d.computers[nations[i]].restart()
		d.say("%s upgrades", nations[i])
		at = at.Add(upgradeEvery)
	}
	d.upgraded = true
}

// pass sleeps until the given time, and then until no computer is reopening its nodes.
func (d *decade) pass(until treaty.Time) {
	time.Sleep(until.Sub(d.now()))
	d.awaitComputers()
}

// observe leads the observer on, from what the old ledger says: every verdict of the next accord is proven by its
// policy.
func (d *decade) observe(old, next *accord) {
	l := treaty.Link{Founding: next.fix.Founding()}
	for path, to := range map[string]*[]byte{"/v1/successor/entry": &l.Entry, "/v1/successor/proof": &l.Proof} {
		*to = old.awaitPublic(old.honest()[0], path)
	}
	net, confirmed, err := d.observed.Follow(&l)
	if err != nil || !confirmed || net.Digest != next.Net.Digest {
		d.t.Fatalf("VIOLATION: an observer does not get from accord %d to the next: %v, confirmed: %v",
			old.Net.Accord.Epoch, err, confirmed)
	}
	d.observed = net
}

// end ends an accord's network, with all that must hold in the end.
func (d *decade) end(a *accord) {
	if d.agesQuickly {
		s := a.seats[a.honest()[0]]
		d.say("%s has archived %d entries of accord %d", s.nation, s.up().Status().Archive.Archived, a.Net.Accord.Epoch)
	}
	a.End()
	a.fsckAll()
	d.leave(a)
	d.did.Entries += a.reach
	d.did.Acknowledged += len(a.acked)
	d.did.Convicted += len(a.convicted)
}

// leave has all nations leave a network.
func (d *decade) leave(a *accord) {
	if !a.closed {
		a.Close()
	}
	d.awaitComputers()
}
