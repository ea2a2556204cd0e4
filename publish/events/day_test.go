package events

import (
	"fmt"
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"
	"time"

	"truceline/internal/fullset"
	"truceline/treaty"
)

// shelling adds barrages of both parties with their impacts, at random along a line from east to west.
func (n *night) shelling(rng *rand.Rand, barrages, rounds, seconds, km int) {
	const e7PerMetre = 134
	for b := range barrages {
		at, east, pause, flight := rng.IntN(seconds), int64(rng.IntN(1000*km)), 5+rng.IntN(40), 20+rng.IntN(20)
		side := rng.IntN(2)
		for r := range rounds {
			gun := n.gun(fmt.Sprint("g", b, "-", r), at+r*pause, 3-6*side, []treaty.Party{"A", "B"}[side])
			impact := n.add(fmt.Sprint("i", b, "-", r), at+r*pause+flight, 6*side-3, treaty.ClassImpact, "")
			gun.Position.LonE7 = 30e7 + (east+rng.Int64N(400))*e7PerMetre
			impact.Position.LonE7 = 30e7 + (east+rng.Int64N(800))*e7PerMetre
		}
	}
}

// shift moves all acts in time, so that second 0 is at start.
func (n *night) shift(start treaty.Time) {
	for _, j := range n.judged {
		j.Verdict.Time += start - 1e18
	}
}

// Would catch a link between verdicts that Day overlooks, and an outdated event that it keeps.
func TestDayAgreesWithJoin(t *testing.T) {
	fullset.InCI(t)
	t.Parallel()
	midnight := treaty.DayOf(1e18)
	for seed := range uint64(60) {
		rng, n := rand.New(rand.NewPCG(seed, 1)), new(night)
		n.shelling(rng, 14, 1+rng.IntN(4), 1500, []int{4, 40, 400}[seed%3])
		for i := range 24 {
			name, second, other := fmt.Sprint(i), rng.IntN(1500), n.judged[rng.IntN(len(n.judged))]
			switch rng.IntN(7) {
			case 0:
				n.crossing(name, second, "A", "B")
			case 1:
				n.strike(name, second, []string{"", fmt.Sprint(rng.IntN(24))}[rng.IntN(2)])
			case 2:
				if !slices.ContainsFunc(n.judged, func(j Judged) bool { return j.Verdict.Amends == other.ID }) {
					v := n.gun(name, second, 3, "")
					v.Amends, v.Withdrawn = other.ID, rng.IntN(2) == 0
				}
			case 3:
				n.gun(name, second, 3, "").Case = other.Verdict.Incident
			case 4:
				n.add(name, second, 3, treaty.ClassImpact, "").Position = other.Verdict.Position
			default:
				n.gun(name, second, 3, "").Position = other.Verdict.Position
			}
		}
		n.shift(midnight.Add(-10 * time.Minute))
		rng.Shuffle(len(n.judged), reflect.Swapper(n.judged))
		start := midnight.Add(-24 * time.Hour * time.Duration(seed%2))
		day := NewDay(start)
		for i := range n.judged {
			if rng.IntN(10) == 0 && i > 0 {
				k := rng.IntN(i)
				n.judged[k].Harm = &treaty.HarmCount{Most: treaty.HarmNumbers{Hurt: new(uint32(i))}}
				if seed%4 > 0 {
					hurt := treaty.Harm{Numbers: n.judged[k].Harm.Most, Source: "own-patrol"}
					nation := []treaty.Nation{"AUT", "BEL", "CZE"}[i%3]
					n.judged[k].SetHarm(fourNations, []treaty.SaidHarm{{Nation: nation, Harm: hurt}})
				}
				day.Add(n.judged[k])
			}
			if day.Add(n.judged[i]); rng.IntN(6) > 0 && i < len(n.judged)-1 {
				continue
			}
			want := slices.DeleteFunc(Join(n.judged[:i+1]), func(e Event) bool { return treaty.DayOf(e.Time) != start })
			if got := day.Events(); !reflect.DeepEqual(got, want) {
				t.Fatalf("seed %d, verdict %d:\n got %s\nwant %s", seed, i, describe(got), describe(want))
			}
		}
	}
}

// BenchmarkBusyDay has 60,000 shots and their impacts, in barrages of ten along 1,200 km.
func BenchmarkBusyDay(b *testing.B) {
	n, rng, start := new(night), rand.New(rand.NewPCG(7, 7)), treaty.DayOf(1e18)
	n.shelling(rng, 6000, 10, 85_000, 1200)
	n.shift(start)
	load := func(judged []Judged) *Day {
		day := NewDay(start)
		for _, j := range judged {
			day.Add(j)
		}
		day.Events()
		return day
	}
	b.Run("Join", func(b *testing.B) {
		for b.Loop() {
			Join(n.judged)
		}
	})
	b.Run("first", func(b *testing.B) {
		for b.Loop() {
			load(n.judged)
		}
	})
	b.Run("new verdict", func(b *testing.B) {
		const held = 5000
		rng.Shuffle(len(n.judged), reflect.Swapper(n.judged))
		day := load(n.judged[held:])
		var took []time.Duration
		b.ReportAllocs()
		for b.Loop() {
			i := len(took)
			j, began := n.judged[i%held], time.Now()
			j.UncertaintyM = uint32(i) // a changed verdict makes Day join its event again
			day.Add(j)
			day.Events()
			took = append(took, time.Since(began))
		}
		slices.Sort(took)
		b.ReportMetric(took[len(took)*99/100].Seconds()*1000, "p99-ms")
	})
}
