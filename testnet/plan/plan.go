// Package plan predicts how well a layout of microphones and radars attributes fire and drone strikes under an accord,
// before anything is deployed. It simulates ("plays") single shots along the line, each in its own weather and with
// only the nearby sensors, and judges them with the same search that the nodes use.
//
// The same accord, sensor list and seed give the same report on any number of processors. The model assumes level
// ground, the sensors of testnet/scenario, and nations that are honest or silent.
package plan

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"truceline/testnet/trial"
	"truceline/treaty"
)

// Config holds the accord, the sensor layout and the options of a plan.
type Config struct {
	// Accord may be a template without members. The template's watchers and the nations in Sensors then stand in as
	// members.
	Accord  *treaty.Accord
	Sensors *Sensors
	// At is when the shots are fired, which selects the lines and clauses in force.
	At treaty.Time
	// Shots is the number of shots for each weapon and stretch. Zero means one shot per kilometre, but at least
	// minShots.
	Shots int
	// Add is the number of extra microphones to simulate in each piece of the line that has poor results. If it is
	// zero, no extra sensors are simulated.
	Add  int
	Seed uint64
	// Progress is called from any goroutine, and may be nil.
	Progress func(step string, done, total int)
}

// Report holds the predicted results of a sensor layout.
type Report struct {
	Microphones  int       `json:"microphones"`
	WeaponRadars int       `json:"weapon_radars"`
	AirRadars    int       `json:"air_radars"`
	Km           int       `json:"km"`
	Stretches    []Stretch `json:"stretches"`
	// Weapons holds each weapon's results, summed over all stretches.
	Weapons []WeaponCount `json:"weapons"`
	Advice  []Advice      `json:"advice"`
	Reach   []Reach       `json:"reach"`
	// AddRadars are the proposed extra weapon radars, with which the long-range shots were simulated again.
	AddRadars []Site   `json:"add_radars"`
	Warnings  []string `json:"warnings"`

	field *field
	shots []shot
}

// Stretch is a stretch of the accord, or a part of the line that lies in none.
type Stretch struct {
	ID     string  `json:"id"`
	FromKm float64 `json:"from_km"`
	ToKm   float64 `json:"to_km"`
	// Watchers is empty where the accord names none.
	Watchers []treaty.Nation `json:"watchers"`
	// Microphones counts, by nation, the microphones whose evidence the judge uses.
	Microphones map[treaty.Nation]int `json:"microphones"`
	// Trust is nil where the accord names no watchers.
	Trust   *Trust        `json:"trust"`
	Weapons []WeaponCount `json:"weapons"`
	// Strikes is empty unless the accord forbids strikes, and the list has air radars.
	Strikes []StrikeCount `json:"strikes"`

	watch treaty.WatcherSet
}

// Trust describes how many lying nations a stretch withstands.
type Trust struct {
	// Resilience is the stretch's local fault bound e.
	Resilience int `json:"resilience"`
	// Invent is the smallest number of nations that together can invent a breach in the stretch.
	Invent int `json:"invent"`
	// Hide is the smallest number of nations that together can hide a breach in the stretch. It is 0 if so few watchers
	// have microphones that no finding is possible.
	Hide int `json:"hide"`
}

// WeaponCount counts the outcomes of one weapon's shots.
type WeaponCount struct {
	Weapon string `json:"weapon"`
	Counts
}

// Counts holds the outcomes of shots with all nations honest, and with the e best-equipped watchers silent.
type Counts struct {
	trial.Count
	Silent trial.Count `json:"e_silent"`
}

func (c *Counts) take(s *shot) {
	c.Add(s.count)
	c.Silent.Add(s.silent)
}

func newWeaponCounts() (all []WeaponCount) {
	for _, w := range trial.Weapons {
		all = append(all, WeaponCount{Weapon: w.Name})
	}
	return all
}

// minShots is the smallest sample of shots. A sample of this size estimates the share of correct verdicts to within 18
// percentage points, at 95% confidence.
const minShots = 30

// ErrLayout is wrapped by Run's error if the sensor list does not fit the accord.
var ErrLayout = errors.New("cannot plan")

// Run simulates the shots. It then simulates the pieces of the line with the worst results again, with more
// microphones.
func Run(ctx context.Context, c Config) (*Report, error) {
	f, err := newField(c)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrLayout, err)
	}
	r := &Report{
		Microphones: len(f.microphones), Km: len(f.stops), Stretches: f.stretches(), Weapons: newWeaponCounts(),
		Advice: []Advice{}, Reach: []Reach{}, AddRadars: []Site{}, Warnings: []string{}, field: f,
		WeaponRadars: len(f.radars), AirRadars: len(c.Sensors.AirRadars),
	}
	if err := r.countMicrophones(); err != nil {
		return nil, fmt.Errorf("%w: %w", ErrLayout, err)
	}
	for i, s := range r.Stretches {
		count := cmp.Or(c.Shots, max(minShots, int(s.ToKm-s.FromKm)))
		r.shots = append(r.shots, f.drawShots(i, s.FromKm, s.ToKm, count)...)
	}
	if len(r.shots) == 0 {
		return nil, fmt.Errorf("%w: no clause forbids fire near the line on %s: give --at a time when one does",
			ErrLayout, c.At.Date())
	}
	if err := f.play(ctx, "playing", r.shots); err != nil {
		return nil, err
	}
	for _, s := range r.shots {
		r.Stretches[s.stretch].Weapons[s.weapon].take(&s)
		r.Weapons[s.weapon].take(&s)
	}
	if c.Add > 0 {
		if r.Advice, err = r.advise(ctx); err != nil {
			return nil, err
		}
	}
	if err := r.measureReach(ctx); err != nil {
		return nil, err
	}
	return r, r.measureStrikes(ctx)
}

// unnamedKm is the length of the sections into which the report divides the line outside the accord's stretches.
const unnamedKm = 50

// stretches returns the accord's stretches, clipped to the line, and unnamed sections for the gaps between them.
func (f *field) stretches() (all []Stretch) {
	a, at := f.net.Accord, 0.0
	end := min(float64(a.LineLength(f.At))/1e6, float64(len(f.stops))+0.5)
	add := func(id string, to float64, w treaty.WatcherSet) {
		all = append(all, Stretch{
			ID: id, FromKm: at, ToKm: to, Watchers: append([]treaty.Nation{}, w.Watchers...), watch: w,
			Microphones: map[treaty.Nation]int{}, Weapons: newWeaponCounts(), Strikes: []StrikeCount{},
		})
		at = to
	}
	fillTo := func(to float64) {
		for to-at >= 1 {
			next := at + unnamedKm
			if to-next < unnamedKm/5 {
				next = to
			}
			add("", next, treaty.WatcherSet{})
		}
		at = to
	}
	for i := range a.Stretches {
		if s := &a.Stretches[i]; float64(s.FromMm)/1e6 < end {
			fillTo(float64(s.FromMm) / 1e6)
			add(s.ID, min(end, float64(s.ToMm)/1e6), a.StretchWatch(s))
		}
	}
	fillTo(end)
	return all
}

// Name returns the stretch's id, or its kilometres if it has none.
func (s *Stretch) Name() string {
	if s.ID == "" {
		return fmt.Sprintf("km %.0f-%.0f", s.FromKm, s.ToKm)
	}
	return s.ID
}

// stretchAt returns the stretch at a distance along the line.
func (r *Report) stretchAt(km float64) *Stretch {
	i := slices.IndexFunc(r.Stretches, func(s Stretch) bool { return km < s.ToKm })
	if i < 0 {
		i = len(r.Stretches) - 1
	}
	return &r.Stretches[i]
}
