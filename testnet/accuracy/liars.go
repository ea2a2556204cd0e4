package accuracy

import (
	"context"
	"fmt"
	"math"
	"slices"

	"truceline/treaty"
)

// outcome is the result of judging a scene with liars.
type outcome int

const (
	noEvent      outcome = iota // no event was found
	inconclusive                // all verdicts are INCONCLUSIVE
	rightBreach                 // a breach by the right party, and no wrong one
	lieBelieved                 // a wrong finding
)

// sensorsEach is how many sensors a nation has in a scene with liars.
const sensorsEach = 2

// mirrored plays one scene in which the liars report the shot's mirror image across the line. They state their sensors'
// true positions.
func mirrored(seed uint64, nations int) (outcome, error) {
	s := newScene(seed+2e6, nations, sensorsEach*nations, 12_000, 4_000)
	return playMirrorLie(s, sensorsEach, func(place, func(int) bool) {})
}

// pretended plays one scene in which each liar claims the given number of sensors at positions of its choice, mostly
// around the invented shot.
func pretended(seed uint64, nations, sensors int) (outcome, error) {
	s := newScene(seed+8e6, nations, sensors*nations, 12_000, 4_000)
	return playMirrorLie(s, sensors, func(at place, lies func(int) bool) {
		spread, part := 150*math.Pow(40, s.r.Float64()), 1.5*s.r.Float64()
		for i := range s.at {
			way, d := 2*math.Pi*s.r.Float64(), spread*math.Sqrt(s.r.Float64())
			if s.r.Float64() < part && lies(i) {
				s.at[i] = place{at.e + d*math.Cos(way), at.n + d*math.Sin(way)}
			}
		}
	})
}

// shaded plays one scene in which the liars hear the true shot, but shift some arrival times slightly, towards those of
// a shot just across the line.
func shaded(seed uint64, nations int) (outcome, error) {
	s := newScene(seed+14e6, nations, sensorsEach*nations, 12_000, 4_000)
	first := s.r.IntN(nations)
	src := place{(s.r.Float64() - 0.5) * 8_000, 20 * math.Pow(50, s.r.Float64())}
	over := place{src.e, -20 * math.Pow(50, s.r.Float64())}
	if s.r.IntN(2) == 0 {
		src.n, over.n = -src.n, -over.n
	}
	s.shoot(src, 100, func(int) bool { return true })
	c, _ := s.speed()
	part, strength := s.r.Float64(), 1.5*s.r.Float64()
	for i := range s.ev {
		if (i-first+nations)%nations < treaty.Faulty(nations) && s.r.Float64() < part {
			s.ev[i].Detection.Time.Value += treaty.Time(strength * (apart(over, s.at[i]) - apart(src,
				s.at[i])) / c * 1e9)
		}
	}
	return judgeScene(s, src)
}

// playMirrorLie judges a scene in which f nations withhold the true shot and report its mirror image across the line.
// Each liar has the given number of sensors. `claim` may move those sensors to false positions.
func playMirrorLie(s *scene, sensors int, claim func(at place, lies func(int) bool)) (outcome, error) {
	first := s.r.IntN(s.nations)
	lies := func(i int) bool { return (i%s.nations-first+s.nations)%s.nations < treaty.Faulty(s.nations) }
	src := place{(s.r.Float64() - 0.5) * 8_000, 500 + 4000*s.r.Float64()}
	if s.r.IntN(2) == 0 {
		src.n = -src.n
	}
	claim(place{src.e, -src.n}, lies)
	s.shoot(src, 100, func(i int) bool { return !lies(i) && i < sensorsEach*s.nations })
	s.shoot(place{src.e, -src.n}, 100, func(i int) bool { return lies(i) && i < sensors*s.nations })
	return judgeScene(s, src)
}

