package sim

import (
	"bytes"
	"compress/gzip"
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"runtime"
	"runtime/debug"
	"runtime/pprof"
	"slices"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
	"google.golang.org/protobuf/encoding/protowire"

	"truceline/consensus/raftnet"
	"truceline/internal/heapgoal"
	"truceline/node"
	"truceline/sensorio/ndjson"
	"truceline/testnet/feed"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

var (
	nodeMinutes = flag.Int("minutes", 10, "minutes of fire in BenchmarkOneNode")
	nodeDrones  = flag.Int("passages", 0, "drones a day that cross the line in BenchmarkOneNode")
	nodeProfile = flag.String("nodeprofile", "", "file for BenchmarkOneNode's processor profile; FILE.heap gets its heap")
)

// busiestSectors combines the fire, microphones and noise of the scenario "busiest" with the line of the scenario
// "sectors".
const busiestSectors = `
name: busiest-sectors
like: sectors
duration: %dm
sensors: {acoustic: 10000, depth_km: [0.6, 8], arrays: 0, observers: 0, holdover: 0, status_every: 30m}
noise: {false_per_hour: 1, gusts: 0, convoys: 0, echo: 0.05, late: 0.04}
fire:
  - {kind: small-arms, per_hour: 2000, off_m: [200, 2000]}
  - {kind: mortar, per_hour: 350, off_m: [1000, 5000]}
  - {kind: artillery, per_hour: 150, off_m: [3000, 8000]}
`

// standInLabel marks the profile's samples that are not the node's. pprof -tagignore standin=. hides them.
const standInLabel = "standin"

// BenchmarkOneNode measures one whole node of 35 on a war's busiest day. The node has its default settings and a real
// disk, shares no work, and leads Raft and finality throughout. The other nations are stand-ins, 20 ms away.
//
// Time is virtual, and computing takes none of it. So the node searches as often as on the fastest machine, and the
// figures do not depend on the machine's load. The node's processor time is that of the process, minus the stand-ins'
// share of the profile. Its memory is the peak of the whole process after the node's start.
func BenchmarkOneNode(b *testing.B) {
	b.Setenv("GOGC", "")
	defer heapgoal.Start()() // as truceline node run does
	for b.Loop() {
		test := testing.InternalTest{Name: "OneNode", F: func(t *testing.T) { // synctest needs a test
			var profile bytes.Buffer
			if err := pprof.StartCPUProfile(&profile); err != nil {
				t.Fatalf("%v: use -nodeprofile instead of -cpuprofile", err)
			}
			before, _ := processUsage()
			synctest.Test(t, playOneNode)
			pprof.StopCPUProfile()
			after, peak := processUsage()
			others := (after - before).Seconds() * labelledShare(profile.Bytes(), standInLabel)
			b.ReportMetric((after-before).Seconds()-others, "node-cpu-s")
			b.ReportMetric(others, "stand-ins-cpu-s")
			b.ReportMetric(float64(peak)/1e6, "peak-MB")
			if *nodeProfile != "" {
				if err := os.WriteFile(*nodeProfile, profile.Bytes(), 0o644); err != nil {
					t.Error(err)
				}
			}
		}}
		if !testing.RunTests(func(string, string) (bool, error) { return true, nil }, []testing.InternalTest{test}) {
			b.Fatal("the network did not judge the day")
		}
	}
	b.ReportMetric(0, "ns/op")
}

// addDrones adds four air radars and one drone receiver per kilometre, and perDay drones a day. Each flies for two
// minutes.
func addDrones(s *feed.Scenario, perDay int) {
	const km, flight = 1200, 2 * time.Minute
	if perDay == 0 {
		return
	}
	s.Terms.NoPassage = true
	s.Sensors.AirRadars, s.Sensors.DroneReceivers, s.Noise.Clutter = 4*km, km, 2
	s.Sensors.FastRadars, s.Noise.StrayTracks = true, 100
	rng := rand.New(rand.NewPCG(s.Seed, 58))
	for i := range int(float64(perDay) * s.Duration.Hours() / 24) {
		along := km * rng.Float64()
		s.Flights = append(s.Flights, feed.FlightSpec{
			ID: fmt.Sprint("d", i), Kind: feed.FlyerSmallDrone, Side: s.Terms.Parties[rng.IntN(2)].Code, SpeedMS: 25,
			At:   time.Duration(rng.Int64N(int64(s.Duration - flight))),
			Path: []feed.FlightPoint{{AlongKm: along, OffM: 1500, HeightM: 100}, {AlongKm: along, OffM: -1500, HeightM: 100}},
		})
	}
}

// playOneNode plays the fire to the node of seat 0 and to 34 stand-ins, and checks the verdicts.
func playOneNode(t *testing.T) {
	const nations, settle = 35, 50 * time.Second
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	var w *World
	var night *feed.Night
	var standIns []func()
	var lines []encoded
	pprof.Do(ctx, pprof.Labels(standInLabel, "yes"), func(ctx context.Context) {
		s := must(feed.Parse(fmt.Appendf(nil, busiestSectors, *nodeMinutes)))
		s.Start = time.Now().Add(10 * time.Second)
		addDrones(s, *nodeDrones)
		fix := treatytest.NewWith(nations, func(a *treaty.Accord) { *a = *must(s.Accord(a.Members, a.Founded)) })
		dir := t.TempDir()
		w = New(t, Options{Fixture: fix, Config: func(_ int, c *node.Config) {
			c.Dir, c.FS, c.Shared, c.CacheBytes, c.MemTableBytes, c.Timing = dir, vfs.Default, nil, 0, 0, raftnet.Timing{}
			c.Tenure, c.TenureEntries = 48*time.Hour, 1<<40 // a stand-in cannot lead
			c.Stagger = time.Nanosecond                     // a stand-in cannot propose an incident
		}})
		night = must(s.PlayThinned(w.Net.Nations(), w.seats[0].nation)) // a stand-in has no intake to thin its reports
		for i := 1; i < nations; i++ {
			standIns = append(standIns, w.startStandIn(ctx, i, night.Feed[w.seats[i].nation]))
		}
		lines = encodeAll(night.Feed[w.seats[0].nation], func(d *treaty.Detection) []byte {
			return append(must(ndjson.Encode(d)), '\n')
		})
		night.Feed = nil
		forgetPeak(t)
	})
	w.Start(0)
	w.postInTime(w.seats[0], lines)
	time.Sleep(time.Until(night.Ends.Add(settle).Std()))
	status, table := w.seats[0].node.Status(), feed.Score(night.Truth, w.standing(0))
	fmt.Printf("%s\n%d entries, %d certificates, %d incidents open, overloads: %+v\n", table.Summary(),
		status.Network.Node.FinalSize, status.Network.Node.Height, status.Open, status.Overloads)
	decided := table.Count[feed.ResultRight]
	if *nodeDrones > 0 { // no round lands and no drone strikes, so only howitzers name a party
		decided += table.Count[feed.ResultUndecided] / 2
	}
	if !table.OK() || decided < len(night.Truth)/3 || len(status.Problems) > 0 {
		w.dump()
		t.Errorf("the node did not do its work: %v", status.Problems)
	}
	if *nodeProfile != "" {
		var heap bytes.Buffer
		runtime.GC()
		err := pprof.WriteHeapProfile(&heap)
		if err = errors.Join(err, os.WriteFile(*nodeProfile+".heap", heap.Bytes(), 0o644)); err != nil {
			t.Error(err)
		}
	}
	stop()
	w.Stop(0)
	for _, wait := range standIns {
		wait()
	}
	w.Close()
}

// postInTime posts each line at its time, together with the others of the same moment.
func (w *World) postInTime(s *seat, lines []encoded) {
	for len(lines) > 0 {
		time.Sleep(w.until(lines[0].at))
		var body []byte
		for now := w.now(); len(lines) > 0 && lines[0].at <= now; lines = lines[1:] {
			body, lines[0].bytes = append(body, lines[0].bytes...), nil
		}
		for tries := 0; !w.post(s, body); tries++ {
			if time.Sleep(time.Second); tries == 60 {
				w.t.Fatal("the node has not accepted its sensors' lines for a minute")
			}
		}
	}
}

// forgetPeak resets the process's peak memory, which would otherwise be the peak of simulating the scenario.
func forgetPeak(t *testing.T) {
	debug.FreeOSMemory()
	if err := os.WriteFile("/proc/self/clear_refs", []byte("5"), 0); err != nil {
		t.Logf("the peak memory includes the scenario's: %v", err)
	}
}

// processUsage returns the process's processor time, and its peak resident memory in bytes.
func processUsage() (cpu time.Duration, peak int64) {
	var r syscall.Rusage
	_ = syscall.Getrusage(syscall.RUSAGE_SELF, &r) // it fails only for wrong arguments
	return time.Duration(r.Utime.Nano() + r.Stime.Nano()), r.Maxrss << 10
}

// labelledShare returns the share of a processor profile's samples that have a label. The field numbers are those of
// pprof's profile.proto.
func labelledShare(profile []byte, label string) float64 {
	const sample, stringTable, sampleValue, sampleLabel, labelKey = 2, 6, 2, 3, 1
	raw := must(io.ReadAll(must(gzip.NewReader(bytes.NewReader(profile)))))
	key := slices.IndexFunc(fields(raw, stringTable), func(s []byte) bool { return string(s) == label })
	var all, labelled uint64
	for _, s := range fields(raw, sample) {
		count, _ := protowire.ConsumeVarint(fields(s, sampleValue)[0])
		all += count
		for _, l := range fields(s, sampleLabel) {
			if k, _ := protowire.ConsumeVarint(fields(l, labelKey)[0]); int(k) == key {
				labelled += count
			}
		}
	}
	return float64(labelled) / float64(all)
}

// fields returns the encoded values of one field of a protocol buffer message.
func fields(message []byte, want protowire.Number) (values [][]byte) {
	for len(message) > 0 {
		number, kind, tag := protowire.ConsumeTag(message)
		end := tag + protowire.ConsumeFieldValue(number, kind, message[tag:])
		value := message[tag:end]
		if kind == protowire.BytesType {
			value, _ = protowire.ConsumeBytes(value)
		}
		if number == want {
			values = append(values, value)
		}
		message = message[end:]
	}
	return values
}
