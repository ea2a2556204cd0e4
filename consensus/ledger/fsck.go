package ledger

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"

	"github.com/cockroachdb/pebble/v2"
	"golang.org/x/mod/sumdb/tlog"

	"truceline/internal/fsck"
	"truceline/treaty"
)

// StoreName is what findings call what this package stores.
const StoreName = "ledger"

// check is one walk over everything that is stored.
type check struct {
	cfg      Config
	store    store
	out      *fsck.Report
	progress fsck.Progress

	damaged bool
	next    uint64                // the first entry that is not checked yet
	certs   []*treaty.Certificate // that verify, by height
	notes   []uint64              // sizes
	ids     int                   // in the index, less the entries that it leads to
	levels  [65]tlog.Hash         // roots of the full subtrees that the entries so far end with
}

// Check goes through everything stored, bounded in memory, and adds to out what is wrong. It changes nothing: the
// database may be open for reading only. It returns the ledger if it is sound, else nil. Errors are the disk's.
func Check(cfg Config, out *fsck.Report, progress fsck.Progress) (*Ledger, error) {
	cfg = cfg.withDefaults()
	c := &check{cfg: cfg, store: store{db: cfg.DB, prefix: cfg.Prefix}, out: out, progress: progress}
	if err := c.everything(); err != nil {
		return nil, fmt.Errorf("check ledger: %w", err)
	}
	if c.damaged {
		return nil, nil
	}
	l, err := openLedger(cfg)
	switch {
	case errors.Is(err, errReplay): // the entries are as they were certified, so a peer would send the same
		out.Add(fsck.Finding{
			Store: StoreName, Key: "entries",
			Wrong: "this program tallies the certified entries differently from the release that wrote them; " +
				"use that release: " +
				err.Error(),
		})
	case errors.Is(err, ErrCorrupt):
		c.wrong("final pointer or tally state", err)
	case err != nil:
		return nil, fmt.Errorf("check ledger: %w", err)
	case l.certified() != c.last():
		c.wrong("final pointer", errors.New("it does not name the last certificate"))
	case len(c.notes) > 0 && l.cosignedSize != c.notes[len(c.notes)-1]:
		c.wrong("cosigned size", errors.New("it does not name the last cosigned checkpoint"))
	default:
		return l, checkPublicLog(l, out)
	}
	return nil, nil
}

// everything is the whole walk. Errors are the disk's, or progress's.
func (c *check) everything() error {
	for _, step := range []func() error{c.checkKeys, c.checkEntries, c.checkRoots} {
		if err := step(); err != nil {
			return err
		}
	}
	return nil
}

func (c *check) wrong(key string, why error) {
	c.damaged = true
	c.out.Damaged(StoreName, key, why.Error())
}

// last is the checkpoint of the last certificate that verifies, zero for none.
func (c *check) last() (last treaty.Checkpoint) {
	if n := len(c.certs); n > 0 {
		last = c.certs[n-1].Checkpoint
	}
	return last
}

// keyLengths is how long the keys of each kind are.
var keyLengths = map[byte]int{
	kindEntry: numberedKey, kindHashes: numberedKey, kindID: 34, kindCertificate: numberedKey, kindFinal: 2,
	kindMark: 2,
	kindNote: numberedKey, kindCosigned: 2, kindHole: numberedKey,
	kindTile: numberedKey, kindPruneState: 2, kindCited: numberedKey, kindQuarters: numberedKey,
	kindGap: 2, kindSnapshotInfo: numberedKey, kindSnapshot: numberedKey + 8,
}

// progressEvery is how many entries lie between two calls of progress.
const progressEvery = 1 << 14

