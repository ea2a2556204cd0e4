// Package tallyledger connects the ledger to its state machine, the tally.
package tallyledger

import (
	"log/slog"

	"truceline/consensus/ledger"
	"truceline/consensus/tally"
	"truceline/internal/kv"
	"truceline/treaty"
)

// machine adapts the tally to ledger.Machine.
type machine struct{ *tally.State }

func (m machine) Apply(r *treaty.Record) (taken bool, derived [][]byte) {
	res := m.State.Apply(r)
	return res.Taken, res.Derived
}

func (m machine) Clone() ledger.Machine { return machine{m.State.Clone()} }

// Config returns the configuration of a ledger whose state machine is the tally.
func Config(db kv.DB, net *treaty.Network, log *slog.Logger) ledger.Config {
	return ledger.Config{
		DB: db, Net: net, Log: log,
		New: func() ledger.Machine { return machine{tally.New(net)} },
		Load: func(b []byte) (ledger.Machine, error) {
			s, err := tally.Decode(net, b)
			if err != nil {
				return nil, err
			}
			return machine{s}, nil
		},
	}
}

// Read calls `read` with the tally after the last applied record. The restrictions of ledger.Ledger.With apply.
func Read(l *ledger.Ledger, read func(*tally.State)) {
	l.With(func(live ledger.Machine, _ uint64) { read(live.(machine).State) })
}

// LastSeq returns the sequence number of a nation's last applied record.
func LastSeq(l *ledger.Ledger, nation treaty.Nation) (seq uint64) {
	Read(l, func(s *tally.State) { seq = s.LastSeq(nation) })
	return seq
}

// CertifiedSeqs returns the sequence number of each nation's last certified record, and the certified size of the
// ledger.
func CertifiedSeqs(l *ledger.Ledger, nations []treaty.Nation) (seqs []uint64, size uint64) {
	seqs = make([]uint64, len(nations))
	l.WithUncertified(func(live ledger.Machine, finalSize uint64, records map[treaty.Nation]uint64) {
		size = finalSize
		for i, k := range nations {
			// Sequence numbers have no gaps, so subtracting the count of uncertified records gives the last certified
			// one.
			seqs[i] = live.(machine).LastSeq(k) - records[k]
		}
	})
	return seqs, size
}
