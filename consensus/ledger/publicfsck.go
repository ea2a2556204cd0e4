package ledger

import (
	"bytes"
	"errors"
	"fmt"

	"golang.org/x/mod/sumdb/tlog"

	"truceline/internal/fsck"
	"truceline/treaty"
)

// publicName is the name of the public log in fsck findings.
const publicName = "public log"

// checkPublicLog compares the public log with a ledger that has passed its own check, and adds the faults to `out`.
// Damaged entries are repaired by deleting the public log's entries, which Open then rebuilds from the ledger. That
// repair keeps a valid cosigned checkpoint, because after the accord has ended no nation would cosign a replacement.
func checkPublicLog(l *Ledger, out *fsck.Report) error {
	if !l.cfg.Net.Accord.Policy.HasPublicLog() {
		return nil
	}
	p := newPublicLog(l)
	noteKey := p.store.key(kindCosigned)
	note, hasNote, err := p.store.get(noteKey)
	if err != nil {
		return err
	}
	noteFits, err := p.compare(note)
	if errors.Is(err, ErrCorrupt) && l.Missing().Len() > 0 { // only a complete ledger can rebuild the public log
		out.Damaged(publicName, "entries", err.Error())
	} else if errors.Is(err, ErrCorrupt) {
		out.Add(fsck.Finding{
			Store: publicName, Key: "entries", Wrong: err.Error(),
			Repair: "remove them: they are rebuilt from the ledger", Remove: [][2][]byte{{{PublicPrefix}, noteKey}},
		})
	} else if err != nil {
		return err
	}
	if hasNote && !noteFits {
		out.Add(fsck.Finding{
			Store: publicName, Key: "cosigned checkpoint", Wrong: "it is not a quorum's checkpoint of this log",
			Repair: "remove it: the other nations send their cosignatures again", Remove: [][2][]byte{fsck.Key(noteKey)},
		})
	}
	return nil
}

// compare recomputes the public log from the ledger. It returns ErrCorrupt for the first stored entry, hash or id that
// differs. It also reports whether the given note is a cosigned checkpoint of the recomputed log.
func (p *PublicLog) compare(note []byte) (noteFits bool, err error) {
	at, wrong := p.pointer()
	if at.Ledger > p.ledger.finalSize {
		wrong = fmt.Errorf("%w: the public log is ahead of the ledger", ErrCorrupt)
	}
	var hashes checker
	var size, stored uint64
	checkNote := func() {
		if bytes.Contains(note[:min(len(note), 256)], fmt.Appendf(nil, "\n%d\n", size)) {
			noteFits = p.ledger.cfg.Net.VerifyNote(size, treaty.Hash(hashes.root(size)), note) == nil
		}
	}
	visit := func(index uint64, e []byte) error {
		if !treaty.IsDerived(e) {
			return nil
		}
		completed := hashes.push(size, tlog.RecordHash(e))
		if wrong == nil && index < at.Ledger {
			stored, wrong = stored+1, p.compareEntry(size, e, completed)
		}
		size++
		checkNote()
		return nil
	}
	missing := p.ledger.Missing()
	g, err := p.store.gap()
	if err := errors.Join(err, p.ledger.store.eachRetained(0, missing.From, visit)); err != nil {
		return false, err
	}
	if g.End.Size > 0 {
		hashes.skipTo(g.End)
		size, stored = g.End.Size, stored+g.End.Size-g.From
		checkNote()
	}
	if err := p.ledger.store.eachRetained(missing.To, p.ledger.finalSize, visit); err != nil {
		return false, err
	}
	if wrong == nil && stored != at.Size {
		wrong = fmt.Errorf("%w: its pointer says %d entries, the ledger has %d", ErrCorrupt, at.Size, stored)
	}
	return noteFits, wrong
}

func (p *PublicLog) compareEntry(n uint64, entry, hashes []byte) error {
	storedEntry, _, errEntry := p.store.get(p.store.numberKey(kindEntry, n))
	storedHashes, _, errHashes := p.store.get(p.store.numberKey(kindHashes, n))
	if err := errors.Join(errEntry, errHashes); err != nil {
		return err
	}
	// If a later entry has the same bytes, the id points to the later entry, so the index found may exceed n.
	at, found := p.findBelow(treaty.EntryID(entry), 1<<62)
	if !bytes.Equal(storedEntry, entry) || !bytes.Equal(storedHashes, hashes) || !found || at < n {
		return fmt.Errorf("%w: entry %d of the public log, its hashes or its id differ from the ledger", ErrCorrupt, n)
	}
	return nil
}

// root returns the Merkle root of the leaves that have been pushed. size is their number.
func (c *checker) root(size uint64) (h tlog.Hash) {
	first := true
	for level := range 64 {
		switch {
		case size>>level&1 == 0:
		case first:
			h, first = c.levels[level], false
		default:
			h = tlog.NodeHash(c.levels[level], h)
		}
	}
	return h
}
