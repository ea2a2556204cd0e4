package offline

import (
	"fmt"
	"math/bits"
	"slices"
	"strings"

	"golang.org/x/mod/sumdb/tlog"

	"truceline/treaty"
)

// Completeness is a proof that an exported consultation includes all of a ledger's consultation entries, from an hourly
// count up to a checkpoint.
//
// An hourly count is a ledger entry with running hashes of the entries that the tally has derived so far. Two counts
// therefore determine the derived entries between them. No count covers the time after the last count, so the proof
// includes every later entry, and the verifier recomputes the checkpoint's root from those entries.
type Completeness struct {
	// Since is an hourly count from before the consultation opened; nil stands for the beginning of the ledger.
	Since *Proven
	// Between holds the entries that the tally derived between the hourly counts Since and Until, other than verdicts.
	Between [][]byte
	Until   Proven
	// After holds all ledger entries that follow the hourly count in `Until`.
	After [][]byte
}

// complete checks that the export d includes every entry that its consultation has in a ledger of the given size.
func (c *checked) complete(d *Dossier, size uint64) error {
	opened, err := c.prove(d.Entries[0].Proven)
	if err != nil {
		return err
	}
	if err := c.checkCompleteness(d.Complete, opened, size); err != nil {
		return fmt.Errorf("the proof that no entry is missing: %w", err)
	}
	have := map[treaty.Hash]bool{}
	for _, t := range d.Entries {
		have[treaty.HashOf(t.Entry)] = true
	}
	id := treaty.HashOf(d.Entries[0].Entry)
	var missing []*treaty.Consultation
	for _, e := range slices.Concat(d.Complete.Between, d.Complete.After) {
		if !treaty.IsConsultation(e) || have[treaty.HashOf(e)] {
			continue
		}
		told, err := c.net.ParseConsultation(e)
		if err != nil {
			return err
		}
		if told.Opened == id {
			missing = append(missing, told)
		}
	}
	if len(missing) > 0 {
		return fmt.Errorf("%w: entries of the consultation are missing: the ledger has %d more, the first (%s) of %s",
			treaty.ErrMalformed, len(missing), missing[0].Event, missing[0].LedgerTime)
	}
	return nil
}

// checkCompleteness checks that the proof p covers the ledger from the consultation's first entry up to the given
// ledger size. `opened` is the ledger index of that first entry.
func (c *checked) checkCompleteness(p *Completeness, opened, size uint64) error {
	var running treaty.RunningCount
	if p.Since != nil {
		at, since, err := c.hourlyCount(*p.Since)
		if err != nil {
			return err
		}
		if at > opened {
			return fmt.Errorf("%w: it begins after the consultation opened", treaty.ErrMalformed)
		}
		running = since.NonVerdicts
	}
	at, until, err := c.hourlyCount(p.Until)
	if err != nil {
		return err
	}
	if extend(running, p.Between) != until.NonVerdicts {
		return fmt.Errorf("%w: the entries up to %s are not those that the ledger counts", treaty.ErrMalformed,
			until.LedgerTime)
	}
	if at+1+uint64(len(p.After)) != size || !c.endsWith(p.Until, at, p.After) {
		return fmt.Errorf("%w: the entries after %s are not those that the nations signed", treaty.ErrMalformed,
			until.LedgerTime)
	}
	return nil
}

func (c *checked) hourlyCount(p Proven) (index uint64, count *treaty.HourlyCount, err error) {
	if index, err = c.prove(p); err == nil {
		count, err = c.net.ParseHourlyCount(p.Entry)
	}
	return index, count, err
}

// endsWith reports whether the ledger ends with exactly the entries in `after`. They must directly follow `first`, a
// verified entry at the given index. The check recomputes the checkpoint's root. The caller has checked the number of
// entries.
func (c *checked) endsWith(first Proven, index uint64, after [][]byte) bool {
	_, texts, _, err := splitProof(first.Proof)
	if err != nil {
		return false
	}
	path := make([]tlog.Hash, len(texts))
	for i, t := range texts {
		if path[i], err = tlog.ParseHash(t); err != nil {
			return false
		}
	}
	leaves := append([][]byte{first.Entry}, after...)
	// root returns the hash of the subtree [lo, hi). The hashes of subtrees to the left of `index` come from the
	// inclusion path. The path's last hash is the one nearest to the tree's root.
	var root func(lo, hi uint64, path []tlog.Hash) tlog.Hash
	root = func(lo, hi uint64, path []tlog.Hash) tlog.Hash {
		if hi-lo == 1 {
			return tlog.RecordHash(leaves[lo-index])
		}
		mid, below := lo+1<<(bits.Len64(hi-lo-1)-1), path[:max(0, len(path)-1)]
		if mid <= index {
			return tlog.NodeHash(path[len(path)-1], root(mid, hi, below))
		}
		return tlog.NodeHash(root(lo, mid, below), root(mid, hi, nil))
	}
	signed := strings.SplitN(c.text, "\n", 4)[2]
	return root(0, index+uint64(len(leaves)), path).String() == signed
}
