package scenario

import (
	"math"
	"slices"
	"time"

	"truceline/treaty"
)

// Check validates the scenario, and returns one error that lists all problems.
func (s *Scenario) Check() error {
	var p problems
	s.check(&p)
	return p.err()
}

func within(v, low, high float64) bool { return v >= low && v <= high } // false for NaN

func (p *problems) number(name string, v, low, high float64) {
	p.bad(!within(v, low, high), "%s is %g, must be %g to %g", name, v, low, high)
}

func (s *Scenario) check(p *problems) {
	p.bad(s.Name == "", "name is missing")
	p.bad(s.Start.Year() < 1971 || s.Start.Year() > 2100, "start %s must lie in 1971 to 2100", s.Start)
	p.bad(s.Duration < time.Minute || s.Duration > 24*time.Hour, "duration is %s, must be 1m to 24h", s.Duration)
	s.Terms.check(p)
	s.checkMet(p)
	sounding(s.Sounding).check(p)
	s.checkTreeBelts(p)
	s.checkSectors(p)
	y := s.Sensors
	p.number("sensors.acoustic", float64(y.Acoustic), 4, 10_000)
	p.number("sensors.least_per_nation", float64(y.LeastPerNation), 0, 50)
	p.number("sensors.depth_km[0]", y.DepthKm[0], 0, 50)
	p.number("sensors.depth_km[1]", y.DepthKm[1], y.DepthKm[0], 50)
	p.number("sensors.arrays", float64(y.Arrays), 0, 100)
	p.number("sensors.observers", float64(y.Observers), 0, 100)
	p.number("sensors.radars", float64(y.Radars), 0, 100)
	p.number("sensors.cameras", float64(y.Cameras), 0, 100)
	p.number("sensors.rf", float64(y.RF), 0, 100)
	p.number("sensors.air_radars", float64(y.AirRadars), 0, 10_000)
	p.number("sensors.drone_receivers", float64(y.DroneReceivers), 0, 10_000)
	p.number("sensors.air_depth_km[0]", y.AirDepthKm[0], 0, 50)
	p.number("sensors.air_depth_km[1]", y.AirDepthKm[1], y.AirDepthKm[0], 50)
	p.number("sensors.rear.acoustic", float64(y.Rear.Acoustic), 0, 10_000)
	p.number("sensors.rear.air_radars", float64(y.Rear.AirRadars), 0, 10_000)
	p.number("sensors.rear.depth_km[0]", y.Rear.DepthKm[0], 0, 50)
	p.number("sensors.rear.depth_km[1]", y.Rear.DepthKm[1], y.Rear.DepthKm[0], 50)
	y.Acoustic, y.AirRadars = y.Acoustic+y.Rear.Acoustic, y.AirRadars+y.Rear.AirRadars // for the products below
	p.number("sensors.weapon_radars", float64(y.WeaponRadars), 0, 1000)
	p.bad((y.WeaponRadars > 0) != (len(y.WeaponRadarOwners) > 0), "sensors.weapon_radars and sensors.weapon_radar_owners need each other")
	p.number("the number of sensors.weapon_radar_owners", float64(len(y.WeaponRadarOwners)), 0, treaty.MaxNations)
	for _, owner := range y.WeaponRadarOwners {
		p.number("each of sensors.weapon_radar_owners", float64(owner), 0, treaty.MaxNations-1)
	}
	p.number("sensors.weapon_radar_duty", y.WeaponRadarDuty, 0, 1)
	p.number("sensors.recorders", y.Recorders, 0, 1)
	p.number("noise.recorder_false_per_hour", s.Noise.RecorderFalsePerHour, 0, 10_000)
	p.number("noise.recorder_false_per_hour times recorders and hours",
		s.Noise.RecorderFalsePerHour*y.Recorders*float64(y.Acoustic)*s.Duration.Hours(), 0, 1e6)
	p.number("sensors.survey_sigma_m", y.SurveySigmaM, 0.1, 1000)
	p.number("sensors.holdover", float64(y.Holdover), 0, float64(y.Acoustic))
	p.bad(y.StatusEvery < 10*time.Second, "sensors.status_every is %s, must be 10s or more", y.StatusEvery)
	p.number("noise.false_per_hour", s.Noise.FalsePerHour, 0, 1000)
	p.number("noise.gusts", float64(s.Noise.Gusts), 0, 1000)
	p.number("noise.convoys", float64(s.Noise.Convoys), 0, 100)
	p.number("noise.clutter", s.Noise.Clutter, 0, 1000)
	p.number("noise.stray_tracks", s.Noise.StrayTracks, 0, 1000)
	p.number("noise.stray_tracks times air radars and hours",
		s.Noise.StrayTracks*float64(y.AirRadars)*s.Duration.Hours(), 0, 3e5)
	p.number("noise.echo", s.Noise.Echo, 0, 1)
	p.number("noise.late", s.Noise.Late, 0, 1)
	p.number("noise.undecided", s.Noise.Undecided, 0, 1)
	p.number("noise.misheard", s.Noise.Misheard, 0, 1)
	p.bad(!slices.Contains([]ShockWaves{"", ShockWavesMarked, ShockWavesLaunch}, s.Noise.ShockWaves),
		"noise.shock_waves is %q: use marked or launch, or leave it out", s.Noise.ShockWaves)
	s.checkEvents(p)
	s.checkDestroyed(p)
	p.bad(len(s.Governments) > 0 && s.Terms.Answers == nil, "governments answer, and the accord has no answers")
	for i, g := range s.Governments {
		p.bad(g.At < 0 || g.At > s.Duration || !g.Stance.Valid() || len(g.Who) == 0,
			"governments[%d]: want at, within the night, who and stance", i)
	}
	// These products bound the time to generate a night: about a minute at the limit.
	p.number("noise.false_per_hour times sensors and hours",
		s.Noise.FalsePerHour*float64(y.Acoustic)*s.Duration.Hours(), 0, 1e6)
	groundSensors := float64(y.Radars + y.Cameras + y.RF)
	p.number("movers times radars, cameras and rf, and hours",
		float64(s.moverCount())*groundSensors*s.Duration.Hours(), 0, 5000)
	p.number("noise.clutter times radars and hours", s.Noise.Clutter*float64(y.Radars+y.AirRadars)*s.Duration.Hours(), 0, 1e5)
	p.bad(len(s.Links) > 0, "links: nothing applies faults of the network, so delete the key")
	p.bad(len(s.Faults) > 1000, "%d faults, at most 1000", len(s.Faults))
	for i, f := range s.Faults {
		switch f.Kind {
		case FaultSilent, FaultBacklog, FaultDog:
		case FaultClock:
			p.bad(f.By == 0 || f.By.Abs() > time.Hour, "fault %d: by is %s, must be up to an hour and not 0", i, f.By)
		default:
			p.bad(true, "fault %d: kind %q: use one of silent, backlog, clock, dog", i, f.Kind)
		}
		p.bad(f.Nation < 0 || f.Sensor < 0, "fault %d: nation and sensor count from 0", i)
		p.bad(f.From < 0 || f.To <= f.From || f.To > 24*time.Hour, "fault %d: from %s to %s is not a span of time", i,
			f.From, f.To)
	}
}

