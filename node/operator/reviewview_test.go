package operator

import (
	"strings"
	"testing"

	"truceline/internal/messages"
	"truceline/node/inspect"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// Would catch a column that the officer sees as one inconclusive vehicle, and a choice that the node would refuse.
func TestReviewOfAnIncursion(t *testing.T) {
	in := &treaty.Incursion{CameFrom: "B", Vehicles: 20, DepthM: 500, Major: true}
	b := &inspect.Briefing{Means: &inspect.Meaning{Incursion: in, Origin: "Southern side"}}
	b.Own = &treaty.Assessment{Finding: treaty.Inconclusive, Class: treaty.ClassVehicle, Incursion: in}
	s, p := new(api), new(reviewPage)
	s.Net, p.Words = treatytest.New(4).Net, messages.For("en")
	s.fillCase(p, b)
	if p.Head != "Major incursion · about 20 vehicles" || !strings.Contains(p.Case.Means[0], "Southern side’s ground") {
		t.Errorf("%s: %q", p.Head, p.Case.Means)
	}
	if c := p.Case.Choices; len(c) != 2 || c[0].Value != "approve" || c[1].Value != "decline" {
		t.Errorf("choices: %v", c)
	}
}
