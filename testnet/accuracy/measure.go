package accuracy

import (
	"cmp"
	"context"
	"fmt"
	"runtime"
	"slices"
	"sync/atomic"
	"time"

	"truceline/attribution"

	"golang.org/x/sync/errgroup"
)

// Config selects the groups of measurements to run, and their sample sizes.
type Config struct {
	// Data is the directory of real recordings, such as livefire_pittsburgh. If it is empty, each group that needs
	// recordings returns a "not measured" row.
	Data string
	// Scenes is the number of scenes that the measurement of lying nations plays; 0 means 10,000. All other sample
	// sizes scale in proportion.
	Scenes int
	// Seed selects the random scenes. Different seeds have no scene in common.
	Seed uint32
	// Only lists the groups to measure. If it is empty, all groups except the slow ones are measured.
	Only []string
	// Record, if not nil, supplies the groups that it holds, and receives the others. It replaces Scenes and Seed, and
	// an empty Only then means all groups that the manual may quote.
	Record *Record
	// Progress, if not nil, is called periodically with the progress of the group whose results will be shown next.
	Progress func(group string, done, total int)
}

// Pretenders names the group of measurements in which liars choose their sensors' positions. It is slow, so it runs
// only if Config.Only names it.
const Pretenders = "pretenders"

// Flights names the group of measurements on drones, missiles and glide bombs.
const Flights = "flights"

// MassRaid names the group of measurements on a raid of 800 drones and 60 missiles. Sectors names the group on fire
// near a line of 1,200 km.
const MassRaid, Sectors = "mass-raid", "sectors"

// long lists the slow groups of measurements, which run only if Config.Only names them.
var long = []string{
	Pretenders, Attacks, Flights, MassRaid, Sectors, Peace, deepFireGroup, barrageGroup, offensiveGroup,
	conditionsGroup, groundGroup, layoutsGroup, coincidencesGroup, sitesGroup, batteriesGroup, mixedDayGroup,
}

// Groups returns the names of all groups of measurements, in the order in which their results are shown.
func Groups() []string {
	var out []string
	for _, g := range groups {
		out = append(out, g.name)
	}
	return out
}

// group is a named set of measurements.
type group struct {
	name string
	run  func(context.Context, *run) ([]Row, error)
	// recorded is Config.Scenes for a Record, or 0 if a Record omits the group. All groups together must stay within two
	// hours of processor time.
	recorded int
	alone    bool // the group measures this process's CPU time, so no other may run with it
}

var groups = []group{
	{name: "reference", run: reference, recorded: 1000},
	{name: layoutsGroup, run: layouts, recorded: 10000},
	{name: batteriesGroup, run: batteries, recorded: 10000},
	{name: mixedDayGroup, run: mixedDay, recorded: 160},
	{name: barrageGroup, run: barrage, recorded: 250},
	{name: offensiveGroup, run: offensive, recorded: 1250},
	{name: conditionsGroup, run: conditions, recorded: 2500},
	{name: MassRaid, run: massRaid},
	{name: Sectors, run: sectors},
	{name: Peace, run: peace},
	{name: coincidencesGroup, run: coincidenceRows, recorded: 2500},
	{name: sitesGroup, run: siteRows, recorded: 2500},
	{name: Flights, run: flights, recorded: 250},
	{name: "association", run: association},
	{name: "bound", run: efficiency},
	{name: "honesty", run: honesty},
	{name: "control", run: control},
	{name: "weapons", run: weapons},
	{name: "small-arms", run: smallArms},
	{name: "liars", run: liars, recorded: 500},
	{name: Pretenders, run: pretenders},
	{name: Attacks, run: attacks, recorded: 50},
	{name: groundGroup, run: onTheGround, recorded: 210},
	{name: "caution", run: caution, recorded: 1000},
	{name: deepFireGroup, run: deepFire},
	{name: "movement", run: movers},
	{name: "coverage", run: coverage, recorded: 2000},
	{name: "live-fire", run: liveFire, recorded: 10000},
	{name: "airwaves", run: airwaves, recorded: 2500},
	{name: "streets", run: streets},
	{name: "border-strikes", run: borderStrikes, recorded: 10000},
	{name: "infrasound", run: infrasound, recorded: 10000},
	{name: "seismic", run: seismic},
	{name: "firing-table", run: firingTable},
	{name: "range-table", run: rangeTable, recorded: 10000},
	{name: "atmosphere", run: atmosphere, recorded: 10000},
	{name: "ewgeo", run: cramerRao, recorded: 10000},
	{name: "geodesics", run: ellipsoid, recorded: 10000},
	{name: "cost", run: cost, alone: true},
}

// run is the configuration of one group's measurement.
type run struct {
	Config
	group string
}

