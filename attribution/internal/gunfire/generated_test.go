package gunfire

import (
	"math"
	"math/rand/v2"
	"testing"

	"truceline/internal/fullset"
)

// field draws scenes of fire and of peace as lists of blasts. Home holds the north.
type field struct {
	*rand.Rand
	blasts []Blast
	rounds map[Side]int // how many rounds each side fired across the line
	isReal map[Blast]bool
}

func (f *field) between(low, high float64) float64 { return low + (high-low)*f.Float64() }

// place draws a place on one side, between two distances from the line.
func (f *field) place(side Side, nearM, farM float64) [3]float64 {
	north := f.between(nearM, farM)
	if side == Across {
		north = -north
	}
	return [3]float64{f.between(-3000, 3000), north}
}

// hear adds a blast, unless the sensors miss it. They mishear some.
func (f *field) hear(timeS float64, at [3]float64, scatterM float64, sound Sound, isReal bool) {
	b := Blast{TimeS: timeS, SigmaM: 10, Side: Home, Sound: sound}
	b.PlaceM = [3]float64{at[0] + scatterM*f.NormFloat64(), at[1] + scatterM*f.NormFloat64()}
	if at[1] < 0 {
		b.Side = Across
	}
	switch x := f.Float64(); {
	case x < 0.05 || x < 0.15 && sound == Impact:
		return
	case x > 0.98:
		b.Sound = -sound
	case x > 0.93:
		b.Sound = Unclear
	}
	f.blasts, f.isReal[b] = append(f.blasts, b), isReal
}

// fire adds a mission of several weapons at one target, and returns the place of the first weapon. The weapons differ
// in their times of flight. Some missions change the charge, and some the arc of every round.
func (f *field) fire(side Side, weapons, rounds int, target [3]float64) [3]float64 {
	at, apartM := f.place(side, 1000, 6000), f.between(60, 600)
	crosses := at[1]*target[1] < 0
	flight := func() float64 {
		return math.Sqrt(math.Hypot(at[0]-target[0], at[1]-target[1])) * f.between(0.27, 0.62)
	}
	startS, everyS, firstS, secondS, manner := f.between(0, 60), f.between(15, 40), flight(), flight(), f.IntN(8)
	inSalvoes, changeAt := f.IntN(2) == 0, 1+f.IntN(rounds)
	for w := range weapons {
		timeS, jitter, ownS := startS+f.between(0, everyS), 0.3, f.NormFloat64()
		if inSalvoes {
			timeS, jitter = startS+2*float64(w), 0.03
		}
		for r := range rounds {
			flightS := firstS
			if manner < 2 && r >= changeAt {
				flightS = secondS
			} else if manner == 2 {
				flightS = flight()
			}
			f.hear(timeS, [3]float64{at[0] + float64(w)*apartM, at[1]}, 8, Launch, crosses)
			f.hear(timeS+flightS+ownS+0.2*f.NormFloat64(), target, 100, Impact, false)
			timeS += everyS * f.between(1-jitter, 1+jitter)
		}
	}
	if crosses {
		f.rounds[side] += weapons * rounds
	}
	return at
}

// harmless adds n blasts with the given sound at one place.
func (f *field) harmless(side Side, n int, scatterM float64, sound Sound) {
	at := f.place(side, 1000, 4000)
	for range n {
		f.hear(f.between(0, 160), at, scatterM, sound, false)
	}
}

func (f *field) target(side Side) [3]float64 { return f.place(side, 400, 3000) }

// tally holds the results of some scenes. `wrong` counts those with more breaches of a party than it fired rounds.
type tally struct{ heard, named, wrong int }

func (t *tally) play(seed uint64, draw func(*field)) {
	f := &field{Rand: rand.New(rand.NewPCG(seed, 1)), rounds: map[Side]int{}, isReal: map[Blast]bool{}}
	draw(f)
	breaches := map[Side]int{}
	for _, b := range f.blasts {
		if b.Sound != Launch {
			continue
		}
		if f.isReal[b] {
			t.heard++
		}
		if judge(f.blasts, b).Named {
			if breaches[b.Side]++; f.isReal[b] {
				t.named++
			}
		}
	}
	if breaches[Home] > f.rounds[Home] || breaches[Across] > f.rounds[Across] {
		t.wrong++
	}
}

// Would catch a change of the model that mends one scene at the cost of a whole kind. The limits are percentages: of
// the heard rounds that are named, and of the scenes with a wrongful breach.
func TestGeneratedScenes(t *testing.T) {
	fullset.InCI(t)
	t.Parallel()
	const scenes = 100
	for _, c := range []struct {
		name         string
		named, wrong int
		draw         func(*field)
	}{
		{"one round", 70, 0, func(f *field) { f.fire(Home, 1, 1, f.target(Across)) }},
		{"one salvo", 75, 0, func(f *field) { f.fire(Home, 2+f.IntN(5), 1, f.target(Across)) }},
		{"a battery", 95, 0, func(f *field) { f.fire(Home, 2+f.IntN(5), 4+f.IntN(7), f.target(Across)) }},
		{"two batteries on one target", 93, 0, func(f *field) {
			target, weapons, rounds := f.target(Across), 1+f.IntN(3), 4+f.IntN(7)
			f.fire(Home, weapons, rounds, target)
			f.fire(Home, weapons, rounds, target)
		}},
		{"a duel", 90, 0, func(f *field) {
			weapons, rounds := 1+f.IntN(3), 4+f.IntN(7)
			gun := f.fire(Home, weapons, rounds, f.target(Across))
			if f.IntN(2) == 0 {
				gun = f.target(Home)
			}
			f.fire(Across, weapons, rounds, gun)
		}},
		{"a battery and a decoy", 90, 2, func(f *field) {
			f.fire(Home, 1+f.IntN(3), 4+f.IntN(7), f.target(Across))
			f.harmless(Home, 1+f.IntN(6), 8, Launch)
		}},
		{"a range and a mine", 0, 3, func(f *field) {
			f.fire(Home, 1, 3+f.IntN(6), f.target(Home))
			f.harmless(Across, 1, 0, Impact)
		}},
		{"two ranges", 0, 4, func(f *field) {
			f.fire(Home, 1, 3+f.IntN(6), f.target(Home))
			f.fire(Across, 1, 3+f.IntN(6), f.target(Across))
		}},
		{"two large exercises", 0, 5, func(f *field) {
			f.fire(Home, 2+f.IntN(3), 4+f.IntN(5), f.target(Home))
			f.fire(Across, 2+f.IntN(3), 4+f.IntN(5), f.target(Across))
		}},
		{"a decoy and mines", 0, 60, func(f *field) {
			f.harmless(Home, 2+f.IntN(5), 8, Launch)
			f.harmless(Across, 1+f.IntN(3), 200, Impact)
		}},
	} {
		var got tally
		for seed := range uint64(scenes) {
			got.play(seed, c.draw)
		}
		if 100*got.named < c.named*got.heard || 100*got.wrong > c.wrong*scenes {
			t.Errorf("%s: %+v in %d scenes, want %d %% named and at most %d %% wrong", c.name, got, scenes, c.named, c.wrong)
		}
	}
}
