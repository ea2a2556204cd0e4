package sim

import (
	"encoding/json"
	"errors"
	"io"
	"iter"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"slices"
	"time"

	"truceline/consensus/ledger"
	"truceline/consensus/tally"
	"truceline/internal/kv"
	"truceline/publish/view"
	"truceline/testnet"
	"truceline/treaty"
)

// unpacedNations is the largest network whose leader orders each seal at once (see nextSealSlot in node/member).
const unpacedNations = 10

// Settle waits until all running honest nations have the same cosigned ledger, and that ledger contains every
// acknowledged record. It also waits until they have no tentative entry, and no honest nation's record is waiting to be
// ordered. In a network of more than unpacedNations, records that arrive after the call may still wait, because some
// seal always does while a sensor reports.
func (w *World) Settle(limit time.Duration) {
	w.t.Helper()
	due := w.lastRecords()
	w.Wait("settled: every running nation has everything", limit, func() bool { return w.settled(due) })
}

// lastRecords returns, for each nation, the number of its last record that an honest node has ordered or holds.
func (w *World) lastRecords() map[treaty.Nation]uint64 {
	last := map[treaty.Nation]uint64{}
	for _, s := range w.seats {
		if n := s.current(); n != nil && s.tamper == nil {
			for _, m := range n.Network().Members {
				last[m.Nation] = max(last[m.Nation], m.LastSeq+uint64(m.Waiting))
			}
		}
	}
	return last
}

func (w *World) settled(due map[treaty.Nation]uint64) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	size, first := uint64(0), true
	for _, s := range w.seats {
		if s.tamper != nil || s.current() == nil {
			continue
		}
		net := s.node.Network()
		v := net.Node
		if first {
			size, first = v.CosignedSize, false
		}
		if v.CosignedSize != size || v.TentativeSize != size || !allFinal(s, w.acked) {
			return false
		}
		for _, m := range net.Members {
			by := slices.IndexFunc(w.seats, func(s *seat) bool { return s.nation == m.Nation })
			// Ignore a hostile nation's waiting records. It may have skipped a record number, and its later records
			// then wait for ever.
			onlyNewer := w.Net.N > unpacedNations && m.LastSeq >= due[m.Nation]
			if m.Waiting != 0 && !onlyNewer && w.seats[by].tamper == nil {
				return false
			}
		}
	}
	return true
}

// allFinal reports whether all the given records are FINAL at a nation's node.
func allFinal(s *seat, ids []treaty.Hash) bool {
	for _, id := range ids {
		if !s.node.Member().IsFinal(id) {
			return false
		}
	}
	return true
}

// Verdicts returns the verdicts that nation i's API lists, oldest first.
func (w *World) Verdicts(i int) []view.Verdict {
	w.t.Helper()
	var out []view.Verdict
	for path := "/v1/verdicts?limit=500"; path != ""; {
		var list view.VerdictList
		code, b := w.get(i, path)
		if code != http.StatusOK {
			w.t.Fatalf("%s: verdicts: %d %s", w.seats[i].nation, code, b)
		}
		if err := json.Unmarshal(b, &list); err != nil {
			w.t.Fatal(err)
		}
		out, path = append(out, list.Verdicts...), list.Next
	}
	slices.Reverse(out)
	return out
}

// get sends a GET request to the observers' API over nation i's whole ledger. Unless the accord has a public log, this
// is the same as the nation's public API.
func (w *World) get(i int, path string) (int, []byte) {
	return ask(w.seats[i].node.LedgerObserver(), path)
}

// ask sends a GET request, and retries every second while the server responds with HTTP 429.
func ask(h http.Handler, path string) (int, []byte) {
	for {
		rec := httptest.NewRecorder()
		h.ServeHTTP(rec, httptest.NewRequest(http.MethodGet, path, nil))
		if rec.Code != http.StatusTooManyRequests {
			return rec.Code, rec.Body.Bytes()
		}
		time.Sleep(time.Second)
	}
}

// End heals all faults, starts the nodes that are down, and waits until all have caught up. It then stops them, and
// runs testnet.Check on the honest nations' disks.
func (w *World) End() {
	w.t.Helper()
	w.playing.Wait()
	w.Heal()
	if w.unload == nil {
		w.StartAll()
	}
	w.Settle(5 * time.Minute)
	if w.Net.IsPublicLog() {
		w.awaitPublication()
		w.Settle(5 * time.Minute)
	}
	in := testnet.Inspection{Net: w.Net, Acknowledged: w.acked}
	in.Reach = w.seats[w.honest()[0]].node.Network().Node.CosignedSize // all have settled at this size
	served := make([]*servedProofs, len(w.seats))
	for _, i := range w.honest() {
		served[i] = w.fetchProofs(i)
	}
	w.Close()
	for i, s := range w.seats {
		if s.tamper != nil {
			continue // no guarantee covers a hostile nation's disk
		}
		ch, closeStore, err := w.chain(s, served[i])
		if err != nil {
			w.t.Errorf("%s: its disk cannot be read: %v", s.nation, err)
			continue
		}
		defer closeStore()
		in.Chains = append(in.Chains, ch)
	}
	for _, v := range testnet.Check(in) {
		w.t.Errorf("VIOLATION: %s", v)
	}
	w.finalSize = in.Reach
	w.convicted = w.convictions(in.Chains[0])
	for k, kinds := range w.convicted {
		if w.seats[slices.Index(w.Net.Nations(), k)].tamper == nil {
			w.t.Errorf("VIOLATION: %s is honest and the ledger convicts it of %v", k, kinds)
		}
	}
	w.t.Logf("%d nations, %d hostile, %d entries, %d acknowledged records, convicted %v: checked on every honest disk",
		len(w.seats), len(w.opts.Hostile), in.Reach, len(in.Acknowledged), w.convicted)
	if w.t.Failed() {
		w.dump()
	}
}

