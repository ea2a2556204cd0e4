package ledger

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"

	"golang.org/x/mod/sumdb/tlog"

	"truceline/internal/fsck"
	"truceline/treaty"
)

// StoreName is the name of this store in fsck findings.
const StoreName = "ledger"

// checker is the state of one consistency check of the whole store.
type checker struct {
	cfg      Config
	store    store
	out      *fsck.Report
	progress fsck.Progress

	damaged      bool
	next         uint64                // the first entry that is not checked yet
	certs        []*treaty.Certificate // the certificates that verify, by height
	notes        []uint64              // the sizes of the cosigned checkpoints
	unmatchedIDs int                   // the number of stored ids that no checked entry has matched yet
	levels       [65]tlog.Hash         // for each level, the root of the last full subtree checked so far
}

// Check verifies the whole store in bounded memory, and adds each fault to `out`. It writes nothing, so the database
// may be read-only. It returns the opened ledger if the store is sound, and nil otherwise. It returns an error only if
// reading fails, or if `progress` returns an error.
func Check(cfg Config, out *fsck.Report, progress fsck.Progress) (*Ledger, error) {
	cfg = cfg.withDefaults()
	c := &checker{cfg: cfg, store: store{db: cfg.DB, prefix: cfg.Prefix}, out: out, progress: progress}
	if err := c.run(); err != nil {
		return nil, fmt.Errorf("check ledger: %w", err)
	}
	if c.damaged {
		return nil, nil
	}
	var unreadable error // Open only logs this error, and replays every entry
	cfg.Load = func(state []byte) (m Machine, err error) {
		m, unreadable = c.cfg.Load(state)
		return m, unreadable
	}
	l, err := openLedger(cfg)
	switch {
	case errors.Is(err, errReplay): // the entries match their certificates, so fetching them again would not help
		out.Add(fsck.Finding{
			Store: StoreName, Key: "entries",
			Wrong: "this program tallies the certified entries differently from the release that wrote them; " +
				"use that release: " +
				err.Error(),
		})
	case errors.Is(err, ErrCorrupt):
		c.damage("final pointer or tally state", err)
	case err != nil:
		return nil, fmt.Errorf("check ledger: %w", err)
	case l.certified() != c.last():
		c.damage("final pointer", errors.New("it does not name the last certificate"))
	case len(c.notes) > 0 && l.cosignedSize != c.notes[len(c.notes)-1]:
		c.damage("cosigned size", errors.New("it does not name the last cosigned checkpoint"))
	case unreadable != nil:
		out.Add(fsck.Finding{
			Store: StoreName, Key: "tally state", Wrong: "this program cannot read it: " + unreadable.Error(),
			Repair: "remove it: the next start replays every entry", Remove: [][2][]byte{fsck.Key(c.store.key(kindMark))},
		})
	default:
		return l, checkPublicLog(l, out)
	}
	return nil, nil
}

// run checks all keys, entries and roots. It returns an error only if reading or c.progress fails.
func (c *checker) run() error {
	for _, step := range []func() error{c.checkKeys, c.checkEntries, c.checkRoots} {
		if err := step(); err != nil {
			return err
		}
	}
	return nil
}

// damage reports a fault that only a new store can repair.
func (c *checker) damage(key string, why error) {
	c.damaged = true
	c.out.Damaged(StoreName, key, why.Error())
}

// last returns the checkpoint of the last valid certificate, or the zero value if there is none.
func (c *checker) last() (last treaty.Checkpoint) {
	if n := len(c.certs); n > 0 {
		last = c.certs[n-1].Checkpoint
	}
	return last
}

// keyLengths maps each kind of key to its length in bytes.
var keyLengths = map[byte]int{
	kindEntry: numberedKey, kindHashes: numberedKey, kindID: 34, kindCertificate: numberedKey, kindFinal: 2,
	kindMark: 2,
	kindNote: numberedKey, kindCosigned: 2, kindHole: numberedKey,
	kindTile: numberedKey, kindPruneState: 2, kindCited: numberedKey, kindQuarters: numberedKey,
	kindGap: 2, kindSnapshotInfo: numberedKey, kindSnapshot: numberedKey + 8,
}

// progressEvery is the number of entries that are checked between two progress reports.
const progressEvery = 1 << 14

