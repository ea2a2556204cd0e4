package sim

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net"
	"net/http"
	"runtime"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"truceline/consensus/tally"
	"truceline/internal/sleep"
	"truceline/node"
	officers "truceline/node/access"
	"truceline/node/alert"
	"truceline/node/operator"
	"truceline/sensorio"
	"truceline/testnet/adversary"
	"truceline/testnet/sim/internal/access"
	"truceline/testnet/sim/internal/model"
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
	// Weapon counts one weapon's true rounds in the full tier of a rehearsal, and those whose party was named.
	Weapon = promise.Weapon
)

// Rehearsal selects a kind of rehearsal. The zero value is the full tier, with one change of accord.
type Rehearsal struct {
	// Protocol selects the protocol tier: short plots with a model judge, over TCP alone.
	Protocol bool
	// Decade gives every run three changes of accord.
	Decade bool
}

// Draw generates a random run of a ceasefire. The run must be played alone in its process, because it redirects
// http.DefaultTransport to the simulated listeners, and may shrink the tally's limits.
func (k Rehearsal) Draw(seed uint64, sizes []int) *Run {
	rng := rand.New(rand.NewPCG(seed, 42))
	r := &Run{Seed: seed, Nations: sizes[rng.IntN(len(sizes))], rng: rng}
	o := plot.Options{
		Nations: r.Nations, Modelled: k.Protocol, DrawCast: drawCast,
		Leaders:   append([]string{"censor:NATION", "zombie", "idler", "mumbler", "favourer"}, adversary.Laggards...),
		Witnesses: []string{"silent", "withholder", "plagiarist", "copycat"},
		Rules:     []uint32{2, 3, 4, treaty.NewestRules},
	}
	switch {
	case k.Decade:
		o.Drafts = 3
	case !k.Protocol:
		o.Drafts = 1
	}
	r.plot = plot.Draw(seed, o)
	return r
}

// rehearsal plays one simulated ceasefire, as package plot has generated it. It starts the nodes and the simulated
// people, and causes the faults. Its checker judges the result.
type rehearsal struct {
	*succession
	tools    *access.Tools
	people   *people.People
	checker  *promise.Checker
	stores   map[treaty.Nation]*officers.Store // each machine's officers and audit log
	networks []*accord                         // the networks of all accords that have been opened
	brokers  map[treaty.Nation]broker
	agenda   *agenda
	clockSet map[treaty.Nation]time.Duration // the present offset of each nation's clock

	// ctx ends when the simulated officers and readers are to stop.
	ctx        context.Context
	working    sync.WaitGroup
	stopPeople func() // ends ctx, and waits for them
	peopleDone atomic.Bool

	mu      sync.Mutex
	active  []*plot.Fault                       // written only by the main goroutine
	waiting []plot.Fault                        // the faults that wait for their cues
	clocks  map[treaty.Nation][]*sensorio.Clock // the clocks of each nation's nodes, including stopped ones
}

// play executes the run, and must be called inside a synctest bubble.
func (r *Run) play(t *testing.T) {
	if r.plot.Glutton != nil {
		tally.ShrinkLimits()
	}
	h := r.newRehearsalFor(t)
	defer func() { r.promises, r.weapons = h.checker.Outcomes(), h.checker.Weapons() }()
	ctx, stop := context.WithCancel(t.Context())
	h.ctx, h.stopPeople = ctx, func() { stop(); h.working.Wait() }
	defer h.stopPeople()
	if r.plot.Brief != nil {
		h.playBrief(t.Context())
	} else {
		h.playCeasefire(t.Context())
	}
	r.figures.Verdicts += len(h.inForce.Verdicts(h.inForce.honest()[0]))
	h.inForce.unload = h.stopComputers
	h.inspect(h.inForce)
	h.checker.ExpectReceived()
	audited := h.checker.Figures()
	r.figures.Withdrawn, r.figures.Witnessed, r.figures.Included = audited.Withdrawn, audited.Witnessed, audited.Included
	r.figures.Virtual, r.figures.Acknowledged = h.now().Sub(r.plot.Start), h.checker.Receipts()
	for _, p := range h.checker.Outcomes() {
		if p.Broken() {
			t.Errorf("VIOLATION: %s: %+v", p.Promise, p.Violations)
		}
	}
}