func (t *Terms) check(p *problems) {
	p.bad(t.Name == "" || t.Origin == "", "accord: name and origin are needed")
	p.number("accord.place.lat", t.Place.Lat, -80, 80)
	p.number("accord.place.lon", t.Place.Lon, -179, 179)
	p.number("accord.height_m", t.HeightM, -400, 8000)
	p.bad(len(t.Parties) != 2, "accord: %d parties, must be 2", len(t.Parties))
	for i, q := range t.Parties {
		p.bad(q.Code == "" || q.Name == "" || i > 0 && q.Code == t.Parties[0].Code,
			"accord: party %d needs a code of its own and a name", i)
	}
	p.number("accord.line_sigma_m", t.LineSigmaM, 1, 10_000)
	p.number("accord.ceasefire_km", t.CeasefireKm, 0.1, 900)
	p.number("accord.withdrawal_km", t.WithdrawalKm, 0.1, 900)
	p.number("accord.no_flight_km", t.NoFlightKm, 0, 900)
	p.bad(len(t.LineKm) < 2 || len(t.LineKm) > 1000, "accord: line_km has %d vertices, must be 2 to 1000",
		len(t.LineKm))
	for i, v := range t.LineKm {
		p.bad(!within(v[0], -500, 500) || !within(v[1], -500, 500), "accord: line_km %d is not within 500 km of place",
			i)
		p.bad(i > 0 && math.Hypot(v[0]-t.LineKm[i-1][0], v[1]-t.LineKm[i-1][1]) < 0.1,
			"accord: line_km %d is less than 100 m from the one before", i)
	}
	p.number("accord.rules", float64(t.Rules), 0, treaty.NewestRules)
	p.number("accord.open_within_km", t.OpenWithinKm, 0, 900)
	p.bad(!t.NoPassage && (t.OpenFor != 0 || t.OpenWithinKm != 0 || len(t.ProtectedZones) > 0),
		"accord: open_for, open_within_km and protected_zones need no_passage")
	seen := map[string]bool{}
	for _, z := range slices.Concat(t.ExerciseZones, t.ProtectedZones) {
		p.bad(z.ID == "" || z.Name == "" || seen[z.ID], "accord: zone %q needs an id of its own and a name",
			z.ID)
		seen[z.ID] = true
		p.bad(t.side(z.Side) < 0, "accord: zone %q: side %q is not a party", z.ID, z.Side)
		p.bad(!span(z.AlongKm, lineLength(t.LineKm)) || !span(z.DepthKm, 100),
			"accord: zone %q: along_km and depth_km are from, to; along the line and within 100 km of it",
			z.ID)
	}
}

