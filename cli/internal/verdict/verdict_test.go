package verdict

import (
	"testing"

	"truceline/treaty"
)

// Would catch a list that shows a likelihood, such as "almost certain", for an INCONCLUSIVE verdict.
func TestLikelihoodIsOfAFinding(t *testing.T) {
	for found, want := range map[treaty.Finding]string{
		treaty.Breach:   "almost certain",
		treaty.NoBreach: "almost certain", treaty.Inconclusive: "-",
	} {
		if got := likelihood(&treaty.Verdict{Outcome: found, Likelihood: 999_000}); got != want {
			t.Errorf("%s: %q, want %q", found, got, want)
		}
	}
}
