package observe

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"log/slog"

	"github.com/cockroachdb/pebble/v2"

	"truceline/internal/kv"
	"truceline/treaty"
)

// The index finds verdicts and the records about an incident in the ledger. It is made from the ledger and can be
// thrown away: its keys lie under their own prefix, and what it has read is written with it.
//
//	o c                          -> the index's version, and the next ledger index to read
//	o v <index>                  -> verdict at that ledger index: verdictRow
//	o g <outcome>                -> number of verdicts with that outcome
//	o s <verdict id>             -> id of the verdict that supersedes it
//	o j <incident id> <index>    -> verdict on that incident
//	o a <incident id> <index>    -> attestation or remark about that incident: its nation and lane (about.go)
//	o m <index>                  -> misbehaviour at that ledger index: what it proves, in words
//	o p <nation> <kind> <place>  -> ledger index of the misbehaviour that proves it first
//	o n <nation> <until> <hash>  -> ledger index of that nation's first filing of a notice, when it was signed, and its from
//	o k <index>                  -> consultation opened at that ledger index: consultationRow
//	o e <consultation id> <index> -> entry about that consultation
//	o w <consultation id> <nation> <number> -> ledger index of the record that brought that government's answer, and from rules 1 on of the
//	                                           entry that tells of it
//	o u <party's place> <nation> <index>   that nation's request for a consultation about that party
//	o r <about id> <hash> <nation> -> ledger index of that nation's first filing of a party's reply
//	o q <about id> <index>       -> hash of a reply that counts from that ledger index on: enough nations have filed it
//	o f <index>                  the entry that says which accord follows
//	o d <index>                  an entry that the tally has derived, but for verdicts and hourly counts
//	o h <ledger time>            -> ledger index of that hour's count
//	o t <day> <class> <nation>   -> ledger index of that nation's first word on the coverage of a day
//	o x <first incident id> <nation> <source> -> ledger index of that nation's latest remark on the event's harm
//	o y <index>                  withdrawal of an earlier accord's verdict at that ledger index
//	o b <accord>                 -> ledger index of the latest anchor of that earlier accord
//	o z <nation>                 -> under rules 2, how many remarks that nation has made since the last hourly count
//
// Whatever one nation can write is keyed or bounded by nation: however much it says, it hides nothing of the others.
const (
	prefix        = 'o'
	publicPrefix  = 'q' // in its place, for the index of a public log
	kindCursor    = 'c'
	kindVerdict   = 'v'
	kindOutcome   = 'g'
	kindSupersede = 's'
	kindJudged    = 'j'
	kindAbout     = 'a'

	kindMisbehaviour = 'm'
	kindFirstProof   = 'p'
	kindNotice       = 'n'

	kindConsultation = 'k'
	kindEvent        = 'e'
	kindAnswer       = 'w'
	kindRequest      = 'u'
	kindReply        = 'r'
	kindReplied      = 'q'
	kindSuccessor    = 'f'
	kindDerived      = 'd'
	kindHourly       = 'h'
	kindCoverage     = 't'
	kindHarm         = 'x'
	kindEarlier      = 'y'
	kindRemarks      = 'z'
	kindAnchor       = 'b'
)

func (s *Server) prefix() byte {
	if s.public() {
		return publicPrefix
	}
	return prefix
}

func (s *Server) key(kind byte, parts ...[]byte) []byte { return kv.Key(s.prefix(), kind, parts...) }

func be64(n uint64) []byte { return binary.BigEndian.AppendUint64(nil, n) }

// get reads a value; nil when there is none.
func (s *Server) get(k []byte) ([]byte, error) { return kv.Get(s.cfg.DB, k) }

// maxCatchUp bounds the entries indexed in one batch.
const maxCatchUp = 4096

// indexVersion changes when keys or values get another form. It is the first byte of the cursor, so that every program
// takes an index of another version for one that is ahead of the ledger, and makes it again.
const indexVersion = 5

