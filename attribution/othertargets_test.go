package attribution

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"

	"truceline/attribution/ground"
	"truceline/attribution/sight"
	"truceline/attribution/worldtest"
	"truceline/sensorio/thinning"
	"truceline/treaty"
)

// forbidPassages adds a clause on everything that flies over the line.
func forbidPassages(a *treaty.Accord) {
	a.Policy.Rules = 2
	a.Clauses = append(a.Clauses,
		treaty.Clause{ID: "9", Text: "No passage", Act: treaty.ActPassage, Severity: 4, From: a.Founded})
}

// radarTrack describes one object as a radar of each nation reports it: in numbered plots with one class.
type radarTrack struct {
	modality treaty.Modality
	class    treaty.EventClass
	seconds  float64
	sigma    float64
	where    func(t float64) ground.Vec
	amend    func(*treaty.Detection) // changes each report that thinning passes on; may be nil
}

// southwards returns a straight flight that begins `north` metres on A's side.
func southwards(north, height, speed, climb float64) func(float64) ground.Vec {
	return func(t float64) ground.Vec { return ground.Vec{0, north - speed*t, height + climb*t} }
}

// lobbed returns a round's flight southwards, without drag. The track begins `after` seconds after the shot.
func lobbed(north, speed, climb, after float64) func(float64) ground.Vec {
	return func(t float64) ground.Vec {
		t += after
		return ground.Vec{0, north - speed*t, climb*t - 4.9*t*t}
	}
}

// addTo passes the plots through each nation's thinning, and adds the result to the world.
func (r radarTrack) addTo(w *worldtest.World) {
	for n := range w.Nations {
		cfg := thinning.Config{Extrapolate: sight.Extrapolate}
		stream := thinning.NewStream(cfg, func(_ treaty.Time, d *treaty.Detection) {
			if r.amend != nil {
				r.amend(d)
			}
			w.Add(w.Nation(n), d)
		})
		for t := 0.1 * float64(n); t <= r.seconds; t += 0.5 {
			at := r.where(t)
			for i := range at {
				at[i] += r.sigma * w.Rand.NormFloat64()
			}
			d := w.Base(n, 100+t)
			d.Sensor, d.Modality, d.Class = treaty.SensorID(r.modality.String()), r.modality, r.class
			d.Pose.Position = w.Frame.Position(ground.Vec{2000*float64(n) - 3000, -6000, 0})
			d.Location, d.Confidence = w.Location(at, r.sigma), 900_000
			d.SetTrack("31")
			stream.Add(d.Time.Value, d)
		}
		stream.Close()
	}
}

// findings returns the finding on each event of a world, with the party and the kind of flight.
func findings(t *testing.T, j *Judge, w *worldtest.World) string {
	t.Helper()
	var all []string
	p := j.Prepare(of(w.Evidence))
	for _, e := range p.Associate() {
		a := p.Assess(e, new(treaty.LedgerFacts))
		check(t, a)
		what := "blast"
		if a.Flight != nil {
			what = a.Flight.Kind.String()
		}
		all = append(all, strings.Join(strings.Fields(fmt.Sprint(a.Finding, " ", a.Party, " ", what)), " "))
	}
	return strings.Join(all, "; ")
}

// Weapon radars give every target a shell's class. Would catch a drone or an aircraft that becomes a munition, and a
// missile that is no longer named because weapon radars track it too.
func TestShellClassMakesNoMunition(t *testing.T) {
	t.Parallel()
	j := newJudge(t, 4, forbidPassages)
	for _, c := range []struct {
		speed, climb float64
		airRadars    treaty.EventClass // the class from further radars, if any
		want         string
	}{
		{speed: 62, want: "INCONCLUSIVE unknown"},
		{speed: 95, climb: 12, want: "INCONCLUSIVE unknown"},
		{speed: 170, want: "INCONCLUSIVE unknown"},
		{speed: 420, climb: -25, want: "INCONCLUSIVE unknown"},
		{speed: 62, airRadars: treaty.ClassUAV, want: "INCONCLUSIVE winged_drone"},
		{speed: 62, airRadars: treaty.ClassMissile, want: "INCONCLUSIVE unknown"},
		{speed: 240, airRadars: treaty.ClassMissile, want: "BREACH A missile"},
		{speed: 210, climb: -30, airRadars: treaty.ClassGlideBomb, want: "BREACH A glide_bomb"},
		{speed: 900, want: "BREACH A missile"},
	} {
		w := worldtest.New(1, 4, 4, 1000, 1000)
		r := radarTrack{
			modality: treaty.ModalityWeaponRadar, class: treaty.ClassProjectile, seconds: 30, sigma: 15,
			where: southwards(15*c.speed, 1500, c.speed, c.climb),
		}
		r.addTo(w)
		if c.airRadars != 0 {
			r.modality, r.class, r.seconds = treaty.ModalityRadar, c.airRadars, 22
			r.where = southwards(15*c.speed, 1500, c.speed, c.climb)
			r.addTo(w)
		}
		if got := findings(t, j, w); got != c.want {
			t.Errorf("%+v: got %q", c, got)
		}
	}
}

