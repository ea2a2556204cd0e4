package sim

import (
	"bytes"
	"compress/gzip"
	"context"
	"encoding/gob"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"reflect"
	"runtime"
	"runtime/debug"
	"runtime/pprof"
	"slices"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/marcopolo/simnet"
	"google.golang.org/protobuf/encoding/protowire"

	"truceline/consensus/raftnet"
	"truceline/internal/heapgoal"
	"truceline/internal/sleep"
	"truceline/node"
	"truceline/testnet/scenario"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

var (
	nodeSave    = flag.String("saveload", "", "file to which BenchmarkOneNode writes its load, instead of playing it")
	nodeReplay  = flag.String("load", "", "file from -saveload, which BenchmarkOneNode plays instead of a new load")
	nodeSettle  = flag.Duration("settle", firstScore, "how long BenchmarkOneNode runs after the last sound")
	nodeProfile = flag.String("nodeprofile", "", "file for BenchmarkOneNode's processor profile; FILE.heap gets its heap")
)

const nodeNations = 35

// firstScore is the time after the last sound at which the verdicts are first scored.
const firstScore = 50 * time.Second

// nodeLoad is the whole input of BenchmarkOneNode. Saved in a file, it gives two versions of the node the same
// detections, although their simulators differ.
type nodeLoad struct {
	Name   string
	Accord []byte
	// Reports holds each seat's reports: NDJSON lines for the node of seat 0, and encoded detections for the stand-ins.
	Reports [][]encoded
	Truth   []scenario.Event
	Fire    time.Duration
	Ends    treaty.Time
}

// chosenLoad reads the load of the flag -load, or else draws one.
func chosenLoad(b *testing.B) *nodeLoad {
	if *nodeReplay == "" {
		return drawLoad()
	}
	load := new(nodeLoad)
	raw, err := os.ReadFile(*nodeReplay)
	if err == nil {
		err = gob.NewDecoder(bytes.NewReader(raw)).Decode(load)
	}
	if err != nil {
		b.Fatalf("-load needs a file from -saveload: %v", err)
	}
	return load
}

func (l *nodeLoad) String() string {
	reports := 0
	for _, own := range l.Reports {
		reports += len(own)
	}
	return fmt.Sprintf("load: %s: %d true events, %d reports", l.Name, len(l.Truth), reports)
}

func (l *nodeLoad) save(path string) error {
	var raw bytes.Buffer
	if err := gob.NewEncoder(&raw).Encode(l); err != nil {
		return err
	}
	return os.WriteFile(path, raw.Bytes(), 0o644)
}

// standInLabel marks the profile's samples that are not the node's. pprof -tagignore standin=. hides them.
const standInLabel = "standin"

// BenchmarkOneNode measures one whole node of 35 on a war's busiest day. The node has its default settings and a real
// disk, shares no work, and leads Raft and finality throughout. The other nations are stand-ins, 20 ms away.
//
// Time is virtual, and computing takes none of it. So the node searches as often as on the fastest machine, and the
// figures do not depend on the machine's load. The node's processor time is that of the process, minus the stand-ins'
// share of the profile. Its memory is the peak of the whole process after the node's start. Its worst 20 s are an upper
// bound, because they include the stand-ins.
func BenchmarkOneNode(b *testing.B) {
	b.Setenv("GOGC", "")
	defer heapgoal.Start()() // as truceline node run does
	for b.Loop() {
		load := chosenLoad(b)
		fmt.Println(load)
		if *nodeSave != "" {
			if err := load.save(*nodeSave); err != nil {
				b.Fatal(err)
			}
			continue
		}
		test := testing.InternalTest{Name: "OneNode", F: func(t *testing.T) { // synctest needs a test
			var profile bytes.Buffer
			if err := pprof.StartCPUProfile(&profile); err != nil {
				t.Fatalf("%v: use -nodeprofile instead of -cpuprofile", err)
			}
			before, _ := processUsage()
			var used *usageLog
			synctest.Test(t, func(t *testing.T) { used = playOneNode(t, load) })
			pprof.StopCPUProfile()
			after, peak := processUsage()
			others := (after - before).Seconds() * labelledShare(profile.Bytes(), standInLabel)
			own := (after - before).Seconds() - others
			b.ReportMetric(own, "node-cpu-s")
			b.ReportMetric(own/load.Fire.Seconds(), "cores")
			b.ReportMetric(worstRate(used.cpuS), "worst-20s-cores")
			b.ReportMetric(worstRate(used.sentMbit), "worst-20s-sent-Mbit/s")
			b.ReportMetric(worstRate(used.receivedMbit), "worst-20s-received-Mbit/s")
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

// playOneNode plays the load to the node of seat 0 and to 34 stand-ins, and checks the verdicts.
func playOneNode(t *testing.T, load *nodeLoad) *usageLog {
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	var w *World
	var standIns []func()
	pprof.Do(ctx, pprof.Labels(standInLabel, "yes"), func(ctx context.Context) {
		fix := treatytest.NewWith(nodeNations, func(a *treaty.Accord) { *a = *must(treaty.DecodeAccord(load.Accord)) })
		dir := t.TempDir()
		w = New(t, Options{Fixture: fix, addresses: onlyQUIC, Config: func(_ int, c *node.Config) {
			c.Dir, c.FS, c.Shared, c.CacheBytes, c.MemTableBytes, c.Timing = dir, vfs.Default, nil, 0, 0, raftnet.Timing{}
			c.Tenure, c.TenureEntries = 48*time.Hour, 1<<40 // a stand-in cannot lead
			c.Stagger = time.Nanosecond                     // a stand-in cannot propose an incident
		}})
		for i := 1; i < nodeNations; i++ {
			standIns = append(standIns, w.startStandIn(ctx, i, load.Reports[i]))
		}
		forgetPeak(t)
	})
	w.Start(0)
	used := new(usageLog)
	var sampling sync.WaitGroup
	sampling.Go(func() { used.sample(ctx, w) })
	w.postInTime(w.seats[0], load.Reports[0])
	var table *scenario.Table
	for _, after := range slices.Compact([]time.Duration{firstScore, max(firstScore, *nodeSettle)}) {
		time.Sleep(time.Until(load.Ends.Add(after).Std()))
		table = scenario.Score(load.Truth, used.standing(w))
		fmt.Printf("verdicts: %v after the last sound: %s\n", after, table.Summary())
	}
	status := w.seats[0].node.Status()
	fmt.Printf("%d entries, %d certificates, %d incidents open, overloads: %+v\n",
		status.Network.Node.FinalSize, status.Network.Node.Height, status.Open, status.Overloads)
	if !table.OK() || table.Count[scenario.ResultRight] < len(load.Truth)/3 || len(status.Problems) > 0 {
		w.dump()
		t.Errorf("the node did not do its work: %v\n%s", status.Problems, table)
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
	sampling.Wait()
	w.Stop(0)
	for _, wait := range standIns {
		wait()
	}
	w.Close()
	return used
}

// usageLog holds running totals, one for each virtual second.
type usageLog struct {
	mu                           sync.Mutex
	at                           []treaty.Time
	finalSize                    []uint64
	cpuS, sentMbit, receivedMbit []float64 // of the process, and of the node's link with IP and UDP headers
}

// sample fills the log until ctx ends.
func (u *usageLog) sample(ctx context.Context, w *World) {
	const headers = 28
	var sent, received atomic.Int64
	w.wire.set(func() {
		w.wire.tap = func(from int, p *simnet.Packet) {
			bits := 8 * int64(headers+reflect.ValueOf(p).Elem().FieldByName("buf").Len()) // simnet exports no length
			if from == 0 {
				sent.Add(bits)
			} else {
				received.Add(bits)
			}
		}
	})
	ledger := w.seats[0].node.Member().Ledger()
	// A sample at the instant of a periodic search could fall before it once, and after it 20 s later.
	const offBeat = 333_333 * time.Microsecond
	for pause := offBeat; sleep.For(ctx, pause); pause = time.Second {
		cpu, _ := processUsage()
		u.mu.Lock()
		u.at, u.finalSize, u.cpuS = append(u.at, w.now()), append(u.finalSize, ledger.FinalSize()), append(u.cpuS, cpu.Seconds())
		u.sentMbit = append(u.sentMbit, float64(sent.Load())/1e6)
		u.receivedMbit = append(u.receivedMbit, float64(received.Load())/1e6)
		u.mu.Unlock()
	}
}

// standing is like World.standing, with the second in which each verdict became final.
func (u *usageLog) standing(w *World) (js []scenario.Judged) {
	verdicts := w.Verdicts(0)
	u.mu.Lock()
	defer u.mu.Unlock()
	for _, v := range verdicts {
		if v.SupersededBy.IsZero() && v.YieldsTo.IsZero() {
			i, _ := slices.BinarySearch(u.finalSize, v.Index+1)
			js = append(js, scenario.JudgedOf(v.ID.Short(), v.Verdict, u.at[min(i, len(u.at)-1)]))
		}
	}
	return js
}

// worstRate returns the steepest rise of a running total over 20 s, per second.
func worstRate(totals []float64) (worst float64) {
	const spanS = 20
	for i, total := range totals {
		worst = max(worst, (total-totals[max(0, i-spanS)])/spanS)
	}
	return worst
}

// postInTime posts each line at its time, together with the others of the same moment.
func (w *World) postInTime(s *seat, lines []encoded) {
	for len(lines) > 0 {
		time.Sleep(w.until(lines[0].At))
		var body []byte
		for now := w.now(); len(lines) > 0 && lines[0].At <= now; lines = lines[1:] {
			body, lines[0].Bytes = append(body, lines[0].Bytes...), nil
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
