package accuracy

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"slices"
	"time"

	"truceline/attribution"
	"truceline/node/inquiry/exhibit/crater"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// witnesses collects the evidence of all nations in the replay of a real event.
type witnesses struct {
	ev   []attribution.Evidence
	next map[treaty.Nation]uint32
}

// put adds a detection by a sensor of nation i. `from` is the sensor's position, and `set` fills in the measurement.
func (w *witnesses) put(
	i int, m treaty.Modality, from treaty.Position, at treaty.Time, sigma time.Duration, set func(*treaty.Detection),
) {
	k := treatytest.Names[i]
	d := &treaty.Detection{
		Sensor: treaty.SensorID(fmt.Sprintf("%v:%d", m, len(w.ev))), Modality: m, Mode: treaty.ModeReplay,
		Time: treaty.TimeQuantity{Value: at, SigmaNs: int64(sigma)}, TimeSource: treaty.TimeGNSS,
		Pose: treaty.Pose{Position: from, SigmaMm: 20_000}, Class: treaty.ClassUndetermined, Confidence: 900_000,
		Trust: treaty.TrustManual,
	}
	set(d)
	if w.next == nil {
		w.next = map[treaty.Nation]uint32{}
	}
	w.ev = append(w.ev, attribution.Evidence{
		Ref: treaty.Ref{Seal: treaty.HashOf([]byte(k)), Index: w.next[k]}, Nation: k, Independent: true, Detection: d,
	})
	w.next[k]++
}

func degrees(lat, lon float64) treaty.Position {
	return treaty.Position{LatE7: int64(math.Round(lat * 1e7)), LonE7: int64(math.Round(lon * 1e7))}
}

// border returns the eastern edge of the occupied part of Ukraine as DeepStateMAP draws it, from 48.8 N to the sea. On
// that section the edge coincides with the state border. The vertices run south, so Russia is on the left.
func border(dir string) ([]treaty.Position, error) {
	names, err := filepath.Glob(filepath.Join(dir, "contact_line_deepstate", "*.geojson"))
	if err != nil || len(names) == 0 {
		return nil, errors.Join(err, fmt.Errorf("no maps in %s: the border is read from them",
			filepath.Join(dir, "contact_line_deepstate")))
	}
	b, err := os.ReadFile(slices.Max(names))
	if err != nil {
		return nil, err
	}
	var doc struct {
		Features []struct {
			Geometry struct {
				Coordinates [][][][2]float64 `json:"coordinates"`
			} `json:"geometry"`
		} `json:"features"`
	}
	if err := json.Unmarshal(b, &doc); err != nil {
		return nil, err
	}
	var best, run []treaty.Position
	for _, f := range doc.Features {
		for _, polygon := range f.Geometry.Coordinates {
			for _, p := range polygon[0] {
				if p[0] < 38.15 || p[1] < 47.06 || p[1] > 48.8 {
					run = nil
					continue
				}
				if run = append(run, degrees(p[1], p[0])); len(run) > len(best) {
					best = run
				}
			}
			run = nil
		}
	}
	if len(best) < 100 || best[0].LatE7 < best[len(best)-1].LatE7 {
		return nil, errors.New("the map's eastern edge is not drawn from north to south: is it another kind of map?")
	}
	return best, nil
}

// borderSigmaMm is the uncertainty of the border line. Its vertices are 1 km apart on average, and the true border
// between them is not straight.
const borderSigmaMm = 300_000

// strikeNations is the number of nations that examine the same craters and images.
const strikeNations = 5

// strike judges one field of craters, and returns the accused party of each breach found. Five nations report the
// direction from which the shells came. They also report traces of an artillery battery at `gun`, seen in satellite
// images of about the same day.
func strike(j *attribution.Judge, field treaty.Position, azimuth float64, gun treaty.Position) (blamed []treaty.Party) {
	var w witnesses
	const day = 24 * time.Hour
	found := sceneStart.Add(7 * day) // late enough that the whole time uncertainty lies within the ceasefire
	for i := range strikeNations {
		w.put(i, treaty.ModalityHuman, field, found, day/4, func(d *treaty.Detection) {
			d.Class = treaty.ClassImpact
			d.Human = &treaty.HumanReport{
				Means: "PATROL", Observation: "FOUND", CountMin: 1, CountMax: 100,
				Azimuth: &treaty.Angle{Urad: int64(azimuth * math.Pi / 180 * 1e6), SigmaUrad: 87_000},
			}
		})
		w.put(i, treaty.ModalitySatellite, gun, found, day/4, func(d *treaty.Detection) {
			d.Class = treaty.ClassArtillery
			d.Location = &treaty.Location{Position: gun, Covariance: treaty.Covariance{EE: 2500e6, NN: 2500e6}}
		})
	}
	for _, e := range j.Associate(w.ev) {
		if a := j.Assess(w.ev, e); a.Finding == treaty.Breach {
			blamed = append(blamed, a.Party)
		}
	}
	return blamed
}

