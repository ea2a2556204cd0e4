package barrage

import (
	"fmt"
	"math/rand/v2"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/datadriven"

	"truceline/internal/fullset"
	"truceline/treaty"
)

var (
	start  = treaty.TimeOf(time.Date(2031, 3, 14, 21, 0, 0, 0, time.UTC))
	middle = treaty.Position{LatE7: 48_0000000, LonE7: 37_9000000}
)

// judged returns an incident at the given seconds after the start, and metres east and north of the origin.
func judged(name string, secs, east, north float64, class treaty.EventClass, party treaty.Party) Incident {
	f := newPlane(middle)
	i := Incident{
		Verdict: treaty.HashOf([]byte(name)), Time: start.Add(time.Duration(secs * 1e9)), SigmaNs: 5e7,
		Position:   f.place(east, north),
		Covariance: treaty.Covariance{EE: 900e6, NN: 2500e6}, Class: class, Outcome: treaty.Breach, Party: party,
	}
	if party == "" {
		i.Outcome = treaty.Inconclusive
	}
	return i
}

// TestReadings checks the readings of small, readable scenarios. Each input line has the seconds, the kilometres east
// and north, the class, and the result: the party of a breach, - for INCONCLUSIVE, or NO_BREACH. "xN/S" repeats the
// line N times every S seconds, and "#A-B" is an observer's count of rounds.
func TestReadings(t *testing.T) {
	datadriven.RunTest(t, "testdata/readings", func(t *testing.T, d *datadriven.TestData) string {
		var in []Incident
		names := map[treaty.Hash]string{}
		for _, line := range strings.Split(d.Input, "\n") {
			f := strings.Fields(line)
			n, every := 1, 0.0
			var count Span
			for _, x := range f[5:] {
				if _, err := fmt.Sscanf(x, "x%d/%g", &n, &every); err == nil {
					continue
				}
				if _, err := fmt.Sscanf(x, "#%d-%d", &count.Least, &count.Most); err != nil {
					d.Fatalf(t, "%q: %v", x, err)
				}
			}
			var num [3]float64
			for i := range num {
				var err error
				if num[i], err = strconv.ParseFloat(f[i], 64); err != nil {
					d.Fatalf(t, "%v", err)
				}
			}
			var class treaty.EventClass
			if err := class.UnmarshalText([]byte(f[3])); err != nil {
				d.Fatalf(t, "%v", err)
			}
			for k := range n {
				name := fmt.Sprintf("%g", num[0]+float64(k)*every)
				i := judged(name+line, num[0]+float64(k)*every, 1000*num[1], 1000*num[2], class,
					treaty.Party(strings.Trim(f[4], "-")))
				if f[4] == "NO_BREACH" {
					i.Outcome, i.Party = treaty.NoBreach, ""
				}
				i.Rounds, names[i.Verdict] = count, name
				in = append(in, i)
			}
		}
		r, err := Read(in)
		if err != nil {
			return err.Error() + "\n"
		}
		return describe(r, names)
	})
}

func describe(r *Reading, names map[treaty.Hash]string) string {
	var b strings.Builder
	for _, x := range r.Barrages {
		fmt.Fprintf(&b, "%d: %s, %g to %g s, %d to %d rounds, %g a minute; breaches %d %s, no breach %d, inconclusive %d", x.Number, x.Class,
			x.First.Sub(start).Seconds(), x.Last.Sub(start).Seconds(), x.Rounds.Least, x.Rounds.Most, x.PerMinute,
			x.Breaches, x.Party, x.NoBreaches, x.Inconclusive)
		if x.LandedAt != nil {
			fmt.Fprintf(&b, "; landed at %v", x.LandedAt)
		}
		if x.LandingOf != nil {
			fmt.Fprintf(&b, "; landing of %v", x.LandingOf)
		}
		b.WriteString("\n")
	}
	for _, s := range r.Shots {
		fmt.Fprintf(&b, "shot %s -> %s: %.1f s over %.1f km\n", names[s.Launch], names[s.Impact],
			float64(s.FlightNs)/1e9, float64(s.RangeM)/1000)
	}
	if r.NoFire > 0 {
		fmt.Fprintf(&b, "no fire: %d\n", r.NoFire)
	}
	return b.String()
}

// night returns n random incidents, clustered around a few batteries.
func night(rng *rand.Rand, n int, km, hours float64) []Incident {
	classes := []treaty.EventClass{
		treaty.ClassArtillery, treaty.ClassLaunch, treaty.ClassMortar,
		treaty.ClassUndetermined, treaty.ClassRocketArtillery, treaty.ClassThunder,
	}
	var in []Incident
	for i := range n {
		x := judged(strconv.Itoa(i), float64(int(rng.Float64()*hours*36000))/10, 1000*km*rng.Float64(),
			1000*km*rng.Float64(),
			classes[rng.IntN(len(classes))], []treaty.Party{"A", "B", ""}[rng.IntN(3)])
		if k := rng.IntN(len(in) + 1); k < len(in) && rng.IntN(3) > 0 { // most rounds reuse an earlier firing position
			x.Position = in[k].Position
		}
		in = append(in, x)
	}
	return in
}