// checkKeys looks for keys that the ledger does not write, verifies the certificates, and lists what the next steps
// need.
func (c *check) checkKeys() error {
	it, err := c.store.db.NewIter(&pebble.IterOptions{
		LowerBound: []byte{c.cfg.Prefix},
		UpperBound: []byte{c.cfg.Prefix + 1},
	})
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
			c.ids++
		case kindQuarters:
			if _, err := decodeQuarters(it.Value()); err != nil {
				c.wrong(fmt.Sprintf("%q", k), err)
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
				c.wrong(fmt.Sprintf("certificate %d", height), err)
				continue
			}
			c.certs = append(c.certs, cert)
		}
	}
	return errors.Join(it.Error(), it.Close())
}

// checkEntries hashes every certified entry again and holds it against the Merkle tree and the index by id.
func (c *check) checkEntries() error {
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
	if errors.Is(err, ErrCorrupt) { // the later entries cannot be hashed
		c.wrong(fmt.Sprintf("entry %d", c.next), err)
		return nil
	}
	if err != nil {
		return err
	}
	if c.ids != 0 && !c.damaged {
		c.wrong("index", errors.New("an id in it points to a missing or wrong entry"))
	}
	if c.progress != nil {
		return c.progress(StoreName, size, size)
	}
	return nil
}

// checkUpTo checks the entries below an index. All tiles below pruned must be pruned, and fetched ones are too.
func (c *check) checkUpTo(to, pruned uint64) error {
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
func (c *check) advance(n uint64) (err error) {
	if c.next%progressEvery == 0 && c.progress != nil {
		err = c.progress(StoreName, c.next, c.last().Size)
	}
	c.next += n
	return err
}

// checkPrunedTile verifies a tile's retained entries, their ids and the tile's hashes. It does not read the archive.
func (c *check) checkPrunedTile(tile uint64) error {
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

// checkID checks the value that is stored under the id of entry n.
func (c *check) checkID(n uint64, raw []byte) {
	if at, err := decodeNumber("index", raw); err != nil || at < n {
		c.wrong(fmt.Sprintf("index of entry %d", n), errors.New("the index by id does not lead to the entry"))
	} else if at == n { // else it leads to a later one with the same bytes
		c.ids--
	}
}

func (c *check) checkEntry(n uint64, e []byte) error {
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
		c.wrong(fmt.Sprintf("entry %d", n), errors.New("its bytes do not hash to what the Merkle tree holds for them"))
		leaf = tlog.Hash(stored[:len(leaf)])
	} else {
		c.checkID(n, raw)
	}
	if !bytes.Equal(c.push(n, leaf), stored) {
		c.wrong(fmt.Sprintf("hashes of entry %d", n), errors.New("they do not match the Merkle tree"))
	}
	return c.advance(1)
}

// push adds a leaf to the tree and returns the hashes it completes, as they are stored (RFC 6962 section 2.1).
func (c *check) push(n uint64, h tlog.Hash) []byte { return c.pushSubtree(n, 0, h) }

// pushSubtree is like push, for a full subtree of the given level that begins at leaf n.
func (c *check) pushSubtree(n uint64, level int, h tlog.Hash) (stored []byte) {
	stored = append(stored, h[:]...)
	for ; n>>level&1 == 1; level++ {
		h = tlog.NodeHash(c.levels[level], h)
		stored = append(stored, h[:]...)
	}
	c.levels[level] = h
	return stored
}

// checkRoots holds every certificate and cosigned checkpoint against the tree, which is sound.
func (c *check) checkRoots() error {
	if c.damaged {
		return nil
	}
	root := func(size uint64) (treaty.Hash, error) {
		h, err := tlog.TreeHash(int64(size), c.store) //nolint:gosec // counts entries that were read
		return treaty.Hash(h), err
	}
	for _, cert := range c.certs {
		if h, err := root(cert.Checkpoint.Size); err != nil {
			return err
		} else if h != cert.Checkpoint.Root {
			c.wrong(fmt.Sprintf("certificate %d", cert.Height),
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
			c.wrong(fmt.Sprintf("cosigned checkpoint %d", size), bad)
		}
	}
	return nil
}
