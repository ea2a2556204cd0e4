package sim

import (
	"testing"
	"time"

	"truceline/internal/fullset"
	"truceline/treaty"
)

// No nation supports a draft. Its start time passes while ledger time under the accord in force stands still, as it
// does for a minute on a quiet line. Would catch a nation that considers the accord in force dead, and changes over to
// the draft.
func TestNobodyGoesOverToFailedDraft(t *testing.T) {
	fullset.InCI(t)
	t.Parallel()
	forEachSeed(t, func(t *testing.T, seed uint64) {
		d := NewDecade(seed, []int{4}).foundDecade(t)
		old := d.inForce
		ledgerTime := func() treaty.Time { return old.seats[old.honest()[0]].up().Network().Node.LedgerTime }
		at := d.now().Add(4 * time.Minute)
		next := d.open(d.text(old, at, old.Net.Nations()))
		stop := next.Chatter(2 * time.Second)
		d.sleepUntil(at.Add(-time.Minute))
		old.Wait("a minute further", 2*time.Minute, func() bool { return ledgerTime() > at.Add(-time.Minute) })
		d.sleepUntil(at.Add(4 * time.Minute))
		stop()
		d.mustStay(old, next)
		d.leave(next)
		d.end(old)
	})
}
