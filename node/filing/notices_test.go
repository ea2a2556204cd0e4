package filing

import (
	"strings"
	"testing"
	"time"

	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// Would catch an officer who is not told that a notice is too wide to protect a demolition from a coincidence.
func TestWideNoticeWarns(t *testing.T) {
	t.Parallel()
	d := newDesk(t, treatytest.NewWith(4, func(a *treaty.Accord) {
		a.Policy.Rules = 6
		a.Clauses[0].Exceptions = []treaty.Exception{{Kind: treaty.ExceptExercise, AheadNs: int64(time.Minute)}}
	}))
	for radiusM, warns := range map[uint32]bool{2000: false, 5000: true} {
		filed, err := d.filer("AUT").Notice(t.Context(), &treaty.Notice{
			Kind: treaty.ExceptExercise, Party: "A", From: d.Now, Until: d.Now.Add(time.Hour),
			Area: treaty.Circle{Centre: treaty.Position{LatE7: 481e6, LonE7: 38e7}, RadiusM: radiusM},
		}, false)
		if err != nil || strings.Contains(filed.Warning, "still a breach") != warns {
			t.Errorf("within %d m: %+v, %v", radiusM, filed, err)
		}
	}
}
