// Package plot generates the true course of a rehearsal from a seed: the accords, the hostile nations, the acts of both
// parties and the faults. It is pure, and knows nothing of how the network judges.
//
// A plot begins and ends with a quiet period. In between, episodes and changes of accord follow one another. Each has a
// few acts, and most have faults, which overlap. Acts and faults are chosen independently, so that no episode is
// tailored to a mechanism of the node. Where the accord has a threshold, the plot draws the cases on both sides of it.
package plot

import (
	"cmp"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"truceline/testnet/scenario"
	"truceline/treaty"
)

// Plot is the true course of one simulated ceasefire. It is immutable once [Plot.Stage] has returned.
type Plot struct {
	Seed uint64
	// Modelled is true if a model replaces the judge. The sensors then report Signals.
	Modelled bool
	// Brief is nil unless the plot is from DrawBrief.
	Brief *Brief
	// Start is when the nodes start. The rehearsal begins and ends with a period without acts or faults. QuietUntil is
	// the end of the first such period, and End the end of the last. A brief plot may go on after End.
	Start, QuietUntil, End treaty.Time
	// IdleDay is true if no node runs for a whole day after the audit.
	// Nodes then delete their batches, so only plots that lose them anyway have such a day.
	IdleDay bool

	// Accords are in the order of their drafting. They include drafts that fail.
	Accords []*Accord
	// Nations lists, in ascending order, every nation that is a member of at least one accord.
	Nations []treaty.Nation
	// Hostile maps each hostile nation to its node's behaviour, in the syntax of adversary.ParseCast.
	Hostile map[treaty.Nation]string
	// Liars are the hostile nations whose sensors report every act as the other party's, and whose nodes misplace it.
	Liars []treaty.Nation
	// Shirkers are the hostile nations that help with no verdict.
	Shirkers []treaty.Nation
	// Glutton is nil in most plots.
	Glutton *Glutton
	// Reviewer is the nation whose duty officer reviews each assessment, or "".
	Reviewer treaty.Nation
	// ThinLinks maps a nation to the capacity of its link, in bits a second.
	ThinLinks map[treaty.Nation]int
	// Clocks maps a nation to an error that its clock has throughout. It excuses nothing.
	Clocks map[treaty.Nation]time.Duration
	// KeepsCopy lists the nations with a second copy of their cited evidence.
	KeepsCopy []treaty.Nation
	// HasBroker lists the nations whose nodes read their sensors over a live connection. The other sensors post.
	HasBroker []treaty.Nation
	// Tenure is the time after which the Raft leader changes, or 0 for the default.
	Tenure time.Duration
	Acts   []*Act
	// Attack is nil in most plots.
	Attack *Attack
	// Movements is empty unless the plot is modelled.
	Movements []*Movement
	// Faults are sorted by their beginning.
	Faults []Fault
	// Requests are the officers' requests for a consultation without a trigger.
	Requests []Request

	// Truth holds the true events, and Reports the messages of each nation's sensors. [Plot.Stage] sets both.
	Truth   []scenario.Event
	Reports map[treaty.Nation][]scenario.Timed
	// Signals holds what the sensors of a modelled plot report, by the id of the true event. [Plot.Stage] sets it.
	Signals map[string]*Signal
	sources map[arrival]*Signal

	land *scenario.Scenario
	terms
}

// Options holds the parameters of a plot that do not depend on the seed.
type Options struct {
	Nations int
	// Modelled selects short plots for a model judge.
	Modelled bool
	// Drafts is the number of successors that are drafted. If it is 0, the seed decides.
	Drafts int
	// Rules are the sets of rules to draw from for the first accord. Most accords get the last.
	Rules []uint32
	// DrawCast chooses a hostile node's behaviours at random, in the syntax of adversary.ParseCast.
	DrawCast func(*rand.Rand, []treaty.Nation) string
	// Leaders are the behaviours of hostile leaders, and Witnesses those of nations that keep their evidence back.
	Leaders, Witnesses []string
	// Denials is the number of remarks with which a talker denies an act's dead.
	Denials int
}

