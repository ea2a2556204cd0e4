package sensorio

import (
	"bytes"
	"context"
	"errors"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"truceline/treaty"
)

// guarded is a source of lines with two senders, each for its own sensor.
func guarded() SourceConfig {
	c := PushSource("arrays")
	c.Bindings = []Binding{{"seven", sensors("acoustic:7")}, {"eight", sensors("acoustic:8")}}
	c.Authenticate = func(r *http.Request) (string, error) {
		peer, ok := strings.CutPrefix(r.Header.Get("Authorization"), "Bearer ")
		if !ok {
			return "", errors.New("credential: send a token")
		}
		return peer, nil
	}
	return c
}

// Would catch lines that are taken without a credential, or for a sensor that another credential speaks for.
func TestPushCredential(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := &sealing{}
		in := intake(t, openLog(t, vfs.NewMem()), s.hand, nil, guarded(), PushSource("http"))
		if err := run(t, in, func() {
			for i, c := range []struct {
				source, token string
				sensor        treaty.SensorID
				code          int
				want          string
			}{
				{"arrays", "seven", "acoustic:7", http.StatusOK, `"accepted":1`},
				{
					"arrays", "eight", "acoustic:7", http.StatusOK,
					"peer \\\"seven\\\" of source \\\"arrays\\\" speaks for it",
				},
				{"arrays", "", "acoustic:7", http.StatusUnauthorized, "send a token"},
				{"http", "", "acoustic:7", http.StatusOK, "claimed by another"},
				{"http", "", "acoustic:9", http.StatusOK, `"accepted":1`},
			} {
				h, err := in.Handler(c.source)
				if err != nil {
					t.Fatal(err)
				}
				d := detection(i)
				d.Sensor = c.sensor
				r := httptest.NewRequest(http.MethodPost, "/", bytes.NewReader(line(t, d)))
				if c.token != "" {
					r.Header.Set("Authorization", "Bearer "+c.token)
				}
				w := httptest.NewRecorder()
				h.ServeHTTP(w, r)
				if w.Code != c.code || !strings.Contains(w.Body.String(), c.want) {
					t.Errorf("%+v: %d %s", c, w.Code, w.Body)
				}
			}
			synctest.Wait()
			if len(s.open) != 2 || in.Stats().DeadLetters != 2 {
				t.Errorf("%d handed over, %+v", len(s.open), in.Stats())
			}
		}); err != nil {
			t.Fatal(err)
		}
	})
}

// Would catch a message that is confirmed but not stored, a Keep that blocks forever, and a push into a source that has
// its own transport.
func TestPushInput(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := &sealing{}
		c := guarded()
		c.QueueMessages = 1
		in := intake(t, openLog(t, vfs.NewMem()), s.hand, nil, c,
			SourceConfig{ID: "own", Source: &feed{}, Decoder: NDJSON{}})
		for _, id := range []string{"own", "none"} {
			if _, err := in.PushInput(id); err == nil {
				t.Errorf("%q can be pushed to", id)
			}
		}
		pushed, err := in.PushInput("arrays")
		if err != nil {
			t.Fatal(err)
		}
		d := detection(1)
		d.Sensor = "acoustic:7"
		raw := Raw{Peer: "seven", MediaType: MediaNDJSON, Bytes: line(t, d)}
		if ds, err := pushed.Try(raw); err != nil || len(ds) != 1 {
			t.Errorf("%v, %v", ds, err)
		}
		_, err = pushed.Try(Raw{Peer: "eight", MediaType: MediaNDJSON, Bytes: raw.Bytes})
		if !errors.Is(err, ErrClaimed) {
			t.Error(err)
		}
		// The intake is not running yet, so the first message waits until its context expires, and the second finds the
		// queue full.
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		if err := pushed.Keep(ctx, raw); !errors.Is(err, context.DeadlineExceeded) {
			t.Error(err)
		}
		if err := pushed.Keep(t.Context(), raw); !errors.Is(err, ErrBusy) {
			t.Error(err)
		}
		if err := run(t, in, func() {
			if err := pushed.Keep(t.Context(), raw); err != nil {
				t.Error(err)
			}
			synctest.Wait()
			if len(s.open) != 1 { // the second message is a duplicate of the first
				t.Errorf("%d handed over", len(s.open))
			}
		}); err != nil {
			t.Fatal(err)
		}
	})
}
