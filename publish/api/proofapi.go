package api

import (
	"net/http"
	"time"

	"truceline/publish/index"
	"truceline/publish/view"
)

// proofAPI serves entries, checkpoints and proofs, which clients verify themselves.
type proofAPI struct{ index *index.Index }

func (a proofAPI) find(r *http.Request, finder view.Finder) (view.Entry, error) {
	p := paramsOf(r)
	id := p.id()
	if err := p.err(); err != nil {
		return view.Entry{}, err
	}
	return finder(a.index, id)
}

func (a proofAPI) entry(finder view.Finder) handler {
	return func(w http.ResponseWriter, r *http.Request) error {
		e, err := a.find(r, finder)
		return writeImmutable(w, binaryType, e.Bytes, err)
	}
}

func (a proofAPI) proof(finder view.Finder) handler {
	return func(w http.ResponseWriter, r *http.Request) error {
		e, err := a.find(r, finder)
		return a.writeProof(w, e, err)
	}
}

func (a proofAPI) writeProof(w http.ResponseWriter, e view.Entry, err error) error {
	if err != nil {
		return err
	}
	proven, err := view.NewProver(a.index).Prove(e.Index)
	return writeBody(w, textType, []byte(proven.Proof), err)
}

func (a proofAPI) successorEntry(w http.ResponseWriter, _ *http.Request) error {
	e, err := view.FindSuccessor(a.index)
	return writeBody(w, binaryType, e.Bytes, err)
}

func (a proofAPI) successorProof(w http.ResponseWriter, _ *http.Request) error {
	e, err := view.FindSuccessor(a.index)
	return a.writeProof(w, e, err)
}

func (a proofAPI) anchor(w http.ResponseWriter, r *http.Request) error {
	p := paramsOf(r)
	accord := p.id()
	if err := p.err(); err != nil {
		return err
	}
	anchor, err := view.NewProver(a.index).Anchor(accord)
	return writeJSON(w, anchor, err)
}

func (a proofAPI) complete(w http.ResponseWriter, r *http.Request) error {
	const century = 24 * 366 * 100
	p, prover := paramsOf(r), view.NewProver(a.index)
	hours, withVerdicts := p.number("hours", 0, 1, century), p.number("verdicts", 1, 0, 1) == 1
	if err := p.err(); err != nil {
		return err
	}
	complete, err := prover.Complete(time.Duration(hours)*time.Hour, withVerdicts)
	return writeJSON(w, complete, err)
}

func (a proofAPI) bundle(w http.ResponseWriter, r *http.Request) error {
	p := paramsOf(r)
	from, before := p.logIndex("from", 0), p.logIndex("before", index.End)
	if err := p.err(); err != nil {
		return err
	}
	bundle, err := view.NewProver(a.index).Bundle(r.PathValue("kind"), from, before)
	return writeJSON(w, bundle, err)
}

func (a proofAPI) coverageRecords(w http.ResponseWriter, r *http.Request) error {
	p, prover := paramsOf(r), view.NewProver(a.index)
	day := p.day()
	if err := p.err(); err != nil {
		return err
	}
	records, err := prover.CoverageRecords(day)
	return writeJSON(w, records, err)
}

func (a proofAPI) consistency(w http.ResponseWriter, r *http.Request) error {
	p := paramsOf(r)
	older, newer := p.treeSize("older"), p.treeSize("newer")
	if err := p.err(); err != nil {
		return err
	}
	if older >= newer {
		return view.InvalidError("the older size comes first, and is the smaller one")
	}
	proof, err := view.Consistency(a.index.Log(), older, newer)
	return writeTreeData(w, r, textType, proof, err)
}

func (a proofAPI) checkpoint(w http.ResponseWriter, _ *http.Request) error {
	checkpoint, err := view.NewProver(a.index).Checkpoint()
	return writeJSON(w, checkpoint, err)
}

// note serves the cosigned checkpoint verbatim, as C2SP tlog-tiles requires.
func (a proofAPI) note(w http.ResponseWriter, _ *http.Request) error {
	prover := view.NewProver(a.index)
	if len(prover.Note) == 0 {
		return view.ErrNothingFinal
	}
	return writeBody(w, textType, prover.Note, nil)
}

func (a proofAPI) tile(w http.ResponseWriter, r *http.Request) error {
	tile, err := view.Tile(a.index.Log(), "tile/"+r.PathValue("path"))
	return writeTreeData(w, r, binaryType, tile, err)
}
