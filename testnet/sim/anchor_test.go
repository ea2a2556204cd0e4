package sim

import (
	"encoding/json"
	"slices"
	"testing"
	"time"

	"truceline/internal/fullset"
	"truceline/publish/view"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// The nodes of an ended accord stop at different checkpoints. Would catch nations that do not agree on one anchor
// without an operator, and an anchor that omits a verdict.
func TestEndedAccordIsAnchored(t *testing.T) {
	fullset.InCI(t)
	t.Parallel()
	forEachSeed(t, func(t *testing.T, seed uint64) {
		run := NewDecade(seed, []int{4})
		run.peaceful = true
		d := run.foundDecade(t)
		old, at := d.inForce, d.now().Add(90*time.Second)
		next := d.open(treatytest.NextOf(old.fix, at, old.Net.Nations(), publishFindings))
		for i := range old.Net.Q {
			d.support(old, i, next.fix.Founding())
		}
		d.fireOnce(old)
		d.sleepUntil(at.Add(110 * time.Second))
		var breach view.Verdict
		if err := json.Unmarshal(old.awaitPublic(0, "/v1/verdicts/"+old.Verdicts(0)[0].ID.String()), &breach); err != nil {
			t.Fatal(err)
		}
		d.end(old)
		for _, c := range d.computers {
			c.stop()
			c.parts = slices.Insert(c.parts, 0, &part{world: old.World, seat: old.seats[old.Net.Index(c.nation)], ended: true})
			c.start()
		}
		d.awaitComputers()
		next.Ready()
		var v view.Anchor
		if err := json.Unmarshal(next.awaitPublic(0, "/v1/anchors/"+old.Net.Digest.String()), &v); err != nil {
			t.Fatal(err)
		}
		if _, _, err := treaty.VerifyEntry(v.Entry, []byte(v.Proof), next.Net.Policy()); err != nil ||
			v.Anchored.Anchor.Size <= breach.Index {
			t.Errorf("%v: anchor %+v, and the breach is entry %d", err, v.Anchored, breach.Index)
		}
		for _, c := range d.computers {
			c.remove(old.World)
		}
		d.awaitComputers()
		d.end(next)
	})
}
