package accuracy

import (
	"context"
	"errors"
	"fmt"
	"runtime"
	"slices"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"
)

// Config is what to measure.
type Config struct {
	// Data is the folder of real recordings (livefire_pittsburgh and others); "" leaves those out, with a row that says
	// so.
	Data string
	// Scenes is how many scenes liars play in; 0 is 10,000. The other measures follow it in proportion.
	Scenes int
	// Seed chooses other scenes: no two seeds have one in common.
	Seed uint32
	// Only are the groups to measure; empty: all but those that are measured for themselves.
	Only []string
	// Progress is called now and then with how far a group is; nil: nobody wants to know.
	Progress func(group string, done, total int)
}

// Pretenders is the group of scenes in which liars choose where they stand. It is measured only by name, as it takes
// long.
const Pretenders = "pretenders"

// Flights is the group of drones, missiles and glide bombs.
const Flights = "flights"

// MassRaid is the group of a raid of 800 drones and 60 missiles, and Sectors that of near fire along 1,200 km.
const MassRaid, Sectors = "mass-raid", "sectors"

// long are the groups that are measured only by name.
var long = []string{Pretenders, Attacks, Flights, MassRaid, Sectors, Peace, deepFireGroup}

// Groups are what can be measured, in this order.
func Groups() []string {
	var out []string
	for _, g := range groups {
		out = append(out, g.name)
	}
	return out
}

// group is some measures that are taken together.
type group struct {
	name  string
	run   func(context.Context, *run) ([]Row, error)
	alone bool // it measures this process
}

var groups = []group{
	{name: "reference", run: reference},
	{name: MassRaid, run: massRaid},
	{name: Sectors, run: sectors},
	{name: Peace, run: peace},
	{name: Flights, run: flights},
	{name: "association", run: association},
	{name: "bound", run: efficiency},
	{name: "honesty", run: honesty},
	{name: "control", run: control},
	{name: "weapons", run: weapons},
	{name: "small-arms", run: smallArms},
	{name: "liars", run: liars},
	{name: Pretenders, run: pretenders},
	{name: Attacks, run: attacks},
	{name: "caution", run: caution},
	{name: deepFireGroup, run: deepFire},
	{name: "movement", run: movers},
	{name: "coverage", run: coverage},
	{name: "live-fire", run: liveFire},
	{name: "streets", run: streets},
	{name: "border-strikes", run: borderStrikes},
	{name: "infrasound", run: infrasound},
	{name: "seismic", run: seismic},
	{name: "firing-table", run: firingTable},
	{name: "range-table", run: rangeTable},
	{name: "atmosphere", run: atmosphere},
	{name: "ewgeo", run: cramerRao},
	{name: "geodesics", run: ellipsoid},
	{name: "cost", run: cost, alone: true},
}

// run is one group being measured.
type run struct {
	Config
	group string
}

// seed is that of the k-th scene.
func (r *run) seed(k int) uint64 { return uint64(r.Seed)<<32 + uint64(k) }

func (r *run) progress(done, total int) {
	if r.Progress != nil {
		r.Progress(r.group, done, total)
	}
}

// scaled is a sample size of a full measurement, smaller where fewer scenes are asked for.
func (r *run) scaled(full int) int { return max(1, full*r.Scenes/defaultScenes) }

// hours is so many hours of a full measurement, scaled, as runs of an hour or one shorter one.
func (r *run) hours(full int) (runs int, length time.Duration) {
	all := time.Duration(full) * time.Hour * time.Duration(r.Scenes) / defaultScenes
	if all < time.Hour {
		return 1, max(10*time.Minute, all)
	}
	return int(all / time.Hour), time.Hour
}

const defaultScenes = 10_000

// Validate says what is wrong.
func (c Config) Validate() error {
	if c.Scenes < 0 || c.Scenes > 10_000_000 {
		return fmt.Errorf("%d scenes: use 1 to 10,000,000", c.Scenes)
	}
	for _, g := range c.Only {
		if !slices.Contains(Groups(), g) {
			return fmt.Errorf("%q is not a group: use some of %v", g, Groups())
		}
	}
	return nil
}

// Measure measures as many groups at once as there are processors, and hands each group's rows to show in their order.
// It reports whether all that must hold does.
func Measure(ctx context.Context, c Config, show func([]Row)) (ok bool, err error) {
	if err := c.Validate(); err != nil {
		return false, err
	}
	if c.Scenes == 0 {
		c.Scenes = defaultScenes
	}
	var wanted []group
	for _, g := range groups {
		if slices.Contains(c.Only, g.name) || len(c.Only) == 0 && !slices.Contains(long, g.name) {
			wanted = append(wanted, g)
		}
	}
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	var next atomic.Int64 // into wanted: the group that is shown next, and tells how far it is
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
				_ = running.Wait() // their errors are in what they have measured
			}
			running.Go(func() error {
				rows, err := g.run(ctx, &run{c, g.name})
				done[i] <- measured{rows, err}
				return nil
			})
		}
	}()
	ok = true
	for i, g := range wanted {
		next.Store(int64(i))
		m := <-done[i]
		if m.err != nil {
			return false, errors.Join(m.err, ctx.Err())
		}
		for k := range m.rows {
			m.rows[k].Group = g.name
			ok = ok && m.rows[k].OK
		}
		show(m.rows)
	}
	return ok, ctx.Err()
}

// measured is what came of a group.
type measured struct {
	rows []Row
	err  error
}
