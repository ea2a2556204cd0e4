package sim

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net"
	"net/http"
	"runtime"
	"slices"
	"sync"
	"testing"
	"time"

	"truceline/internal/sleep"
	"truceline/node"
	"truceline/sensorio"
	"truceline/testnet/adversary"
	"truceline/testnet/sim/internal/access"
	"truceline/testnet/sim/internal/people"
	"truceline/testnet/sim/internal/plot"
	"truceline/testnet/sim/internal/promise"
	"truceline/treaty"
)

type (
	// Program runs one command in this process, and returns its exit code. Several may run at once.
	Program = access.Program
	// Promise is the result of a rehearsal for one promise of docs/governments/trust.md.
	Promise = promise.Outcome
)

// NewRehearsal generates a random run of a whole ceasefire with one change of accord. The run must be played alone in
// its process, because it redirects http.DefaultTransport to the simulated listeners.
func NewRehearsal(seed uint64, sizes []int) *Run { return newRehearsal(seed, sizes, 1) }

// NewDecade is like NewRehearsal, with three changes of accord.
func NewDecade(seed uint64, sizes []int) *Run { return newRehearsal(seed, sizes, 3) }

func newRehearsal(seed uint64, sizes []int, drafts int) *Run {
	rng := rand.New(rand.NewPCG(seed, 42))
	r := &Run{Seed: seed, Nations: sizes[rng.IntN(len(sizes))], rng: rng}
	r.plot = plot.Draw(seed, plot.Options{
		Nations: r.Nations, Drafts: drafts, DrawCast: drawCast, Laggards: adversary.Laggards,
		Rules: []uint32{2, 3, treaty.NewestRules, treaty.NewestRules},
	})
	return r
}

// rehearsal plays one simulated ceasefire, as package plot has generated it. It starts the nodes and the simulated
// people, and causes the faults. Its checker judges the result.
type rehearsal struct {
	*succession
	tools   *access.Tools
	people  *people.People
	checker *promise.Checker
	stores  map[treaty.Nation]*node.Access // each machine's officers and audit log

	// ctx ends when the simulated officers and readers are to stop.
	ctx     context.Context
	working sync.WaitGroup

	mu         sync.Mutex
	clockError map[treaty.Nation]time.Duration // each nation's clock offset; applies from its node's next start
}

func (r *Run) rehearse(t *testing.T) {
	h := r.newRehearsalFor(t)
	defer func() { r.promises = h.checker.Outcomes() }()
	runtime.MemProfileRate = heapSampleBytes
	idle := usage()
	ctx, stop := context.WithCancel(t.Context())
	h.ctx = ctx
	defer h.working.Wait()
	defer stop()

	h.begin()
	h.sleepUntil(r.plot.QuietUntil)
	h.checker.ExpectCalm(ctx)
	// Read a site once before measuring memory, because the first request loads maps and templates that stay in memory.
	h.checker.Read(ctx, r.plot.Honest(r.plot.Accords[0])[0])
	first := h.usageSince(idle)
	h.startPeople()
	h.playEpisodes()
	h.sleepUntil(r.plot.End)
	stop()
	h.working.Wait()

	h.say("the people stop, and the audit begins")
	h.inForce.Settle(5 * time.Minute)
	if h.inForce.Net.IsPublicLog() {
		h.sleepUntil(h.now().Add(treaty.PublishEvery + 10*time.Second))
	}
	h.people.Conclude(t.Context())
	h.sleepUntil(h.now().Add(10 * time.Second)) // time for the last answers to become FINAL
	h.checker.Audit(t.Context())
	last := h.usageSince(idle)
	h.say("a machine holds %s; at first it held %s", last, first)
	h.checker.ExpectBounded(first, last)
	site := h.tools.Sites[r.plot.Honest(r.plot.InForce(h.now()))[0]]
	if err := errors.Join(h.checkOfficers(t.Context(), site), h.checkBackup(t.Context(), site)); err != nil {
		t.Errorf("VIOLATION: the officers or the backup of %s: %v", site.Nation, err)
	}

	r.figures.Verdicts += len(h.inForce.Verdicts(h.inForce.honest()[0]))
	h.inForce.unload = h.stopComputers
	h.inspect(h.inForce)
	r.figures.Virtual, r.figures.Acknowledged = h.now().Sub(r.plot.Start), h.checker.Receipts()
	for _, p := range h.checker.Outcomes() {
		if p.Broken() {
			t.Errorf("VIOLATION: %s: %+v", p.Promise, p.Violations)
		}
	}
}

