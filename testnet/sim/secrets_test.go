package sim

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"maps"
	"math"
	"net/http"
	"os"
	"slices"
	"testing"
	"time"

	"truceline/internal/fullset"
	"truceline/publish/view"
	"truceline/testnet/scenario"
	"truceline/treaty"
)

// A party to the ceasefire reads all public data during thirty gunshots, and searches a grid for sensor positions that
// fit the sound's travel times. Would catch any route, entry or publication time that reveals when a nation hears a
// shot.
func TestPublicRecordHidesSensors(t *testing.T) {
	fullset.InCI(t)
	t.Parallel()
	for publish, expect := range map[treaty.Publish]func(errorM float64) bool{
		treaty.PublishEverything: func(m float64) bool { return m < 300 }, // control: the attack must work here
		treaty.PublishFindings:   func(m float64) bool { return m > 1000 },
	} {
		t.Run(publish.String(), func(t *testing.T) {
			t.Parallel()
			forEachSeed(t, func(t *testing.T, seed uint64) {
				errors := spyOnGuns(t, seed, publish)
				t.Logf("median error of the guesses, in metres, by source: %v", errors)
				if best := slices.Min(slices.Collect(maps.Values(errors))); !expect(best) {
					t.Errorf("the best source places sensors within %.0f m in the median", best)
				}
			})
		})
	}
}

// spyOnGuns returns, for each public source of timing, the median distance in metres from the spy's guesses to the
// nearest sensor of the nation in question.
func spyOnGuns(t *testing.T, seed uint64, publish treaty.Publish) map[string]float64 {
	w := New(t, Options{Seed: seed, Timing: realTiming, Nations: 4, Accord: func(a *treaty.Accord) {
		a.Policy.Rules, a.Policy.Publish = 2, publish
	}})
	w.StartAll()
	w.Ready()
	s := must(scenario.Parse(must(os.ReadFile("testdata/guns.yaml"))))
	s.Start = time.Now().Add(time.Second)
	night := must(s.Play(w.Net.Nations()))
	for _, seat := range w.seats {
		w.playing.Go(func() { w.sensors(seat, night.Feed[seat.nation]) })
	}
	spy := &spy{w: w, signals: map[string]map[treaty.Nation][]treaty.Time{}}
	spy.poll(s.Duration + 2*time.Minute)
	spy.readLog()
	w.End()
	if len(spy.shots) < len(s.Events)*3/4 {
		t.Fatalf("the public sees %d verdicts on %d shots", len(spy.shots), len(s.Events))
	}

	errors := map[string]float64{}
	for source, byNation := range spy.signals {
		var all []float64
		for _, k := range w.Net.Nations() {
			for _, guess := range spy.search(byNation[k]) {
				nearest := math.Inf(1)
				for _, x := range night.Feed[k] {
					nearest = min(nearest, spy.local(x.Detection.Pose.Position).to(guess))
				}
				all = append(all, nearest)
			}
		}
		if slices.Sort(all); len(all) > 0 {
			errors[source] = all[len(all)/2]
		}
	}
	return errors
}

// spy is an attacker that can read only the public listeners.
type spy struct {
	w     *World
	shots []*treaty.Verdict
	// signals holds, by source and nation, the ascending times at which public data showed activity of that nation.
	signals map[string]map[treaty.Nation][]treaty.Time
}

func (s *spy) note(source string, k treaty.Nation, at treaty.Time) {
	if s.signals[source] == nil {
		s.signals[source] = map[treaty.Nation][]treaty.Time{}
	}
	s.signals[source][k] = append(s.signals[source][k], at)
}

// poll asks each node once a second, and notes when an answer changes.
func (s *spy) poll(d time.Duration) {
	last := map[string][]byte{}
	for end := time.Now().Add(d); time.Now().Before(end); time.Sleep(time.Second) {
		for i, seat := range s.w.seats {
			paths := []string{"/checkpoint", "/v1/network", "/v1/verdicts?limit=1", "/healthz"}
			if s.w.Net.IsPublicLog() { // without a public log the seals reveal more, and metrics are slow
				paths = append(paths, "/metrics")
			}
			for _, path := range paths {
				_, answer := s.w.getPublic(i, path)
				answer = withoutLines(answer, "truceline_observe_") // omit metrics of the spy's own requests
				key := fmt.Sprint(i, path)
				if !bytes.Equal(last[key], answer) {
					last[key] = answer
					s.note(path, seat.nation, s.w.now().Add(-time.Second))
				}
			}
		}
	}
}

func withoutLines(text []byte, with string) []byte {
	return bytes.Join(slices.DeleteFunc(slices.Collect(bytes.Lines(text)), func(line []byte) bool {
		return bytes.Contains(line, []byte(with))
	}), nil)
}

