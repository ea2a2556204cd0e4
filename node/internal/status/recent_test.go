package status

import (
	"fmt"
	"strings"
	"testing"

	"truceline/node/internal/index"
	"truceline/treaty"
)

// Would catch an amended breach that is reported twice, and a withdrawal that is not reported.
func TestAddVerdict(t *testing.T) {
	t.Parallel()
	id := func(s string) treaty.Hash {
		if s == "" {
			return treaty.Hash{}
		}
		return treaty.HashOf([]byte(s))
	}
	for _, c := range []struct{ verdicts, want string }{
		{"1 BREACH A", "1"},
		{"1 INCONCLUSIVE, 2 BREACH A 1", "2"},
		{"1 BREACH A, 2 BREACH A 1, 3 BREACH A 2", "1"},
		{"1 BREACH A, 2 BREACH B 1", "1 withdrawn, 2"},
		{"1 BREACH A, 2 NO_BREACH - 1", "1 withdrawn"},
		{"1 BREACH A, 2 BREACH A 1, 3 NO_BREACH - 2", "1 withdrawn"},
		{"1 BREACH A, 2 NO_BREACH - 1, 3 BREACH A 2", "1 withdrawn, 3"},
		{"1 BREACH A, 2 BREACH A", "1, 2"},
	} {
		var all []Breach
		names := map[treaty.Hash]string{}
		for s := range strings.SplitSeq(c.verdicts, ", ") {
			f := append(strings.Fields(s), "", "")
			v := &treaty.Verdict{Party: treaty.Party(f[2]), Amends: id(f[3])}
			if err := v.Outcome.UnmarshalText([]byte(f[1])); err != nil {
				t.Fatal(err)
			}
			names[id(f[0])] = f[0]
			all = addVerdict(all, index.FinalVerdict{ID: id(f[0]), Verdict: v})
		}
		var got []string
		for _, b := range all {
			got = append(got, strings.TrimSpace(names[b.ID]+map[bool]string{true: " withdrawn"}[b.Withdrawn]))
		}
		if fmt.Sprint(got) != fmt.Sprint(strings.Split(c.want, ", ")) {
			t.Errorf("%s: %v, want %s", c.verdicts, got, c.want)
		}
	}
}
