package sim

import (
	"fmt"
	"net/http"

	"truceline/consensus/ledger"
	"truceline/treaty"
)

// servedProofs holds the entry and the proof of each verdict that a node's API listed at the end of a run.
type servedProofs struct {
	size  uint64 // the node's cosigned size before it was asked for the list
	files map[treaty.Hash][2][]byte
}

func (w *World) fetchProofs(i int) *servedProofs {
	w.t.Helper()
	s := w.seats[i]
	served := &servedProofs{s.node.Network().Node.CosignedSize, map[treaty.Hash][2][]byte{}}
	for _, v := range w.Verdicts(i) {
		var files [2][]byte
		for k, what := range []string{"entry", "proof"} {
			code, b := w.get(i, "/v1/verdicts/"+v.ID.String()+"/"+what)
			if code != http.StatusOK {
				w.t.Errorf("%s: %s of verdict %s: %d %s", s.nation, what, v.ID.Short(), code, b)
			}
			files[k] = b
		}
		served.files[v.ID] = files
	}
	return served
}

// prove returns the served entry and proof of a verdict. The network goes on while the rate limit delays the requests,
// so a verdict can be newer than the list. Its proof then comes from the stopped node's ledger.
func (s *servedProofs) prove(l *ledger.Ledger, index uint64, id treaty.Hash) (entry, proof []byte, err error) {
	if files, ok := s.files[id]; ok {
		return files[0], files[1], nil
	}
	if index < s.size {
		return nil, nil, fmt.Errorf("verdict %s is not listed by the API", id.Short())
	}
	size, note, _ := l.Cosigned()
	path, err := l.ProveRecord(index, size)
	if err != nil {
		return nil, nil, err
	}
	entry, err = l.Entry(index)
	return entry, treaty.FormatProof(index, path, note), err
}
