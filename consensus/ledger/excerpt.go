package ledger

import (
	"bytes"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"math/bits"

	"golang.org/x/mod/sumdb/tlog"

	"truceline/internal/kv"
	"truceline/treaty"
)

// A peer that started from a snapshot lacks the earlier entries. This file sends the peer those entries, except for the
// seals that no record cites. The receiving side is in excerptstore.go.

const (
	// maxExcerptEntries bounds the range of an Excerpt, and so the work of one request.
	maxExcerptEntries = 1 << 20
	// MaxExcerptBudget bounds ExcerptRequest.Budget.
	MaxExcerptBudget = 8 << 20
	// MaxExcerpt bounds the size of an encoded Excerpt. It leaves room for a last tile (256 entries) beyond the budget.
	MaxExcerpt = MaxExcerptBudget + (tileWidth+16)*treaty.MaxRecord
	// certificateEvery is the number of entries between two of the certificates that an Excerpt includes. The receiver
	// stores these certificates, so that other peers can later replay its ledger in steps.
	certificateEvery = 1 << 16
)

// ExcerptRequest asks for the newest part of the entries [From, To).
type ExcerptRequest struct {
	From uint64 `cbor:"1,keyasint"`
	To   uint64 `cbor:"2,keyasint"`
	// PublicTo is the size that the public log had when the ledger had `To` entries. It is 0 if the requester lacks no
	// entry of the public log.
	PublicTo uint64 `cbor:"3,keyasint"`
	// Budget is the size in bytes after which the sender stops adding entries to the Excerpt.
	Budget uint64 `cbor:"4,keyasint"`
}

// Excerpt holds the entries of a range, without the seals that pruning removes. It also holds the hashes that prove
// those entries against the Merkle tree at the end of the range.
type Excerpt struct {
	// Start and Public describe the Merkle trees of the ledger and of the public log just before the range begins. Each
	// holds the roots of its tree's full subtrees, which suffice to append the range's entries.
	Start  edge `cbor:"1,keyasint"`
	Public edge `cbor:"2,keyasint"`
	// Tiles holds whole tiles (runs of 256 entries), the newest first. If the range ends within a tile, Tiles is empty
	// and Entries holds all entries of that partial tile.
	Tiles        []excerptTile `cbor:"3,keyasint,omitempty"`
	Entries      [][]byte      `cbor:"4,keyasint,omitempty"`
	Certificates [][]byte      `cbor:"5,keyasint,omitempty"`
}

type excerptTile struct {
	Offsets []byte   `cbor:"1,keyasint,omitempty"` // each entry's offset within the tile, ascending
	Entries [][]byte `cbor:"2,keyasint,omitempty"`
	// Hashes holds the hashes that prove Entries (see prunedTile.siblingNodes), or the tile's root if Entries is empty.
	Hashes []byte `cbor:"3,keyasint,omitempty"`
}

// checkSurveyed returns ErrNotFound if r is empty, or if the scan for cited seals (see survey.go) has not covered r
// yet. Until then this node does not know which seals in r are cited.
func (l *Ledger) checkSurveyed(r Range) error {
	st, err := l.store.pruneState(l.cfg.Net)
	if err == nil && (r.From >= r.To || r.To > st.Surveyed) {
		err = fmt.Errorf("%w: this node has surveyed %d entries, and [%d, %d) were requested",
			ErrNotFound, st.Surveyed, r.From, r.To)
	}
	return err
}

// Excerpt answers a peer's request. It needs the archive only if req.To lies within a pruned tile.
// Errors: ErrNotFound, ErrArchived.
func (l *Ledger) Excerpt(ctx context.Context, req ExcerptRequest) (x *Excerpt, err error) {
	if err := l.checkSurveyed(Range{req.From, req.To}); err != nil {
		return nil, err
	}
	x = new(Excerpt)
	var derived uint64
	count := func(index uint64, entry []byte) {
		if index >= req.From && treaty.IsDerived(entry) {
			derived++
		}
	}
	from := max(req.From, req.To-req.To%tileWidth)
	if from < req.To {
		err = l.store.scan(from, req.To, readArchived, func(i uint64, entry []byte) bool {
			x.Entries = append(x.Entries, bytes.Clone(entry))
			count(i, entry)
			return true
		})
	} else {
		from, err = l.addTiles(ctx, x, req, count)
	}
	if err != nil {
		return nil, err
	}
	if x.Start, err = (treeBase{from, l.store}).edgeAfter(nil); err != nil || l.public == nil || derived == 0 {
		return x, err
	}
	if req.PublicTo < derived || req.PublicTo > req.To {
		return nil, fmt.Errorf("%w: the public log cannot have %d entries there", treaty.ErrMalformed, req.PublicTo)
	}
	x.Public, err = treeBase{req.PublicTo - derived, l.public.store}.edgeAfter(nil)
	return x, err
}

