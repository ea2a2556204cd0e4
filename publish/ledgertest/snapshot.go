package ledgertest

import (
	"bytes"
	"maps"
	"math"

	"truceline/consensus/ledger"
	"truceline/internal/kv"
	"truceline/treaty"
)

// Archive prunes the ledger as far as r allows. Pruning also makes the ledger scan and summarize its entries, which it
// must do before it can serve its history to a peer.
func (w *World) Archive(r ledger.Retention) {
	for Must(w.Ledger.Prune(r)) {
	}
}

// KeepAll is the retention that archives no seal.
var KeepAll = ledger.Retention{Keep: math.MaxInt64 / 2}

// Replace starts the empty ledger of w from the newest snapshot of `source`, all of whose entries must be FINAL.
// Records can then be submitted to w.
func (w *World) Replace(source *World) {
	w.T.Helper()
	l := source.Ledger
	infos := Must(l.Snapshots())
	info := infos[len(infos)-1]
	var raw []byte
	for i := uint64(0); i*ledger.SnapshotChunk < info.Bytes; i++ {
		raw = append(raw, Must(l.ReadSnapshot(info.Size, i))...)
	}
	entries, _ := l.AllEntries(info.Size, l.FinalSize()) // AppendCertified notices if the entries cannot all be read
	w.commit(func(b kv.Batch) (*ledger.Staged, error) {
		return w.Ledger.AppendCertified(b, Must(info.Decode(raw)), l.Certified(), func(yield func([]byte, error) bool) {
			entries(func(_ uint64, e []byte) bool { return yield(bytes.Clone(e), nil) })
		})
	})
	w.Cosign(l.Certified().Checkpoint)
	w.Now, w.Window, w.Height, w.index = source.Now, source.Window, source.Height, source.index
	w.Seq, w.LastSeal = maps.Clone(source.Seq), maps.Clone(source.LastSeal)
}

// FetchTile copies the newest tile (a run of 256 entries) that w's ledger lacks from `source`, along with the daily
// summaries of seals.
func (w *World) FetchTile(source *World) {
	w.T.Helper()
	err := w.Ledger.AddSealedDays(Must(source.Ledger.SealedDays(w.Ledger.Missing().To, 0)))
	if err == nil {
		x := Must(source.Ledger.Excerpt(w.T.Context(), w.Ledger.NextExcerpt(0)))
		err = w.Ledger.StoreExcerpt(x, func(ledger.Range, treaty.Hash) error { return nil })
	}
	if err != nil {
		w.T.Fatal(err)
	}
}