// Request is a demand of some nations to consult about a party.
type Request struct {
	At      treaty.Time
	Party   treaty.Party
	Nations []treaty.Nation
}

const (
	// Rehearsals with more than manyNations nations are shorter, because the cost grows with the square of the number
	// of nations.
	manyNations = 20
	episodeFor  = 150 * time.Second
	firstQuiet  = 40 * time.Second
	// faultsBetween is the least time from the end of an episode's faults to the next episode.
	faultsBetween = 20 * time.Second
	// overtime is how long after Plot.End the sensors still report their status, in case the rehearsal runs late.
	overtime = 3 * time.Minute
	// aftermathFor outlasts the short horizon, and the ten minutes for which nodes keep cases beyond it.
	aftermathFor = 16 * time.Minute
)

// The promise of promptness limits the time from a breach, or from the repair of a fault, to the FINAL verdict.
const (
	// verdictWithin is the limit without hostile nations. It covers the waits for a fired round to land, for
	// the next search for events (20 s), for a nation that does not seal (30 s), and for the votes.
	verdictWithin = 210 * time.Second
	// LandingWait is the part of that limit that a tracked round does not need.
	LandingWait = 130 * time.Second
	// HostileDelay is the longest time for which one hostile leader can keep a record from being FINAL.
	HostileDelay = 34 * time.Second
)

// Limit returns the time within which a verdict must be FINAL, as docs/governments/trust.md states it.
func (p *Plot) Limit() time.Duration {
	return verdictWithin + time.Duration(len(p.Hostile))*HostileDelay
}

// epoch is the time at which the clock of a synctest bubble starts.
var epoch = treaty.TimeOf(time.Date(2000, 1, 1, 0, 0, 0, 0, time.UTC))

// drawer holds the state of Draw while it generates a random Plot.
type drawer struct {
	*Plot
	dice
	// `variants` makes the choices that leave the rest of a seed's plot as it is.
	variants  dice
	opts      Options
	inForce   *Accord
	now       treaty.Time // the beginning of the next episode or change of accord
	busyUntil treaty.Time // the time of the last act or repair so far
	healed    treaty.Time // the time of the last repair so far
	batteries int         // the number of barrages so far
	// outlastsTrigger is true if the plot is longer than the shortest period of a trigger.
	outlastsTrigger bool
	spansQuarters   bool // whether a quarter-hour ends among the first acts
	theme           theme
	themeDrawn      bool
	attackNow       bool // whether the current part of the plot has the attack
}

// Draw generates the random Plot for a seed.
func Draw(seed uint64, o Options) *Plot {
	d := &drawer{Plot: &Plot{Seed: seed, Modelled: o.Modelled}, dice: dice{rand.New(rand.NewPCG(seed, 43))}, opts: o}
	d.variants = dice{rand.New(rand.NewPCG(seed, 45))}
	d.theme = themes[seed%uint64(len(themes))]
	course := d.drawCourse()
	d.QuietUntil = d.Start.Add(firstQuiet)
	d.now = d.QuietUntil
	d.drawNetwork()
	for i, drawPart := range course {
		d.attackNow = d.attacks() && i == len(course)-1 // contested ground would excuse the later parts' breaches
		drawPart()
	}
	d.drawLostExhibit()
	d.End = max(d.now.Add(time.Minute), d.busyUntil.Add(d.Limit()))
	if d.Attack != nil {
		d.End = max(d.End, d.Attack.Blinded.Add(d.BlindWithin()), d.healed.Add(d.BlindWithin()))
	}
	d.drawDrift()
	d.drawMovements()
	d.drawTenure()
	d.drawGlutton()
	if d.Modelled && d.Prunes() && len(d.Hostile) == 0 && len(d.Accords) == 1 {
		// The nodes can then forget all acts: no hostile nation keeps them busy, and no ended accord freezes a tally.
		d.End = d.End.Add(aftermathFor)
	}
	d.IdleDay = d.Modelled && d.Prunes() && seed%2 == 1
	d.land.Duration = d.End.Sub(d.Start) + overtime
	slices.SortStableFunc(d.Faults, func(a, b Fault) int { return cmp.Compare(a.From, b.From) })
	return d.Plot
}

