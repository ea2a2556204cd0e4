package citedevidence

import (
	"cmp"
	"errors"
	"fmt"
	"log/slog"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"truceline/consensus/ledger"
	"truceline/consensus/tally"
	"truceline/internal/kv"
	"truceline/sensorio/rawlog"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

const self = treaty.Nation("BEL")

type machine struct{ *tally.State }

func (m machine) Apply(r *treaty.Record) (bool, [][]byte) {
	res := m.State.Apply(r)
	return res.Taken, res.Derived
}
func (m machine) Clone() ledger.Machine { return machine{m.State.Clone()} }

// world is a real ledger and a real raw log on a disk in memory, and a keeper that reads both.
type world struct {
	t        *testing.T
	f        *treatytest.Fixture
	disk     *vfs.MemFS
	db       kv.DB
	ledger   *ledger.Ledger
	raw      *rawlog.Log
	adjacent *rawlog.Log // the adjacent node's log; if set, the sensors write to it
	keeper   *Keeper

	seq     map[treaty.Nation]uint64
	now     treaty.Time
	index   uint64
	height  uint64
	prev    map[treaty.Nation]treaty.Hash // latest seals
	seals   []*treaty.Record
	batches map[treaty.Hash]*treaty.Batch // the evidence store's
	full    bool                          // whether the disk is full
	// beforeOrder, if set, is called with each seal after it is signed and before it is ordered.
	beforeOrder func(seal treaty.Hash)
	sound       int          // the bytes of audio in each message
	lost        map[int]bool // detections whose messages do not come into the raw log
}

func newWorld(t *testing.T) *world {
	w := &world{
		t: t, f: treatytest.New(4), seq: map[treaty.Nation]uint64{}, prev: map[treaty.Nation]treaty.Hash{},
		now: treatytest.Founded.Add(time.Hour), index: 1,
		batches: map[treaty.Hash]*treaty.Batch{}, disk: vfs.NewCrashableMem(),
	}
	w.open(w.disk)
	t.Cleanup(w.close)
	return w
}

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func (w *world) open(fs vfs.FS) {
	w.t.Helper()
	log := slog.New(slog.DiscardHandler)
	w.db = must(kv.Open(fs, "db"))
	w.ledger = must(ledger.Open(ledger.Config{
		DB: w.db, Net: w.f.Net, Log: log, New: func() ledger.Machine { return machine{tally.New(w.f.Net)} },
		Load: func(b []byte) (ledger.Machine, error) {
			s, err := tally.Decode(w.f.Net, b)
			return machine{s}, err
		},
	}))
	w.raw = must(rawlog.Open(rawlog.Config{FS: fs, Dir: "raw", Log: log}))
	w.keeper = must(New(Config{
		DB: w.db, Net: w.f.Net, Nation: self, Ledger: w.ledger, Raw: w.raw, FS: w.disk, Dir: "/",
		Begin: func() uint64 { return 0 },
		Batch: func(d treaty.Hash) (*treaty.Batch, error) { return w.batches[d], nil },
		Room:  func() bool { return !w.full }, Log: log,
	}))
}

func (w *world) close() {
	if err := errors.Join(w.raw.Close(), w.db.Close()); err != nil {
		w.t.Error(err)
	}
}

// order signs and applies one record.
func (w *world) order(k treaty.Nation, body treaty.Body) *treaty.Record {
	w.t.Helper()
	w.seq[k]++
	r := must(w.f.Signers[k].SignRecord(w.seq[k], w.now, body))
	if r.Seal != nil && w.beforeOrder != nil {
		w.beforeOrder(r.ID)
	}
	w.index++
	w.ledger.Apply(w.index, 1, []*treaty.Record{r})
	return r
}

// message returns the sensor message of one detection in a window.
func (w *world) message(window treaty.Window, i int) []byte {
	return append(fmt.Appendf(nil, "pulse %d of window %d", i, window), make([]byte, w.sound)...)
}

// appendRaw appends a message to the raw log.
func (w *world) appendRaw(text []byte) {
	w.t.Helper()
	r := rawlog.Raw{SourceID: "east", Recv: w.now, MediaType: "test", Bytes: text}
	if err := w.sensorLog().Append(r); err != nil {
		w.t.Fatal(err)
	}
}

// detect logs sensor messages and seals their detections. behind puts them before the window's range of the raw log.
func (w *world) detect(detections int, behind bool) treaty.Hash {
	w.t.Helper()
	policy := w.f.Net.Accord.Policy
	w.now = w.now.Add(policy.Window())
	k := treaty.WindowOf(w.now, policy.Window()) - 1
	b := &treaty.Batch{Accord: w.f.Net.Digest, Nation: self, Window: k, Salt: treaty.Hash{1}}
	for i := range detections {
		text := w.message(k, i)
		if !w.lost[i] {
			w.appendRaw(text)
		}
		b.Detections = append(b.Detections, treaty.Detection{
			Sensor: "acoustic:1", Modality: treaty.ModalityAcoustic, Mode: treaty.ModeSimulated,
			Raw:  treaty.HashOf(text),
			Time: treaty.TimeQuantity{Value: w.now, SigmaNs: 1}, TimeSource: treaty.TimeGNSS,
			Pose:  treaty.Pose{Position: treaty.Position{LatE7: 48e7, LonE7: 38e7}, SigmaMm: 1},
			Class: treaty.ClassExplosion, Confidence: 1, Trust: treaty.TrustChannel,
			Arrival: &treaty.Arrival{Phase: treaty.PhaseMuzzleBlast},
		})
	}
	if behind {
		w.sealed(k - 1)
		w.appendRaw([]byte("something else"))
	}
	w.batches[b.Digest()] = b
	r := w.order(self, &treaty.Seal{Window: k, Digest: b.Digest(), Count: uint32(detections), Prev: w.prev[self]})
	w.prev[self], w.seals = r.ID, append(w.seals, r)
	for _, other := range w.f.Net.Nations() { // so that ledger time moves on
		if other != self {
			w.prev[other] = w.order(other, &treaty.Seal{Window: k, Prev: w.prev[other]}).ID
		}
	}
	w.sealed(k)
	return r.ID
}

// sealed marks the whole raw log as sealed.
func (w *world) sealed(k treaty.Window) {
	w.t.Helper()
	log := w.sensorLog()
	err := log.SetCheckpoint(rawlog.Checkpoint{Sealed: log.End(), Recent: log.End()})
	if err = errors.Join(err, w.keeper.Sealed(k)); err != nil {
		w.t.Fatal(err)
	}
}

// sensorLog returns the raw log that receives the sensors' messages.
func (w *world) sensorLog() *rawlog.Log { return cmp.Or(w.adjacent, w.raw) }

// cite has a nation propose an incident.
func (w *world) cite(k treaty.Nation, refs ...treaty.Ref) {
	w.t.Helper()
	w.order(k, &treaty.Incident{
		Time: w.now, Position: treaty.Position{LatE7: 48e7, LonE7: 38e7}, Class: treaty.ClassArtillery,
		Cites: treaty.NewCites(refs),
	})
}

// finish makes everything ordered FINAL.
func (w *world) finish() {
	w.t.Helper()
	c, signers := w.ledger.Frontier(), w.f.Net.Nations()[:w.f.Net.Q]
	w.height++
	cert := &treaty.Certificate{Height: w.height, Step: treaty.StepCommit, Checkpoint: c}
	v := treaty.Vote{Height: w.height, Step: treaty.StepCommit, Checkpoint: c, Prepared: treaty.Hash{1}}
	var cs []*treaty.Cosignature
	for _, k := range signers {
		vote := must(treaty.ParseSigned(must(w.f.Signers[k].SignVote(v)), treaty.MaxVote))
		cert.Sigs = append(cert.Sigs, treaty.VoteSigOf(vote, v))
		cs = append(cs, must(w.f.Net.Cosign(k, w.f.Keys[k].Cosign, c, 1_700_000_000)))
	}
	note := must(w.f.Net.CheckpointNote(cs))
	for _, fill := range []func(kv.Batch) (*ledger.Staged, error){
		func(b kv.Batch) (*ledger.Staged, error) { return w.ledger.Stage(b, cert) },
		func(b kv.Batch) (*ledger.Staged, error) { return w.ledger.SetCosigned(b, c.Size, note) },
	} {
		b := w.db.NewBatch()
		s := must(fill(b))
		if err := errors.Join(b.Commit(kv.Sync), b.Close()); err != nil {
			w.t.Fatal(err)
		}
		s.Done()
	}
}

func (w *world) catchUp() {
	w.t.Helper()
	if err := w.keeper.catchUp(w.t.Context()); err != nil {
		w.t.Fatal(err)
	}
}

// expect checks that a detection of the n-th seal has its message stored, or yields the error want.
func (w *world) expect(n int, index uint32, want error) {
	w.t.Helper()
	seal := w.seals[n].Seal
	m, err := Open(w.db).Message(seal, index)
	if !errors.Is(err, want) || err == nil && string(m.Bytes) != string(w.message(seal.Window, int(index))) {
		w.t.Errorf("detection %d of seal %d: %+v, %v; want %v", index, n, m, err, want)
	}
}
