package sensorio

import (
	"bytes"
	"encoding/json"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"truceline/sensorio/rawlog"
	"truceline/treaty"
)

// post sends detections to a handler as a peer, and returns the answer.
func post(t *testing.T, h http.Handler, remote string, ds ...treaty.Detection) (int, Answer) {
	t.Helper()
	var body bytes.Buffer
	for _, d := range ds {
		body.Write(append(line(t, d), '\n'))
	}
	r := httptest.NewRequest(http.MethodPost, "/v1/detections", &body)
	r.RemoteAddr = remote
	w := httptest.NewRecorder()
	h.ServeHTTP(w, r)
	var a Answer
	if err := json.Unmarshal(w.Body.Bytes(), &a); err != nil {
		t.Fatalf("%v: %s", err, w.Body)
	}
	return w.Code, a
}

// Would catch an unidentified sender's lines that are sealed, even after a redrive, and lines that stay rejected after
// the sender's address was configured.
func TestStrangers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		fs := vfs.NewMem()
		l := openLog(t, fs)
		known, strange := detection(1), detection(2)
		known.Sensor, strange.Sensor = "acoustic:1", "acoustic:2"
		s := &sealing{}
		in := intake(t, l, s.hand, nil, PushSource(PushID))
		if err := run(t, in, func() {
			h, err := in.Handler(PushID)
			if err != nil {
				t.Fatal(err)
			}
			for _, c := range []struct {
				from string
				d    treaty.Detection
			}{{"192.0.2.7:4242", known}, {"[::ffff:192.0.2.9]:1", strange}} {
				code, a := post(t, h, UnidentifiedPeer(c.from), c.d)
				if code != http.StatusOK || a.Accepted != 0 || a.DeadLetters != 1 ||
					!strings.Contains(a.LetIn, string(c.d.Sensor)) {
					t.Errorf("%s: %d %+v", c.from, code, a)
				}
			}
			if _, a := post(t, h, "127.0.0.1:9", detection(3)); a.Accepted != 1 || a.LetIn != "" {
				t.Errorf("the node's own machine: %+v", a)
			}
		}); err != nil {
			t.Fatal(err)
		}
		if len(s.open) != 1 {
			t.Errorf("%d detections were handed over", len(s.open))
		}
		list, err := ReadLetters(t.Context(), l)
		if err != nil {
			t.Fatal(err)
		}
		for _, entry := range []string{`"192.0.2.7": ["acoustic:1"]`, `"192.0.2.9": ["acoustic:2"]`} {
			if !strings.Contains(list.LetIn, entry) {
				t.Errorf("%s is missing in\n%s", entry, list.LetIn)
			}
		}
		s = &sealing{}
		push := PushSource(PushID)
		push.Bindings, push.Operators = []Binding{{"192.0.2.7", sensors("acoustic:1")}}, true
		in = intake(t, l, s.hand, nil, push)
		if err := run(t, in, func() {
			if done, err := in.Redrive(t.Context()); err != nil || done.Again != 1 {
				t.Errorf("%+v, %v", done, err)
			}
			synctest.Wait()
			h, err := in.Handler(PushID)
			if err != nil {
				t.Fatal(err)
			}
			known.NativeID = "another"
			if _, a := post(t, h, UnidentifiedPeer("192.0.2.9:1"), known); a.Accepted != 0 {
				t.Error("another address speaks for the sensor")
			}
			known.NativeID = "own"
			if _, a := post(t, h, "127.0.0.1:1", known, detection(5)); a.Accepted != 2 {
				t.Errorf("the node's own machine, with an entry for others: %+v", a)
			}
		}); err != nil {
			t.Fatal(err)
		}
		for _, d := range s.open {
			if d.Sensor == "acoustic:2" {
				t.Error("a stranger's detection is sealed")
			}
			if d.NativeID == "" && d.Sensor == "acoustic:1" && d.Trust != treaty.TrustNetwork {
				t.Errorf("an address gives trust %s", d.Trust)
			}
		}
	})
}

// Would catch an unidentified sender that names its sensor "*", so that the suggested entry would admit it for all
// sensors.
func TestStrangersSuggestNoWildcard(t *testing.T) {
	d, many := detection(1), detection(2)
	d.Sensor, many.Sensor = "acoustic:1", "acoustic:*"
	var raws []Raw
	for _, x := range []treaty.Detection{d, many} {
		raws = append(raws, Raw{
			SourceID: PushID, Peer: UnidentifiedPeer("192.0.2.7:1"), MediaType: MediaNDJSON,
			Bytes: line(t, x),
		})
	}
	if entry := suggestEntry(raws); !strings.Contains(entry, `["acoustic:1"]`) {
		t.Error(entry)
	}
}

// Would catch an unauthenticated source that accepts an unlisted sensor.
func TestOpenSource(t *testing.T) {
	c := SourceConfig{ID: "net", Source: &feed{}, Decoder: NDJSON{}, Anybody: true, FreeNames: true}
	raw := Raw{Peer: "192.0.2.7:1", MediaType: MediaNDJSON, Bytes: line(t, detection(1)), Recv: detection(1).Time.Value}
	for _, c := range []struct {
		listed []treaty.SensorID
		ok     bool
	}{{nil, false}, {[]treaty.SensorID{detection(1).Sensor}, true}} {
		src := SourceConfig{
			ID: "net", Source: &feed{}, Decoder: NDJSON{}, Anybody: true, FreeNames: true,
			Sensors: c.listed,
		}
		all := []SourceConfig{src}
		bindClaims(all)
		if _, err := decodeAndCheck(&all[0], time.Second, raw); (err == nil) != c.ok {
			t.Errorf("listed %v: %v", c.listed, err)
		}
	}
	c.Anybody = false
	if _, err := decodeAndCheck(&c, time.Second, raw); err != nil {
		t.Error(err)
	}
}

// Would catch a POST that blocks on a full disk instead of being refused.
func TestPushToAFullDisk(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l, err := rawlog.Open(rawlog.Config{
			FS: crowded{vfs.NewMem(), 16 << 20}, Dir: "raw", SegmentBytes: 1 << 20, MinFree: 8 << 20,
			Log: slog.New(slog.DiscardHandler),
		})
		if err != nil {
			t.Fatal(err)
		}
		s := &sealing{}
		in := intake(t, l, s.hand, nil, PushSource(PushID))
		if err := run(t, in, func() {
			h, err := in.Handler(PushID)
			if err != nil {
				t.Fatal(err)
			}
			// This detection stays unsealed, so the log cannot free any space.
			if _, a := post(t, h, "127.0.0.1:1", detection(1)); a.Accepted != 1 {
				t.Errorf("%+v", a)
			}
			began, code := time.Now(), http.StatusOK
			for i := 0; i < 1000 && code == http.StatusOK; i++ {
				w := httptest.NewRecorder()
				h.ServeHTTP(w, httptest.NewRequest(http.MethodPost, "/",
					strings.NewReader(strings.Repeat("x", 60_000))))
				code = w.Code
			}
			if code != http.StatusServiceUnavailable || time.Since(began) > time.Second {
				t.Errorf("%d after %s", code, time.Since(began))
			}
		}); err != nil {
			t.Fatal(err)
		}
	})
}

// Would catch a body of a million tiny lines that takes a hundred times its size before it is refused.
func TestSplitLinesStops(t *testing.T) {
	lines, numbers := splitLines(bytes.Repeat([]byte("{}\n"), 1_000_000), 11)
	if len(lines) != 11 || cap(lines) > 100 || numbers[10] != 11 {
		t.Errorf("%d lines, room for %d", len(lines), cap(lines))
	}
}
