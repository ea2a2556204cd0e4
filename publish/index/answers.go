package index

import (
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"

	"truceline/internal/kv"
	"truceline/treaty"
)

// Answer is a government's answer in a consultation.
type Answer struct {
	*treaty.Answer
	Nation treaty.Nation
	// Delivery is the record that brought the answer into the ledger.
	Delivery Record
	// Receipt is the entry by which the tally acknowledged the answer. It is nil under rules 0.
	Receipt *treaty.Consultation
}

// addAnswer indexes a government's answer. `delivery` is the id of the record that carried the answer, and `receipt` is
// the log index of the tally's acknowledgement.
func (w *writer) addAnswer(consultation, delivery treaty.Hash, receipt uint64) error {
	i, _, found := w.log.Find(delivery)
	if !found && w.Floor() > 0 { // this partial index begins after the delivering record
		return nil
	}
	if !found {
		return fmt.Errorf("the log lacks the answer %s", delivery.Short())
	}
	a, err := w.readAnswer(kv.Uint64(i))
	if err != nil {
		return err
	}
	key := w.key(kindAnswer, consultation[:], []byte(a.Nation), kv.Uint64(a.Number))
	return w.set(key, slices.Concat(kv.Uint64(i), kv.Uint64(receipt)))
}

// addDelivery indexes a government's answer under rules 0, where the tally does not acknowledge answers with an entry.
// Like the tally, it requires a valid signature, a consultation that is not closed, and a higher serial number than the
// government has used before.
func (w *writer) addDelivery(i uint64, r *treaty.Record) error {
	if w.net.Accord.Policy.RoundsBind() {
		return nil
	}
	a, nation, err := w.net.OpenAnswer(r.Delivery.Answer)
	if err != nil {
		return nil
	}
	row, err := w.findConsultation(w.batch, a.Consultation)
	if errors.Is(err, ErrNoConsultation) || row.State == treaty.ConsultationClosed {
		return nil
	}
	if err != nil {
		return err
	}
	prefix := w.key(kindAnswer, a.Consultation[:], []byte(nation))
	newer, err := scanAscending(w.batch, prefix, a.Number, End, 1)
	if err != nil || len(newer) > 0 {
		return err
	}
	return w.set(slices.Concat(prefix, kv.Uint64(a.Number)), kv.Uint64(i))
}

// Answers returns up to `limit` answers of a nation's government in a consultation, highest serial number first.
func (x *Index) Answers(consultation treaty.Hash, nation treaty.Nation, limit int) ([]Answer, error) {
	prefix := x.key(kindAnswer, consultation[:], []byte(nation))
	numbers, err := scanDescending(x.db, prefix, End, limit)
	if err != nil {
		return nil, err
	}
	return Load(numbers, func(n uint64) (Answer, error) {
		value, err := kv.Get(x.db, slices.Concat(prefix, kv.Uint64(n)))
		if err != nil {
			return Answer{}, err
		}
		return x.readAnswer(value)
	})
}

// readAnswer loads the answer to which a value under a kindAnswer key points. It does not verify the signature, because
// the tally or addDelivery already has.
func (x *Index) readAnswer(value []byte) (a Answer, err error) {
	if len(value) != 8 && len(value) != 16 {
		return a, errCorrupt("an answer", value)
	}
	i := binary.BigEndian.Uint64(value)
	a.Delivery, err = x.Record(i)
	if a.Delivery.Delivery == nil {
		return a, cmp.Or(err, errWrongType(i, "an answer"))
	}
	a.Answer, a.Nation, err = treaty.PeekAnswer(a.Delivery.Delivery.Answer)
	if err != nil {
		return a, fmt.Errorf("answer at %d: %w", i, err)
	}
	if len(value) == 8 {
		return a, nil
	}
	receipt, err := x.Event(binary.BigEndian.Uint64(value[8:]))
	a.Receipt = receipt.Consultation
	return a, err
}