// checkKeys reports unknown keys, and verifies certificates and snapshots. For the later steps, it collects the
// certificates, the sizes of the cosigned checkpoints and the number of ids.
func (c *checker) checkKeys() error {
	it, err := c.store.db.NewIter([]byte{c.cfg.Prefix}, []byte{c.cfg.Prefix + 1})
	if err != nil {
		return err
	}
	for ok := it.First(); ok; ok = it.Next() {
		k := bytes.Clone(it.Key())
		if len(k) < 2 || keyLengths[k[1]] != len(k) {
			c.out.Add(fsck.Finding{
				Store: StoreName, Key: fmt.Sprintf("%q", k), Wrong: "the ledger has no such key", Repair: "remove it",
				Remove: [][2][]byte{fsck.Key(k)},
			})
			continue
		}
		switch k[1] {
		case kindID:
			c.unmatchedIDs++
		case kindQuarters:
			if _, err := decodeQuarters(it.Value()); err != nil {
				c.damage(fmt.Sprintf("%q", k), err)
			}
		case kindSnapshotInfo:
			if err := c.checkSnapshot(binary.BigEndian.Uint64(k[2:]), it.Value()); err != nil {
				return errors.Join(err, it.Close())
			}
		case kindNote:
			size, _ := decodeNumber("size", k[2:])
			c.notes = append(c.notes, size)
		case kindCertificate:
			height, _ := decodeNumber("height", k[2:])
			cert, err := decodeCertificate(height, bytes.Clone(it.Value()))
			if err == nil {
				err = (&Ledger{cfg: c.cfg}).checkCertificate(cert)
			}
			if err == nil && cert.Checkpoint.Size < c.last().Size {
				err = errors.New("it covers fewer entries than its predecessor")
			}
			if err != nil {
				c.damage(fmt.Sprintf("certificate %d", height), err)
				continue
			}
			c.certs = append(c.certs, cert)
		}
	}
	return errors.Join(it.Error(), it.Close())
}

// checkEntries rehashes every certified entry, and compares it with the stored Merkle hashes and the index by id.
func (c *checker) checkEntries() error {
	size := c.last().Size
	st, errState := c.store.pruneState(c.cfg.Net)
	g, errGap := c.store.gap()
	err := errors.Join(errState, errGap)
	if err == nil && g.End.Size > 0 {
		err = c.checkUpTo(g.From, st.Pruned)
		if err == nil {
			c.skipTo(g.End)
		}
	}
	if err == nil {
		err = c.checkUpTo(max(size, st.Pruned), st.Pruned)
	}
	if errors.Is(err, ErrCorrupt) { // after a corrupt entry, the Merkle tree cannot be computed any further
		c.damage(fmt.Sprintf("entry %d", c.next), err)
		return nil
	}
	if err != nil {
		return err
	}
	if c.unmatchedIDs != 0 && !c.damaged {
		c.damage("index", errors.New("an id in it points to a missing or wrong entry"))
	}
	if c.progress != nil {
		return c.progress(StoreName, size, size)
	}
	return nil
}

