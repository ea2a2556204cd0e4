package index

import (
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"math"
	"slices"

	"truceline/internal/kv"
	"truceline/treaty"
)

// ConsultationRow summarizes a consultation.
type ConsultationRow struct {
	// These are the log indexes of the consultation's first entry, its latest entry, and the entry that last asked the
	// governments to answer.
	Opened, Latest, Round uint64

	// Grounds counts the verdicts of Index.Grounds. GroundsFrom is the start of the earliest trigger's period, or Never.
	Grounds     uint64
	GroundsFrom treaty.Time

	State treaty.ConsultationState
	Party treaty.Party
}

// ErrNoConsultation means that an id does not name an indexed consultation.
var ErrNoConsultation = errors.New("no such consultation")

// encode serializes the row without Opened, which is part of the key.
func (c *ConsultationRow) encode() []byte {
	return slices.Concat(kv.Uint64(c.Latest), kv.Uint64(c.Round), kv.Uint64(c.Grounds), kv.Uint64(uint64(c.GroundsFrom)),
		[]byte{byte(c.State)}, []byte(c.Party))
}

func (x *Index) readConsultation(db kv.Reader, opened uint64) (ConsultationRow, error) {
	b, err := kv.Get(db, x.key(kindConsultation, kv.Uint64(opened)))
	if len(b) < 34 {
		return ConsultationRow{}, cmp.Or(err, errCorrupt("a consultation", b))
	}
	return ConsultationRow{
		Opened: opened, Latest: binary.BigEndian.Uint64(b), Round: binary.BigEndian.Uint64(b[8:]),
		Grounds: binary.BigEndian.Uint64(b[16:]), GroundsFrom: treaty.Time(binary.BigEndian.Uint64(b[24:])),
		State: treaty.ConsultationState(b[32]), Party: treaty.Party(b[33:]),
	}, nil
}

func (x *Index) findConsultation(db kv.Reader, id treaty.Hash) (ConsultationRow, error) {
	first, err := scanAscending(db, x.key(kindEvent, id[:]), 0, End, 1)
	if err != nil || len(first) == 0 {
		return ConsultationRow{}, cmp.Or(err, ErrNoConsultation)
	}
	return x.readConsultation(db, first[0])
}

func (w *writer) addConsultation(i uint64, entry []byte) error {
	c, err := w.net.ParseConsultation(entry)
	if err != nil {
		return err
	}
	id, row := c.Name(treaty.HashOf(entry)), ConsultationRow{Opened: i, Party: c.Party, GroundsFrom: Never}
	if !c.Opened.IsZero() {
		row, err = w.findConsultation(w.batch, id)
		// This index lacks the start of the log, and with it the consultation's opening entry. Create a row anyway,
		// because the later entries must still raise alerts. Its GroundsFrom is 0, because its breaches are unknown.
		if errors.Is(err, ErrNoConsultation) && w.Floor() > 0 {
			row, err = ConsultationRow{Opened: i, Round: i, Party: c.Party}, nil
		}
		if err != nil {
			return err
		}
	}
	row.Latest, row.State = i, c.State
	switch c.Event {
	case treaty.EventAnswer:
		err = w.addAnswer(id, c.Answer, i)
	case treaty.EventTrigger, treaty.EventAsked:
		row.Round = i
	}
	err = errors.Join(err, w.addGrounds(&row, i, c))
	return errors.Join(err, w.set(w.key(kindEvent, id[:], kv.Uint64(i)), nil),
		w.set(w.key(kindConsultation, kv.Uint64(row.Opened)), row.encode()))
}

// Consultation returns the consultation with the given id, or ErrNoConsultation.
func (x *Index) Consultation(id treaty.Hash) (ConsultationRow, error) {
	return x.findConsultation(x.db, id)
}

// Consultations returns up to limit consultations, newest first. It selects those that opened at a log index less than
// `before`, and for which `keep` returns true.
func (x *Index) Consultations(before uint64, limit int, keep func(ConsultationRow) bool) ([]ConsultationRow, error) {
	opened, err := scanDescending(x.db, x.key(kindConsultation), before, math.MaxInt)
	var rows []ConsultationRow
	for k := 0; k < len(opened) && len(rows) < limit; k++ {
		row, err := x.readConsultation(x.db, opened[k])
		if err != nil {
			return nil, err
		}
		if keep(row) {
			rows = append(rows, row)
		}
	}
	return rows, err
}

// Event is an entry about a consultation, with its id and its index in the log.
type Event struct {
	*treaty.Consultation
	ID    treaty.Hash
	Index uint64
}

// Event returns the consultation's entry at the given log index.
func (x *Index) Event(i uint64) (Event, error) {
	entry, err := x.log.Entry(i)
	var c *treaty.Consultation
	if err == nil {
		c, err = x.net.ParseConsultation(entry)
	}
	if err != nil {
		return Event{}, fmt.Errorf("consultation at %d: %w", i, err)
	}
	return Event{c, treaty.HashOf(entry), i}, nil
}

// Events returns the log indexes of a consultation's entries, newest first. It returns at most limit indexes, all less
// than `before`.
func (x *Index) Events(consultation treaty.Hash, before uint64, limit int) ([]uint64, error) {
	return scanDescending(x.db, x.key(kindEvent, consultation[:]), before, limit)
}

func (w *writer) addRequest(i uint64, r *treaty.Record) error {
	party := w.net.Accord.Party(r.Request.Party)
	if party < 0 {
		return nil
	}
	return w.set(w.key(kindRequest, []byte{byte(party)}, []byte(r.Nation), kv.Uint64(i)), nil)
}

// Request is a nation's request for a consultation.
type Request struct {
	Nation treaty.Nation `json:"nation"`
	Text   string        `json:"text"`
	Time   treaty.Time   `json:"time"`
}

// Requests returns the requests that made the governments vote about a party. `round` is the log index of the entry
// that began the vote. Of the nations that asked before that entry, it takes the f+1 that asked last, and returns each
// one's latest request.
func (x *Index) Requests(round uint64, about treaty.Party) ([]Request, error) {
	var latest []uint64
	party := []byte{byte(x.net.Accord.Party(about))}
	for _, nation := range x.net.Nations() {
		last, err := scanDescending(x.db, x.key(kindRequest, party, []byte(nation)), round, 1)
		if err != nil {
			return nil, err
		}
		latest = append(latest, last...)
	}
	slices.Sort(latest)
	return Load(latest[max(0, len(latest)-x.net.F-1):], func(i uint64) (Request, error) {
		r, err := x.Record(i)
		if r.Request == nil {
			return Request{}, cmp.Or(err, errWrongType(i, "a request"))
		}
		return Request{r.Nation, r.Request.Text, r.Time}, nil
	})
}