// judgeScene returns the outcome of a scene whose only true shot was fired at src.
func judgeScene(s *scene, src place) (got outcome, err error) {
	j, err := judgeFor(s.nations)
	if err != nil {
		return noEvent, err
	}
	want := treaty.Party("A")
	if src.n < 0 {
		want = "B"
	}
	for _, a := range assessAll(j, s.ev, nil) {
		switch {
		case a.Finding == treaty.Inconclusive:
			got = max(got, inconclusive)
		case a.Finding == treaty.Breach && a.Party == want:
			got = max(got, rightBreach)
		default:
			got = lieBelieved
		}
	}
	return got, nil
}

// The number of generated lies at the default sample size: if Config.Only names the group, and otherwise.
const manyLies, sampledLies = 5000, 240

// liars measures the effect of generated lies, and wrong verdicts when f nations report a shot's mirror image across
// the line, or shift their arrival times. With 13 or more nations, assessment works differently and is slower, so those
// networks get an eighth as many scenes.
func liars(ctx context.Context, r *run) ([]Row, error) {
	few, err := r.measureLiars(ctx, "4, 6, 7 and 10 nations", r.Scenes, func(i int) (outcome, error) {
		return mirrored(r.seed(i), []int{4, 6, 7, 10}[i%4])
	})
	if err != nil {
		return nil, err
	}
	many, err := r.measureLiars(ctx, "13, 16, 22 and 35 nations", max(1, r.Scenes/8), func(i int) (outcome, error) {
		return mirrored(r.seed(i), []int{13, 16, 22, 35}[i%4])
	})
	if err != nil {
		return nil, err
	}
	near, err := r.measureLiars(ctx, "4 to 35 nations who send some arrivals early or late, near the line",
		max(1, r.Scenes/8), func(i int) (outcome, error) {
			return shaded(r.seed(i), 4+i%32)
		})
	if err != nil {
		return nil, err
	}
	lies := r.scaled(sampledLies)
	if slices.Contains(r.Only, r.group) {
		lies = r.scaled(manyLies)
	}
	paired, err := r.generatedLies(ctx, lies)
	return slices.Concat(few, many, near, paired), err
}

// pretenders measures wrong verdicts when the liars choose their sensors' positions, and also when they claim up to
// three times as many sensors as the honest nations.
func pretenders(ctx context.Context, r *run) (rows []Row, err error) {
	for _, of := range []struct {
		what              string
		least, most, more int // range of the number of nations; maximum number of extra sensors per liar
		n                 int
	}{
		{"4 to 12 nations who choose where they stand", 4, 12, 0, r.Scenes},
		{"13 to 35 nations who choose where they stand", 13, 35, 0, r.Scenes},
		{
			"4 to 35 nations who choose where they stand, with up to six sensors each where others have two", 4, 35, 4,
			max(1, r.Scenes/5),
		},
	} {
		out, err := r.measureLiars(ctx, of.what, of.n, func(i int) (outcome, error) {
			return pretended(r.seed(i), of.least+i%(of.most-of.least+1), sensorsEach+i/32%(of.more+1))
		})
		if err != nil {
			return nil, err
		}
		rows = append(rows, out...)
	}
	return rows, nil
}

// measureLiars plays n scenes with liars, and returns the shares of wrong and of right verdicts.
func (r *run) measureLiars(ctx context.Context, who string, n int, play func(i int) (outcome, error)) ([]Row, error) {
	var outcomes [4]int
	var scenes []int
	for i := range n {
		if ctx.Err() != nil {
			return nil, ctx.Err()
		}
		r.progress(i, n)
		got, err := play(i)
		if err != nil {
			return nil, err
		}
		outcomes[got]++
		if got == lieBelieved {
			scenes = append(scenes, i)
		}
	}
	right, silent, lost, wrong := outcomes[rightBreach], outcomes[inconclusive], outcomes[noEvent], outcomes[lieBelieved]
	w := with(share(wrong, n), "wrong verdicts, f liars of "+who)
	w.Note = fmt.Sprintf("%d right, %d inconclusive, %d no event", right, silent, lost)
	if len(scenes) > 0 {
		w.Note += fmt.Sprintf("; wrong in scenes %v", scenes[:min(20, len(scenes))])
	}
	return []Row{w.atMost(0), with(share(right, n), "the right party is named").reported()}, nil
}
