package raftlog

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"

	"github.com/cockroachdb/pebble/v2"
	"github.com/hashicorp/raft"

	"truceline/internal/fsck"
	"truceline/treaty"
)

// StoreName is what findings call what this package stores.
const StoreName = "order"

// The stable values: raft's own; the vote in an election that this nation has signed, and the proof of the term
// (raftnet).
const (
	currentTerm = "CurrentTerm"
	voteTerm    = "LastVoteTerm"
	voteFor     = "LastVoteCand"
	signedVote  = "truceline/election"
	termProof   = "truceline/term"
	viewProof   = "truceline/view" // node/member keeps it
)

// checkEvery is how many entries lie between two calls of progress.
const checkEvery = 1 << 14

// StableRange is where the stable values lie: what this nation has voted in elections.
func StableRange() (from, to []byte) {
	return []byte{Prefix, stableSpace}, []byte{Prefix, stableSpace + 1}
}

// binds are the values that say what this nation has voted.
var binds = map[string]bool{currentTerm: true, voteTerm: true, voteFor: true}

// CheckStable says what is wrong with a stable value.
func CheckStable(key, v []byte) error {
	switch name := string(key[2:]); name {
	case currentTerm, voteTerm:
		if len(v) != 8 {
			return fmt.Errorf("%d bytes, a number has 8", len(v))
		}
	case voteFor:
		if len(v) == 0 || len(v) > maxStableKey {
			return fmt.Errorf("a candidate's name of %d bytes", len(v))
		}
	case signedVote, termProof: // of elections by vote, which an earlier version held
	case viewProof: // a new one comes with the next change of leader
		_, err := treaty.DecodeViewProof(v)
		return err
	default:
		return errors.New("raft keeps no such value")
	}
	return nil
}

// Check reads every entry and every stable value and adds to out what is wrong, of the entries only the first. It
// changes nothing. A bad log is removed whole: what of it is certified is in the ledger, and a leader sends the rest
// again.
func Check(db *pebble.DB, out *fsck.Report, progress fsck.Progress) error {
	remove := func(key string, wrong error, keys [2][]byte) {
		out.Add(fsck.Finding{
			Store: StoreName, Key: key, Wrong: wrong.Error(),
			Repair: "remove it; the Raft leader sends the entries again", Remove: [][2][]byte{keys},
		})
	}
	it, err := db.NewIter(&pebble.IterOptions{LowerBound: []byte{Prefix}, UpperBound: []byte{Prefix + 1}})
	if err != nil {
		return fmt.Errorf("check the Raft log: %w", err)
	}
	var last raft.Log // entry that was read
	var bad error     // about the first that is wrong
	var term []byte
	done := uint64(0)
	for ok := it.First(); ok && err == nil; ok = it.Next() {
		k, v := bytes.Clone(it.Key()), it.Value()
		if done++; done%checkEvery == 0 && progress != nil {
			err = progress(StoreName, done, 0)
		}
		switch {
		case len(k) == 10 && k[1] == logSpace:
			if bad == nil {
				bad = follows(&last, binary.BigEndian.Uint64(k[2:]), v)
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
			case binds[name]:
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
		bad = fmt.Errorf("term %d, and the current one is %d", last.Term, binary.BigEndian.Uint64(term))
	}
	if bad != nil {
		remove(fmt.Sprintf("entry %d", last.Index), bad, [2][]byte{logKey(0), logEnd()})
	}
	return nil
}

// follows reads the entry that comes after last, and takes its place: numbers have no gaps, and terms never fall.
func follows(last *raft.Log, index uint64, v []byte) error {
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