// readLog reads every public entry.
func (s *spy) readLog() {
	var at view.Checkpoint
	if err := json.Unmarshal(s.w.awaitPublic(0, "/v1/checkpoint"), &at); err != nil {
		s.w.t.Fatal(err)
	}
	for first := uint64(0); first < at.Size; first += 256 {
		path := fmt.Sprintf("/tile/entries/%03d", first/256)
		if at.Size-first < 256 {
			path += fmt.Sprintf(".p/%d", at.Size-first)
		}
		code, bundle := s.w.getPublic(0, path)
		if code != http.StatusOK {
			s.w.t.Fatalf("%s: %d", path, code)
		}
		for len(bundle) > 0 {
			end := 2 + int(binary.BigEndian.Uint16(bundle))
			s.read(bundle[2:end])
			bundle = bundle[end:]
		}
	}
}

func (s *spy) read(entry []byte) {
	net := s.w.Net
	if v, err := net.ParseVerdict(entry); err == nil {
		if v.Amends.IsZero() {
			s.shots = append(s.shots, v)
		}
		for _, k := range net.Nations() {
			if len(v.Independent) == 0 || slices.Contains(v.Independent, k) {
				s.note("verdicts", k, v.LedgerTime)
			}
		}
	} else if r, err := treaty.PeekRecord(entry); err == nil && r.Seal == nil {
		s.note("records", r.Nation, r.Time)
	} else if err == nil && r.Seal.Count > 0 {
		window := net.Accord.Policy.Window()
		s.note("seals", r.Nation, r.Seal.Window.End(window).Add(-window))
	}
}

// point is a position in metres east and north of the line's first vertex.
type point struct{ x, y float64 }

func (p point) to(q point) float64 { return math.Sqrt((p.x-q.x)*(p.x-q.x) + (p.y-q.y)*(p.y-q.y)) }

func (s *spy) local(p treaty.Position) point {
	const metresPerE7 = 0.011113
	o := s.w.Net.Accord.Lines[0].Vertices[0]
	return point{
		float64(p.LonE7-o.LonE7) * metresPerE7 * math.Cos(float64(o.LatE7)*1e-7*math.Pi/180) * 1.003,
		float64(p.LatE7-o.LatE7) * metresPerE7,
	}
}

// search returns six places, at least 1 km apart, at which the sound of most shots arrives just when there is a signal.
// The speed of sound and the delay from an arrival to its signal are unknown, so it tries several.
func (s *spy) search(signals []treaty.Time) (guesses []point) {
	if len(signals) == 0 {
		return nil
	}
	const (
		stepM, rangeM = 150.0, 9000.0
		slot          = 250 * time.Millisecond
		signalLasts   = 2 * time.Second
	)
	begin := s.shots[0].Time.Add(-time.Minute)
	active := make([]bool, s.shots[len(s.shots)-1].Time.Add(3*time.Minute).Sub(begin)/slot)
	for _, at := range signals {
		for i := at.Sub(begin) / slot; i < (at.Sub(begin)+signalLasts)/slot; i++ {
			if i >= 0 && int(i) < len(active) {
				active[i] = true
			}
		}
	}
	low, high := point{math.Inf(1), math.Inf(1)}, point{math.Inf(-1), math.Inf(-1)}
	var guns []point
	var fired []float64 // seconds after begin
	for _, v := range s.shots {
		g := s.local(v.Position)
		guns, fired = append(guns, g), append(fired, v.Time.Sub(begin).Seconds())
		low, high = point{min(low.x, g.x), min(low.y, g.y)}, point{max(high.x, g.x), max(high.y, g.y)}
	}
	type cell struct {
		at    point
		score int
	}
	var best []cell
	for _, speed := range []float64{331, 335, 339} {
		for _, delay := range []float64{0, 0.5, 1, 3, 6} {
			var cells []cell
			for x := low.x; x <= high.x; x += stepM {
				for y := low.y; y <= high.y; y += stepM {
					c := cell{at: point{x, y}}
					for i, g := range guns {
						d := g.to(c.at)
						if d > rangeM {
							continue
						}
						at := (fired[i] + d/speed + delay) / slot.Seconds()
						if c.score++; int(at) >= len(active) || !active[int(at)] {
							c.score -= 4
						}
					}
					cells = append(cells, c)
				}
			}
			var top []cell
			for len(top) < 6 && len(cells) > 0 {
				c := slices.MaxFunc(cells, func(a, b cell) int { return cmp.Compare(a.score, b.score) })
				top = append(top, c)
				cells = slices.DeleteFunc(cells, func(o cell) bool { return o.at.to(c.at) < 1000 })
			}
			sum := func(cs []cell) (n int) {
				for _, c := range cs {
					n += c.score
				}
				return n
			}
			if best == nil || sum(top) > sum(best) {
				best = top
			}
		}
	}
	for _, c := range best {
		guesses = append(guesses, c.at)
	}
	return guesses
}
