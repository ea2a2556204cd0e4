package cover_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/datadriven"

	"truceline/attribution/cover"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// The tests run at noon of a day after the accord was founded.
var (
	day  = treaty.DayOf(treatytest.Founded) + treaty.Time(treaty.CoverageDay)
	noon = day.Add(12 * time.Hour)
)

// at returns the position km kilometres along the line, offset to its left.
func at(net *treaty.Network, km float64, left int64) treaty.Position {
	stops := net.Accord.CoverageStops(day)
	p := stops[int(km)].Beside(left * 1000)
	p.LonE7 += int64((km - float64(int(km)) - 0.5) * 134_000) // a kilometre at 48 degrees north
	return p
}

func status(sensor string, t treaty.Time, p treaty.Position, reach int64) *treaty.Detection {
	return &treaty.Detection{
		Sensor: treaty.SensorID(sensor), Modality: treaty.ModalityAcoustic, Mode: treaty.ModeReal,
		Time: treaty.TimeQuantity{Value: t, SigmaNs: 1},
		Pose: treaty.Pose{Position: p, SigmaMm: 1}, Status: &treaty.SensorStatus{System: "OK", RangeM: reach},
	}
}

// Would catch a change in which microphones count, or in how many suffice. Run with -rewrite to accept a change.
func TestHistories(t *testing.T) {
	net := treatytest.New(7).Net
	datadriven.Walk(t, "testdata/histories", func(t *testing.T, path string) {
		datadriven.RunTest(t, path, func(t *testing.T, d *datadriven.TestData) string {
			roll := cover.NewRoll(net.Accord, noon)
			for _, l := range strings.Split(d.Input, "\n") {
				take(t, net, roll, l)
			}
			h := cover.NewHearing(net, day)
			for _, m := range roll.Microphones() {
				h.Add(m)
			}
			return fmt.Sprintf("%d microphones\n%s", len(roll.Microphones()), ranges(h))
		})
	})
}

// take applies one line of a history file.
func take(t *testing.T, net *treaty.Network, roll *cover.Roll, line string) {
	t.Helper()
	f := strings.Fields(line)
	nation, late, system, number := net.Index(treaty.Nation(f[1])), false, "OK", map[string]float64{}
	if nation < 0 {
		t.Fatalf("%q: no such nation", line)
	}
	var sensors []string
	for _, w := range f[2:] {
		k, v, set := strings.Cut(w, "=")
		x, err := strconv.ParseFloat(v, 64)
		switch {
		case w == "late":
			late = true
		case k == "system":
			system = v
		case !set:
			sensors = append(sensors, w)
		case err != nil:
			t.Fatalf("%q: %v", line, err)
		default:
			number[k] = x
		}
	}
	minute := func(name string) treaty.Time { return noon.Add(time.Duration(number[name] * float64(time.Minute))) }
	for _, s := range sensors {
		x := status(s, minute("at"), at(net, number["km"], int64(number["left"])), int64(number["reach"]))
		if x.Status.System = system; f[0] == "gap" {
			x.Status, x.Gap = nil, &treaty.Gap{Begin: minute("from"), End: minute("to"), Cause: "test"}
		}
		roll.Take(nation, x, late)
	}
}

// ranges formats the covered kilometres as text.
func ranges(h *cover.Hearing) string {
	var b strings.Builder
	cells, m := h.Cells(), h.Map()
	for k, kind := range cover.Kinds {
		for side, party := range []string{"A", "B"} {
			var kms []int
			for i, c := range cells {
				if c.Kind == k && c.Side == side && m.Has(i) {
					kms = append(kms, c.Km)
				}
			}
			fmt.Fprintf(&b, "%-10s %s", kind.Class, party)
			for i := 0; i < len(kms); {
				n := i + 1
				for n < len(kms) && kms[n] == kms[n-1]+1 {
					n++
				}
				fmt.Fprintf(&b, " %d-%d", kms[i], kms[n-1]+1)
				i = n
			}
			b.WriteByte('\n')
		}
	}
	return b.String()
}