// seed returns the seed of scene k.
func (r *run) seed(k int) uint64 { return uint64(r.Seed)<<32 + uint64(k) }

func (r *run) progress(done, total int) {
	if r.Progress != nil {
		r.Progress(r.group, done, total)
	}
}

// scaled takes a default sample size, and scales it by the ratio of Config.Scenes to defaultScenes. The result is at
// least 1.
func (r *run) scaled(full int) int { return max(1, full*r.Scenes/defaultScenes) }

// hours takes a default duration in hours, and scales it by the ratio of Config.Scenes to defaultScenes. It returns the
// result as a number of one-hour runs, or as one shorter run of at least ten minutes.
func (r *run) hours(full int) (runs int, length time.Duration) {
	all := time.Duration(full) * time.Hour * time.Duration(r.Scenes) / defaultScenes
	if all < time.Hour {
		return 1, max(10*time.Minute, all)
	}
	return int(all / time.Hour), time.Hour
}

const defaultScenes = 10_000

// wanted returns the groups to measure.
func (c Config) wanted() []group {
	return slices.DeleteFunc(slices.Clone(groups), func(g group) bool {
		switch {
		case len(c.Only) > 0:
			return !slices.Contains(c.Only, g.name)
		case c.Record != nil:
			return g.recorded == 0
		}
		return slices.Contains(long, g.name)
	})
}

// Validate returns an error if Scenes is out of range, Only names an unknown group, or Record cannot be continued.
func (c Config) Validate() error {
	if c.Scenes < 0 || c.Scenes > 10_000_000 {
		return fmt.Errorf("%d scenes: use 1 to 10,000,000", c.Scenes)
	}
	for _, g := range c.Only {
		if !slices.Contains(Groups(), g) {
			return fmt.Errorf("%q is not a group: use some of %v", g, Groups())
		}
	}
	if c.Record == nil {
		return nil
	}
	for _, g := range c.wanted() {
		switch r := c.Record; {
		case r.has(g.name):
		case g.recorded == 0:
			return fmt.Errorf("a record omits the group %s: measure it without --record", g.name)
		case r.Method != attribution.Method:
			return fmt.Errorf("%s was begun with the judge's method %s, and this program has %s: name a new file",
				r.file, r.Method, attribution.Method)
		}
	}
	return nil
}

// measure returns the rows of group g, from the record if it has them.
func (g group) measure(ctx context.Context, c Config) ([]Row, error) {
	if c.Record != nil {
		if c.Record.has(g.name) {
			return c.Record.rows(g.name), nil
		}
		c.Scenes, c.Seed, c.Only = g.recorded, c.Record.Seed, []string{g.name}
	}
	rows, err := g.run(ctx, &run{c, g.name})
	// A cancelled judge returns early, so the rows of a cancelled run can be wrong.
	if err = cmp.Or(err, ctx.Err()); err != nil {
		return nil, err
	}
	for i := range rows {
		rows[i].Group = g.name
	}
	// A group without its recordings is left for a later run that has them.
	if c.Record == nil || slices.ContainsFunc(rows, Row.isMissing) {
		return rows, nil
	}
	return rows, c.Record.add(g.name, RecordedGroup{c.Scenes, rows})
}

// Measure runs the selected groups of measurements in parallel, one per processor. It passes each group's rows to
// `show`, in the order of [Groups]. It reports whether every row meets its requirement.
func Measure(ctx context.Context, c Config, show func([]Row)) (ok bool, err error) {
	if err := c.Validate(); err != nil {
		return false, err
	}
	if c.Scenes == 0 {
		c.Scenes = defaultScenes
	}
	wanted := c.wanted()
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	// `next` is the index in `wanted` of the group whose results are shown next. Only that group reports progress.
	var next atomic.Int64
	done := make([]chan measured, len(wanted))
	for i := range done {
		done[i] = make(chan measured, 1)
	}
	go func() {
		running := errgroup.Group{}
		running.SetLimit(runtime.GOMAXPROCS(0))
		for i, g := range wanted {
			c := c
			if tell := c.Progress; tell != nil {
				c.Progress = func(group string, done, total int) {
					if next.Load() == int64(i) {
						tell(group, done, total)
					}
				}
			}
			if g.alone {
				_ = running.Wait() // errors are delivered through the channels in `done`
			}
			running.Go(func() error {
				rows, err := g.measure(ctx, c)
				done[i] <- measured{rows, err}
				return nil
			})
		}
	}()
	ok = true
	for i := range wanted {
		next.Store(int64(i))
		m := <-done[i]
		if m.err != nil {
			return false, m.err
		}
		for _, row := range m.rows {
			ok = ok && row.OK
		}
		show(m.rows)
	}
	return ok, ctx.Err()
}

// measured is the result of one group.
type measured struct {
	rows []Row
	err  error
}
