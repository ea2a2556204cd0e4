// Package ledgertest gives tests a real ledger and tally on a disk in memory, without a network.
package ledgertest

import (
	"log/slog"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"truceline/consensus/ledger"
	"truceline/consensus/tally"
	"truceline/internal/kv"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// machine adapts the tally to the ledger.
type machine struct{ *tally.State }

func (m machine) Apply(r *treaty.Record) (bool, [][]byte) {
	res := m.State.Apply(r)
	return res.Taken, res.Derived
}
func (m machine) Clone() ledger.Machine { return machine{m.State.Clone()} }

// World is a ledger to which a test submits the records of all nations.
type World struct {
	T       testing.TB
	Fixture *treatytest.Fixture
	Net     *treaty.Network
	FS      *vfs.MemFS
	DB      kv.DB
	Ledger  *ledger.Ledger

	// Now is the time that new records carry, and Window the last sealed window.
	Now    treaty.Time
	Window treaty.Window
	// Class is the class of the incidents that Judge creates. The default is artillery.
	Class treaty.EventClass
	// Exception is the reason that [World.Judge] gives for NO_BREACH. The default is that the event was not weapon
	// fire.
	Exception treaty.Reason

	Height   uint64 // of the last certificate
	Seq      map[treaty.Nation]uint64
	LastSeal map[treaty.Nation]treaty.Hash

	index uint64                       // in the Raft log
	cited map[treaty.Hash]treaty.Cites // by incident
}

// New returns a World with an empty ledger.
func New(t testing.TB, f *treatytest.Fixture) *World {
	w := &World{
		T: t, Fixture: f, Net: f.Net, FS: vfs.NewCrashableMem(), Now: treatytest.Founded.Add(time.Hour),
		Seq: map[treaty.Nation]uint64{}, LastSeal: map[treaty.Nation]treaty.Hash{},
		index: 1, cited: map[treaty.Hash]treaty.Cites{},
	}
	w.Window = treaty.WindowOf(w.Now, w.Net.Accord.Policy.Window())
	w.Open()
	t.Cleanup(func() { w.DB.Close() })
	return w
}

// Must returns value, and panics if err is not nil.
func Must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

// Open opens the store and the ledger on FS. The caller must have closed DB.
func (w *World) Open() {
	// Use the newest format. With the default format, Pebble's log writer pools channels, and a channel must not be
	// reused outside the synctest bubble that made it.
	w.DB = Must(kv.Open(w.FS, "db"))
	w.Ledger = Must(ledger.Open(w.LedgerConfig()))
}

// OpenOnDisk replaces the store by the one in a folder, and continues after that store's last certificate.
func (w *World) OpenOnDisk(dir string, memTableBytes uint64) {
	w.DB.Close()
	w.DB = Must(kv.OpenSized(vfs.Default, dir, memTableBytes))
	w.Ledger = Must(ledger.Open(w.LedgerConfig()))
	last, state := w.Ledger.Certified(), w.Tally()
	if last == nil {
		return
	}
	w.Height, w.index, w.Now = last.Height, last.Checkpoint.Index, state.LedgerTime()
	w.Window = treaty.WindowOf(w.Now, w.Net.Accord.Policy.Window())
	for _, k := range w.Net.Nations() {
		w.Seq[k] = state.LastSeq(k)
		w.LastSeal[k], _, _ = state.LastSeal(k)
	}
}

// LedgerConfig returns the configuration with which Open opens the ledger.
func (w *World) LedgerConfig() ledger.Config {
	return ledger.Config{
		DB: w.DB, Net: w.Net, Log: slog.New(slog.DiscardHandler), Archive: ledger.NewArchive(w.FS, "/", w.Net.Digest),
		New: func() ledger.Machine { return machine{tally.New(w.Net)} },
		Load: func(b []byte) (ledger.Machine, error) {
			s, err := tally.Decode(w.Net, b)
			return machine{s}, err
		},
	}
}

// Certify certifies all ordered entries, but does not cosign them.
func (w *World) Certify() treaty.Checkpoint {
	w.T.Helper()
	c := w.Ledger.Frontier()
	w.Height++
	cert := &treaty.Certificate{Height: w.Height, Step: treaty.StepCommit, Checkpoint: c}
	v := treaty.Vote{
		Height: w.Height, Step: treaty.StepCommit, Checkpoint: c,
		Prepared: treaty.HashOf([]byte("prepared")),
	}
	for _, k := range w.Net.Nations()[:w.Net.Q] {
		raw, err := w.Fixture.Signers[k].SignVote(v)
		if err != nil {
			w.T.Fatal(err)
		}
		s, err := treaty.ParseSigned(raw, treaty.MaxVote)
		if err != nil {
			w.T.Fatal(err)
		}
		cert.Sigs = append(cert.Sigs, treaty.VoteSigOf(s, v))
	}
	w.commit(func(b kv.Batch) (*ledger.Staged, error) { return w.Ledger.Stage(b, cert) })
	return c
}

// CosignedAt is the Unix time of all cosignatures.
const CosignedAt = 1_700_000_000

// Cosign makes a certified checkpoint FINAL. It also cosigns the public log, if the accord has one and new entries are
// due in it.
func (w *World) Cosign(c treaty.Checkpoint) {
	w.T.Helper()
	note := w.Fixture.Note(w.Net.Ledger(), c, CosignedAt)
	w.commit(func(b kv.Batch) (*ledger.Staged, error) { return w.Ledger.SetCosigned(b, c.Size, note) })
	if p := w.Ledger.Public(); p != nil && Must(p.Due()).Size > p.CosignedSize() {
		if err := p.SetCosigned(w.Fixture.Note(w.Net, Must(p.Due()), CosignedAt)); err != nil {
			w.T.Fatal(err)
		}
	}
}

func (w *World) commit(fill func(kv.Batch) (*ledger.Staged, error)) {
	w.T.Helper()
	b := w.DB.NewBatch()
	defer b.Close()
	s, err := fill(b)
	if err == nil {
		err = b.Commit(kv.Sync)
	}
	if err != nil {
		w.T.Fatal(err)
	}
	s.Done()
}

// TallyVerdict returns the tally's verdict on an incident, which may be tentative.
func (w *World) TallyVerdict(incident treaty.Hash) (id treaty.Hash, ok bool) {
	w.Ledger.With(func(live ledger.Machine, _ uint64) { id, _, ok = live.(machine).Verdict(incident) })
	return id, ok
}

// Tally returns a copy of the tally's tentative state.
func (w *World) Tally() (state *tally.State) {
	w.Ledger.With(func(live ledger.Machine, _ uint64) { state = live.(machine).State.Clone() })
	return state
}
