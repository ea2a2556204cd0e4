package raftlog

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"

	"github.com/hashicorp/raft"

	"truceline/internal/fsck"
	"truceline/internal/kv"
	"truceline/treaty"
)

// StoreName is the name of this store in fsck findings.
const StoreName = "order"

// Keys of the stable store. hashicorp/raft writes the first three. Only earlier releases wrote signedVote and
// termProof.
const (
	currentTerm = "CurrentTerm"
	voteTerm    = "LastVoteTerm"
	voteFor     = "LastVoteCand"
	signedVote  = "truceline/election"
	termProof   = "truceline/term"
	viewProof   = "truceline/view" // written by node/member/internal/pacemaker
)

// progressEvery is the number of keys between two calls of progress.
const progressEvery = 1 << 14

// StableRange returns the key range of the stable store, which holds this node's term and vote.
func StableRange() (from, to []byte) {
	return []byte{Prefix, stableSpace}, []byte{Prefix, stableSpace + 1}
}

// voteKeys holds the keys that record this node's term and vote. If one is damaged, the repair needs backup mode.
var voteKeys = map[string]bool{currentTerm: true, voteTerm: true, voteFor: true}

// CheckStable returns an error unless v is a valid value for key, a database key of the stable store.
func CheckStable(key, v []byte) error {
	switch name := string(key[2:]); name {
	case currentTerm, voteTerm:
		if len(v) != 8 {
			return fmt.Errorf("the number has %d bytes, want 8", len(v))
		}
	case voteFor:
		if len(v) == 0 || len(v) > maxStableKey {
			return fmt.Errorf("the candidate's name has %d bytes, want 1 to %d", len(v), maxStableKey)
		}
	case signedVote, termProof: // written by earlier releases, and no longer read
	case viewProof: // safe to remove if invalid: the next view change writes a new one
		_, err := treaty.DecodeViewProof(v)
		return err
	default:
		return errors.New("the Raft stable store has no such key")
	}
	return nil
}

// Check reads all entries and stable values, and adds the faults to out. It reports only the first bad entry, and
// writes nothing. The repair for a bad entry removes the whole Raft log, because the certified entries are in the
// ledger and the leader sends the others again.
func Check(db kv.DB, out *fsck.Report, progress fsck.Progress) error {
	remove := func(key string, wrong error, keys [2][]byte) {
		out.Add(fsck.Finding{
			Store: StoreName, Key: key, Wrong: wrong.Error(),
			Repair: "remove it; the Raft leader sends the entries again", Remove: [][2][]byte{keys},
		})
	}
	it, err := db.NewIter([]byte{Prefix}, []byte{Prefix + 1})
	if err != nil {
		return fmt.Errorf("check the Raft log: %w", err)
	}
	var last raft.Log // the last entry that was read
	var bad error     // the fault of the first bad entry
	var term []byte
	done := uint64(0)
	for ok := it.First(); ok && err == nil; ok = it.Next() {
		k, v := bytes.Clone(it.Key()), it.Value()
		if done++; done%progressEvery == 0 && progress != nil {
			err = progress(StoreName, done, 0)
		}
		switch {
		case len(k) == 10 && k[1] == logSpace:
			if bad == nil {
				bad = readNext(&last, binary.BigEndian.Uint64(k[2:]), v)
			}
		case len(k) < 2 || k[1] != stableSpace:
			remove(fmt.Sprintf("%q", k), errors.New("the Raft store has no such key"), fsck.Key(k))
		default:
			name, wrong := string(k[2:]), CheckStable(k, v)
			if name == currentTerm {
				term = bytes.Clone(v)
			}
			switch {
			case wrong == nil:
			case voteKeys[name]:
				out.Damaged(StoreName, name, wrong.Error())
			default:
				remove(name, wrong, fsck.Key(k))
			}
		}
	}
	if err := errors.Join(err, it.Error(), it.Close()); err != nil {
		return fmt.Errorf("check the Raft log: %w", err)
	}
	if term == nil && last.Index > 0 {
		out.Damaged(StoreName, currentTerm, "the current term is missing")
	}
	if len(term) == 8 && bad == nil && last.Term > binary.BigEndian.Uint64(term) {
		bad = fmt.Errorf("term %d is above the current term %d", last.Term, binary.BigEndian.Uint64(term))
	}
	if bad != nil {
		remove(fmt.Sprintf("entry %d", last.Index), bad, [2][]byte{logKey(0), logEnd()})
	}
	return nil
}

// readNext decodes the entry at index into *last, which holds the previous entry. It returns an error if the new entry
// is malformed, does not directly follow the previous entry, or has a lower term.
func readNext(last *raft.Log, index uint64, v []byte) error {
	before := *last
	last.Index = index
	if before.Index > 0 && index != before.Index+1 {
		return fmt.Errorf("entries %d to %d are missing", before.Index+1, index-1)
	}
	if err := decodeEntry(index, v, last); err != nil {
		return err
	}
	if last.Term < before.Term {
		return fmt.Errorf("term %d follows term %d", last.Term, before.Term)
	}
	return nil
}