// TestOrder catches a reading that depends on the verdicts' order or on duplicates, and a verdict that is lost, counted
// twice, or attributed to a party that it does not name.
func TestOrder(t *testing.T) {
	seed := rand.Uint64()
	rng := rand.New(rand.NewPCG(seed, 1))
	landings := 0
	for range 50 {
		in := night(rng, 1+rng.IntN(300), 12, 0.3)
		want, err := Read(in)
		if err != nil {
			t.Fatal(err)
		}
		landings += check(t, in, want)
		again := append(in[:len(in):len(in)], in[:len(in)/3]...)
		rng.Shuffle(len(again), func(i, k int) { again[i], again[k] = again[k], again[i] })
		if got, err := Read(again); err != nil || !reflect.DeepEqual(got, want) {
			t.Fatalf("seed %d: another order gives another reading (%v)", seed, err)
		}
	}
	if landings == 0 {
		t.Errorf("seed %d: no landing in any night: this tries little", seed)
	}
}

// check verifies a reading's invariants, and returns its number of landings.
func check(t *testing.T, in []Incident, r *Reading) (landings int) {
	t.Helper()
	of := map[treaty.Hash]*Incident{}
	for i := range in {
		of[in[i].Verdict] = &in[i]
	}
	n, seen := r.NoFire, map[treaty.Hash]bool{}
	for i, b := range r.Barrages {
		for _, k := range b.LandingOf {
			if x := r.Barrages[k-1]; b.Number != i+1 || !slices.Contains(x.LandedAt, b.Number) || x.First >= b.First || x.Party != "" && x.Party == b.Party {
				t.Fatalf("%+v is not a landing of %+v", b, x)
			}
			landings++
		}
		n += len(b.Verdicts)
		named := 0
		last := treaty.Time(0)
		for _, id := range b.Verdicts {
			x := of[id]
			if seen[id] || x.Party != "" && x.Party != b.Party || x.Time < last ||
				last > 0 && x.Time.Sub(last) > Pause {
				t.Fatalf("verdict %s does not belong into %+v", id.Short(), b)
			}
			if seen[id], last = true, x.Time; x.Party != "" {
				named++
			}
		}
		if named != b.Breaches || (b.Party == "") != (named == 0) ||
			b.Breaches+b.NoBreaches+b.Inconclusive != len(b.Verdicts) ||
			b.Rounds.Least > b.Breaches+b.NoBreaches || b.Rounds.Most != len(b.Verdicts) {
			t.Fatalf("counted wrongly: %+v", b)
		}
	}
	if n != len(of) {
		t.Fatalf("%d verdicts in the reading, %d given", n, len(of))
	}
	launched, landed := map[treaty.Hash]bool{}, map[treaty.Hash]bool{}
	for _, s := range r.Shots {
		if launched[s.Launch] || landed[s.Impact] || s.FlightNs <= 0 ||
			of[s.Impact].Time.Sub(of[s.Launch].Time) != time.Duration(s.FlightNs) {
			t.Fatalf("no shot: %+v", s)
		}
		launched[s.Launch], landed[s.Impact] = true, true
	}
	return landings
}

// floods returns worst-case inputs of the maximum size: simultaneous along the whole front, all from one place, and all
// within a time of flight of each other.
func floods() map[string][]Incident {
	rng := rand.New(rand.NewPCG(7, 7))
	one := night(rng, MaxIncidents, 0.1, 0.1)
	for i := range one {
		one[i].Class = treaty.ClassLaunch
	}
	return map[string][]Incident{
		"at once": night(rng, MaxIncidents, 300, 0.001), "one place": one, "a front": night(rng, MaxIncidents, 30, 1),
	}
}

// TestFloods catches running time that is quadratic in the number of verdicts, which would exceed the test's timeout.
func TestFloods(t *testing.T) {
	fullset.InCI(t)
	if testing.Short() {
		t.Skip("three times 100,000 verdicts")
	}
	for name, in := range floods() {
		r, err := Read(in)
		if err != nil {
			t.Fatal(err)
		}
		t.Logf("%s: %d barrages, %d shots", name, len(r.Barrages), len(r.Shots))
		check(t, in, r)
	}
	if _, err := Read(make([]Incident, MaxIncidents+1)); err == nil {
		t.Error("more than the most were read")
	}
}

func BenchmarkFloods(b *testing.B) {
	for name, in := range floods() {
		b.Run(name, func(b *testing.B) {
			for b.Loop() {
				if _, err := Read(in); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
}
