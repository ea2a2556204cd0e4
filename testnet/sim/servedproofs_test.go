package sim

import (
	"testing"

	"truceline/internal/fullset"
	"truceline/testnet"
)

// Would catch a final check that demands a verdict of a list that is older, and one that accepts a newer list without it.
func TestListOwesOnlyEarlierVerdicts(t *testing.T) {
	fullset.InCI(t)
	t.Parallel()
	forEachSeed(t, func(t *testing.T, seed uint64) {
		w := New(t, Options{Seed: seed})
		w.StartAll()
		w.Ready()
		early := w.fetchProofs(0)
		w.expectVerdicts(w.Play())
		incomplete := w.fetchProofs(0)
		clear(incomplete.files)
		w.Close()
		for served, fails := range map[*servedProofs]bool{early: false, incomplete: true} {
			ch, closeStore, err := w.chain(w.seats[0], served)
			if err != nil {
				t.Fatal(err)
			}
			violations := testnet.Check(testnet.Inspection{Net: w.Net, Chains: []testnet.Chain{ch}})
			if (len(violations) > 0) != fails {
				t.Errorf("an empty list at size %d of %d gives the violations %v", served.size, ch.Size, violations)
			}
			closeStore()
		}
	})
}
