// Package view builds the JSON answers of the observers' API from the index. Clients decode into the same types. The
// answers are derived from the log's entries, and are never signed themselves.
package view

import (
	"fmt"

	"truceline/publish/events"
	"truceline/publish/gazetteer"
	"truceline/publish/index"
	"truceline/publish/pqcheckpoint"
	"truceline/treaty"
)

// A Reader builds the API's answers from one log. Only Index and Status are required. It is safe for concurrent use.
type Reader struct {
	Index *index.Index
	// Notes holds the log's checkpoints with post-quantum cosignatures.
	Notes *pqcheckpoint.Store
	// Status returns the current state of the network.
	Status func() Network
	// Places is the list of place names. If it is nil, the built-in list is used.
	Places *gazetteer.List
	// Licence states the operator's terms for reusing the data.
	Licence string
	// CarriedNotices returns the notices of earlier accords that still apply.
	CarriedNotices func() []treaty.CountedNotice
	// Previous calls `read` with the Reader of the previous accord, unless its log cannot be read.
	Previous func(read func(*Reader) error) error
	// Uncopied reports the logs that this machine has yet to copy from its peers.
	Uncopied func() Uncopied
	// Settled reports whether no open incident could still supersede a verdict.
	Settled func(id treaty.Hash, v *treaty.Verdict) bool
	// Judging reports where and when this node's judging has left evidence without a verdict.
	Judging func() events.Unjudged

	days     dayCache
	inquired inquiredVerdicts
	unjudged unjudgedCache
}

// EachEarlier calls `read` with the Reader of each earlier accord whose log can be read, newest first, until `read`
// returns false or an error.
func (r *Reader) EachEarlier(read func(*Reader) (more bool, err error)) error {
	if r.Previous == nil {
		return nil
	}
	return r.Previous(func(previous *Reader) error {
		if more, err := read(previous); !more || err != nil {
			return err
		}
		return previous.EachEarlier(read)
	})
}

// MaxPage is the largest number of items on a page.
const MaxPage = 500

// Links are the paths of the files that prove an entry.
type Links struct {
	Entry    string `json:"entry"`
	Proof    string `json:"proof"`
	Policy   string `json:"policy"`
	Incident string `json:"incident,omitempty"`
	// These are set once a verdict has a post-quantum proof.
	PostQuantumProof  string `json:"post_quantum_proof,omitempty"`
	PostQuantumPolicy string `json:"post_quantum_policy,omitempty"`
}

func linksOf(collection string, id treaty.Hash) Links {
	base := "/v1/" + collection + "/" + id.String()
	return Links{Entry: base + "/entry", Proof: base + "/proof", Policy: "/v1/policy"}
}

// NotFoundError means that the log does not have the requested item, or not yet.
type NotFoundError string

func (e NotFoundError) Error() string { return string(e) }

func notFound(format string, args ...any) error { return NotFoundError(fmt.Sprintf(format, args...)) }

// ErrNothingFinal means that the log has no cosigned checkpoint.
const ErrNothingFinal = NotFoundError("nothing is final yet")

// InvalidError means that a request is malformed.
type InvalidError string

func (e InvalidError) Error() string { return string(e) }

// Accord returns the accord of the log.
func (r *Reader) Accord() *treaty.Accord { return r.Index.Net().Accord }

// Revision returns a value that changes whenever an answer may change. Answers include the earlier accords' verdicts,
// whose logs grow independently, and may be unreadable for a while.
func (r *Reader) Revision() treaty.Hash {
	var earlier treaty.Hash
	_ = r.readPrevious(0, func(previous *Reader) error { // if that store has failed, `earlier` stays zero
		earlier = previous.Revision()
		return nil
	})
	log, postQuantum := r.Index.Log(), []int{}
	size, note, _ := log.Cosigned()
	if r.Notes != nil {
		latest := r.Notes.Latest()
		postQuantum = []int{int(latest.Size), len(latest.Text)}
	}
	return index.Stamp(r.Index.Revision(), earlier, size, len(note), log.Missing().To, log.FinalLedgerTime(),
		log.CosignedLedgerTime(), postQuantum, r.KnownSince(), r.uncopied().Unavailable)
}

// cutPage cuts a list to limit items, and reports whether another page follows. The caller reads limit+1 items, so that
// a further page can be detected.
func cutPage[T any](items []T, limit int) (page []T, more bool) {
	return items[:min(len(items), limit)], len(items) > limit
}