// drawCourse chooses the start, and returns the functions that draw the parts of the plot in their order.
func (d *drawer) drawCourse() (course []func()) {
	// The ledger counts by quarter-hours and hours. In most plots a quarter-hour ends among the first acts.
	quarterEnds := epoch.Add(time.Duration(1+d.IntN(4)) * treaty.Quarter)
	if d.variants.chance(0.25) { // pages count by days
		quarterEnds = epoch.Add(24 * time.Hour)
	}
	lead := d.between(0, treaty.Quarter)
	if d.spansQuarters = d.chance(0.6); d.spansQuarters {
		lead = d.between(80*time.Second, 3*time.Minute)
	}
	switch turn := d.Seed % 20; {
	case d.opts.Drafts > 0:
		course = slices.Repeat([]func(){d.drawChange}, d.opts.Drafts)
		course = shuffled(d.dice, append(course, d.drawEpisode))
		if d.opts.Nations <= manyNations {
			course = slices.Insert(course, d.IntN(len(course)+1), d.drawEpisode)
		}
	case d.theme.late:
		course = []func(){d.drawPrelude, d.drawEpisode}
	case turn%5 == 0:
		course = []func(){d.drawChange}
		if d.theme.kind != "" && !slices.Contains(anyTime, d.theme.kind) { // this main fault needs an episode
			course = append(course, d.drawEpisode)
		}
	case turn%7 == 2:
		d.outlastsTrigger, lead = true, d.between(4*time.Minute, 5*time.Minute)
		course = []func(){d.drawEpisode, d.drawPeace, d.drawEpisode}
	default:
		course = []func(){d.drawEpisode}
	}
	d.Start = quarterEnds.Add(-lead.Truncate(time.Second))
	return course
}

// drawEpisode draws a few acts, and in most episodes faults.
func (d *drawer) drawEpisode() {
	begin := d.now
	d.now = begin.Add(episodeFor)
	actAt := func() treaty.Time { return begin.Add(d.between(25*time.Second, 80*time.Second)) }
	if !d.Modelled {
		d.drawBarrage(actAt())
		d.strike(d.addAct([]ActKind{Missile, DroneStrike}[d.batteries%2], actAt()))
	}
	if d.outlastsTrigger {
		d.drawRound(actAt())
	}
	d.drawAttack(begin.Add(d.between(0, 40*time.Second)))
	acts := 2 + d.IntN(2)
	if !d.Modelled || d.outlastsTrigger || d.attackNow { // these episodes have acts already
		acts = 1
	}
	for range acts {
		d.drawAct(actAt())
	}
	d.drawBackground(begin.Add(d.between(0, 80*time.Second)))
	if d.chance(0.25) {
		d.drawRequest(actAt())
	}
	if d.chance(0.5) { // a round may then be under way, or have lapsed or become void
		d.drawRequest(actAt().Add(d.between(time.Minute, 150*time.Second)))
	}
	d.drawDefects(begin)
	if d.theme.kind == "" && d.Modelled || d.themeDrawn && d.chance(0.25) {
		return
	}
	healed := d.drawFaults(begin, d.faultKinds(begin))
	d.now = max(d.now, healed.Add(faultsBetween))
	for at := begin.Add(2 * episodeFor); at < healed; at = at.Add(2 * episodeFor) { // acts go on during a long fault
		d.drawAct(at)
	}
	if d.Modelled { // no fault excuses a delay or the loss of this round
		d.drawRound(healed.Add(45 * time.Second))
		d.now = max(d.now, healed.Add(time.Minute))
		if d.chance(0.5) { // the first round of answers may have ended
			d.drawRequest(healed.Add(150 * time.Second))
		}
	}
}

// drawPrelude draws enough acts to fill a file of the archive, and lets so much time pass that the nodes prune them.
func (d *drawer) drawPrelude() {
	d.drawRound(d.now.Add(10 * time.Second))
	d.drawBarrage(d.now.Add(d.between(20*time.Second, 40*time.Second)))
	d.drawAct(d.now.Add(d.between(30*time.Second, time.Minute)))
	d.now = d.now.Add(d.Horizon + treaty.DefaultPolicy().Deadline() + 2*time.Minute)
}

