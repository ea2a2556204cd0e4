package accuracy

import (
	"context"
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"truceline/attribution"
	"truceline/attribution/cover"
	"truceline/testnet/scenario"
	"truceline/treaty"
)

// coverage measures how often a shot gets the right verdict inside and outside the area reported as covered. It does so
// with honest nations, and with as many liars as the judge tolerates. The shots lie anywhere in the strips beside the
// line for which coverage is computed. The simulated nights differ in microphone density and wind.
func coverage(ctx context.Context, r *run) ([]Row, error) {
	nights := r.scaled(30)
	var rows []Row
	for i, c := range []struct {
		what  string
		liars int
		mute  bool
		must  float64
	}{
		{"", 0, false, cover.FoundHonest},
		{", with two nations that only claim to listen", 2, true, cover.FoundLiars},
		{", with two liars who report the other side", 2, false, cover.FoundLiars},
	} {
		var sum shots
		for k := range nights {
			if ctx.Err() != nil {
				return nil, ctx.Err()
			}
			r.progress(i*nights+k, 3*nights)
			if err := sum.play(r.seed(k+1), c.liars, c.mute); err != nil {
				return nil, err
			}
		}
		in := with(share(sum.total(true)), "the right verdict in covered places"+c.what)
		in.Note = sum.byKind()
		rows = append(rows, in.atLeast(c.must), with(share(sum.total(false)), "shots elsewhere"+c.what).reported(),
			with(share(sum.wrong, sum.all), "the wrong party, in any place"+c.what).atMost(0))
	}
	return rows, nil
}

// shots counts the shots and their right verdicts, by kind of fire.
type shots struct {
	// The key of each map is true for shots from a place that was reported as covered.
	right, fired [len(cover.Kinds)]map[bool]int
	wrong, all   int
}

func (s *shots) total(covered bool) (right, fired int) {
	for k := range cover.Kinds {
		right, fired = right+s.right[k][covered], fired+s.fired[k][covered]
	}
	return right, fired
}

func (s *shots) byKind() string {
	var parts []string
	for k, kind := range cover.Kinds {
		parts = append(parts,
			fmt.Sprintf("%s %d of %d, elsewhere %d of %d", kind.Class, s.right[k][true], s.fired[k][true],
				s.right[k][false], s.fired[k][false]))
	}
	return strings.Join(parts, "; ")
}

// firedAs maps each class of fire to its kind in a scenario.
var firedAs = map[treaty.EventClass]scenario.Kind{
	treaty.ClassSmallArms: scenario.KindSmallArms, treaty.ClassMortar: scenario.KindMortar,
	treaty.ClassArtillery: scenario.KindArtillery,
}

// shotEvery is the interval between shots. It is long enough that none is taken for an echo of another.
const shotEvery = 45 * time.Second

// coverageNight returns a scenario of single shots and, for each shot, the cell of the coverage map from which it is
// fired.
func coverageNight(seed uint64) (*scenario.Scenario, []cover.Cell) {
	s, rng := scenario.Default(), rand.New(rand.NewPCG(seed, 36))
	s.Seed, s.Faults, s.Events = seed, nil, nil
	s.Sensors.Acoustic = int(16 * math.Pow(12, rng.Float64())) // 0.5 to 7 microphones per km
	s.Met = s.Met[:1]
	s.Met[0].WindMS, s.Met[0].WindFromDeg = 5*rng.Float64(), 360*rng.Float64()
	var cells []cover.Cell
	for i := range 60 {
		c := cover.Cell{Km: rng.IntN(28), Kind: rng.IntN(len(cover.Kinds)), Side: rng.IntN(2)}
		k := cover.Kinds[c.Kind]
		s.Events = append(s.Events, scenario.EventSpec{
			ID: fmt.Sprintf("s%d", i), Kind: firedAs[k.Class], Side: s.Terms.Parties[c.Side].Code, At: time.Minute +
				time.Duration(i)*shotEvery,
			AlongKm: float64(c.Km) + rng.Float64(), OffM: float64(k.FromMm+rng.Int64N(k.ToMm-k.FromMm)) / 1000,
		})
		cells = append(cells, c)
	}
	s.Duration = time.Minute + time.Duration(len(s.Events)+1)*shotEvery
	return s, cells
}

// play simulates one scene, and counts its shots and their right verdicts. The lying nations send their sensors'
// status reports. Unless `mute` is true, they also report every shot as if it had come from the other side of the line.
// A shot is counted only if the liars near it are no more than the judge tolerates.
func (s *shots) play(seed uint64, liars int, mute bool) error {
	scene, cells := coverageNight(seed)
	n, err := nightOf(scene, 7)
	if err != nil {
		return err
	}
	if liars > 0 {
		lie, err := nightOf(scene.OtherSide(), 7)
		if err != nil {
			return err
		}
		lies := func(e attribution.Evidence) bool { return n.net.Index(e.Nation) < liars }
		n.ev = slices.DeleteFunc(n.ev, lies)
		for _, e := range lie.ev {
			if lies(e) && (e.Detection.Status != nil || !mute) {
				n.ev = append(n.ev, e)
			}
		}
	}
	day, hearing := treaty.DayOf(n.truth[0].Time), map[treaty.Time]*cover.Hearing{}
	for _, row := range n.score().Rows {
		if row.Event == nil {
			continue
		}
		var number int
		if _, err := fmt.Sscanf(row.Event.ID, "s%d", &number); err != nil {
			return err
		}
		quarter := row.Event.Time - row.Event.Time%treaty.Time(cover.Quarter)
		h := hearing[quarter]
		if h == nil {
			h = n.hearing(day, quarter)
			hearing[quarter] = h
		}
		c := cells[number]
		cell := slices.Index(h.Cells(), c)
		if cell < 0 || tooManyLie(h, cell, liars) {
			continue
		}
		if s.fired[c.Kind] == nil {
			s.right[c.Kind], s.fired[c.Kind] = map[bool]int{}, map[bool]int{}
		}
		covered := h.Covered(cell)
		s.all++
		s.fired[c.Kind][covered]++
		switch row.Result {
		case scenario.ResultRight:
			s.right[c.Kind][covered]++
		case scenario.ResultWrong:
			s.wrong++
		}
	}
	return nil
}

// hearing returns the microphones' coverage in the quarter-hour that begins at `quarter`.
func (n *night) hearing(day, quarter treaty.Time) *cover.Hearing {
	roll, h := cover.NewRoll(n.net.Accord, quarter), cover.NewHearing(n.net, day)
	for i := range n.ev {
		roll.Take(n.net.Index(n.ev[i].Nation), n.ev[i].Detection, false)
	}
	for _, m := range roll.Microphones() {
		h.Add(m)
	}
	return h
}

// tooManyLie reports whether the lying nations with microphones near a cell of the coverage map exceed the local fault
// bound e. `liars` is the number of lying nations, which come first in the list of members.
func tooManyLie(h *cover.Hearing, cell, liars int) bool {
	e := h.Resilience(cell)
	for edge, counts := range h.Near(cell) {
		lying := 0
		for _, c := range counts[:min(liars, len(counts))] {
			if c > 0 {
				lying++
			}
		}
		if lying > e[edge] {
			return true
		}
	}
	return false
}
