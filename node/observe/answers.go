package observe

import (
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"

	"github.com/cockroachdb/pebble/v2"

	"truceline/treaty"
)

// AnswerView is a government's answer. Record is the one that brought it into the ledger.
type AnswerView struct {
	Nation   treaty.Nation  `json:"nation"`
	Stance   treaty.Stance  `json:"stance"`
	Number   uint64         `json:"number"`
	Mandate  treaty.Mandate `json:"mandate"`
	Until    treaty.Time    `json:"until,omitempty"`
	Act      treaty.Hash    `json:"act,omitzero"`
	Measures string         `json:"measures,omitempty"`
	Office   string         `json:"office,omitempty"`
	Person   string         `json:"person,omitempty"`
	Article  string         `json:"article,omitempty"`
	// Confidential is the digest of measures that only some governments are told.
	Confidential treaty.Hash `json:"confidential,omitzero"`
	Time         treaty.Time `json:"time"`
	Record       treaty.Hash `json:"record"`
	// Received is the ledger's time when it came; under an accord without rules, that of the nation that brought it.
	Received treaty.Time `json:"received"`
	Late     bool        `json:"late,omitempty"` // it came while no round ran
	index    uint64      // of the record
}

// maxSaid bounds one government's answers in a consultation's view. The entries about it name all.
const maxSaid = 50

// latestAnswer is a government's answer with the highest number, and its ledger index; nil: there is none.
func (s *Server) latestAnswer(id treaty.Hash, k treaty.Nation) (*AnswerView, uint64, error) {
	numbers, err := s.newest(s.key(kindAnswer, id[:], []byte(k)), 1<<63, 1)
	if err != nil || len(numbers) == 0 {
		return nil, 0, err
	}
	at, err := s.get(s.key(kindAnswer, id[:], []byte(k), be64(numbers[0])))
	if err != nil {
		return nil, 0, err
	}
	a, err := s.answerAt(at)
	if err != nil {
		return nil, 0, err
	}
	return a, a.index, nil
}

// answersTo returns each government's latest answers in a consultation, in the ledger's order.
func (s *Server) answersTo(id treaty.Hash) (out []AnswerView, err error) {
	var all [][]byte
	for _, k := range s.cfg.Net.Nations() {
		numbers, err := s.newest(s.key(kindAnswer, id[:], []byte(k)), 1<<63, maxSaid)
		if err != nil {
			return nil, err
		}
		for _, n := range numbers {
			at, err := s.get(s.key(kindAnswer, id[:], []byte(k), be64(n)))
			if err != nil {
				return nil, err
			}
			all = append(all, at)
		}
	}
	slices.SortFunc(all, slices.Compare) // by ledger index, which comes first
	out = []AnswerView{}
	for _, at := range all {
		a, err := s.answerAt(at)
		if err != nil {
			return nil, err
		}
		out = append(out, *a)
	}
	return out, nil
}

// answerAt reads an answer: at is the ledger index of its record, and after it that of the entry that tells of it, if
// there is one.
func (s *Server) answerAt(at []byte) (*AnswerView, error) {
	if len(at) != 8 && len(at) != 16 {
		return nil, errors.New("the observers' index has lost an answer")
	}
	i := binary.BigEndian.Uint64(at)
	r, err := s.deliveryAt(i)
	if err != nil {
		return nil, err
	}
	a, nation, err := treaty.PeekAnswer(r.Delivery.Answer) // its signature was checked for the index
	if err != nil {
		return nil, fmt.Errorf("answer at %d: %w", i, err)
	}
	v := &AnswerView{
		Nation: nation, Stance: a.Stance, Number: a.Number, Mandate: a.Mandate, Until: a.Until, Act: a.Act,
		Measures: a.Measures, Time: a.Time,
		Office: a.Office, Person: a.Person, Article: a.Article, Confidential: a.Confidential, Record: r.ID,
		Received: r.Time, index: i,
	}
	if len(at) == 16 {
		_, c, err := s.consultationAt(binary.BigEndian.Uint64(at[8:]))
		if err != nil {
			return nil, err
		}
		v.Received = c.LedgerTime
		v.Late = slices.ContainsFunc(c.Answers, func(g treaty.GovernmentStance) bool {
			return g.Record == r.ID && g.Late
		})
	}
	return v, nil
}

// deliveryAt is the record at a ledger index that brought an answer.
func (s *Server) deliveryAt(i uint64) (*treaty.Record, error) {
	entry, err := s.cfg.Ledger.Entry(i)
	if err != nil {
		return nil, err
	}
	r, err := treaty.PeekRecord(entry)
	if err != nil || r.Delivery == nil {
		return nil, fmt.Errorf("answer at %d: the entry has another type: %w", i, cmp.Or(err, treaty.ErrMalformed))
	}
	return r, nil
}

// indexTold keeps the answer in a record, which the entry at index told reports.
func (s *Server) indexTold(b *pebble.Batch, id, record treaty.Hash, told uint64) error {
	i, _, found := s.cfg.Ledger.Find(record)
	if !found {
		return fmt.Errorf("entry %d names the answer %s, which the log lacks", told, record.Short())
	}
	r, err := s.deliveryAt(i)
	if err != nil {
		return err
	}
	a, nation, err := treaty.PeekAnswer(r.Delivery.Answer) // the tally has taken it
	if err != nil {
		return fmt.Errorf("answer at %d: %w", i, err)
	}
	return b.Set(s.key(kindAnswer, id[:], []byte(nation), be64(a.Number)), append(be64(i), be64(told)...), nil)
}

// indexAnswer keeps a government's answer under rules that tell of none, if it has effect: its signature is good, its
// consultation stands, and its number is higher than those before.
func (s *Server) indexAnswer(b *pebble.Batch, i uint64, r *treaty.Record) error {
	if s.cfg.Net.Accord.Policy.RoundsBind() {
		return nil // indexTold does
	}
	a, nation, err := s.cfg.Net.OpenAnswer(r.Delivery.Answer)
	if err != nil {
		return nil // a leaf without effect
	}
	_, row, err := s.findRow(b, a.Consultation)
	if errors.Is(err, errNoConsultation) || err == nil && row.state == treaty.ConsultationClosed {
		return nil
	}
	if err != nil {
		return err
	}
	of := s.key(kindAnswer, a.Consultation[:], []byte(nation))
	it, err := b.NewIter(&pebble.IterOptions{
		LowerBound: append(of[:len(of):len(of)], be64(a.Number)...),
		UpperBound: append(of[:len(of):len(of)], be64(1<<63)...),
	})
	if err != nil {
		return err
	}
	old := it.First()
	if err := errors.Join(it.Error(), it.Close()); err != nil || old {
		return err
	}
	return b.Set(append(of, be64(a.Number)...), be64(i), nil)
}