// borderStrikes replays crater fields of 2014 near the border, which investigators attributed to fire from Russia. A
// direction alone gives no distance, so a field is judged only if a published firing position lies in that direction.
func borderStrikes(ctx context.Context, r *run) ([]Row, error) {
	if r.Data == "" {
		return missing("border strikes of 2014"), nil
	}
	line, err := border(r.Data)
	if err != nil {
		return nil, err
	}
	dir := filepath.Join(r.Data, "border_strikes_2014")
	sites, n, err := columns(filepath.Join(dir, "strike_sites.csv"))
	if err != nil {
		return nil, err
	}
	guns, m, err := columns(filepath.Join(dir, "firing_positions.csv"))
	if err != nil {
		return nil, err
	}
	net, err := treaty.NewNetwork(treatytest.Accord(strikeNations, func(a *treaty.Accord) {
		a.Parties = []treaty.PartyInfo{
			{Code: "RUS", Name: "east of the border"},
			{Code: "UKR", Name: "west of the border"},
		}
		a.Lines[0].Vertices, a.Lines[0].SigmaMm = line, borderSigmaMm
	}))
	if err != nil {
		return nil, err
	}
	j, err := attribution.New(attribution.Config{Net: net})
	if err != nil {
		return nil, err
	}
	fields, placed, right, wrong := 0, 0, 0, 0
	for i := range n {
		az := sites["back_azimuth_deg"][i]
		if math.IsNaN(az) {
			continue
		}
		if ctx.Err() != nil {
			return nil, ctx.Err()
		}
		r.progress(i, n)
		fields++
		field := degrees(sites["lat"][i], sites["lon"][i])
		// Among the firing positions that lie roughly in the direction from which the shells came, take the one closest
		// to that direction.
		var gun *treaty.Position
		sector, best := crater.NewSector(field, az, 0, 0, 0), math.Inf(1)
		sector.NearM = 3000 // skip nearer firing positions, as the published ones are of artillery
		for k := range m {
			p := degrees(guns["lat"][k], guns["lon"][k])
			if off, inside := sector.Deviation(p); inside && off < best {
				best, gun = off, &p
			}
		}
		if gun == nil {
			continue
		}
		placed++
		switch blamed := strike(j, field, az, *gun); {
		case slices.ContainsFunc(blamed, func(p treaty.Party) bool { return p != "RUS" }):
			wrong++
		case len(blamed) > 0:
			right++
		}
	}
	sided := with(share(right, placed),
		"real crater fields: the same side as the investigators found")
	sided.Note = fmt.Sprintf("%d right, %d wrong, %d undecided; of %d fields %d have a direction, "+
		"and %d of these a firing position on it", right, wrong, placed-right-wrong, n, fields, placed)
	return []Row{sided.atLeast(90), with(share(wrong, placed), "the other side").atMost(0)}, nil
}

// infrasound locates the explosion Humming Roadrunner 5 of 27 August 2012, from five arrays 230 to 470 km away.
func infrasound(_ context.Context, r *run) ([]Row, error) {
	if r.Data == "" {
		return missing("infrasound of Humming Roadrunner 5"), nil
	}
	b, err := os.ReadFile(filepath.Join(r.Data, "infrasound_hrr5", "HRR-5.dets.json"))
	if err != nil {
		return nil, err
	}
	var arrays []struct {
		Time     string  `json:"Peak F-Stat Time (UTC)"`
		Azimuth  float64 `json:"Back Azimuth"`
		Lat      float64 `json:"Latitude"`
		Lon      float64 `json:"Longitude"`
		Elements int     `json:"Array Dimension"`
	}
	if err := json.Unmarshal(b, &arrays); err != nil {
		return nil, err
	}
	truth := degrees(33.5377, -106.333961)
	j, err := judgeFor(max(4, len(arrays)))
	if err != nil {
		return nil, err
	}
	var w witnesses
	for i, a := range arrays {
		t, err := time.Parse("2006-01-02T15:04:05", a.Time)
		if err != nil {
			return nil, err
		}
		w.put(i, treaty.ModalityInfrasound, degrees(a.Lat, a.Lon), treaty.TimeOf(t), 5*time.Second,
			func(d *treaty.Detection) {
				d.Class = treaty.ClassExplosion
				d.Arrival = &treaty.Arrival{
					Phase: treaty.PhaseInfrasound, BackAzimuth: &treaty.Angle{Urad: int64(a.Azimuth * math.Pi / 180 * 1e6), SigmaUrad: 44_000}, // 2.5 degrees
				}
			})
	}
	es := j.Associate(w.ev)
	if len(es) != 1 {
		return []Row{{What: "the explosion is found", Value: float64(len(es)), Must: "1", N: 1}}, nil
	}
	e := &es[0]
	east, north, _ := attribution.Offset(truth, e.Position)
	ee, en, nn := float64(e.Covariance.EE)/1e12, float64(e.Covariance.EN)/1e12, float64(e.Covariance.NN)/1e12 // km^2
	area := math.Pi * chi2at95 * math.Sqrt(ee*nn-en*en)
	in := 0
	if mahalanobis(e, east, north) < chi2at95 {
		in = 1
	}
	held := with(share(in, 1), "the 95 % region contains the true position (one explosion, five arrays)")
	held.Note = fmt.Sprintf("%.1f km off, %.1f sigma; %d arrays joined", math.Hypot(east, north)/1000,
		math.Sqrt(mahalanobis(e, east, north)), len(e.Members))
	return []Row{held.atLeast(100), Row{What: "size of that region", Value: area, N: 1, Unit: " km2"}.reported()}, nil
}