// checkUpTo checks the entries below index `to`. `pruned` is the ledger size that pruning has reached. Every tile (256
// entries) below that size must be stored in pruned form. A later tile may also be in pruned form, if it was fetched
// from a peer.
func (c *checker) checkUpTo(to, pruned uint64) error {
	for c.next < to {
		tile := c.next / tileWidth
		row, err := c.store.prunedTile(tile)
		if err == nil && (row != nil || c.next < pruned) {
			err = c.checkPrunedTile(tile)
		} else if err == nil {
			err = c.store.eachRetained(c.next, min(to, (tile+1)*tileWidth), c.checkEntry)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// advance counts n entries as checked, and reports progress.
func (c *checker) advance(n uint64) (err error) {
	if c.next%progressEvery == 0 && c.progress != nil {
		err = c.progress(StoreName, c.next, c.last().Size)
	}
	c.next += n
	return err
}

// checkPrunedTile verifies a pruned tile's hashes, the entries that are still stored, and their ids. It does not read
// the archive.
func (c *checker) checkPrunedTile(tile uint64) error {
	p, err := c.store.prunedTile(tile)
	if err != nil {
		return err
	}
	if p == nil || !bytes.Equal(c.pushSubtree(c.next, tileHeight, p.root()), p.upper) {
		return fmt.Errorf("%w: the hashes of pruned tile %d are missing or wrong", ErrCorrupt, tile)
	}
	if _, err := c.store.retainedTree(tile, p); err != nil {
		return err
	}
	err = c.store.eachRetained(c.next, c.next+tileWidth, func(n uint64, e []byte) error {
		raw, _, err := c.store.get(c.store.idKey(treaty.HashOf(e)))
		c.checkID(n, raw)
		return err
	})
	if err != nil {
		return err
	}
	return c.advance(tileWidth)
}

// checkID checks the index by id for entry n. `raw` is the entry number that is stored under the entry's id. It must be
// n, or the number of a later entry, which may have the same bytes.
func (c *checker) checkID(n uint64, raw []byte) {
	if at, err := decodeNumber("index", raw); err != nil || at < n {
		c.damage(fmt.Sprintf("index of entry %d", n), errors.New("the index by id does not lead to the entry"))
	} else if at == n { // a larger index is that of a later entry with the same bytes
		c.unmatchedIDs--
	}
}

func (c *checker) checkEntry(n uint64, e []byte) error {
	id, leaf := treaty.HashOf(e), tlog.RecordHash(e)
	stored, _, err := c.store.get(c.store.numberKey(kindHashes, n))
	if err != nil {
		return err
	}
	raw, found, err := c.store.get(c.store.idKey(id))
	if err != nil {
		return err
	}
	if !found && !bytes.HasPrefix(stored, leaf[:]) && len(stored) >= len(leaf) {
		c.damage(fmt.Sprintf("entry %d", n), errors.New("its bytes do not hash to the stored leaf hash"))
		leaf = tlog.Hash(stored[:len(leaf)])
	} else {
		c.checkID(n, raw)
	}
	if !bytes.Equal(c.push(n, leaf), stored) {
		c.damage(fmt.Sprintf("hashes of entry %d", n), errors.New("they do not match the Merkle tree"))
	}
	return c.advance(1)
}

// push adds leaf n to the tree. It returns the bytes that are stored with that leaf: its hash, and the roots of the
// subtrees that it completes (RFC 6962 section 2.1).
func (c *checker) push(n uint64, h tlog.Hash) []byte { return c.pushSubtree(n, 0, h) }

// pushSubtree adds a full subtree to the Merkle tree that the checker recomputes. The subtree has the root h and the
// given level, and begins at leaf n. The result holds h, followed by the roots of the larger subtrees that h completes.
func (c *checker) pushSubtree(n uint64, level int, h tlog.Hash) (stored []byte) {
	stored = append(stored, h[:]...)
	for ; n>>level&1 == 1; level++ {
		h = tlog.NodeHash(c.levels[level], h)
		stored = append(stored, h[:]...)
	}
	c.levels[level] = h
	return stored
}

// checkRoots compares every certificate and cosigned checkpoint with the Merkle tree, unless damage was already found.
func (c *checker) checkRoots() error {
	if c.damaged {
		return nil
	}
	// A root needs the tree of only its last tile, and the sizes ascend. So one cached tree serves all roots in a tile.
	trees := map[uint64]*tileTree{}
	hashes := tlog.HashReaderFunc(func(indexes []int64) ([]tlog.Hash, error) { return c.store.readHashes(indexes, trees) })
	root := func(size uint64) (treaty.Hash, error) {
		if trees[size/tileWidth] == nil {
			clear(trees)
		}
		h, err := tlog.TreeHash(int64(size), hashes)
		return treaty.Hash(h), err
	}
	for _, cert := range c.certs {
		if h, err := root(cert.Checkpoint.Size); err != nil {
			return err
		} else if h != cert.Checkpoint.Root {
			c.damage(fmt.Sprintf("certificate %d", cert.Height),
				errors.New("the entries do not hash to its root"))
		}
	}
	for _, size := range c.notes {
		note, _, err := c.store.get(c.store.numberKey(kindNote, size))
		if err != nil {
			return err
		}
		bad := fmt.Errorf("the last certificate is of size %d", c.last().Size)
		if size <= c.last().Size {
			h, err := root(size)
			if err != nil {
				return err
			}
			bad = c.cfg.Net.Ledger().VerifyNote(size, h, note)
		}
		if bad != nil {
			c.damage(fmt.Sprintf("cosigned checkpoint %d", size), bad)
		}
	}
	return nil
}