// playBrief follows a brief plot until nothing more is due, and audits the ledger.
func (h *rehearsal) playBrief(ctx context.Context) {
	h.begin()
	stopSensors := h.startSensors()
	defer stopSensors()
	h.startPeople()
	h.follow()
	for h.now() < h.plot.End.Add(plot.MostOvertime) &&
		(!h.peopleDone.Load() || len(h.active) > 0 || h.checker.Awaits(ctx)) {
		h.agenda.runUntil(h.now().Add(2 * time.Second))
	}
	stopSensors()
	h.inForce.Settle(5 * time.Minute)
	h.sleepUntil(h.now().Add(2 * time.Second)) // the checker notes when the last records became FINAL
	h.stopPeople()
	h.say("the audit begins")
	h.checker.Audit(ctx)
	reader := h.inForce.seats[h.inForce.honest()[0]]
	h.inForce.checkRoutes(reader.i, h.tools.Sites[reader.nation].Token)
}

// playCeasefire follows the plot of a whole ceasefire, and audits it before and after a power cut.
func (h *rehearsal) playCeasefire(ctx context.Context) {
	runtime.MemProfileRate = heapSampleBytes
	idle := usage()
	h.begin()
	stopSensors := h.startSensors()
	defer stopSensors()
	h.sleepUntil(h.plot.QuietUntil)
	h.checker.ExpectCalm(ctx)
	// Read a site once before measuring memory, because the first request loads maps and templates that stay in memory.
	h.checker.Read(ctx, h.plot.Honest(h.plot.Accords[0])[0])
	first := h.usageSince(idle)
	h.startPeople()
	h.follow()
	h.stopPeople()

	h.say("the people stop, and the audit begins")
	h.checker.ExpectCalm(ctx)
	stopSensors()
	h.audit(ctx)
	if h.plot.Glutton != nil { // for a minute, the sites cache their answers to the audit's hundreds of verdicts
		h.sleepUntil(h.now().Add(time.Minute))
	}
	last := h.usageSince(idle)
	last.Running = lastingGoroutines() // the first measurement cannot wait, because the plot follows it
	h.say("a machine holds %s; at first it held %s", last, first)
	h.checker.ExpectBounded(first, last)
	h.blackOut(ctx)
	site := h.tools.Sites[h.plot.Honest(h.plot.InForce(h.now()))[0]]
	if err := errors.Join(h.checkOfficers(ctx, site), h.checkBackup(ctx, site)); err != nil {
		h.t.Errorf("VIOLATION: the officers or the backup of %s: %v", site.Nation, err)
	}
	if h.plot.IdleDay {
		h.idleForADay(ctx)
	}
}

// audit waits until all that the people did is FINAL and public, and has the checker examine it.
func (h *rehearsal) audit(ctx context.Context) {
	// Within a minute the nodes seal the sensors' last status, and publish what is FINAL.
	h.sleepUntil(h.now().Add(treaty.PublishEvery + 10*time.Second))
	h.inForce.Settle(5 * time.Minute)
	h.people.Conclude(ctx)
	h.inForce.Settle(5 * time.Minute)
	h.sleepUntil(h.now().Add(time.Second))
	if h.plot.Modelled {
		h.checker.Audit(ctx)
	} else {
		h.watchdog.excuse(func() { h.checker.Audit(ctx) }) // the checker repeats the judge's work
	}
}