func encodeCursor(next uint64) []byte { return be64(indexVersion<<56 | next) }

func decodeCursor(b []byte) (next uint64, ours bool) {
	n := binary.BigEndian.Uint64(b)
	return n & (1<<56 - 1), n>>56 == indexVersion
}

// cursor is the next ledger index to read. An index that has read more than there is belongs to a ledger that is no
// more: it is thrown away, as is one of another version.
func (s *Server) cursor() (uint64, error) {
	raw, err := s.get(s.key(kindCursor))
	if err != nil || len(raw) != 8 {
		return 0, err
	}
	next, ours := decodeCursor(raw)
	if ours && next <= s.cfg.Ledger.CosignedSize() {
		return next, nil
	}
	s.cfg.Log.Warn("the observers' index is of another version or ahead of the ledger; rebuilding it",
		slog.Uint64("index", next))
	return 0, s.cfg.DB.DeleteRange([]byte{s.prefix()}, []byte{s.prefix() + 1}, pebble.NoSync)
}

// CatchUp indexes what is FINAL and not indexed, batch by batch, and wakes the streams after each.
func (s *Server) CatchUp(ctx context.Context) error {
	for {
		next, size := s.indexed.Load(), s.cfg.Ledger.CosignedSize()
		if next >= size || ctx.Err() != nil {
			return nil
		}
		to := min(size, next+maxCatchUp)
		if err := s.indexBatch(next, to); err != nil {
			return fmt.Errorf("index entries [%d, %d): %w", next, to, err)
		}
		s.indexed.Store(to)
		s.streams.wake()
	}
}

func (s *Server) indexBatch(next, to uint64) (err error) {
	b := s.cfg.DB.NewIndexedBatch()
	defer func() { err = errors.Join(err, b.Close()) }()
	entries, failed := s.cfg.Ledger.Entries(next, to)
	for i, e := range entries {
		if err := s.indexEntry(b, i, e); err != nil {
			return err
		}
	}
	if err := failed(); err != nil {
		return err
	}
	if err := b.Set(s.key(kindCursor), encodeCursor(to), nil); err != nil {
		return err
	}
	// Not synced: after a power cut the same entries are indexed again.
	if err := b.Commit(pebble.NoSync); err != nil {
		return err
	}
	if err := s.loadOutcomes(); err != nil {
		return err
	}
	if s.earlierChanged {
		s.earlierChanged = false
		if err := s.loadEarlierWithdrawals(); err != nil {
			return err
		}
	}
	if !s.misbehaviourChanged {
		return nil
	}
	s.misbehaviourChanged = false
	return s.loadMisbehaviour()
}

