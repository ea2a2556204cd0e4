package nodefile

import (
	"testing"
	"time"
)

// Would catch a period so short that late evidence is archived, and a setting that is silently ignored.
func TestKeepSeals(t *testing.T) {
	t.Parallel()
	for keep, days := range map[string]time.Duration{"32d": 32, "90d": 90, "31d": 0, "90": 0, "2160h": 0, "999999d": 0} {
		got, err := (&File{Archive: "archive", Keep: keep}).KeepSeals()
		if got != days*24*time.Hour || (err != nil) != (days == 0) {
			t.Errorf("keep: %s gives %s, %v", keep, got, err)
		}
	}
	if _, err := (&File{Keep: "90d"}).KeepSeals(); err == nil {
		t.Error("keep is accepted without archive")
	}
}
