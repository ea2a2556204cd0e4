package sim

import (
	"fmt"
	"io"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"truceline/node"
	"truceline/testnet/adversary"
	"truceline/testnet/scenario"
	"truceline/testnet/sim/internal/plot"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// Run is one simulated run of a network, as part of a Campaign. Its seed and the list of network sizes determine all
// its random choices.
type Run struct {
	Seed    uint64
	Nations int

	cast      map[int]string        // behaviours of the hostile nations, by index, for adversary.ParseCast
	clock     map[int]time.Duration // offset of each wrong sensor clock, by nation's index
	bandwidth map[int]int           // bits per second, for the nations with a slow link
	// witnesses holds the indexes of the only nations with sensors, in a run that checks that no breach can be
	// suppressed. It is nil in other runs.
	witnesses []int
	night     bool
	lie       bool // the hostile nations' sensors attribute the shot to the other side
	rng       *rand.Rand
	figures   Figures

	// Truceline and Verifier run the programs truceline and truceline-verify. A rehearsal needs them, and the caller
	// must supply them because this package cannot import them.
	Truceline, Verifier Program

	plot     *plot.Plot // nil unless the run is a rehearsal
	promises []Promise
	weapons  []Weapon
	watchdog watchdog
	story    io.Writer // receives the readable account of the run; nil means the test's output

	peaceful   bool    // for tests of successive accords: no nation is hostile
	firstRules *uint32 // for tests of successive accords: the first accord's rules; nil means random
}

// Figures counts the activity in a run, as evidence that the run was not vacuous.
type Figures struct {
	Faults       int    `json:"faults"`
	Entries      uint64 `json:"entries"`
	Acknowledged int    `json:"acknowledged"`
	Verdicts     int    `json:"verdicts"`
	Withdrawn    int    `json:"withdrawn"`
	Convicted    int    `json:"convicted"`
	// Witnessed counts the breaches that only a few nations heard, but that the network still had to find because those
	// nations stayed connected.
	Witnessed int           `json:"witnessed"`
	Virtual   time.Duration `json:"virtualNs"`
	// Included is the longest time that a record took to become FINAL everywhere, counted from its acknowledgement or
	// from the healing of the last fault.
	Included time.Duration `json:"includedNs"`
}

// Add adds the figures of another run to f. For Included it keeps the maximum.
func (f *Figures) Add(o Figures) {
	f.Faults += o.Faults
	f.Entries += o.Entries
	f.Acknowledged += o.Acknowledged
	f.Verdicts += o.Verdicts
	f.Withdrawn += o.Withdrawn
	f.Convicted += o.Convicted
	f.Witnessed += o.Witnessed
	f.Virtual += o.Virtual
	f.Included = max(f.Included, o.Included)
}

// NewRun generates a random run: its size, up to f hostile nations with one or two behaviours each, and in half of the
// runs a slow link. Two in three runs with an even seed play the scenario "breach". A run with an odd seed instead
// fires a gun that only three or four nations hear. It prefers a network size at which those nations are a minority.
func NewRun(seed uint64, sizes []int) *Run {
	rng := rand.New(rand.NewPCG(seed, 41))
	fewWitnesses := seed%2 == 1
	large := slices.DeleteFunc(slices.Clone(sizes), func(n int) bool { return n <= 2*leastWitnesses })
	if fewWitnesses && len(large) > 0 {
		sizes = large
	}
	r := &Run{
		Seed: seed, Nations: sizes[rng.IntN(len(sizes))], cast: map[int]string{}, clock: map[int]time.Duration{},
		rng: rng,
	}
	r.night = rng.IntN(3) > 0 && !fewWitnesses
	hostile := 0 // one run in five has no hostile nation
	if rng.IntN(5) > 0 {
		hostile = 1 + rng.IntN(treaty.Faulty(r.Nations))
	}
	for _, i := range rng.Perm(r.Nations)[:hostile] {
		r.cast[i] = drawCast(rng, treatytest.Names[:r.Nations])
		if rng.IntN(4) == 0 {
			r.clock[i] = time.Duration(rng.Int64N(int64(10*time.Hour))) - 5*time.Hour
		}
	}
	if fewWitnesses {
		r.drawWitnesses(rng)
	}
	if i := rng.IntN(r.Nations); rng.IntN(3) == 0 && r.cast[i] == "" {
		r.clock[i] = time.Duration(rng.Int64N(int64(6*time.Second))) - 3*time.Second
	}
	r.lie = r.night && len(r.cast) > 0 && rng.IntN(3) == 0
	if rng.IntN(2) == 0 {
		// The slow link has 1 or 2 Mbit/s for every seven nations, because a node's traffic grows with the number of
		// its peers.
		r.bandwidth = map[int]int{rng.IntN(r.Nations): (1 + rng.IntN(2)) * 1_000_000 * ((r.Nations + 6) / 7)}
	}
	return r
}

// publishesFindings reports whether the run's accord has a public log.
func (r *Run) publishesFindings() bool { return r.Seed%3 == 1 && r.firstRules == nil }

// holdsInquiry reports whether the run ends with an inquiry. Its hostile nations then also try to subvert the inquiry
// (adversary.Framer).
func (r *Run) holdsInquiry() bool { return r.Seed%4 == 0 }

// drawCast chooses one or two hostile behaviours at random, in the syntax of adversary.ParseCast.
func drawCast(rng *rand.Rand, nations []treaty.Nation) string {
	// Leave out "cloner", which needs a second node and is covered by TestDiskCloners, and "framer", which needs an
	// inquiry.
	behaviours := slices.DeleteFunc(adversary.Behaviours(), func(b adversary.Behaviour) bool {
		return b.Name == adversary.Cloner || b.Name == adversary.Framer
	})
	var parts []string
	for range 1 + rng.IntN(2) {
		b := behaviours[rng.IntN(len(behaviours))]
		part := b.Name
		if b.Takes == "NATION" || b.Takes != "" && rng.IntN(2) == 0 {
			part += ":" + string(nations[rng.IntN(len(nations))])
		}
		if !slices.Contains(parts, part) {
			parts = append(parts, part)
		}
	}
	return strings.Join(parts, "+")
}

// String describes the run in one line: its seed, its size, and the nations that are hostile or have a wrong clock or a
// slow link.
func (r *Run) String() string {
	parts := []string{fmt.Sprintf("seed %d n=%d", r.Seed, r.Nations)}
	for _, i := range slices.Sorted(maps.Keys(r.cast)) {
		parts = append(parts, fmt.Sprintf("%d:%s", i, r.cast[i]))
	}
	for _, i := range slices.Sorted(maps.Keys(r.clock)) {
		parts = append(parts, fmt.Sprintf("%d:clock%+.1fs", i, r.clock[i].Seconds()))
	}
	for _, i := range slices.Sorted(maps.Keys(r.bandwidth)) {
		parts = append(parts, fmt.Sprintf("%d:%dMbit/s", i, r.bandwidth[i]/1_000_000))
	}
	if r.plot != nil {
		return parts[0] + " " + r.plot.String()
	}
	if r.witnesses != nil {
		parts = append(parts, "witnesses:"+strings.ReplaceAll(strings.Trim(fmt.Sprint(r.witnesses), "[]"), " ", ","))
	}
	if r.publishesFindings() {
		parts = append(parts, "findings")
	}
	if r.holdsInquiry() {
		parts = append(parts, "inquiry")
	}
	if r.night {
		parts = append(parts, "night")
	}
	if r.lie {
		parts = append(parts, "lie")
	}
	return strings.Join(parts, " ")
}

// Play executes the run, and must be called inside a synctest bubble. It injects a series of faults while records are
// submitted, heals them, and then checks all invariants.
func (r *Run) Play(t *testing.T) {
	if r.plot != nil {
		r.rehearse(t)
		return
	}
	o := Options{
		Nations: r.Nations, Seed: r.Seed, Offset: r.clock, Bandwidth: r.bandwidth,
		Hostile: map[int]func(*World, int) node.Tamper{},
	}
	o.Accord = func(a *treaty.Accord) {
		if r.publishesFindings() {
			publishFindings(a)
		}
		if r.holdsInquiry() {
			allowInquiries(a)
		}
		if r.witnesses != nil {
			watchedBy(a, r.witnesses)
		}
	}
	for i, text := range r.cast {
		if r.holdsInquiry() {
			text += "+" + adversary.Framer
		}
		o.Hostile[i] = func(w *World, i int) node.Tamper { return w.newTamper(i, text) }
	}
	began := time.Now()
	w := New(t, o)
	w.StartAll()
	w.Ready()
	stop := w.Chatter(400 * time.Millisecond)
	defer stop()
	var night *scenario.Run
	switch {
	case r.lie:
		night = w.playAs(nil, func(s *scenario.Scenario) { *s = *s.OtherSide() })
	case r.night:
		night = w.Play()
	}
	for range 4 + r.rng.IntN(5) {
		time.Sleep(time.Duration(r.rng.Int64N(int64(6 * time.Second))))
		r.fault(w)
		r.figures.Faults++
	}
	w.Heal()
	w.StartAll()
	included := w.watchInclusion()
	w.expectHonestFinal("after healing")
	time.Sleep(10 * time.Second) // keep submitting records under the current leader
	stop()
	var late error
	if r.figures.Included, late = included(); late != nil {
		w.dump()
		t.Error(late)
	}
	switch {
	case r.witnesses != nil:
		night = r.checkSuppression(w)
	case r.night:
		if r.rng.IntN(3) > 0 {
			w.withdrawAtRandom(r.rng, night.Ends)
		} else {
			r.crashWhileJudging(w, night.Truth[0].Time)
		}
		w.playing.Wait()
		time.Sleep(max(0, night.Ends.Sub(treaty.TimeOf(time.Now()))) + 30*time.Second)
	default: // checkPhantoms plays a scenario, so call it only if none has been played yet
		w.checkPhantoms(r.cast)
	}
	if night != nil {
		for _, i := range w.honest() {
			if table := scenario.Score(night.Truth, w.standing(i)); !table.OK() {
				t.Errorf("%s shows a breach that did not happen:\n%s", w.seats[i].nation, table)
			}
		}
	}
	w.checkTalkers(r.cast)
	r.figures.Verdicts = len(w.Verdicts(w.honest()[0]))
	w.Settle(5 * time.Minute)
	r.figures.Withdrawn = w.checkWithdrawals(w.honest()[0])
	if night != nil {
		w.checkDuplicates(w.honest()[0], night.Truth)
	}
	if r.holdsInquiry() {
		w.checkInquiry(r.rng)
	}
	w.checkRoutes(w.honest()[0])
	w.End()
	w.fsckAll()
	r.figures.Entries, r.figures.Acknowledged, r.figures.Convicted = w.finalSize, len(w.acked), len(w.convicted)
	r.figures.Virtual = time.Since(began)
}

// fault injects or repairs one random fault.
func (r *Run) fault(w *World) {
	i := r.rng.IntN(r.Nations)
	switch r.rng.IntN(6) {
	case 0:
		w.Cut(r.rng.Perm(r.Nations)[:1+r.rng.IntN(r.Nations-1)])
	case 1:
		w.Heal()
	case 2:
		w.Slow(i, time.Duration(r.rng.Int64N(int64(400*time.Millisecond))))
	case 3:
		if w.seats[i].node == nil {
			w.Start(i)
			return
		}
		w.PowerCut(i)
		if strings.Contains(r.cast[i], "amnesiac") {
			w.eraseVotes(i)
		}
	case 4:
		w.StartAll()
	case 5:
		if to := r.rng.IntN(r.Nations); to != i {
			w.CutOneWay(i, to)
		}
	}
}