func (r *Run) newRehearsalFor(t *testing.T) *rehearsal {
	if err := r.plot.Stage(); err != nil {
		t.Fatal(err)
	}
	h := &rehearsal{succession: r.newSuccession(t), agenda: newAgenda(), clockSet: map[treaty.Nation]time.Duration{}}
	h.tools = &access.Tools{
		Truceline: r.Truceline, Verifier: r.Verifier, Net: access.NewNetwork(), Sites: map[treaty.Nation]*access.Site{},
	}
	h.stores, h.clocks = map[treaty.Nation]*officers.Store{}, map[treaty.Nation][]*sensorio.Clock{}
	h.brokers = map[treaty.Nation]broker{}
	for _, k := range r.plot.HasBroker {
		h.brokers[k] = make(broker)
	}
	http.DefaultTransport = h.tools.Net.Transport()
	var err error
	for i, k := range r.plot.Nations {
		host := fmt.Sprintf("127.255.0.%d", i+1)
		site := &access.Site{Nation: k, Public: host + ":8701", Operator: host + ":8702", Dir: t.TempDir()}
		if site.Token, err = operator.EnsureToken(site.Dir, operator.TokenFile); err != nil {
			t.Fatal(err)
		}
		if h.stores[k], err = appoint(site); err != nil {
			t.Fatal(err)
		}
		h.tools.Sites[k] = site
	}
	h.checker = promise.New(r.plot, h.tools)
	h.people, err = people.New(people.Config{
		Plot: r.plot, Tools: h.tools, Checker: h.checker, Dir: t.TempDir(), Say: h.say, Fail: t.Errorf,
		Cue: func(k treaty.Nation, cue plot.Cue) { h.cue(k, cue) },
	})
	if err != nil {
		t.Fatal(err)
	}
	return h
}

// begin starts the first accord's network.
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
			h.say("%s is hostile: %s; it lies about events: %t; it shirks: %t", k, p.Hostile[k],
				slices.Contains(p.Liars, k), slices.Contains(p.Shirkers, k))
		}
		if bits := p.ThinLinks[k]; bits != 0 {
			h.say("%s has a link of %d Mbit/s", k, bits/1_000_000)
		}
		if offset := p.Clocks[k]; offset != 0 {
			h.say("the clock of %s is off by %s", k, offset.Round(100*time.Millisecond))
		}
		if k == p.Reviewer {
			h.say("the duty officer of %s reviews every assessment", k)
		}
	}
	if len(p.KeepsCopy) > 0 {
		h.say("%v keep a second copy, and %v read their sensors from a broker", p.KeepsCopy, p.HasBroker)
	}
	if p.Tenure != 0 {
		h.say("the leader changes every %s", p.Tenure)
	}
	if g := p.Glutton; g != nil {
		h.say("%s will instead use up its quotas from %s on, and be silent by %s", g.Nation, plot.Clock(g.From),
			plot.Clock(g.Until))
	}
	if a := p.Attack; a != nil {
		h.say("%v will see a column of %d, until the sensors are destroyed at %s", a.Witnesses, a.Vehicles,
			plot.Clock(a.Blinded))
	}
	for _, m := range p.Movements {
		h.say("%v will track a movement at %s (%s)", m.Watchers, plot.Clock(m.At), m)
	}
	h.inForce = h.open(first)
}

// sealedAfter is the time after which a node has usually sealed a detection, but not yet revealed it.
const sealedAfter = 3 * time.Second

// startSensors has each nation's sensors post their reports, until the returned function is called.
func (h *rehearsal) startSensors() (stop func()) {
	ctx, cancel := context.WithCancel(h.t.Context())
	var sensors sync.WaitGroup
	for k, reports := range h.plot.Reports {
		w, send := h.inForce.World, h.computers[k].post
		if b := h.brokers[k]; b != nil {
			send = b.post
		}
		post := func(lines []byte) bool {
			if len(h.faultsAt(k, plot.SilentSensors)) > 0 {
				return true
			}
			if len(h.faultsAt(k, plot.Pause)) > 0 || !send(lines) {
				return false
			}
			if h.plot.Modelled { // in the full tier, nodes thin the radars' tracks
				h.noteDetections(k, lines)
			}
			if h.cue(k, plot.OnDetections); bytes.Contains(lines, []byte(`"arrival"`)) {
				time.AfterFunc(sealedAfter, func() { h.cue(k, plot.OnSeal) })
			}
			return true
		}
		sensors.Go(func() { w.reportUntil(ctx, k, reports, post) })
	}
	return func() { cancel(); sensors.Wait() }
}