// addTiles fills x with tiles (runs of 256 entries) and certificates from the requested range, the newest first. It
// returns the index of the first entry of the oldest tile that it added.
func (l *Ledger) addTiles(
	ctx context.Context, x *Excerpt, req ExcerptRequest, added func(uint64, []byte),
) (from uint64, err error) {
	first := max(req.From, req.To-min(req.To, maxExcerptEntries))
	cited, err := l.store.numbers(kindCited, first-first%tileWidth, req.To)
	if err != nil {
		return 0, err
	}
	pinned := map[uint64]bool{}
	for _, index := range cited {
		pinned[index] = true
	}
	var cert *treaty.Certificate
	nextCertificate := func(size uint64) (err error) {
		if cert, err = l.CertificateUpTo(size); err == nil {
			pinned[cert.Checkpoint.Size-1] = true
		} else if errors.Is(err, ErrNotFound) {
			return nil
		}
		return err
	}
	err = nextCertificate(req.To)
	size, budget := 0, int(min(req.Budget, MaxExcerptBudget))
	for from = req.To; err == nil && from > first && size <= budget; err = errors.Join(err, ctx.Err()) {
		from -= tileWidth
		var t excerptTile
		if t, err = l.store.excerptTile(from, pinned); err != nil {
			break
		}
		x.Tiles, size = append(x.Tiles, t), size+len(t.Hashes)+16
		for i, entry := range t.Entries {
			added(from+uint64(t.Offsets[i]), entry)
			size += len(entry) + 4
		}
		if cert != nil && cert.Checkpoint.Size > from {
			raw := treaty.Encode(cert)
			x.Certificates, size = append(x.Certificates, raw), size+len(raw)
			err = nextCertificate(from - min(from, certificateEvery))
		}
	}
	return from, err
}

// excerptTile returns a tile (256 entries) in the form in which an Excerpt sends it: without the seals that pruning
// removes, even if the tile is not pruned yet. `from` is the index of the tile's first entry, and `pinned` holds the
// indexes of the seals to keep.
func (s store) excerptTile(from uint64, pinned map[uint64]bool) (t excerptTile, err error) {
	stored, err := s.prunedTile(from / tileWidth)
	if err != nil {
		return t, err
	}
	if stored != nil && stored.isEmpty() {
		return excerptTile{Hashes: stored.upper[:tlog.HashSize]}, nil
	}
	var row prunedTile
	err = s.eachRetained(from, from+tileWidth, func(i uint64, entry []byte) error {
		if stored != nil || treaty.PeekType(entry) != treaty.TypeSeal || pinned[i] {
			row.retain(i)
			t.Offsets, t.Entries = append(t.Offsets, byte(i)), append(t.Entries, bytes.Clone(entry))
		}
		return nil
	})
	if err != nil {
		return t, err
	}
	if stored != nil {
		t.Hashes = stored.siblings
		return t, nil
	}
	var indexes []int64
	for _, node := range row.provingNodes() {
		level := tileHeight + 1 - bits.Len(uint(node))
		indexes = append(indexes, tlog.StoredHashIndex(level, int64(from+uint64(node<<level-tileWidth))>>level))
	}
	hashes, err := s.ReadHashes(indexes)
	for _, h := range hashes {
		t.Hashes = append(t.Hashes, h[:]...)
	}
	return t, err
}

func (p *prunedTile) isEmpty() bool { return p.retained == [len(p.retained)]byte{} }

// provingNodes returns the Merkle nodes whose hashes stand in for the tile's archived seals. With these hashes and the
// entries that are still stored, the tile's root can be computed.
func (p *prunedTile) provingNodes() []int {
	if p.isEmpty() {
		return []int{1}
	}
	return p.siblingNodes()
}

// A contentsHash hashes the indexes of all entries that are not seals. It is needed because Merkle proofs show only
// that the entries in an Excerpt are genuine, and not that they are complete. If an honest nation computes the same
// digest for the range, the Excerpt has omitted nothing but seals.
type contentsHash []byte

func (c *contentsHash) add(index uint64, entry []byte) {
	if treaty.PeekType(entry) != treaty.TypeSeal {
		*c = append(*c, kv.Uint64(index)...)
	}
}

func (c contentsHash) sum() treaty.Hash { return sha256.Sum256(c) }

// ContentsDigest returns a digest of the indexes of all entries in r that are not seals. A peer uses it to check that
// an Excerpt omits nothing. The digest is the same whether or not the range is pruned. Errors: ErrNotFound,
// treaty.ErrTooLarge.
func (l *Ledger) ContentsDigest(ctx context.Context, r Range) (treaty.Hash, error) {
	if err := l.checkSurveyed(r); err != nil {
		return treaty.Hash{}, err
	}
	if r.Len() > maxExcerptEntries {
		return treaty.Hash{}, fmt.Errorf("%w: a range of %d entries", treaty.ErrTooLarge, r.Len())
	}
	var contents contentsHash
	err := l.store.eachRetained(r.From, r.To, func(i uint64, entry []byte) error {
		contents.add(i, entry)
		if i%tileWidth == 0 {
			return ctx.Err()
		}
		return nil
	})
	return contents.sum(), err
}

// SealedDay records which nations sealed in each quarter-hour of one day.
type SealedDay struct {
	Midnight treaty.Time `cbor:"1,keyasint"`
	Quarters Quarters    `cbor:"2,keyasint"`
}

// MaxSealedDays bounds the result of SealedDays.
const MaxSealedDays = 128

// SealedDays returns up to MaxSealedDays daily summaries of which nations sealed when. The first is for the first day
// that starts at or after `from`. It returns ErrNotFound unless the scan that builds the summaries (see survey.go) has
// covered at least `size` entries.
func (l *Ledger) SealedDays(size uint64, from treaty.Time) (days []SealedDay, err error) {
	if err := l.checkSurveyed(Range{0, size}); err != nil {
		return nil, err
	}
	midnights, err := l.store.numbers(kindQuarters, uint64(max(from, 0)), 1<<63)
	for _, midnight := range midnights[:min(len(midnights), MaxSealedDays)] {
		q, err := l.SealedQuarters(treaty.Time(midnight))
		if err != nil {
			return nil, err
		}
		days = append(days, SealedDay{treaty.Time(midnight), q})
	}
	return days, err
}
