package sapient

import (
	"fmt"
	"testing"

	"truceline/sensorio"
)

// Would catch an unlikely class or a doubtful report that keeps its full confidence.
func TestDoubt(t *testing.T) {
	shot, blast := str(1, "cfv:shot"), str(1, "cfv:explosion")
	for name, c := range map[string]struct {
		parts [][]byte
		want  string
	}{
		"likely":        {[][]byte{msg(11, shot, flt(2, 0.75))}, "SHOT 600000 REAL"},
		"no number":     {[][]byte{msg(11, shot)}, "SHOT 800000 REAL"},
		"unlikely":      {[][]byte{msg(11, shot, flt(2, 0.4))}, "UNDETERMINED 800000 REAL"},
		"ruled out":     {[][]byte{msg(11, shot, flt(2, 0))}, "UNDETERMINED 800000 REAL"},
		"either":        {[][]byte{msg(11, shot), msg(11, blast)}, "UNDETERMINED 800000 REAL"},
		"scored singly": {[][]byte{msg(11, shot, flt(2, 0.9)), msg(11, blast, flt(2, 0.6))}, "SHOT 480000 REAL"},
		"tentative":     {[][]byte{msg(11, shot), str(4, "TENTATIVE")}, "UNDETERMINED 400000 REAL"},
		"self test":     {[][]byte{msg(11, shot), str(4, "self_test")}, "UNDETERMINED 400000 TEST"},
		"predicted":     {[][]byte{msg(11, shot), str(4, "Predicted")}, ""},
		"taken back":    {[][]byte{msg(11, shot), str(4, "FALSE_ALARM")}, ""},
	} {
		ds, err := decoder(nil).Decode(sensorio.Raw{Bytes: detection(append(c.parts, rb(1, 1, 10), flt(7, 0.8))...)})
		got := ""
		for _, d := range ds {
			got += fmt.Sprintf("%s %d %s", d.Class, d.Confidence, d.Mode)
		}
		if err != nil || got != c.want {
			t.Errorf("%s: %q, %v, want %q", name, got, err, c.want)
		}
	}
}
