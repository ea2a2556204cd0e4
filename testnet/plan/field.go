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
	"truceline/testnet/scenario"
	"truceline/testnet/trial"
	"truceline/treaty"
)

// earshotM is the radius around a shot within which microphones are simulated. It exceeds the 15 km within which
// attribution uses microphones.
const earshotM = 18_000

// recorderFalsePerHour is the false-alarm rate of a microphone without a classifier, as in the reference night
// (docs/public/accuracy.md).
const recorderFalsePerHour = 100

// field is the simulated deployment: an accord's contact line, the sensors along it, and a judge.
type field struct {
	Config
	net         *treaty.Network
	judge       *attribution.Judge
	microphones []scenario.Microphone
	radars      []scenario.Radar
	stops       []treaty.Stop       // the middle of each kilometre
	world       *scenario.Scenario  // the settings for sensor noise, clock errors and the atmosphere
	facts       *treaty.LedgerFacts // the parties' notices; known to be empty, so no notice excuses a shot
	rng         *rand.Rand
}

func newField(c Config) (*field, error) {
	f := &field{
		Config: c, microphones: c.Sensors.Microphones, world: scenario.Default(), rng: rand.New(rand.NewPCG(c.Seed, 2)),
		facts: &treaty.LedgerFacts{Through: c.At.Add(366 * 24 * time.Hour)},
	}
	f.world.Start, f.world.Noise.RecorderFalsePerHour = c.At.Std(), recorderFalsePerHour
	f.world.TreeBelts = trial.TreeBelts
	a := *c.Accord
	if len(a.Members) == 0 {
		a.Triggers, a.Answers, a.QuietNs = nil, nil, 0
		a.Members = StandIns(&a, c.Sensors.nations())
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
	for _, r := range c.Sensors.Radars {
		along, _ := a.Along(r.At, c.At)
		r.Faces, r.At.HAEmm = f.beside(float64(along)/1e6, 0), f.stops[0].At.HAEmm
		f.radars = append(f.radars, r)
	}
	return f, nil
}

// nations returns the owner of each sensor.
func (s *Sensors) nations() (owners []treaty.Nation) {
	for _, m := range s.Microphones {
		owners = append(owners, m.Nation)
	}
	for _, r := range slices.Concat(s.Radars, s.AirRadars) {
		owners = append(owners, r.Nation)
	}
	return owners
}

// StandIns returns placeholder members for an accord's template, which has none: one for each of the given nations, and
// for each watcher that the template names. Nothing is signed with their keys.
func StandIns(a *treaty.Accord, nations []treaty.Nation) (members []treaty.Member) {
	roles := []treaty.KeyRole{treaty.RoleTreaty, treaty.RoleCosign, treaty.RoleNode}
	if a.Answers != nil {
		roles = append(roles, treaty.RoleGovernment, treaty.RoleSpare)
	}
	nations = slices.Clone(nations)
	for _, s := range a.Stretches {
		nations = append(nations, s.Watchers.All()...)
	}
	for _, z := range a.Zones {
		nations = append(nations, z.Watchers...)
	}
	slices.Sort(nations)
	for _, nation := range slices.Compact(nations) {
		m := treaty.Member{Nation: nation, Name: string(nation)}
		for _, role := range roles {
			seed := treaty.HashOf(fmt.Append(nil, "plan", nation, role))
			public := ed25519.NewKeyFromSeed(seed[:]).Public().(ed25519.PublicKey)
			m.Keys = append(m.Keys, treaty.Key{Role: role, Kind: treaty.KindEd25519, Public: public})
		}
		members = append(members, m)
	}
	return members
}

// shot is one simulated shot of a weapon. playOne stores the shot's result in `count`.
type shot struct {
	scenario.Shot
	stretch, weapon int // indices in Report.Stretches, and in trial.Weapons or Stretch.Strikes
	km, leftM       float64
	seed            uint64
	added           []scenario.Microphone // extra microphones for this shot only
	addedRadars     []scenario.Radar
	count           trial.Count
	// If withSilence is set, `silent` gets the result without the e best-equipped watchers.
	withSilence bool
	silent      trial.Count
	// These fields are set if a verdict has the shot's place, with all watchers and with the silent ones.
	located, silentLocated bool
}

// beside returns the position that lies `km` kilometres along the line, and leftM metres to the left of the line.
func (f *field) beside(km, leftM float64) treaty.Position {
	i := min(int(km), len(f.stops)-1)
	stop, aheadKm := f.stops[i], km-float64(i)-0.5
	east, north, _ := attribution.Offset(stop.At, stop.Beside(treaty.CoverageKmMm))
	p := attribution.Shifted(stop.At, east*leftM/1000+north*aheadKm, north*leftM/1000-east*aheadKm, 0)
	p.HAEmm = stop.At.HAEmm
	return p
}

// drawShots generates `count` random shots of each weapon, spread evenly over the line from fromKm to toKm.
func (f *field) drawShots(stretch int, fromKm, toKm float64, count int) (shots []shot) {
	part := (toKm - fromKm) / float64(count)
	for i := range count {
		for weapon, w := range trial.Weapons {
			if s, ok := f.drawShot(w, fromKm+part*float64(i), part); ok {
				s.stretch, s.weapon = stretch, weapon
				shots = append(shots, s)
			}
		}
	}
	return shots
}

// drawShot generates a random shot beside the part of the line that begins at fromKm and is lengthKm long. If the
// accord allows that shot, as in an exercise zone, drawShot tries again, and gives up after a few tries. Where the
// accord exempts air defence, fire names a party only if its round is tracked or heard to land. No sensor does that for
// a bullet, so drawShot rejects rifle shots there too.
//
// The shot gets a point of impact beyond the line in any of three cases: the accord exempts air defence, there are
// radars, or the weapon may be too far away to be heard.
func (f *field) drawShot(w trial.Weapon, fromKm, lengthKm float64) (s shot, ok bool) {
	const tries = 8
	for range tries {
		km := fromKm + lengthKm*f.rng.Float64()
		leftM := math.Copysign(w.Distance(f.rng), f.rng.Float64()-0.5)
		at := f.beside(km, leftM)
		party, forbidden := f.breaches(at, w, false)
		_, always := f.breaches(at, w, true)
		rifle := w.Kind == scenario.KindSmallArms
		if !forbidden || !always && rifle {
			continue
		}
		round := scenario.Shot{Kind: w.Kind, Party: party, At: at}
		if !always || !rifle && (len(f.radars) > 0 || w.ToM > trial.Guns.ToM) {
			round.Landing = f.beside(km, -math.Copysign(trial.LandingDepth(f.rng), leftM))
		}
		return shot{Shot: round, km: km, leftM: leftM, seed: f.rng.Uint64(), withSilence: true}, true
	}
	return s, false
}

// breaches returns the party that would break a clause by firing weapon w from the given position, and reports whether
// there is such a party. If airDefence is true, the shot is judged as air defence.
func (f *field) breaches(at treaty.Position, w trial.Weapon, airDefence bool) (treaty.Party, bool) {
	const sure = treaty.Whole / 100 * 99
	did := treaty.Conduct{
		Act: treaty.ActFire, Time: f.At, Weapons: []treaty.Hypothesis{{Class: w.Class, Odds: treaty.Whole}},
		AirDefence: airDefence,
	}
	charges, _ := f.judge.Ask(at, did, f.facts)
	for _, c := range charges {
		for party, odds := range c.Place {
			if c.Inapplicable == 0 && c.Class >= sure && odds >= sure {
				return f.net.Accord.Parties[party].Code, true
			}
		}
	}
	return "", false
}

// play simulates and judges all shots in parallel.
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
	microphones := f.near(s.At, earshotM)
	if s.Landing != (treaty.Position{}) {
		for _, m := range f.near(s.Landing, earshotM/2) {
			if !slices.Contains(microphones, m) {
				microphones = append(microphones, m)
			}
		}
	}
	microphones = append(microphones, s.added...)
	radars := radarsInRange(slices.Concat(f.radars, s.addedRadars), s.At)
	if s.Drone != nil {
		radars = radarsInRange(slices.Clone(f.Sensors.AirRadars), s.At)
	}
	night := world.PlayShot(s.Shot, microphones, radars...)
	ev := trial.Evidence(f.net, night)
	for _, e := range ev {
		e.Detection.Mode = treaty.ModeReal // an accord that is not an exercise counts only REAL detections
	}
	score := func(ev []attribution.Evidence) (count trial.Count, located bool) {
		verdicts, _ := trial.Verdicts(f.net, f.judge, ev, f.facts)
		for _, row := range scenario.Score(night.Truth, verdicts).Rows {
			count.Take(row)
			located = located || row.Event != nil && row.Verdict != nil && row.ErrorM <= trial.LocatedM
		}
		return count, located
	}
	if s.count, s.located = score(ev); s.withSilence {
		s.silent, s.silentLocated = score(f.withoutBest(ev, s.At, microphones, radars))
	}
}

// near returns the microphones within a distance of a place.
func (f *field) near(at treaty.Position, metres float64) (near []scenario.Microphone) {
	plane := treaty.PlaneAt(at)
	for _, m := range f.microphones {
		if north, east := plane.Offset(m.At); math.Hypot(float64(north), float64(east)) <= 100*metres {
			near = append(near, m)
		}
	}
	return near
}

// radarsInRange filters the given radars, in place, to those that may detect a projectile or a drone near the given
// position.
func radarsInRange(radars []scenario.Radar, at treaty.Position) []scenario.Radar {
	const reachM = 50_000
	return slices.DeleteFunc(radars, func(r scenario.Radar) bool {
		east, north, _ := attribution.Offset(at, r.At)
		return math.Hypot(east, north) > reachM
	})
}