// drawPeace lets a whole quarter-hour pass without an act. A trigger's period then runs out, or just does not.
func (d *drawer) drawPeace() {
	d.now = max(d.now, treaty.TimeOf(d.Start.Std().Truncate(treaty.Quarter).Add(2*treaty.Quarter)))
}

// drawRequest has f or f+1 nations ask for a consultation.
func (d *drawer) drawRequest(at treaty.Time) {
	nations := shuffled(d.dice, d.inForce.Nations)
	d.Requests = append(d.Requests, Request{
		At: at, Party: pick[treaty.Party](d.dice, "A", "B"), Nations: nations[:Faulty(len(nations))+d.IntN(2)],
	})
}

// Faulty returns f for n nations. Faulty and Quorum repeat the formulas of docs/governments/trust.md, so that the
// rehearsal does not share a mistake of package treaty.
func Faulty(n int) int { return (n - 1) / 3 }

// Quorum returns q for n nations.
func Quorum(n int) int { return (n+Faulty(n))/2 + 1 }

// IsHostile reports whether a nation is hostile.
func (p *Plot) IsHostile(k treaty.Nation) bool { return p.Hostile[k] != "" }

// CastUnder returns a hostile nation's behaviours under an accord. If a behaviour targets a nation that is not a member
// of that accord, CastUnder substitutes an honest member.
func (p *Plot) CastUnder(a *Accord, k treaty.Nation) string {
	cast := p.Hostile[k]
	for _, victim := range p.Nations {
		if !slices.Contains(a.Nations, victim) {
			cast = strings.ReplaceAll(cast, string(victim), string(p.Honest(a)[0]))
		}
	}
	return cast
}

// Honest returns the honest members of an accord.
func (p *Plot) Honest(a *Accord) []treaty.Nation {
	return slices.DeleteFunc(slices.Clone(a.Nations), p.IsHostile)
}

// InForce returns the accord that is in force at a time.
func (p *Plot) InForce(t treaty.Time) *Accord {
	for _, a := range slices.Backward(p.Accords) {
		if !a.Fails && a.From <= t {
			return a
		}
	}
	return p.Accords[0]
}

// String summarizes the plot in a line.
func (p *Plot) String() string {
	first := p.Accords[0]
	parts := []string{fmt.Sprintf("rules=%d publish=%s", first.Rules, p.Publish)}
	if p.Prunes() {
		parts = append(parts, "pruning")
	}
	for _, k := range slices.Sorted(maps.Keys(p.Hostile)) {
		parts = append(parts, fmt.Sprintf("%s:%s", k, p.Hostile[k]))
	}
	if p.HasFewWitnesses() {
		parts = append(parts, "few-witnesses")
	}
	if p.Glutton != nil {
		parts = append(parts, "glutton")
	}
	if p.Attack != nil {
		parts = append(parts, "ground-attack")
	}
	if len(p.Accords) > 1 {
		parts = append(parts, "change-of-accord")
	}
	for _, f := range p.Faults {
		parts = append(parts, string(f.Kind))
	}
	return strings.Join(parts, " ")
}

// Clock formats a time of day for the rehearsal's log.
func Clock(t treaty.Time) string { return t.Std().Format(time.TimeOnly) }

type dice struct{ *rand.Rand }

// fork returns a separate random generator, for a choice that consumes a varying amount of random numbers. A change to
// that choice then does not alter the random numbers of the rest of the Plot.
func (d dice) fork() *rand.Rand { return rand.New(rand.NewPCG(d.Uint64(), 44)) }

func (d dice) chance(p float64) bool { return d.Float64() < p }

func (d dice) between(least, most time.Duration) time.Duration {
	return least + time.Duration(d.Int64N(int64(most-least)))
}

func (d dice) within(least, most float64) float64 { return least + (most-least)*d.Float64() }

func pick[T any](d dice, from ...T) T { return from[d.IntN(len(from))] }

func shuffled[T any](d dice, items []T) []T {
	items = slices.Clone(items)
	d.Shuffle(len(items), func(i, k int) { items[i], items[k] = items[k], items[i] })
	return items
}
