package index

import (
	"cmp"
	"encoding/binary"
	"slices"

	"truceline/internal/kv"
	"truceline/treaty"
)

// Reply is a party's reply that at least f+1 nations have filed, so that at least one honest nation vouches for it.
type Reply struct {
	Party   treaty.Party    `json:"party"`
	Text    string          `json:"text"`
	Nations []treaty.Nation `json:"nations"`
	// Filings are the indexes of the nations' records, ascending.
	Filings []uint64 `json:"filings"`
}

// maxReplies bounds the replies that are returned for one subject.
const maxReplies = 500

func (w *writer) addReply(i uint64, r *treaty.Record) error {
	if w.net.Accord.Party(r.Reply.Party) < 0 {
		return nil
	}
	subject, hash := r.Reply.About, treaty.HashOf(treaty.Encode(r.Reply))
	added, err := w.setOnce(w.key(kindReply, subject[:], hash[:], []byte(r.Nation)), kv.Uint64(i))
	if err != nil || !added {
		return err
	}
	nations, _, err := w.filersOf(w.batch, r.Reply)
	if err != nil || len(nations) != w.net.F+1 {
		return err
	}
	return w.set(w.key(kindReplied, subject[:], kv.Uint64(i)), hash[:])
}

// filersOf returns the nations that filed a reply, in alphabetical order, and the indexes of their records.
func (x *Index) filersOf(db kv.Reader, reply *treaty.Reply) (nations []treaty.Nation, at []uint64, err error) {
	hash := treaty.HashOf(treaty.Encode(reply))
	prefix := x.key(kindReply, reply.About[:], hash[:])
	err = eachNation(db, prefix, func(key, value []byte) error {
		at = append(at, binary.BigEndian.Uint64(value))
		nations = append(nations, treaty.Nation(key[len(prefix):]))
		return nil
	})
	slices.Sort(at)
	return nations, at, err
}

// Replies returns the parties' replies about each subject in turn, oldest first.
func (x *Index) Replies(subjects ...treaty.Hash) (replies []Reply, err error) {
	for _, subject := range subjects {
		indexes, err := scanAscending(x.db, x.key(kindReplied, subject[:]), 0, End, maxReplies)
		if err != nil {
			return nil, err
		}
		for _, i := range indexes {
			r, err := x.Record(i)
			if r.Reply == nil {
				return nil, cmp.Or(err, errWrongType(i, "a reply"))
			}
			nations, filings, err := x.filersOf(x.db, r.Reply)
			if err != nil {
				return nil, err
			}
			replies = append(replies, Reply{r.Reply.Party, r.Reply.Text, nations, filings})
		}
	}
	return replies, nil
}
