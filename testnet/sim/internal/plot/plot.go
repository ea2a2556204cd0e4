// Package plot generates the true course of a rehearsal from a seed: the accords, the hostile nations, the acts of both
// parties and the faults. It is pure, and knows nothing of how the network judges.
//
// A plot begins and ends with a quiet period. In between, episodes follow one another. Each episode has a few acts. It
// may also have one fault or a change of accord. Acts and faults are chosen independently, so that no episode is
// tailored to a mechanism of the node.
package plot

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"truceline/testnet/feed"
	"truceline/treaty"
)

// Plot is the true course of one simulated ceasefire. It is immutable once [Plot.Stage] has returned.
type Plot struct {
	Seed uint64
	// Start is when the nodes start. The rehearsal begins and ends with a period without acts or faults. QuietUntil is
	// the end of the first such period, and End the end of the last.
	Start, QuietUntil, End treaty.Time
	// Accords are in the order of their drafting. They include drafts that fail.
	Accords []*Accord
	// Nations lists, in ascending order, every nation that is a member of at least one accord.
	Nations []treaty.Nation
	// Hostile maps each hostile nation to its node's behaviour, in the syntax of adversary.ParseCast.
	Hostile map[treaty.Nation]string
	// Liars are the hostile nations whose sensors report every act as the other party's.
	Liars []treaty.Nation
	// Reviewer is the nation whose duty officer reviews each assessment, or "".
	Reviewer treaty.Nation
	// ThinLinks maps a nation to the capacity of its link, in bits a second.
	ThinLinks map[treaty.Nation]int
	Acts      []*Act
	Faults    []Fault

	// Truth holds the true events, and Reports the messages of each nation's sensors. [Plot.Stage] sets both.
	Truth   []feed.Event
	Reports map[treaty.Nation][]feed.Timed

	land *feed.Scenario
	terms
}

// Options holds the parameters of a plot that do not depend on the seed.
type Options struct {
	Nations int
	// Drafts is the number of successors that are drafted.
	Drafts int
	// Rules are the sets of rules to draw from for the first accord. Successors get the last of them.
	Rules []uint32
	// DrawCast chooses a hostile node's behaviours at random, in the syntax of adversary.ParseCast.
	DrawCast func(*rand.Rand, []treaty.Nation) string
	// Laggards are the behaviours of hostile leaders that delay or reorder records.
	Laggards []string
}

const (
	// Rehearsals with more than manyNations nations are shorter, because the cost grows with the square of the number
	// of nations.
	manyNations = 20
	episodeFor  = 150 * time.Second
	firstQuiet  = time.Minute
	lastQuiet   = 3 * time.Minute
	// faultsBetween is the least time from the end of a fault to the next episode: a few acts, perhaps with another
	// fault or a change of accord.
	faultsBetween = 20 * time.Second
)

// epoch is the time at which the clock of a synctest bubble starts.
var epoch = treaty.TimeOf(time.Date(2000, 1, 1, 0, 0, 0, 0, time.UTC))

// drawer holds the state of Draw while it generates a random Plot.
type drawer struct {
	*Plot
	dice
	opts      Options
	inForce   *Accord
	now       treaty.Time // the beginning of the next episode: a few acts, and a fault or change of accord
	lastRound treaty.Time // time of the last round fired, which may be after the next act is due
}

// Draw generates the random Plot for a seed.
func Draw(seed uint64, o Options) *Plot {
	d := &drawer{Plot: &Plot{Seed: seed}, dice: dice{rand.New(rand.NewPCG(seed, 43))}, opts: o}
	// Start at a random time, so that the boundaries of quarter-hours and hours, by which the ledger counts, can fall
	// anywhere in the rehearsal.
	d.Start = epoch.Add(d.between(0, time.Hour).Truncate(time.Second))
	d.QuietUntil = d.Start.Add(firstQuiet)
	d.now = d.QuietUntil
	d.drawNetwork()
	episodes := 4
	if o.Nations > manyNations {
		episodes = 2
	}
	for _, k := range d.Perm(episodes + o.Drafts) {
		if k < o.Drafts {
			d.drawChange()
		} else {
			d.drawEpisode()
		}
	}
	d.End = max(d.now, d.lastRound).Add(lastQuiet)
	d.land.Duration = d.End.Sub(d.Start)
	return d.Plot
}

func (d *drawer) drawEpisode() {
	begin := d.now
	d.now = begin.Add(episodeFor)
	for range 1 + d.IntN(2) {
		d.drawAct(begin.Add(d.between(20*time.Second, 70*time.Second)))
	}
	d.drawBackground(begin.Add(d.between(0, episodeFor)))
	if d.chance(0.2) {
		return
	}
	f := d.drawFault(begin.Add(d.between(0, 40*time.Second)))
	d.Faults, d.now = append(d.Faults, f), max(d.now, f.Until.Add(faultsBetween))
	for at := begin.Add(episodeFor); at < f.Until; at = at.Add(2 * episodeFor) { // acts continue during a long fault
		d.drawAct(at)
	}
}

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
	for _, f := range p.Faults {
		parts = append(parts, string(f.Kind))
	}
	return strings.Join(parts, " ")
}

// Stage founds the accords and simulates the sensors.
func (p *Plot) Stage() error {
	for _, a := range p.Accords {
		if err := p.found(a); err != nil {
			return err
		}
	}
	night, err := p.land.Play(p.Nations)
	if err != nil {
		return err
	}
	p.Truth, p.Reports = night.Truth, night.Feed
	for i := range p.Truth {
		if e := &p.Truth[i]; e.Party != "" {
			e.Party = p.ActOfEvent(e).Party // the scenario assigns parties by the first accord's line only
		}
	}
	if len(p.Liars) == 0 {
		return nil
	}
	lie, err := p.land.OtherSide().Play(p.Nations)
	if err != nil {
		return err
	}
	for _, k := range p.Liars {
		p.Reports[k] = lie.Feed[k]
	}
	return nil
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
