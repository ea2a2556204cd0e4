package status

import (
	"slices"
	"testing"

	"truceline/node/alert"
	"truceline/node/citedevidence"
	"truceline/node/member"
	"truceline/treaty"
)

// Would catch an earlier accord's alarm that is hidden, and a shared one that is shown twice.
func TestInclude(t *testing.T) {
	s, earlier := healthy(), healthy()
	s.Inquiries = []Inquiry{{ID: treaty.Hash{1}}}
	earlier.Inquiries, earlier.KeysGone = s.Inquiries, true
	earlier.Breaches, earlier.CitedLost = []Breach{{Party: "A"}}, []citedevidence.Loss{{What: "batch"}}
	earlier.Review, earlier.Reviews = 1, []Review{{Incident: treaty.Hash{2}}}
	earlier.Problems = []member.Problem{{Kind: member.NoLeader}}
	s.Include(earlier)
	var got []alert.Kind
	for _, c := range Conditions(s, s.Now) {
		got = append(got, c.Kind)
	}
	if !slices.Equal(got, []alert.Kind{alert.KeysGone, alert.EvidenceLost, alert.Review, alert.Inquiry, alert.Breach}) {
		t.Error(got)
	}
}