// Would catch a fast count that differs from the definition. The reference tries every way of leaving nations out, and
// checks that enough microphones remain.
func TestSlowTwin(t *testing.T) {
	net := treatytest.New(7).Net
	for seed := range uint64(300) {
		rng := rand.New(rand.NewPCG(seed, 36))
		h := cover.NewHearing(net, day)
		var all []cover.Microphone
		for range rng.IntN(30) {
			m := cover.Microphone{
				Device: cover.Device{Nation: rng.IntN(7)},
				At:     at(net, 60+4*rng.Float64(), rng.Int64N(3000)-1500), ReachM: 5000 + rng.Int64N(5000),
			}
			all = append(all, m)
			h.Add(m)
		}
		for _, i := range rng.Perm(len(h.Cells()))[:50] {
			i = (58*6 + i%60) // choose cells near the microphones
			if got, want := h.Covered(i), slowlyCovered(net, all, h.Cells()[i]); got != want {
				t.Fatalf("seed %d, %+v: %v, slowly %v", seed, h.Cells()[i], got, want)
			}
		}
	}
}

func slowlyCovered(net *treaty.Network, all []cover.Microphone, c cover.Cell) bool {
	kind := cover.Kinds[c.Kind]
	heard := map[treaty.EventClass]int64{
		treaty.ClassSmallArms: 290, treaty.ClassMortar: 550,
		treaty.ClassArtillery: 1000,
	}[kind.Class]
	for _, mm := range []int64{kind.FromMm, kind.ToMm} {
		if c.Side == 1 {
			mm = -mm
		}
		plane := treaty.PlaneAt(net.Accord.CoverageStops(day)[c.Km].Beside(mm))
		by := map[int]int{}
		for _, m := range all {
			north, east := plane.Offset(m.At)
			if far := m.ReachM * 100 * heard / 1000 * 750 / 1000; north*north+east*east <= far*far {
				by[m.Nation]++
			}
		}
		out := 2 * max(1, (len(by)-1)/3)
		for gone := range 1 << 7 {
			left, nations, missing := 0, 0, 0
			for n, count := range by {
				if gone>>n&1 == 1 {
					missing++
				} else {
					left, nations = left+count, nations+1
				}
			}
			if missing <= out && (left < 6 || nations < 2) {
				return false
			}
		}
	}
	return true
}

// Would catch an hour that counts despite one uncovered quarter-hour, kilometre or side, or that counts for the wrong
// kind of fire.
func TestHours(t *testing.T) {
	cells := cover.NewHearing(treatytest.New(4).Net, day).Cells()
	whole := make(cover.Map, len(cells)/8+1)
	for i := range whole {
		whole[i] = 0xff
	}
	var quarters [cover.DayQuarters]cover.Map
	for i := range quarters {
		quarters[i] = whole
	}
	want := slices.Repeat([]uint8{24}, 15)
	if got := cover.Hours(1, 149, &quarters); !slices.Equal(got, want) {
		t.Fatalf("a whole day is %v", got)
	}
	quarters[0], quarters[2], quarters[95] = nil, nil, nil
	for i := range want {
		want[i] = 22
	}
	hole := slices.Clone(whole)
	i := slices.Index(cells, cover.Cell{Km: 148, Kind: 1, Side: 1})
	hole[i/8] &^= 1 << (i % 8)
	quarters[50], want[14] = hole, 21
	if got := cover.Hours(1, 149, &quarters); !slices.Equal(got, want) {
		t.Errorf("mortars: %v, want %v", got, want)
	}
	want[14] = 22
	if got := cover.Hours(2, 149, &quarters); !slices.Equal(got, want) {
		t.Errorf("artillery: %v, want %v", got, want)
	}
}

// BenchmarkHearing measures one quarter-hour of 10,000 microphones on a line of 1,000 km.
func BenchmarkHearing(b *testing.B) {
	net := treatytest.New(35).Net
	net.Accord.Lines[0].Vertices[1].LonE7 = 50_4e6
	rng := rand.New(rand.NewPCG(1, 1))
	stops := net.Accord.CoverageStops(day)
	for b.Loop() {
		h := cover.NewHearing(net, day)
		for i := range 10_000 {
			h.Add(cover.Microphone{
				Device: cover.Device{Nation: i % 35},
				At:     stops[rng.IntN(len(stops))].Beside(1_000_000), ReachM: 9000,
			})
		}
		h.Map()
	}
}