func (r *Run) newRehearsalFor(t *testing.T) *rehearsal {
	if err := r.plot.Stage(); err != nil {
		t.Fatal(err)
	}
	h := &rehearsal{succession: r.newSuccession(t), clockError: map[treaty.Nation]time.Duration{}}
	h.tools = &access.Tools{
		Truceline: r.Truceline, Verifier: r.Verifier, Net: access.NewNetwork(), Sites: map[treaty.Nation]*access.Site{},
	}
	h.stores = map[treaty.Nation]*node.Access{}
	http.DefaultTransport = h.tools.Net.Transport()
	var err error
	for i, k := range r.plot.Nations {
		host := fmt.Sprintf("127.255.0.%d", i+1)
		site := &access.Site{Nation: k, Public: host + ":8701", Operator: host + ":8702", Dir: t.TempDir()}
		if site.Token, err = node.MakeOperatorToken(site.Dir); err != nil {
			t.Fatal(err)
		}
		if h.stores[k], err = appoint(site); err != nil {
			t.Fatal(err)
		}
		h.tools.Sites[k] = site
	}
	h.checker = promise.New(r.plot, h.tools)
	h.people, err = people.New(people.Config{Plot: r.plot, Tools: h.tools, Checker: h.checker, Dir: t.TempDir(), Say: h.say})
	if err != nil {
		t.Fatal(err)
	}
	return h
}

// begin starts the first accord's network and the sensors.
func (h *rehearsal) begin() {
	p := h.plot
	time.Sleep(p.Start.Sub(h.now()))
	first := p.Accords[0]
	h.say("%d nations begin under rules %d, and publish %s; the horizon is %s", len(first.Nations), first.Rules,
		p.Publish, p.Horizon)
	for _, s := range first.Net.Accord.Stretches {
		h.say("%v watch stretch %s", *s.Watchers, s.ID)
	}
	for _, k := range first.Nations {
		if p.IsHostile(k) {
			h.say("%s is hostile: %s; its sensors lie: %t", k, p.Hostile[k], slices.Contains(p.Liars, k))
		}
		if bits := p.ThinLinks[k]; bits != 0 {
			h.say("%s has a link of %d Mbit/s", k, bits/1_000_000)
		}
		if k == p.Reviewer {
			h.say("the duty officer of %s reviews every assessment", k)
		}
	}
	h.inForce = h.open(first)
	for k, reports := range p.Reports {
		if w, c := h.inForce.World, h.computers[k]; len(reports) > 0 {
			h.working.Go(func() { w.report(k, reports, c.post) })
		}
	}
}

func (h *rehearsal) startPeople() {
	h.working.Go(func() { h.people.Run(h.ctx) })
	h.working.Go(func() { h.checker.WatchFinality(h.ctx) })
	for _, act := range h.plot.Acts {
		h.working.Go(func() {
			if sleep.For(h.ctx, act.At.Sub(h.now())) {
				h.say("%s", act)
			}
		})
	}
}

// open starts the network of an accord.
func (h *rehearsal) open(a *plot.Accord) *accord {
	o := Options{Fixture: a.Fixture, Hostile: map[int]func(*World, int) node.Tamper{}, Bandwidth: map[int]int{}}
	// This size makes the simulation fastest. With a smaller memtable, compactions dominate the run time. With a larger
	// one, the simulated disk's syncs dominate it.
	o.MemTable = 256 << 10
	for i, k := range a.Nations {
		if h.plot.IsHostile(k) {
			o.Hostile[i] = func(w *World, i int) node.Tamper { return w.newTamper(i, h.plot.CastUnder(a, k)) }
		}
		o.Bandwidth[i] = h.plot.ThinLinks[k]
	}
	if h.plot.Prunes() {
		// Keep few Raft entries, so that a node with an empty disk needs a snapshot and cannot recover from the Raft
		// log alone.
		o.KeepEntries = 10
	}
	o.LargeNetwork = true
	o.Config = func(_ int, cfg *node.Config) { h.configure(cfg) }
	return h.connect(o)
}

