package observe

import (
	"encoding/binary"
	"errors"
	"fmt"

	"github.com/cockroachdb/pebble/v2"

	"truceline/internal/kv"
	"truceline/treaty"
)

// consultationRow is what the index keeps of a consultation beside the ledger index of the entry that opened it.
type consultationRow struct {
	latest, round uint64 // ledger indexes of its latest entry, and of the one that began the latest round of answers
	state         treaty.ConsultationState
	party         treaty.Party
}

func (c *consultationRow) encode() []byte {
	b := binary.BigEndian.AppendUint64(be64(c.latest), c.round)
	return append(append(b, byte(c.state)), c.party...)
}

func decodeConsultationRow(b []byte) (*consultationRow, error) {
	if len(b) < 18 {
		return nil, fmt.Errorf("the observers' index has %d bytes on a consultation", len(b))
	}
	return &consultationRow{
		latest: binary.BigEndian.Uint64(b), round: binary.BigEndian.Uint64(b[8:]),
		state: treaty.ConsultationState(b[16]), party: treaty.Party(b[17:]),
	}, nil
}

// indexConsultation keeps one more entry of a consultation.
func (s *Server) indexConsultation(b *pebble.Batch, i uint64, e []byte) error {
	c, err := s.cfg.Net.ParseConsultation(e)
	if err != nil {
		return fmt.Errorf("ledger entry %d: %w", i, err)
	}
	id := c.Name(treaty.HashOf(e))
	row, opened := &consultationRow{party: c.Party}, i
	if !c.Opened.IsZero() {
		if opened, row, err = s.findRow(b, id); err != nil {
			return fmt.Errorf("ledger entry %d: %w", i, err)
		}
	}
	if c.Event == treaty.EventAnswer {
		if err := s.indexTold(b, id, c.Answer, i); err != nil {
			return err
		}
	}
	row.latest, row.state = i, c.State
	if c.Event == treaty.EventTrigger || c.Event == treaty.EventAsked {
		row.round = i
	}
	return errors.Join(
		b.Set(s.key(kindEvent, id[:], be64(i)), nil, nil),
		b.Set(s.key(kindConsultation, be64(opened)), row.encode(), nil),
	)
}

// findRow finds a consultation by its id: its first entry is the one that opened it.
func (s *Server) findRow(from pebble.Reader, id treaty.Hash) (opened uint64, row *consultationRow, err error) {
	events := s.key(kindEvent, id[:])
	it, err := from.NewIter(&pebble.IterOptions{LowerBound: events, UpperBound: s.key(kindEvent, id[:], be64(1<<63))})
	if err != nil {
		return 0, nil, err
	}
	defer func() { err = errors.Join(err, it.Close()) }()
	if !it.First() {
		return 0, nil, errors.Join(it.Error(), errNoConsultation)
	}
	opened = binary.BigEndian.Uint64(it.Key()[len(events):])
	v, err := kv.Get(from, s.key(kindConsultation, be64(opened)))
	if err != nil {
		return 0, nil, err
	}
	row, err = decodeConsultationRow(v)
	return opened, row, err
}

var errNoConsultation = errors.New("there is no such consultation")

// indexReply keeps who filed a party's reply, and from which filing on it counts as the party's own.
func (s *Server) indexReply(b *pebble.Batch, i uint64, r *treaty.Record) error {
	if s.cfg.Net.Accord.Party(r.Reply.Party) < 0 {
		return nil
	}
	about, text := r.Reply.About, treaty.HashOf(treaty.Encode(r.Reply))
	filed := s.key(kindReply, about[:], text[:], []byte(r.Nation))
	if v, err := kv.Get(b, filed); err != nil || v != nil {
		return err
	}
	if err := b.Set(filed, be64(i), nil); err != nil {
		return err
	}
	nations, err := s.filers(b, about, text)
	if err != nil || len(nations) != s.cfg.Net.F+1 {
		return err
	}
	return b.Set(s.key(kindReplied, about[:], be64(i)), text[:], nil)
}

// filers are the nations that filed a reply, in alphabetical order.
func (s *Server) filers(from pebble.Reader, about, text treaty.Hash) (out []treaty.Nation, err error) {
	under := s.key(kindReply, about[:], text[:])
	err = kv.Each(from, under, append(under[:len(under):len(under)], 0xff), func(k, _ []byte) error {
		out = append(out, treaty.Nation(k[len(under):]))
		return nil
	})
	return out, err
}