func (h *rehearsal) startPeople() {
	h.working.Go(func() { h.people.Run(h.ctx); h.peopleDone.Store(true) })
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
	if h.plot.Brief != nil {
		o.Timing = timing // so that brief faults change the leader
	} else {
		// This size makes the simulation fastest. With a smaller memtable, compactions dominate the run time. With a
		// larger one, the simulated disk's syncs dominate it.
		o.MemTable, o.LargeNetwork = 256<<10, true
	}
	for i, k := range a.Nations {
		if h.plot.IsHostile(k) {
			o.Hostile[i] = func(w *World, i int) node.Tamper {
				cast := w.newTamper(i, h.plot.CastUnder(a, k))
				switch g := h.plot.Glutton; {
				case g != nil && g.Nation == k:
					return adversary.NewGlutton(w.self(i), g.From, g.Until)
				case slices.Contains(h.plot.Liars, k):
					return adversary.All{newPerjurer(), cast}
				case slices.Contains(h.plot.Shirkers, k):
					return adversary.All{shirker{}, cast}
				}
				return cast
			}
		}
		o.Bandwidth[i] = h.plot.ThinLinks[k]
	}
	o.addresses = func(i int) []string {
		switch {
		case h.plot.Brief != nil && len(h.plot.ThinLinks) > 0: // only its links drop packets when their queue is full
			return onlyQUIC(i)
		case h.plot.Brief != nil, h.plot.Modelled:
			return onlyTCP(i)
		case i%4 == 1: // a firewall blocks TCP
			return onlyQUIC(i)
		}
		return []string{tcpAddress(i), address(i)}
	}
	if h.plot.Modelled {
		o.model = model.New(h.plot)
	}
	if h.plot.Prunes() {
		// Keep few Raft entries, so that a node with an empty disk needs a snapshot and cannot recover from the Raft
		// log alone.
		o.KeepEntries = 10
	}
	o.Config = func(_ int, cfg *node.Config) { h.configure(cfg) }
	network := h.connect(o)
	h.networks = append(h.networks, network)
	for _, k := range a.Nations {
		c := h.computers[k]
		c.mu.Lock()
		c.onHandover = func() {
			h.checker.HandedOver()
			h.cue(k, plot.OnHandover)
		}
		c.mu.Unlock()
	}
	return network
}

// configure gives a node the settings that truceline node init writes, and the simulated listeners.
func (h *rehearsal) configure(cfg *node.Config) {
	k := cfg.Nation
	site := h.tools.Sites[k]
	cfg.Observe, cfg.Operator, cfg.OperatorToken = site.Public, site.Operator, site.Token
	cfg.Review, cfg.Access = k == h.plot.Reviewer, h.stores[k]
	cfg.Tenure = h.plot.Tenure
	disk := cfg.FS.(recyclingFS).d
	h.equip(cfg, disk)
	h.exposeToDefects(cfg)
	cfg.OpenListener = func(_, address string) (net.Listener, error) { return h.tools.Net.Listen(address, disk.hasPower) }
	cfg.FS = measuredFS{cfg.FS, func() uint64 { return h.freeSpace(k) }}
	cfg.Receivers = []alert.Receiver{&promise.Pager{Checker: h.checker, HasPower: disk.hasPower}}
	var err error
	if cfg.Clock, err = sensorio.NewClock(time.Now(), h.now().Add(h.plot.Clocks[k]+h.clockError(k)), 1); err != nil {
		h.t.Error(err)
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	h.clocks[k] = append(h.clocks[k], cfg.Clock)
}

// follow causes the faults and performs the changes of accord, until the plot ends.
func (h *rehearsal) follow() {
	h.scheduleFaults()
	for _, a := range h.plot.Accords[1:] {
		h.agenda.runUntil(a.Drafted)
		next := h.draft(a)
		h.agenda.runUntil(a.Judged)
		h.changeOver(a, next)
	}
	h.agenda.runUntil(h.plot.End)
	h.awaitComputers()
}
