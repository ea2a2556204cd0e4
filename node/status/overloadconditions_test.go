package status

import (
	"strings"
	"testing"

	"truceline/node/judging"
	"truceline/treaty"
)

// Would catch advice that blames a nation whose detections went unjudged because others had exhausted the search.
func TestOnlyExcessIsBlamed(t *testing.T) {
	for cause, blames := range map[judging.OverloadCause]bool{judging.OverShare: true, judging.SearchLimit: false} {
		c := conditions{s: &Status{Overloads: []judging.Overload{
			{Nations: []treaty.Nation{"BEL"}, Causes: []judging.OverloadCause{cause}},
		}}}
		if c.overloads(); len(c.all) != 1 || strings.Contains(c.all[0].Do, "its sensors are sending more") != blames {
			t.Errorf("%s: %+v", cause, c.all)
		}
	}
}