func span(v [2]float64, high float64) bool {
	return within(v[0], 0, high) && within(v[1], 0, high) && v[0] < v[1]
}

// side returns 0 for the party left of the line, 1 for the party right of it, and -1 for an unknown code.
func (t *Terms) side(code string) int {
	for i, q := range t.Parties {
		if q.Code == code && i < 2 {
			return i
		}
	}
	return -1
}

func (s *Scenario) checkMet(p *problems) {
	p.bad(len(s.Met) == 0 || s.Met[0].At != 0, "met: the first entry is missing, or its at is not 0")
	for i, m := range s.Met {
		p.bad(i > 0 && m.At <= s.Met[i-1].At, "met %d: at %s is not after the entry before", i, m.At)
		p.bad(!within(m.TempC, -60, 60), "met %d: temp_c %g, must be -60 to 60", i, m.TempC)
		p.bad(!within(m.WindMS, 0, 30), "met %d: wind_ms %g, must be 0 to 30", i, m.WindMS)
		p.bad(!within(m.WindFromDeg, 0, 360), "met %d: wind_from_deg %g, must be 0 to 360", i, m.WindFromDeg)
		p.bad(!within(m.Shear, 0, 0.6), "met %d: shear %g, must be 0 to 0.6", i, m.Shear)
		p.bad(!within(m.VeerDeg, -30, 30), "met %d: veer_deg %g, must be -30 to 30", i, m.VeerDeg)
		p.bad(!within(m.InversionK, 0, 15), "met %d: inversion_k %g, must be 0 to 15", i, m.InversionK)
		p.bad(m.InversionK > 0 && !within(m.InversionM, 10, 500), "met %d: inversion_m %g, must be 10 to 500", i,
			m.InversionM)
	}
}

// maxRounds limits the events and rounds of a scenario. A war's busiest day had 60,000 shots.
const maxRounds = 70_000

