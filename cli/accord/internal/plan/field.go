package plan

import (
	"context"
	"crypto/ed25519"
	"fmt"
	"math"
	"math/rand/v2"
	"runtime"
	"slices"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"

	"truceline/attribution"
	"truceline/testnet/feed"
	"truceline/testnet/trial"
	"truceline/treaty"
)

// earshotM is how far from a shot microphones take part in judging it. The judge itself asks those within 15 km.
const earshotM = 18_000

// field is an accord's line with the microphones on it and its judge.
type field struct {
	Config
	net         *treaty.Network
	judge       *attribution.Judge
	microphones []feed.Microphone
	stops       []treaty.Stop  // the middle of each kilometre
	world       *feed.Scenario // noise, clocks and air
	docket      *treaty.Docket // complete and empty: no party has given notice of anything
	rng         *rand.Rand
}

func newField(c Config) (*field, error) {
	f := &field{
		Config: c, microphones: c.Sensors.Microphones, world: feed.Default(), rng: rand.New(rand.NewPCG(c.Seed, 2)),
		docket: &treaty.Docket{Through: c.At.Add(366 * 24 * time.Hour)},
	}
	f.world.Start = c.At.Std()
	a := *c.Accord
	if len(a.Members) == 0 {
		a.Members = standIns(&a, f.microphones)
		a.Triggers, a.Answers, a.QuietNs = nil, nil, 0
		if !a.Policy.NamesWatchers() { // under these rules, stretches exist only for consultations
			a.Stretches = nil
		}
	}
	var err error
	if f.net, err = treaty.NewNetwork(&a); err != nil {
		return nil, err
	}
	if f.judge, err = attribution.New(attribution.Config{Net: f.net}); err != nil {
		return nil, err
	}
	f.stops = a.CoverageStops(c.At.Add(1 - treaty.CoverageDay))
	if a.LineLength(c.At) < treaty.CoverageKmMm {
		return nil, fmt.Errorf("no line of 1 km or more is in force on %s: give --at a time when one is", c.At.Date())
	}
	return f, nil
}

// standIns returns members for a template: all nations that it or the list names. Nothing is signed with their keys.
func standIns(a *treaty.Accord, microphones []feed.Microphone) (members []treaty.Member) {
	var nations []treaty.Nation
	for _, m := range microphones {
		nations = append(nations, m.Nation)
	}
	for _, s := range a.Stretches {
		nations = append(nations, s.Watchers.All()...)
	}
	for _, z := range a.Zones {
		nations = append(nations, z.Watchers...)
	}
	slices.Sort(nations)
	for _, nation := range slices.Compact(nations) {
		m := treaty.Member{Nation: nation, Name: string(nation)}
		for _, role := range []treaty.KeyRole{treaty.RoleTreaty, treaty.RoleCosign, treaty.RoleNode} {
			seed := treaty.HashOf(fmt.Append(nil, "plan", nation, role))
			public := ed25519.NewKeyFromSeed(seed[:]).Public().(ed25519.PublicKey)
			m.Keys = append(m.Keys, treaty.Key{Role: role, Kind: treaty.KindEd25519, Public: public})
		}
		members = append(members, m)
	}
	return members
}

// shot is one round and, once it is played, its result.
type shot struct {
	feed.Shot
	stretch, weapon int // indices in Report.Stretches and trial.Weapons
	km              float64
	seed            uint64
	added           []feed.Microphone // listen to this shot besides the field's
	count           trial.Count
}

// beside returns the place so far along the line and so many metres to its left.
func (f *field) beside(km, leftM float64) treaty.Position {
	i := min(int(km), len(f.stops)-1)
	stop, aheadKm := f.stops[i], km-float64(i)-0.5
	east, north, _ := attribution.Offset(stop.At, stop.Beside(treaty.CoverageKmMm))
	p := attribution.Shifted(stop.At, east*leftM/1000+north*aheadKm, north*leftM/1000-east*aheadKm, 0)
	p.HAEmm = stop.At.HAEmm
	return p
}

// drawShots spreads count shots of each weapon over a part of the line. A shot that the accord allows, such as one in
// an exercise zone, is drawn again a few times and then left out. Where air defence is excepted, rifles are left
// out too, since no microphones can attribute them, and the other weapons' rounds land beyond the line.
func (f *field) drawShots(stretch int, fromKm, toKm float64, count int) (shots []shot) {
	const tries = 8
	for i := range count {
		for weapon, w := range trial.Weapons {
			for range tries {
				km := fromKm + (toKm-fromKm)*(float64(i)+f.rng.Float64())/float64(count)
				leftM := math.Copysign(w.Distance(f.rng), f.rng.Float64()-0.5)
				at := f.beside(km, leftM)
				party, forbidden := f.breaches(at, w, false)
				_, always := f.breaches(at, w, true)
				if !forbidden || !always && w.Kind == feed.KindSmallArms {
					continue
				}
				round := feed.Shot{Kind: w.Kind, Party: party, At: at}
				if !always {
					round.Landing = f.beside(km, -math.Copysign(trial.LandingDepth(f.rng), leftM))
				}
				shots = append(shots, shot{Shot: round, stretch: stretch, weapon: weapon, km: km, seed: f.rng.Uint64()})
				break
			}
		}
	}
	return shots
}

// breaches returns the party that breaks a clause by firing a weapon at a place, in air defence or not.
func (f *field) breaches(at treaty.Position, w trial.Weapon, airDefence bool) (treaty.Party, bool) {
	const sure = treaty.Whole / 100 * 99
	did := treaty.Conduct{
		Act: treaty.ActFire, Time: f.At, Weapons: []treaty.Hypothesis{{Class: w.Class, Odds: treaty.Whole}},
		AirDefence: airDefence,
	}
	charges, _ := f.judge.Ask(at, did, f.docket)
	for _, c := range charges {
		for party, odds := range c.Place {
			if c.Silent == 0 && c.Class >= sure && odds >= sure {
				return f.net.Accord.Parties[party].Code, true
			}
		}
	}
	return "", false
}

// play has all shots judged, on all processors.
func (f *field) play(ctx context.Context, step string, shots []shot) error {
	var workers errgroup.Group
	workers.SetLimit(runtime.GOMAXPROCS(0))
	var done atomic.Int64
	for i := range shots {
		if ctx.Err() != nil {
			break
		}
		workers.Go(func() error {
			f.playOne(&shots[i])
			if f.Progress != nil {
				f.Progress(step, int(done.Add(1)), len(shots))
			}
			return nil
		})
	}
	_ = workers.Wait() // no worker fails
	return ctx.Err()
}

func (f *field) playOne(s *shot) {
	world := *f.world
	world.Seed = s.seed
	trial.DrawWeather(&world, rand.New(rand.NewPCG(s.seed, 3)))
	night := world.PlayShot(s.Shot, append(f.near(s.At, earshotM), s.added...))
	ev := trial.Evidence(f.net, night)
	for _, e := range ev {
		e.Detection.Mode = treaty.ModeReal // a real accord counts nothing else
	}
	for _, row := range feed.Score(night.Truth, trial.Verdicts(f.judge, ev, f.docket)).Rows {
		s.count.Take(row)
	}
}

// near returns the microphones within a distance of a place.
func (f *field) near(at treaty.Position, metres float64) (near []feed.Microphone) {
	plane := treaty.PlaneAt(at)
	for _, m := range f.microphones {
		if north, east := plane.Offset(m.At); math.Hypot(float64(north), float64(east)) <= 100*metres {
			near = append(near, m)
		}
	}
	return near
}
