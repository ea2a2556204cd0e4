package view

import (
	"cmp"

	"truceline/publish/index"
	"truceline/treaty"
)

// Entry is a FINAL entry of the log.
type Entry struct {
	Index uint64
	Bytes []byte
}

// A Finder looks up a log entry by its id. It returns a NotFoundError unless the entry exists and is of the kind that
// the Finder is for.
type Finder func(x *index.Index, id treaty.Hash) (Entry, error)

// FindEntry is the Finder of entries of any kind.
func FindEntry(x *index.Index, id treaty.Hash) (Entry, error) {
	i, final, found := x.Log().Find(id)
	if !found || !final || i >= x.Log().CosignedSize() {
		return Entry{}, notFound("no FINAL entry has this id on this node")
	}
	if err := x.CheckCovered(i); err != nil {
		return Entry{}, err
	}
	entry, err := x.Log().Entry(i)
	return Entry{i, entry}, err
}

// FindVerdict is the Finder of verdicts.
func FindVerdict(x *index.Index, id treaty.Hash) (Entry, error) {
	e, err := FindEntry(x, id)
	if err == nil && !treaty.IsVerdict(e.Bytes) {
		err = notFound("this id does not name a verdict")
	}
	return e, err
}

// FindMisbehaviour is the Finder of accepted proofs of misbehaviour.
func FindMisbehaviour(x *index.Index, id treaty.Hash) (Entry, error) {
	e, err := FindEntry(x, id)
	if err != nil {
		return e, err
	}
	_, text, err := x.Misbehaviour(e.Index)
	if err == nil && text == "" {
		err = notFound("this id is not a proven misbehaviour, or not the first proof of it")
	}
	return e, err
}

// FindConsultationEntry is the Finder of consultations' entries and of the records that delivered their answers.
func FindConsultationEntry(x *index.Index, id treaty.Hash) (Entry, error) {
	e, err := FindEntry(x, id)
	if err != nil || treaty.IsConsultation(e.Bytes) {
		return e, err
	}
	if r, err := treaty.PeekRecord(e.Bytes); err != nil || r.Delivery == nil {
		return e, notFound("this id names neither an entry of a consultation nor a record with a government's answer")
	}
	return e, nil
}

// FindSuccessor returns the entry that names the next accord.
func FindSuccessor(x *index.Index) (Entry, error) {
	i, ok, err := x.NextAccord()
	if err != nil || !ok {
		return Entry{}, cmp.Or(err, notFound("no accord follows this one so far, or that is not FINAL yet"))
	}
	entry, err := x.Log().Entry(i)
	return Entry{i, entry}, err
}
