package accuracy

import (
	"cmp"
	"context"
	"encoding/csv"
	"fmt"
	"math"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"time"

	"truceline/attribution"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// The group "airwaves" replays the sound of six buried explosions of 2014, as geophones on Mount St. Helens recorded it
// 2 to 47 km away (Toney, Fee, Schmandt and Bishop 2023). Nearly all geophones stand on one side of each explosion.
// Four explosions were heard; the picks of the other two are noise.
//
// A pick is the peak of an STA/LTA detector, within the interval that speeds of 320 to 350 m/s allow. So every pick,
// even a false one, lies near the true time of arrival, and false picks agree far more often than false alarms do.
//
// Each draw takes airwavePicks random picks of one explosion, false ones included, and assigns them to the nations in
// turn. Each geophone reports its pick without class, level or period, and the estimated air temperature. It reports
// no wind and no range. The recording has no heights, so all geophones stand at height 0. The contact line runs from
// west to east, airwaveLineM south of the explosion.
//
// A draw gives two regions: that of the event with the best score, and that of its assessment, which a verdict would
// publish. Both count however far off they are, and whatever the finding. The treatment of one-sided events
// (attribution/sound/fit_range.go) was designed on AI1 and Y4, and the count of discarded arrivals also on AI2.

const (
	airwavePicks, airwaveNations = 24, 6
	// airwaveDraws is the number of draws for each explosion, at the default sample size.
	airwaveDraws = 100
	airwaveLineM = 2000
	// airwaveSigma is the timing error that each pick states. Neighbouring picks differ by about this much.
	airwaveSigma = 100 * time.Millisecond
)

// explosion is one recorded explosion with its picks.
type explosion struct {
	name  string
	at    treaty.Position
	heard bool
	tempC float64
	picks []airwavePick
}

// airwavePick is a geophone's position, and the time of its pick in seconds after the explosion.
type airwavePick struct {
	at     treaty.Position
	afterS float64
}

// airwaveRegions accumulates estimates of explosions' positions.
type airwaveRegions struct {
	held               int // the number of 95 % regions that contain the true position
	errorsKm, areasKm2 []float64
}

// airwaveResult accumulates the results of several draws.
type airwaveResult struct {
	draws              int
	searched, assessed airwaveRegions // of each draw's best event
	silentMisses       int            // the assessed regions that miss the explosion without saying POOR_FIT
	// These fields count all events, and their assessments.
	events, poorFit, breaches, wrong int
}

// airwaves measures whether the stated regions contain real explosions that were heard from afar and from one side.
func airwaves(ctx context.Context, r *run) ([]Row, error) {
	if r.Data == "" {
		return missing("real explosions at Mount St. Helens"), nil
	}
	all, err := readExplosions(filepath.Join(r.Data, "airwaves_imush"))
	if err != nil {
		return nil, err
	}
	var rows []Row
	var heard, noise airwaveResult
	draws := r.scaled(airwaveDraws)
	for i := range all {
		x := &all[i]
		j, err := x.judge()
		if err != nil {
			return nil, err
		}
		sum := &noise
		if x.heard {
			sum = &heard
		}
		var own airwaveRegions
		for k := range draws {
			if ctx.Err() != nil {
				return nil, ctx.Err()
			}
			r.progress(i*draws+k, len(all)*draws)
			if a := sum.add(j, x, x.draw(rand.New(rand.NewPCG(r.seed(k), uint64(i))))); a != nil {
				own.add(x.at, a.Position, a.Covariance)
			}
		}
		if len(own.errorsKm) > 0 && x.heard {
			rows = append(rows, own.row(x.name+": assessments").reported())
		}
	}
	lost := heard.draws - len(heard.searched.errorsKm)
	rows = append(rows,
		heard.assessed.row("heard explosions: assessments").atLeast(90),
		with(share(heard.silentMisses, len(heard.assessed.errorsKm)),
			"heard explosions: misses without POOR_FIT").atMost(10),
		heard.searched.row("heard explosions: events of the search").reported(),
		with(share(lost, heard.draws), "heard explosions: draws without an event").reported(),
		heard.poorFitRow("heard explosions"),
		with(share(len(noise.searched.errorsKm), noise.draws), "noise: draws with an event").reported(),
		noise.poorFitRow("noise"),
		with(share(heard.wrong+noise.breaches, heard.events+noise.events), "wrong BREACH verdicts").atMost(0),
	)
	for i := range rows {
		rows[i] = rows[i].ofActs(len(all)) // the draws repeat a few explosions
	}
	return rows, nil
}

// add judges the evidence of one draw. It returns the assessment of the best event, or nil if there is no event.
func (g *airwaveResult) add(j *attribution.Judge, x *explosion, ev []attribution.Evidence) (best *treaty.Assessment) {
	g.draws++
	es := j.Associate(ev)
	slices.SortStableFunc(es, func(a, b attribution.Event) int { return cmp.Compare(b.Score, a.Score) })
	for i, e := range es {
		a := j.Assess(ev, e)
		if i == 0 {
			best = &a
			g.searched.add(x.at, e.Position, e.Covariance)
			if !g.assessed.add(x.at, a.Position, a.Covariance) && !slices.Contains(a.Reasons, treaty.ReasonPoorFit) {
				g.silentMisses++
			}
		}
		g.events++
		if slices.Contains(a.Reasons, treaty.ReasonPoorFit) {
			g.poorFit++
		}
		if a.Finding == treaty.Breach {
			g.breaches++
			if a.Party != "A" {
				g.wrong++
			}
		}
	}
	return best
}

// poorFitRow returns the share of the events whose assessment says POOR_FIT.
func (g *airwaveResult) poorFitRow(name string) Row {
	row := with(share(g.poorFit, g.events), name+": events that say POOR_FIT")
	row.Note = fmt.Sprintf("%d draws give %d events, of which %d are a BREACH", g.draws, g.events, g.breaches)
	return row.reported()
}

// add counts an estimate of the position `truth`, and reports whether its region contains that position.
func (g *airwaveRegions) add(truth, at treaty.Position, c treaty.Covariance) bool {
	east, north := apartEN(at, truth)
	holds := mahalanobis(&attribution.Event{Covariance: c}, east, north) < chi2at95
	g.held += one(holds)
	g.areasKm2 = append(g.areasKm2, areaKm2(c))
	g.errorsKm = append(g.errorsKm, math.Hypot(east, north)/1000)
	return holds
}

// row returns the share of the regions that contain the true position. Its note gives their size, because a vague
// region is easily right.
func (g *airwaveRegions) row(name string) Row {
	row := with(share(g.held, len(g.errorsKm)), name+" whose 95 % region contains the true position")
	row.Note = fmt.Sprintf("median error %.1f km, largest %.1f km; median area %.1f km2",
		median(g.errorsKm), maxAbs(g.errorsKm), median(g.areasKm2))
	return row
}

// judge returns a judge under whose accord the explosion lies on side A.
func (x *explosion) judge() (*attribution.Judge, error) {
	lat, lon := float64(x.at.LatE7)/1e7-airwaveLineM/111_150.0, float64(x.at.LonE7)/1e7
	net, err := treaty.NewNetwork(treatytest.Accord(airwaveNations, func(a *treaty.Accord) {
		a.Lines[0].Vertices = []treaty.Position{degrees(lat, lon-1), degrees(lat, lon), degrees(lat, lon+1)}
	}))
	if err != nil {
		return nil, err
	}
	return attribution.New(attribution.Config{Net: net})
}

// draw returns the evidence of airwavePicks random geophones: a status and a pick from each.
func (x *explosion) draw(rng *rand.Rand) []attribution.Evidence {
	const poseSigmaMm = 5000 // a position from a handheld GNSS receiver
	var w witnesses
	for i, k := range rng.Perm(len(x.picks))[:min(airwavePicks, len(x.picks))] {
		p, id := x.picks[k], treaty.SensorID(fmt.Sprintf("g%d", k))
		w.put(i%airwaveNations, treaty.ModalityAcoustic, p.at, sceneStart, airwaveSigma, func(d *treaty.Detection) {
			d.Sensor, d.Pose.SigmaMm = id, poseSigmaMm
			d.Status = &treaty.SensorStatus{System: "OK", HaveTemp: true, TempMC: int64(x.tempC * 1000)}
		})
		at := sceneStart + treaty.Time(p.afterS*1e9)
		w.put(i%airwaveNations, treaty.ModalityAcoustic, p.at, at, airwaveSigma, func(d *treaty.Detection) {
			d.Sensor, d.Pose.SigmaMm = id, poseSigmaMm
			d.Arrival = &treaty.Arrival{Phase: treaty.PhaseMuzzleBlast}
		})
	}
	return w.ev
}

// readExplosions reads shots.csv and picks.csv in dir.
func readExplosions(dir string) (all []explosion, err error) {
	shots, err := readRecords(filepath.Join(dir, "shots.csv"), "lat", "lon", "temp_c")
	if err != nil {
		return nil, err
	}
	picks, err := readRecords(filepath.Join(dir, "picks.csv"), "lat", "lon", "after_shot_s")
	if err != nil {
		return nil, err
	}
	for _, s := range shots {
		x := explosion{
			name: s.text["shot"], at: degrees(s.numbers[0], s.numbers[1]), heard: s.text["airwave_seen"] == "yes",
			tempC: s.numbers[2],
		}
		for _, p := range picks {
			if p.text["shot"] == x.name {
				x.picks = append(x.picks, airwavePick{degrees(p.numbers[0], p.numbers[1]), p.numbers[2]})
			}
		}
		all = append(all, x)
	}
	return all, nil
}

// csvRecord is one row of a CSV file: all its cells by heading, and some of them as numbers.
type csvRecord struct {
	text    map[string]string
	numbers []float64
}

// readRecords reads a small CSV file. The columns with the headings `numeric` must hold numbers.
func readRecords(name string, numeric ...string) (out []csvRecord, err error) {
	f, err := os.Open(name)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	rows, err := csv.NewReader(f).ReadAll()
	if err != nil {
		return nil, fmt.Errorf("%s is not a table: %w", name, err)
	}
	for i := 1; i < len(rows); i++ {
		r := csvRecord{text: map[string]string{}}
		for k, head := range rows[0] {
			r.text[head] = rows[i][k]
		}
		for _, head := range numeric {
			v, err := strconv.ParseFloat(r.text[head], 64)
			if err != nil {
				return nil, fmt.Errorf("%s, line %d: column %s needs a number: %w", name, i+1, head, err)
			}
			r.numbers = append(r.numbers, v)
		}
		out = append(out, r)
	}
	return out, nil
}

func areaKm2(c treaty.Covariance) float64 {
	ee, en, nn := float64(c.EE)/1e12, float64(c.EN)/1e12, float64(c.NN)/1e12
	return math.Pi * chi2at95 * math.Sqrt(ee*nn-en*en)
}