func (s *Server) indexEntry(b *pebble.Batch, i uint64, e []byte) error {
	if treaty.IsVerdict(e) {
		v, err := s.cfg.Net.ParseVerdict(e)
		if err != nil {
			return fmt.Errorf("ledger entry %d: %w", i, err)
		}
		id := treaty.HashOf(e)
		if !v.Amends.IsZero() {
			if err := b.Set(s.key(kindSupersede, v.Amends[:]), id[:], nil); err != nil {
				return err
			}
		}
		if !v.EarlierAccord.IsZero() {
			s.earlierChanged = true
			if err := b.Set(s.key(kindEarlier, be64(i)), nil, nil); err != nil {
				return err
			}
		}
		away, err := s.uncertainty(b, v, i)
		if err != nil {
			return fmt.Errorf("ledger entry %d: %w", i, err)
		}
		row := rowOf(i, v, away)
		return errors.Join(b.Set(s.key(kindVerdict, be64(i)), row.encode(), nil),
			b.Set(s.key(kindJudged, v.Incident[:], be64(i)), nil, nil), s.countOutcome(b, v.Outcome))
	}
	switch statement := treaty.IsStatement(e); {
	case statement && !s.public():
		return nil // the ledger has the record itself
	case !statement && treaty.IsDerived(e):
		return s.indexDerived(b, i, e)
	}
	r, err := s.cfg.Net.ReadRecord(e)
	if err != nil {
		return fmt.Errorf("ledger entry %d: %w", i, err)
	}
	if !s.public() {
		s.floods.count(r)
	}
	about := treaty.Hash{}
	switch {
	case r.Attestation != nil:
		about = r.Attestation.Incident
	case r.Remark != nil:
		if over, err := s.overQuota(b, r); over || err != nil {
			return err
		}
		if h, ok := treaty.ReadHarm(r.Remark); ok {
			if err := s.indexHarm(b, i, r, h.Source); err != nil {
				return err
			}
		}
		if c, ok := treaty.ReadCoverage(r); ok && (!c.TooDense || s.cfg.Net.Accord.Policy.ReportsDenseFire()) {
			return s.indexCoverage(b, i, r.Nation, c)
		}
		about = r.Remark.About
	case r.Misbehaviour != nil:
		return s.indexMisbehaviour(b, i, r)
	case r.Notice != nil:
		return s.indexNotice(b, i, r)
	case r.Request != nil:
		return s.indexRequest(b, i, r)
	case r.Delivery != nil:
		return s.indexAnswer(b, i, r)
	case r.Reply != nil:
		return s.indexReply(b, i, r)
	}
	if about.IsZero() {
		return nil
	}
	return s.indexAbout(b, i, r, about)
}

// indexDerived takes what the tally has derived beside verdicts.
func (s *Server) indexDerived(b *pebble.Batch, i uint64, e []byte) error {
	if treaty.IsHourlyCount(e) {
		c, err := s.cfg.Net.ParseHourlyCount(e)
		if err != nil {
			return fmt.Errorf("ledger entry %d: %w", i, err)
		}
		return errors.Join(b.Set(s.key(kindHourly, be64(uint64(c.LedgerTime))), be64(i), nil), s.renewQuotas(b))
	}
	if err := b.Set(s.key(kindDerived, be64(i)), nil, nil); err != nil {
		return err
	}
	switch {
	case treaty.IsConsultation(e):
		return s.indexConsultation(b, i, e)
	case treaty.IsAnchored(e):
		return s.indexAnchor(b, i, e)
	}
	return b.Set(s.key(kindSuccessor, be64(i)), nil, nil)
}

// before lists up to limit ledger indexes of one kind below at, newest first.
func (s *Server) before(kind byte, at uint64, limit int) ([]uint64, error) {
	return s.newest(s.key(kind), at, limit)
}

// newest lists up to limit numbers below at under a prefix, highest first.
func (s *Server) newest(under []byte, at uint64, limit int) (out []uint64, err error) {
	it, err := s.cfg.DB.NewIter(&pebble.IterOptions{
		LowerBound: under,
		UpperBound: append(under[:len(under):len(under)], be64(at)...),
	})
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, it.Close()) }()
	for ok := it.Last(); ok && len(out) < limit; ok = it.Prev() {
		out = append(out, binary.BigEndian.Uint64(it.Key()[len(under):]))
	}
	return out, it.Error()
}

// rising lists up to limit ledger indexes in [from, to) under a prefix, oldest first.
func (s *Server) rising(under []byte, from, to uint64, limit int) ([]uint64, error) {
	return rising(s.cfg.DB, under, from, to, limit)
}

func rising(in pebble.Reader, under []byte, from, to uint64, limit int) (out []uint64, err error) {
	lower, upper := append(under[:len(under):len(under)], be64(from)...),
		append(under[:len(under):len(under)], be64(to)...)
	it, err := in.NewIter(&pebble.IterOptions{LowerBound: lower, UpperBound: upper})
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, it.Close()) }()
	for ok := it.First(); ok && len(out) < limit; ok = it.Next() {
		out = append(out, binary.BigEndian.Uint64(it.Key()[len(under):]))
	}
	return out, it.Error()
}