func (s *Scenario) checkFire(p *problems) {
	total := 0.0
	for i, f := range s.Fire {
		p.bad(!within(f.PerHour, 0, maxRounds), "fire %d: per_hour %g, must be up to %d", i, f.PerHour, maxRounds)
		p.bad(!within(f.OffM[0], 1, 100_000) || !within(f.OffM[1], f.OffM[0], 100_000),
			"fire %d: off_m %v, must be two distances from the line, in ascending order", i, f.OffM)
		total += f.PerHour * s.Duration.Hours()
	}
	p.bad(!within(total, 0, maxRounds), "fire: %.0f rounds, at most %d", total, maxRounds)
	p.bad(len(s.Fire) > 0 && (len(s.Terms.Parties) != 2 || len(s.Terms.LineKm) < 2),
		"fire: it needs two parties and a line")
}

func (s *Scenario) checkEvents(p *problems) {
	rounds := 0
	for _, e := range s.Events {
		rounds += min(max(1, e.Rounds), maxRounds)
	}
	p.bad(rounds > maxRounds, "%d events and rounds, at most %d", rounds, maxRounds)
	seen := map[string]bool{}
	length := lineLength(s.Terms.LineKm)
	for i, e := range s.Events {
		_, known := kinds[e.Kind]
		p.bad(e.ID == "" || len(e.ID) > 16 || seen[e.ID], "event %d: id %q is missing, too long or used twice", i, e.ID)
		seen[e.ID] = true
		p.bad(!known || e.Kind == KindImpact || e.Kind == KindStrike,
			"event %s: kind %q: use one of artillery, mortar, rocket, small-arms, quarry, thunder, demolition, firework",
			e.ID, e.Kind)
		p.bad(s.Terms.side(e.Side) < 0, "event %s: side %q is not a party", e.ID, e.Side)
		p.bad(e.Harmless && (e.AirDefence || e.Intruder || e.ImpactOffM > 0),
			"event %s: harmless excludes air_defence, intruder and an impact_off_m above 0", e.ID)
		p.bad(e.At < 0 || e.At > s.Duration, "event %s: at %s is outside the night", e.ID, e.At)
		p.bad(!within(e.AlongKm, 0, length), "event %s: along_km %g is outside the line (0 to %.1f)", e.ID, e.AlongKm,
			length)
		p.bad(!within(e.OffM, 1, 100_000), "event %s: off_m %g, must be 1 to 100000", e.ID, e.OffM)
		p.bad(e.Rounds < 0 || e.Rounds > 100, "event %s: rounds %d, must be up to 100", e.ID, e.Rounds)
		least, most := 0.1, 2.0
		if e.Kind == KindDemolition {
			least, most = 0.005, 5
		}
		p.bad(e.Charge != 0 && !within(e.Charge, least, most), "event %s: charge %g, must be %g to %g of the usual one",
			e.ID, e.Charge, least, most)
		p.bad(!within(e.Misheard, 0, 1), "event %s: misheard %g, must be 0 to 1", e.ID, e.Misheard)
		p.bad(!within(e.ImpactMisheard, 0, 1), "event %s: impact_misheard %g, must be 0 to 1", e.ID, e.ImpactMisheard)
		p.bad(e.ImpactOffM < 0 && !e.Harmless, "event %s: only harmless fire lands on its own side", e.ID)
		p.bad(e.ElevationDeg != 0 && !within(e.ElevationDeg, 10, 80), "event %s: elevation_deg %g, must be 10 to 80",
			e.ID, e.ElevationDeg)
		p.bad(e.Rounds > 1 && e.Every < time.Second, "event %s: rounds need every, 1s or more", e.ID)
		p.bad(!within(e.ImpactAlongKm, 0, length) || !within(e.ImpactOffM, -100_000, 100_000),
			"event %s: impact is off the map: impact_along_km must be 0 to %.1f, and impact_off_m -100000 to 100000",
			e.ID, length)
		p.bad(e.Seen < 0 || e.Seen > s.Duration, "event %s: seen %s is outside the night", e.ID, e.Seen)
	}
	s.checkMovers(p, seen)
	s.checkFlights(p, seen)
}

func lineLength(v [][2]float64) float64 {
	sum := 0.0
	for i := 1; i < len(v); i++ {
		sum += math.Hypot(v[i][0]-v[i-1][0], v[i][1]-v[i-1][1])
	}
	return sum
}