// configure gives a node the settings that truceline node init writes, and the simulated listeners.
func (h *rehearsal) configure(cfg *node.Config) {
	k := cfg.Nation
	site := h.tools.Sites[k]
	cfg.Observe, cfg.Operator, cfg.OperatorToken, cfg.HideSensors = site.Public, site.Operator, site.Token, true
	cfg.Review, cfg.Access = k == h.plot.Reviewer, h.stores[k]
	if len(h.plot.Reports[k]) == 0 {
		cfg.Silence = map[string]time.Duration{sensorio.PushID: 0}
	}
	disk := cfg.FS.(recyclingFS).d
	cfg.OpenListener = func(_, address string) (net.Listener,
		error,
	) {
		return h.tools.Net.Listen(address, disk.hasPower)
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	var err error
	if cfg.Clock, err = sensorio.NewClock(time.Now(), h.now().Add(h.clockError[k]), 1); err != nil {
		h.t.Error(err)
	}
}

// playEpisodes injects the rehearsal's faults and performs its changes of accord, in chronological order.
func (h *rehearsal) playEpisodes() {
	faults := h.plot.Faults
	faultsBefore := func(t treaty.Time) {
		for ; len(faults) > 0 && faults[0].From < t; faults = faults[1:] {
			h.injectFault(faults[0])
		}
	}
	for _, a := range h.plot.Accords[1:] {
		faultsBefore(a.Drafted)
		next := h.draft(a)
		faultsBefore(a.Judged)
		h.changeOver(a, next)
	}
	faultsBefore(h.plot.End)
}

// draft has the members join a successor accord's network, and sign their support for that accord.
func (h *rehearsal) draft(a *plot.Accord) *accord {
	h.sleepUntil(a.Drafted)
	h.say("accord %d is drafted for %s, with rules %d, the line at %+g km, and %v",
		a.Net.Accord.Epoch, plot.Clock(a.From), a.Rules, a.NorthKm, a.Nations)
	began := h.now()
	next := h.open(a)
	h.checker.Fault(plot.Fault{Kind: plot.Restart, Nations: a.Nations, From: began, Until: h.now()})
	supporters := h.plot.Honest(a.Before)[:h.inForce.Net.Q]
	if a.Fails {
		supporters = supporters[1:]
	}
	if !h.people.Support(h.ctx, a, supporters) {
		h.t.Fatalf("VIOLATION: %v cannot support accord %d", supporters, a.Net.Accord.Epoch)
	}
	h.say("%d nations support it, and %d are needed", len(supporters), h.inForce.Net.Q)
	return next
}

// changeOver completes a change of accord. Normally it ends the network of the replaced accord. If the drafted
// successor has failed to get a quorum, it ends the successor's network instead. Either way, all nations' processes
// restart.
func (h *rehearsal) changeOver(a *plot.Accord, next *accord) {
	h.sleepUntil(a.Judged)
	old := h.inForce
	if a.Fails {
		h.mustStay(old, next)
		h.leave(next)
		h.say("the draft has failed, and its network is removed")
	} else {
		h.mustHaveChangedOver(old, next)
		h.figures.Verdicts += len(old.Verdicts(old.honest()[0]))
		old.unload = h.stopComputers
		h.inspect(old)
		for _, k := range a.Before.Nations {
			h.computers[k].retire(old.World)
		}
		for _, k := range a.Nations {
			h.start(k)
		}
		h.inForce = next
		h.say("accord %d has ended, and the nodes serve its ledger as an archive", old.Net.Accord.Epoch)
	}
	h.checker.Fault(plot.Fault{Kind: plot.Restart, Nations: a.Nations, From: a.Judged, Until: h.now()})
}

func (h *rehearsal) stopComputers() {
	var all sync.WaitGroup
	for _, c := range h.computers {
		all.Go(c.stop)
	}
	all.Wait()
}
