package view

import (
	"truceline/publish/index"
	"truceline/treaty"
)

// Misbehaviour is a FINAL record that proves, by a nation's own signatures, that the nation contradicted itself.
type Misbehaviour struct {
	ID       treaty.Hash             `json:"id"`
	Index    uint64                  `json:"index"`
	Exercise bool                    `json:"exercise"`
	Accused  treaty.Nation           `json:"accused"`
	Kind     treaty.MisbehaviourKind `json:"kind"`
	// Text describes the misbehaviour in one neutral sentence.
	Text string `json:"text"`
	// Reporter filed the proof, and need not be trusted.
	Reporter treaty.Nation `json:"reporter"`
	Time     treaty.Time   `json:"time"`
	// Statements are the two signed messages. A public log omits them.
	Statements [][]byte `json:"statements"`
	Links      Links    `json:"links"`
}

// MisbehaviourList is a page of proofs, newest first.
type MisbehaviourList struct {
	Exercise     bool           `json:"exercise"`
	Size         uint64         `json:"size"`
	Misbehaviour []Misbehaviour `json:"misbehaviour"`
	// Next is the path of the next, older page, if there is one.
	Next string `json:"next,omitempty"`
	// EarlierAccord is the predecessor, if any. Its own list is below /accords/DIGEST/.
	EarlierAccord treaty.Hash `json:"earlier_accord,omitzero"`
}

// Misbehaviour returns the proof with the given id.
func (r *Reader) Misbehaviour(id treaty.Hash) (Misbehaviour, error) {
	e, err := FindMisbehaviour(r.Index, id)
	if err != nil {
		return Misbehaviour{}, err
	}
	return r.misbehaviourAt(e.Index)
}

// Misbehaviours returns a page of the proofs of misbehaviour.
func (r *Reader) Misbehaviours(p Paging) (MisbehaviourList, error) {
	list := MisbehaviourList{Exercise: r.Accord().Exercise, Size: r.Index.Indexed(), EarlierAccord: r.Accord().Follows}
	indexes, err := r.Index.Misbehaviours(min(p.Before, list.Size), p.Limit+1)
	if err != nil {
		return list, err
	}
	indexes, more := cutPage(indexes, p.Limit)
	if more {
		list.Next = p.Next(indexes[p.Limit-1])
	}
	list.Misbehaviour, err = index.Load(indexes, r.misbehaviourAt)
	return list, err
}

func (r *Reader) misbehaviourAt(i uint64) (Misbehaviour, error) {
	record, text, err := r.Index.Misbehaviour(i)
	if err != nil {
		return Misbehaviour{}, err
	}
	m := record.Misbehaviour
	return Misbehaviour{
		ID: record.ID, Index: i, Exercise: r.Accord().Exercise, Accused: m.Accused, Kind: m.Kind, Text: text,
		Reporter: record.Nation, Time: record.Time, Statements: m.Statements, Links: linksOf("misbehaviour", record.ID),
	}, nil
}
