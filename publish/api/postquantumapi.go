package api

import (
	"math"
	"net/http"

	"truceline/publish/view"
	"truceline/treaty"
)

// postQuantumAPI serves the checkpoints with ML-DSA-44 cosignatures, and the inclusion proofs that lead to them.
type postQuantumAPI struct{ views *view.Reader }

func (a postQuantumAPI) policy(w http.ResponseWriter, _ *http.Request) error {
	policy, err := a.views.PostQuantumPolicy()
	return writeBody(w, textType, policy, err)
}

func (a postQuantumAPI) checkpoint(w http.ResponseWriter, r *http.Request) error {
	p, day := paramsOf(r).only("day"), treaty.Time(0)
	if p.Has("day") {
		day = p.date(p.Get("day"))
	}
	if err := p.err(); err != nil {
		return err
	}
	note, err := a.views.PostQuantumNote(day)
	if err != nil {
		return err
	}
	return writeBody(w, textType, note.Text, nil)
}

func (a postQuantumAPI) proof(w http.ResponseWriter, r *http.Request) error {
	e, err := proofAPI{a.views.Index}.find(r, view.FindEntry)
	if err != nil {
		return err
	}
	note, err := a.views.PostQuantumNote(0)
	if err != nil {
		return err
	}
	proof, err := a.views.PostQuantumProof(e, note)
	return writeBody(w, textType, proof, err)
}

func (a postQuantumAPI) path(w http.ResponseWriter, r *http.Request) error {
	p := paramsOf(r).only("size")
	id, size := p.id(), p.number("size", 0, 1, math.MaxInt64)
	if err := p.err(); err != nil {
		return err
	}
	e, err := view.FindEntry(a.views.Index, id)
	if err != nil {
		return err
	}
	path, err := a.views.PostQuantumPath(e, size)
	return writeJSON(w, path, err)
}