// A few seconds of any flight fit a shell's trajectory within a radar's errors. Would catch a gun that is extrapolated
// from a drone or an aircraft, and a real round that is refused with them.
func TestOnlyARoundLocatesAGun(t *testing.T) {
	t.Parallel()
	j := newJudge(t, 4, nil)
	const shell, gun, doubt = treaty.ClassProjectile, "BREACH A blast", "INCONCLUSIVE blast"
	for name, c := range map[string]struct {
		class   treaty.EventClass
		seconds float64
		where   func(float64) ground.Vec
		want    string
	}{
		"a level drone":                {shell, 7, southwards(500, 1200, 70, 0), ""},
		"a climbing drone":             {shell, 7, southwards(700, 500, 60, 20), ""},
		"a level aircraft":             {shell, 6, southwards(1500, 2500, 190, 0), ""},
		"a climbing aircraft":          {shell, 6, southwards(2500, 900, 210, 70), doubt},
		"the same, unclassified":       {treaty.ClassUndetermined, 7, southwards(2500, 900, 210, 70), ""},
		"a diving drone":               {shell, 6, southwards(300, 1500, 60, -70), ""},
		"a drone classed as a mortar":  {treaty.ClassMortar, 70, southwards(6000, 300, 45, 0), ""},
		"a slow one":                   {treaty.ClassArtillery, 30, southwards(3000, 300, 14, 0), ""},
		"a mortar bomb that rises":     {shell, 6, lobbed(1500, 90, 150, 3), gun},
		"a mortar bomb at its apex":    {shell, 14, lobbed(1500, 90, 150, 8), gun},
		"an unclassified one, rising":  {treaty.ClassUndetermined, 6, lobbed(1500, 90, 150, 3), gun},
		"a flat round of a light load": {shell, 9, lobbed(2000, 200, 110, 2), gun},
	} {
		w := worldtest.New(2, 4, 4, 1000, 1000)
		radarTrack{
			modality: treaty.ModalityWeaponRadar, class: c.class, seconds: c.seconds, sigma: 25, where: c.where,
		}.addTo(w)
		if got := findings(t, j, w); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

// The radars see too little of a flat round to tell it from a climbing aircraft. Would catch a gun that stays unnamed
// although microphones hear the round land where the tracks lead.
func TestHeardImpactProvesADoubtedRound(t *testing.T) {
	t.Parallel()
	w := worldtest.New(7, 4, 24, 8000, 5000)
	w.Weather(15_000)
	const north, speed, climb = 2500, 260, 100
	w.Shoot(0, north-speed*2*climb/9.8+300, 100-1+2*climb/9.8, worldtest.Howitzer, nil)
	for _, e := range w.Evidence {
		if d := e.Detection; d.Arrival != nil {
			d.Class, d.Arrival.Phase = treaty.ClassImpact, treaty.PhaseImpactBlast
		}
	}
	radarTrack{
		modality: treaty.ModalityWeaponRadar, class: treaty.ClassProjectile, seconds: 5, sigma: 20,
		where: lobbed(north, speed, climb, 1),
	}.addTo(w)
	if got := findings(t, newJudge(t, 4, nil), w); got != "BREACH A blast; INCONCLUSIVE blast" {
		t.Errorf("got %q", got)
	}
}

// Would catch an origin that counts although the track from which it was extrapolated is no round's: a radar's own
// origin for a long level flight, or the origin that another nation's node has added to a short one.
func TestOriginOfALevelFlight(t *testing.T) {
	t.Parallel()
	j := newJudge(t, 4, nil)
	for name, c := range map[string]struct {
		seconds float64
		byNode  bool
	}{"by the radar": {25, false}, "by a node": {3, true}} {
		w := worldtest.New(3, 4, 4, 1000, 1000)
		radarTrack{
			modality: treaty.ModalityWeaponRadar, class: treaty.ClassProjectile, seconds: c.seconds, sigma: 25,
			where: southwards(2000, 600, 150, 0),
			amend: func(d *treaty.Detection) {
				d.Trajectory.Launch = w.Location(ground.Vec{0, 3000, 0}, 60)
				d.Trajectory.Impact = w.Location(ground.Vec{0, -2500, 0}, 150)
				if c.byNode {
					d.AddOriginal(treaty.Original{
						Field: "trajectory.launch_point", Value: "extrapolated from the plots by the node",
					})
				}
			},
		}.addTo(w)
		if got := findings(t, j, w); got != "" {
			t.Errorf("%s: got %q", name, got)
		}
	}
}

// A fires a mortar while B's drone flies home over it. Would catch a drone that is no target of air defence because
// weapon radars give it a shell's class.
func TestTargetWithAShellsClass(t *testing.T) {
	t.Parallel()
	w := worldtest.New(5, 4, 28, 6000, 3000)
	w.Weather(15_000)
	w.Shoot(0, 1500, 130, lightMortar, nil)
	for _, e := range w.Evidence {
		e.Detection.Class = lightMortar.Class
	}
	radarTrack{
		modality: treaty.ModalityWeaponRadar, class: treaty.ClassProjectile, seconds: 35, sigma: 15,
		where: southwards(2800, 400, 45, 0),
	}.addTo(w)
	all := blasts(t, newJudge(t, 4, forbidPassages), w)
	if len(all) != 1 || all[0].Party != "" || !slices.Contains(all[0].Reasons, treaty.ReasonAirDefence) {
		t.Errorf("got %+v", all)
	}
}

// Would catch road traffic that becomes a flight over the line because weapon radars give it a shell's class.
func TestCarWithAShellsClass(t *testing.T) {
	t.Parallel()
	w := worldtest.New(6, 4, 4, 1000, 1000)
	radarTrack{
		modality: treaty.ModalityWeaponRadar, class: treaty.ClassProjectile, seconds: 36, sigma: 5,
		where: func(t float64) ground.Vec { return ground.Vec{0, 800 - 44*t, 8 + math.Sin(t)} },
	}.addTo(w)
	if got := findings(t, newJudge(t, 4, forbidPassages), w); got != "" {
		t.Errorf("got %q", got)
	}
}
