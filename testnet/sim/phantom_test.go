package sim

import (
	"testing"

	"truceline/internal/fullset"
	"truceline/node"
	"truceline/treaty"
)

// Would catch nations that hide a breach by claiming microphones that do not exist.
func TestPhantoms(t *testing.T) {
	fullset.InCI(t)
	t.Parallel()
	attack(t, Options{}, func(w *World, i int) node.Tamper { return w.newTamper(i, "phantom") }, func(w *World) {
		w.expectVerdicts(w.Play())
		if vs := w.Verdicts(w.honest()[0]); len(vs) != 1 || vs[0].Verdict.Outcome != treaty.Breach {
			w.t.Errorf("%d verdicts, want one BREACH", len(vs))
		}
		w.End()
	})
}
