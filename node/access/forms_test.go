package access

import (
	"errors"
	"net/http"
	"slices"
	"testing"
	"time"
)

// Would catch a key that is admitted twice, also after a restart or after its form was reported as unsigned, one form's
// outcome that is reported for another, and a signature that the log loses if the node stops before the result.
func TestFormIsCarriedOutOnce(t *testing.T) {
	dir, now := t.TempDir(), time.Now()
	open := func() *Log {
		s, err := Open(dir)
		if err != nil {
			t.Fatal(err)
		}
		return s.Audit
	}
	both := []Statement{{"01", "BREACH by B"}, {"02", "INCONCLUSIVE"}}
	forms := map[string]struct {
		signed        []Statement
		status        int
		live, restart FormState
	}{
		"signed":  {both, http.StatusOK, FormDone, FormDone},
		"refused": {nil, http.StatusConflict, FormUnsigned, FormUnsigned},
		"partly":  {both[:1], http.StatusServiceUnavailable, FormInterrupted, FormInterrupted},
		"killed":  {both[1:], 0, FormRunning, FormInterrupted},
	}
	log := open()
	for key, f := range forms {
		id, err := log.Begin(Entry{Time: now, Form: key})
		for _, s := range f.signed {
			err = errors.Join(err, log.Sign(id, now, s))
		}
		if f.status != 0 {
			err = errors.Join(err, log.End(id, now, f.status, nil))
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	for _, l := range []*Log{log, open()} {
		for key, f := range forms {
			want := map[bool]FormState{true: f.live, false: f.restart}[l == log]
			if o, err := l.Outcome(key, now); err != nil || o.State != want || !slices.Equal(o.Signed, f.signed) {
				t.Errorf("%s: %+v, %v, want %s", key, o, err, want)
			}
		}
		if o, err := l.Outcome("delayed", now); err != nil || o.State != FormUnsigned {
			t.Errorf("a form that has not arrived: %+v, %v", o, err)
		}
		for _, key := range []string{"signed", "killed", "delayed"} {
			if _, err := l.Begin(Entry{Time: now, Form: key}); !errors.Is(err, ErrFormSpent) {
				t.Errorf("%s is admitted again: %v", key, err)
			}
		}
	}
}
