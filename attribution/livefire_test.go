package attribution

import (
	"cmp"
	"encoding/json"
	"fmt"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"truceline/attribution/event"
	"truceline/attribution/ground"
	"truceline/attribution/num"
	"truceline/internal/fullset"
	"truceline/internal/recordings"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

type xyz struct{ X, Y, Z float64 }

type firing struct {
	name   string
	fp     string
	survey xyz
	shots  [][]string
	pulses []struct {
		ID     string  `json:"pulse_uuid"`
		Serial string  `json:"serial_number"`
		Time   string  `json:"arrival_time_utc"`
		Loc    xyz     `json:"location"`
		LocErr float64 `json:"location_error"`
		SNR    float64 `json:"signal_to_noise_dB"`
		Power  float64 `json:"power_dB_SPL"`
	}
	temp float64
}

func readJSON(t testing.TB, path string, v any) {
	t.Helper()
	b, err := os.ReadFile(path)
	if err == nil {
		err = json.Unmarshal(b, v)
	}
	if err != nil {
		t.Fatal(err)
	}
}

// readFirings reads every sixth recording, three of each firing position; with TRUCELINE_FULL all of them.
func readFirings(t testing.TB) []firing {
	dirs, err := filepath.Glob(filepath.Join(recordings.Path(t, "livefire_pittsburgh"), "FP*", "test_*"))
	if err != nil || len(dirs) == 0 {
		t.Skip("no live-fire tests in the data folder")
	}
	var out []firing
	for i, d := range dirs {
		if i%6 != 0 && !full() {
			continue
		}
		b := filepath.Base(d)
		f := firing{name: b, fp: filepath.Base(filepath.Dir(d))}
		readJSON(t, filepath.Join(d, b+".allpulses.json"), &f.pulses)
		var tuples []struct {
			IDs []string `json:"pulse_uuids"`
		}
		readJSON(t, filepath.Join(d, b+".nlos-tuples.json"), &tuples)
		for _, x := range tuples {
			f.shots = append(f.shots, x.IDs)
		}
		var survey struct {
			Loc xyz `json:"survey_location"`
		}
		readJSON(t, filepath.Join(d, b+".survey.json"), &survey)
		f.survey = survey.Loc
		var w struct{ Temperature float64 }
		readJSON(t, filepath.Join(d, b+".weather.json"), &w)
		f.temp = w.Temperature
		out = append(out, f)
	}
	return out
}

// evidence converts a firing's local coordinates to detections, and assigns its sensors round-robin to nations by
// serial number.
func (f *firing) evidence(t testing.TB, nations int, weather bool, north float64) (ev []Evidence, fr ground.Frame) {
	fr = ground.NewFrame(treaty.Position{LatE7: 48e7, LonE7: 38e7, HAEmm: 300_000})
	fr = ground.NewFrame(fr.Position(ground.Vec{0, north, 0}))
	var serials []string
	for _, p := range f.pulses {
		serials = append(serials, p.Serial)
	}
	slices.Sort(serials)
	serials = slices.Compact(serials)
	next := map[treaty.Nation]uint32{}
	add := func(n treaty.Nation, d *treaty.Detection) {
		ev = append(ev, Evidence{
			Ref: treaty.Ref{Seal: treaty.HashOf([]byte(n)), Index: next[n]}, Nation: n,
			Detection: d, Independent: true,
		})
		next[n]++
	}
	at := func(p xyz) treaty.Position {
		return fr.Position(ground.Vec{p.X - f.survey.X, p.Y - f.survey.Y, p.Z - f.survey.Z})
	}
	var first treaty.Time
	for _, p := range f.pulses {
		tt, err := time.Parse(time.RFC3339Nano, p.Time)
		if err != nil {
			t.Fatal(err)
		}
		k, _ := slices.BinarySearch(serials, p.Serial)
		d := &treaty.Detection{
			Sensor: treaty.SensorID(p.Serial), NativeID: p.ID, Modality: treaty.ModalityAcoustic,
			Mode: treaty.ModeReplay,
			Time: treaty.TimeQuantity{Value: treaty.TimeOf(tt), SigmaNs: 1_000_000}, TimeSource: treaty.TimeGNSS,
			Pose:  treaty.Pose{Position: at(p.Loc), SigmaMm: max(1, int64(math.Round(p.LocErr*1000)))},
			Class: treaty.ClassShot, Confidence: 500_000, Trust: treaty.TrustManual,
			Arrival: &treaty.Arrival{
				Phase: treaty.PhaseUnknown, SNRmB: int64(p.SNR * 100),
				AmplitudeMB: int64(p.Power * 100),
			},
		}
		if first == 0 || d.Time.Value < first {
			first = d.Time.Value
		}
		add(treatytest.Names[k%nations], d)
	}
	if weather {
		for i := range nations {
			add(treatytest.Names[i], &treaty.Detection{
				Sensor: "met", Modality: treaty.ModalityHuman, Mode: treaty.ModeReplay,
				Time: treaty.TimeQuantity{Value: first, SigmaNs: 1e9}, TimeSource: treaty.TimeGNSS,
				Pose: treaty.Pose{Position: at(f.survey), SigmaMm: 1000}, Class: treaty.ClassUndetermined,
				Trust: treaty.TrustManual, Status: &treaty.SensorStatus{
					System: "OK", HaveTemp: true,
					TempMC: int64(f.temp * 1000),
				},
			})
		}
	}
	return ev, fr
}

// emissions returns each shot's median emission time, as implied by its labelled arrivals.
func (f *firing) emissions() []treaty.Time {
	c := 331.3 * math.Sqrt(1+f.temp/273.15)
	var out []treaty.Time
	for _, ids := range f.shots {
		var ts []treaty.Time
		for _, p := range f.pulses {
			if !slices.Contains(ids, p.ID) {
				continue
			}
			tt, _ := time.Parse(time.RFC3339Nano, p.Time)
			r := num.Norm3(p.Loc.X-f.survey.X, p.Loc.Y-f.survey.Y, p.Loc.Z-f.survey.Z)
			ts = append(ts, treaty.TimeOf(tt)-treaty.Time(r/c*1e9))
		}
		slices.Sort(ts)
		out = append(out, ts[len(ts)/2])
	}
	return out
}

type tally struct {
	tests, shots, found, spurious int
	err                           []float64
	nees                          []float64
	least                         float64
}

func (y *tally) row(name string) string {
	slices.Sort(y.err)
	q := func(p float64) float64 {
		if len(y.err) == 0 {
			return math.NaN()
		}
		return y.err[min(len(y.err)-1, int(p*float64(len(y.err))))]
	}
	in95 := 0
	for _, v := range y.nees {
		if v < 5.991 {
			in95++
		}
	}
	return fmt.Sprintf("%-6s %5d %5d %5d %6.1f%% %8d %8.3f %6.2f %6.2f %6.2f %6.1f%% %6.1f", name, y.tests, y.shots,
		y.found,
		100*float64(y.found)/float64(max(1, y.shots)), y.spurious, float64(y.spurious)/float64(max(1, y.tests)),
		q(0.5), q(0.95), q(1), 100*float64(in95)/float64(max(1, len(y.nees))), y.least)
}

// TestLiveFire catches an association or location that fails on real data: the unlabelled pulses of a live-fire test,
// most of which are clutter and echoes.
func TestLiveFire(t *testing.T) {
	fullset.InCI(t)
	t.Parallel()
	fs := readFirings(t)
	for _, setup := range []struct {
		nations int
		weather bool
	}{{7, true}, {5, true}, {7, false}} {
		net := treatytest.New(setup.nations).Net
		j, err := New(Config{Net: net})
		if err != nil {
			t.Fatal(err)
		}
		rows := map[string]*tally{}
		all := &tally{least: 1e9}
		var notes []string
		for i := range fs {
			f := &fs[i]
			y := rows[f.fp]
			if y == nil {
				y = &tally{least: 1e9}
				rows[f.fp] = y
			}
			ev, fr := f.evidence(t, setup.nations, setup.weather, 5000)
			events := j.Associate(ev)
			truth := f.emissions()
			got := make([]bool, len(truth))
			for _, y := range []*tally{y, all} {
				y.tests++
				y.shots += len(truth)
			}
			for _, e := range events {
				v := fr.Local(e.Position)
				d := math.Hypot(v[0], v[1])
				hit := -1
				for k := range truth {
					if !got[k] && d < 25 && event.Within(truth[k], e.Time, 250*time.Millisecond) {
						hit = k
						break
					}
				}
				if hit < 0 {
					dt := time.Duration(1 << 62)
					for k := range truth {
						if x := e.Time.Sub(truth[k]); x.Abs() < dt.Abs() {
							dt = x
						}
					}
					notes = append(notes, fmt.Sprintf("%s %s spurious: %.0f,%.0f m, dt %v, score %.1f, %d members, misfit %.2f", f.fp, f.name, v[0], v[1], dt, e.Score, len(e.Members), e.Misfit))
				}
				for _, y := range []*tally{y, all} {
					if hit < 0 {
						y.spurious++
						continue
					}
					got[hit] = true
					y.found++
					y.least = min(y.least, e.Score)
					y.err = append(y.err, d)
					c := e.Covariance
					ee, en, nn := float64(c.EE)/1e6, float64(c.EN)/1e6, float64(c.NN)/1e6
					y.nees = append(y.nees, (nn*v[0]*v[0]-2*en*v[0]*v[1]+ee*v[1]*v[1])/(ee*nn-en*en))
				}
			}
			for k := range truth {
				if !got[k] {
					notes = append(notes, fmt.Sprintf("%s %s missed shot %d of %d labelled pulses", f.fp, f.name, k,
						len(f.shots[k])))
				}
			}
		}
		var b strings.Builder
		fmt.Fprintf(&b, "%d nations, weather %v\n", setup.nations, setup.weather)
		fmt.Fprintf(&b, "%-6s %5s %5s %5s %7s %8s %8s %6s %6s %6s %7s %6s\n", "", "tests", "shots", "found", "",
			"spurious", "per test", "median", "95 %", "max", "in 95 %", "least")
		names := []string{}
		for k := range rows {
			names = append(names, k)
		}
		slices.SortFunc(names, cmp.Compare)
		for _, k := range names {
			b.WriteString(rows[k].row(k) + "\n")
		}
		b.WriteString(all.row("all"))
		t.Log(b.String())
		for _, n := range notes {
			t.Log(n)
		}
		if float64(all.found) < 0.97*float64(all.shots) || float64(all.spurious) > 0.1*float64(all.tests) {
			t.Errorf("want at least 97 %% found, at most 0.1 spurious a test")
		}
		for _, k := range names {
			if err := rows[k].err; len(err) == 0 || err[len(err)/2] > 6.5 || err[min(len(err)-1, int(0.95*float64(len(err))))] > 9 {
				t.Errorf("%s: want a median of at most 6.5 m, and 95 %% within 9 m", k)
			}
		}
	}
}

// TestLiveFireSide catches a real shot being blamed on the wrong side, or never on the right one: the line runs 50 m to
// 300 m from the shooter, on either side.
func TestLiveFireSide(t *testing.T) {
	fullset.InCI(t)
	t.Parallel()
	fs := readFirings(t)
	j := newJudge(t, 7, nil)
	for line, north := range []float64{-50, 50, 300} {
		right, wrong, silent := 0, 0, 0
		reasons := map[string]int{}
		for i := range fs {
			if i%3 != line && !full() { // one recording of each firing position
				continue
			}
			ev, fr := fs[i].evidence(t, 7, true, north)
			for _, e := range j.Associate(ev) {
				if v := fr.Local(e.Position); math.Hypot(v[0], v[1]) > 25 {
					continue
				}
				a := j.Assess(ev, e)
				check(t, a)
				switch want := map[bool]treaty.Party{true: "A", false: "B"}[north > 0]; {
				case a.Finding == treaty.Breach && a.Party == want:
					right++
				case a.Finding == treaty.Inconclusive:
					silent++
					reasons[fmt.Sprint(a.Reasons)]++
				default:
					wrong++
					t.Errorf("%s: %v by %q with the line %.0f m south", fs[i].name, a.Finding, a.Party, north)
				}
			}
		}
		t.Logf("line %4.0f m south of the shooter: %d right, %d inconclusive %v, %d wrong", north, right, silent,
			reasons, wrong)
		if north == 300 && right == 0 {
			t.Errorf("no shot was ever attributed")
		}
	}
}
