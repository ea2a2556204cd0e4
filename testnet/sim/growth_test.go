package sim

import (
	"flag"
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/marcopolo/simnet"

	"truceline/consensus/raftnet"
	"truceline/testnet/scenario"
	"truceline/treaty"
)

var (
	growthNations = flag.Int("growth", 0, "run TestGrowth with so many nations")
	growthClutter = flag.Float64("clutter", 0, "TestGrowth: false detections per sensor and hour")
	growthWindow  = flag.Duration("window", 2*time.Second, "TestGrowth: the accord's window")
	growthTime    = flag.Duration("measure", time.Minute, "TestGrowth: virtual time to measure")
)

// playStatuses plays a scenario without fire, in which each sensor reports its status once per period, at its own
// random phase. It returns the reports of each nation's sensors.
func (w *World) playStatuses(duration, period time.Duration, clutter float64) map[treaty.Nation][]scenario.Timed {
	s := *w.Scenario
	s.Start, s.Duration, s.Sensors.StatusEvery = time.Now(), max(duration, time.Minute), period
	s.Events, s.Fire, s.Faults, s.Noise = nil, nil, nil, scenario.Noise{FalsePerHour: clutter}
	night, err := s.Play(w.Net.Nations())
	if err != nil {
		w.t.Fatal(err)
	}
	end := treaty.TimeOf(s.Start.Add(duration))
	for _, seat := range w.seats {
		items, phases := night.Feed[seat.nation], map[treaty.SensorID]time.Duration{}
		for i := range items {
			d := &items[i].Detection
			if d.Status == nil {
				continue
			}
			if phases[d.Sensor] == 0 {
				phases[d.Sensor] = time.Duration(w.rng.Int64N(int64(period)))
			}
			items[i].At, d.Time.Value = items[i].At.Add(phases[d.Sensor]), d.Time.Value.Add(phases[d.Sensor])
		}
		items = slices.DeleteFunc(items, func(x scenario.Timed) bool { return x.At >= end })
		slices.SortStableFunc(items, func(a, b scenario.Timed) int { return int(a.At - b.At) })
		night.Feed[seat.nation] = items
		w.playing.Go(func() { w.sensors(seat, items) })
	}
	return night.Feed
}

// records returns the records in the first nation's ledger. The nodes must be stopped.
func (w *World) records() (out []*treaty.Record) {
	db, l, err := w.store(w.seats[0])
	if err != nil {
		w.t.Fatal(err)
	}
	defer db.Close()
	entries, failed := l.Entries(0, l.CosignedSize())
	for _, e := range entries {
		if r, err := treaty.ParseRecord(slices.Clone(e)); err == nil {
			out = append(out, r)
		}
	}
	if err := failed(); err != nil {
		w.t.Fatal(err)
	}
	return out
}

// untilNextMinute returns the time until the clock shows a full minute.
func untilNextMinute() time.Duration {
	return time.Until(time.Now().Truncate(time.Minute).Add(time.Minute))
}

// Would catch status reports that make every nation seal every window, even after a detection. Also catches a status
// that a power cut loses or duplicates before it is sealed, and a detection that is searched without the other nations'
// statuses.
func TestStatusesDoNotForceSeals(t *testing.T) {
	t.Parallel()
	forEachSeed(t, func(t *testing.T, seed uint64) {
		w := New(t, Options{Seed: seed})
		w.StartAll()
		w.Ready()
		time.Sleep(untilNextMinute())
		begin, length := w.now(), w.Net.Accord.Policy.Window()
		posted := w.playStatuses(2*time.Minute, 10*time.Second, 0)

		time.Sleep(21 * time.Second)
		pick := posted[w.seats[0].nation][0].Detection
		pick.Time.Value, pick.NativeID, pick.Status = w.now(), "pick", nil
		pick.Class, pick.Arrival = treaty.ClassUndetermined, &treaty.Arrival{Phase: treaty.PhaseUnknown}
		w.sensors(w.seats[0], []scenario.Timed{{At: w.now(), Detection: pick}})
		picked := treaty.WindowOf(w.now(), length)

		time.Sleep(70 * time.Second)
		w.PowerCut(2)
		w.Start(2)
		time.Sleep(35 * time.Second)
		w.End()

		records := w.records()
		for i, s := range w.seats {
			var seals, sealed, sealedByPick, postedByPick int
			for _, r := range records {
				if r.Seal == nil || r.Nation != s.nation || r.Time < begin {
					continue
				}
				seals, sealed = seals+1, sealed+int(r.Seal.Count)
				if r.Seal.Window <= picked {
					sealedByPick = sealed
				}
			}
			items := posted[s.nation]
			if i == 0 {
				items = append(items, scenario.Timed{At: pick.Time.Value})
			}
			for _, x := range items {
				if x.At < picked.End(length) {
					postedByPick++
				}
			}
			// Allow one seal for each minute, one at the start, and three until the detection is revealed.
			if seals > 6 {
				t.Errorf("%s made %d seals in two minutes", s.nation, seals)
			}
			if sealed != len(items) || sealedByPick != postedByPick || postedByPick < 4 {
				t.Errorf("%s sealed %d of %d reports, and %d of %d up to the detection's window", s.nation, sealed,
					len(items), sealedByPick, postedByPick)
			}
		}
	})
}

// TestGrowth measures the figures of BENCHMARKS.md: ledger growth and traffic during a short time without
// fire, with the sensors of the scenario "busiest", extrapolated to a year. It is a test because benchmarks cannot use
// virtual time.
func TestGrowth(t *testing.T) {
	if *growthNations == 0 {
		t.Skip("a measurement: give -growth 35")
	}
	measured, year := *growthTime, 365*24*time.Hour
	forEachSeed(t, func(t *testing.T, seed uint64) {
		w := New(t, Options{
			Seed: seed, Nations: *growthNations, Scenario: "busiest", MemTable: 4 << 20, addresses: onlyQUIC,
			Accord: func(a *treaty.Accord) { a.Policy.WindowNs = int64(*growthWindow) },
			Timing: raftnet.DefaultTiming(),
		})
		w.StartAll()
		w.Ready()
		warmUp := 3 * *growthWindow
		w.playStatuses(warmUp+measured, 4*time.Minute, *growthClutter)
		time.Sleep(warmUp)
		begin := w.now()
		sent := make([]int, len(w.seats))
		w.wire.set(func() {
			w.wire.tap = func(from int, p *simnet.Packet) {
				// bytes of the IPv4 and UDP headers
				const headers = 28
				sent[from] += headers + reflect.ValueOf(p).Elem().FieldByName("buf").Len() // simnet exports no length
			}
		})
		time.Sleep(measured)
		w.wire.set(func() { w.wire.tap = nil })
		slices.Sort(sent)
		time.Sleep(4 * time.Second) // for the last seals to become FINAL
		w.Close()
		count, size := 0, 0
		for _, r := range w.records() {
			if r.Time >= begin && r.Time < begin.Add(measured) {
				count, size = count+1, size+len(r.Raw())
			}
		}
		kbits := func(bytes int) float64 { return 8 * float64(bytes) / 1000 / measured.Seconds() }
		t.Logf("%d records of %d bytes: %.1f GB a year; the median node sends %.0f kbit/s, the busiest %.0f", count,
			size/count, float64(size)*float64(year/measured)/1e9, kbits(sent[len(sent)/2]), kbits(slices.Max(sent)))
	})
}