// convictions returns the kinds of misbehaviour of which a ledger convicts each nation.
func (w *World) convictions(ch testnet.Chain) map[treaty.Nation][]treaty.MisbehaviourKind {
	out := map[treaty.Nation][]treaty.MisbehaviourKind{}
	for e, err := range ch.Entries() {
		if err != nil || treaty.IsDerived(e) {
			continue // Check has already reported any read error
		}
		r, err := treaty.ParseRecord(e)
		if err != nil || r.Misbehaviour == nil {
			continue
		}
		_, unproven := w.Net.CheckMisbehaviour(r.Misbehaviour)
		if unproven != nil && w.seats[w.Net.Index(r.Nation)].tamper != nil {
			continue // a hostile nation's unproven accusation is not a conviction
		}
		if m := r.Misbehaviour; !slices.Contains(out[m.Accused], m.Kind) {
			out[m.Accused] = append(out[m.Accused], m.Kind)
		}
	}
	return out
}

// Close stops all nodes. Unlike End, it does not check the ledgers. It reports only the finality votes that broke a
// rule (see voteAudit).
func (w *World) Close() {
	w.closed = true
	if w.unload != nil {
		w.unload()
	}
	for i := range w.seats {
		w.Stop(i)
	}
	w.wire.sim.Close()
	for _, v := range w.votes.takeViolations() {
		w.t.Errorf("VIOLATION: %s", v)
	}
}

// machine adapts the tally to ledger.Machine.
type machine struct{ *tally.State }

func (m machine) Apply(r *treaty.Record) (bool, [][]byte) {
	res := m.State.Apply(r)
	return res.Taken, res.Derived
}

func (m machine) Clone() ledger.Machine { return machine{m.State.Clone()} }

// store opens the database and ledger of a stopped node.
func (w *World) store(s *seat) (kv.DB, *ledger.Ledger, error) {
	db, err := kv.Open(s.disk.mem, "/data/store")
	if err != nil {
		return nil, nil, err
	}
	cfg := w.ledgerConfig(db)
	cfg.Archive = ledger.NewArchive(s.disk.mem, archiveDir, w.Net.Digest)
	l, err := ledger.Open(cfg)
	if err != nil {
		return nil, nil, errors.Join(err, db.Close())
	}
	return db, l, nil
}

func (w *World) ledgerConfig(db kv.DB) ledger.Config {
	return ledger.Config{
		DB: db, Net: w.Net, Log: slog.New(slog.NewTextHandler(io.Discard, nil)),
		New: func() ledger.Machine { return machine{tally.New(w.Net)} },
		Load: func(b []byte) (ledger.Machine, error) {
			t, err := tally.Decode(w.Net, b)
			return machine{t}, err
		},
	}
}

// chain returns a stopped node's stored ledger for testnet.Check, and a function that closes the store.
func (w *World) chain(s *seat, served *servedProofs) (ch testnet.Chain, _ func(), err error) {
	db, l, err := w.store(s)
	if err != nil {
		return ch, nil, err
	}
	if err := l.Audit(nil); err != nil {
		return ch, nil, errors.Join(err, db.Close())
	}
	size := l.CosignedSize()
	return testnet.Chain{
		Nation: s.nation, Size: size, Public: publicChain(s.nation, l),
		Entries: func() iter.Seq2[[]byte, error] {
			return func(yield func([]byte, error) bool) {
				es, failed := l.AllEntries(0, size)
				for _, e := range es {
					if !yield(e, nil) {
						return
					}
				}
				if err := failed(); err != nil {
					yield(nil, err)
				}
			}
		},
		Notes: func() iter.Seq2[[]byte, error] { return storedItems(size, l.CosignedAt) },
		Certificates: func() iter.Seq2[*treaty.Certificate, error] {
			last := l.Certified()
			if last == nil {
				return storedItems(0, l.CertificateAt)
			}
			return storedItems(last.Height, l.CertificateAt)
		},
		Prove: func(index uint64, id treaty.Hash) ([]byte, []byte, error) { return served.prove(l, index, id) },
		State: func() (n uint64, digest treaty.Hash, err error) {
			l.With(func(live ledger.Machine, final uint64) { n, digest = final, treaty.HashOf(live.Encode()) })
			return n, digest, nil
		},
	}, func() { _ = db.Close() }, nil
}

// storedItems yields at(k) for k from 1 to `last`, and skips the numbers for which nothing is stored.
func storedItems[T any](last uint64, at func(uint64) (T, error)) iter.Seq2[T, error] {
	return func(yield func(T, error) bool) {
		for k := uint64(1); k <= last; k++ {
			v, err := at(k)
			if errors.Is(err, ledger.ErrNotFound) {
				continue
			}
			if !yield(v, err) {
				return
			}
		}
	}
}
