package form

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/prometheus/client_golang/prometheus"

	"truceline/sensorio"
	"truceline/sensorio/observer"
	"truceline/sensorio/rawlog"
	"truceline/treaty"
)

// desk is an intake with one source of reports and one of lines, together with the detections that it hands over.
type desk struct {
	h    http.Handler
	mu   sync.Mutex
	got  []treaty.Detection
	in   *sensorio.Intake
	log  *rawlog.Log
	stop func()
}

func newDesk(t *testing.T) *desk {
	log := slog.New(slog.DiscardHandler)
	l, err := rawlog.Open(rawlog.Config{FS: vfs.NewMem(), Dir: "raw", Log: log})
	if err != nil {
		t.Fatal(err)
	}
	d := &desk{log: l}
	d.in, err = sensorio.NewIntake(sensorio.IntakeConfig{
		RawLog: l, Clock: sensorio.RealClock(), Registerer: prometheus.NewRegistry(), Log: log,
		Hand: func(_ context.Context, ds []treaty.Detection) error {
			d.mu.Lock()
			defer d.mu.Unlock()
			d.got = append(d.got, ds...)
			return nil
		},
		Sources: []sensorio.SourceConfig{
			{
				ID: "posts", Decoder: observer.Decoder{
					Mode: treaty.ModeExercise, Trust: treaty.TrustChannel,
					Watch: time.Second, PositionMm: 1000,
				},
				Bindings: []sensorio.Binding{{
					Peer:    "seven",
					Sensors: []treaty.SensorID{"observer:post 7", "observer:Patrol*"},
				}},
				Authenticate: func(r *http.Request) (string, error) {
					if r.Header.Get("Authorization") == "Bearer open sesame" {
						return "seven", nil
					}
					return "", errors.New("no")
				},
			},
			sensorio.PushSource("http"),
		},
	})
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	done := make(chan error, 1)
	go func() { done <- d.in.Run(ctx) }()
	d.stop = func() {
		cancel()
		if err := <-done; err != nil {
			t.Error(err)
		}
	}
	m := http.NewServeMux()
	m.Handle("/v1/sources/{id}/report", HandlerAt(d.in, func() []treaty.Position {
		return []treaty.Position{
			{LatE7: 484e6, LonE7: 384e6},
			{LatE7: 484e6, LonE7: 390e6},
			{LatE7: 490e6, LonE7: 390e6},
		}
	}))
	d.h = m
	return d
}

func (d *desk) ask(method, path string, form url.Values, header ...string) (int, string) {
	r := httptest.NewRequest(method, "http://192.0.2.1:7001"+path, strings.NewReader(form.Encode()))
	if method == http.MethodPost {
		r.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	}
	for i := 0; i+1 < len(header); i += 2 {
		r.Header.Set(header[i], header[i+1])
	}
	w := httptest.NewRecorder()
	d.h.ServeHTTP(w, r)
	synctest.Wait()
	return w.Code, w.Body.String()
}

const page7 = "/v1/sources/posts/report"

func values(change ...string) url.Values {
	v := url.Values{}
	for k, x := range map[string]string{
		"id": strings.Repeat("ab", 16), "token": "open sesame", "observer": "post 7", "lat": "48.5", "lon": "38.6",
		"date": "1999-12-31", "offset": "-02:00",
		"from": "10:25", "until": "10:30", "means": "Observation post", "observation": "Heard", "count": "about 8",
		"description": "explosion",
		"direction":   "SSE", "distance": "2-3 km", "text": "<script>alert(1)</script>",
	} {
		v.Set(k, x)
	}
	for i := 0; i+1 < len(change); i += 2 {
		v.Set(change[i], change[i+1])
	}
	return v
}

// Would catch a confirmation of a report that is not stored, a report that counts twice, and one whose content is
// changed.
func TestReport(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d := newDesk(t)
		defer d.stop()
		code, body := d.ask(http.MethodGet, page7, nil, "Sec-Fetch-Site", "none")
		nonce := regexp.MustCompile(`name="id" value="([0-9a-f]{32})"`).FindStringSubmatch(body)
		if code != http.StatusOK || nonce == nil || !strings.Contains(body, "EXERCISE") {
			t.Fatalf("%d\n%s", code, body)
		}
		for _, f := range slices.Concat(fields, []string{"token", "from", "until"}) {
			if !strings.Contains(body, `name="`+f+`"`) {
				t.Errorf("the page has no field %s", f)
			}
		}
		for range 2 {
			code, body = d.ask(http.MethodPost, page7, values("id", nonce[1]), "Origin", "http://192.0.2.1:7001",
				"Sec-Fetch-Site", "same-origin")
			if code != http.StatusOK || !strings.Contains(body,
				"Received: explosion, 1999-12-31 12:28 UTC") {
				t.Fatalf("%d\n%s", code, body)
			}
			if strings.Contains(body, nonce[1]) {
				t.Error("the next report would have the number of this one")
			}
		}
		if len(d.got) != 1 {
			t.Fatalf("%d reports were handed over", len(d.got))
		}
		if g := d.got[0]; g.Human.CountMin != 6 || g.Human.CountMax != 10 || g.Human.DistanceMaxMm != 3_000_000 || g.Human.Means != "STATIC" ||
			g.Mode != treaty.ModeExercise || g.Sensor != "observer:post 7" ||
			g.Human.Text != "explosion; <script>alert(1)</script>" {
			t.Errorf("%+v %+v", g, g.Human)
		}
	})
}

// Would catch a report that is accepted without a token, under another's name, from a foreign page, or incomplete.
func TestRefusals(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d := newDesk(t)
		defer d.stop()
		for name, c := range map[string]struct {
			form   url.Values
			code   int
			want   string
			path   string
			header []string
		}{
			"wrong token": {
				form: values("token", "sesame"), code: http.StatusUnauthorized,
				want: "access code is wrong",
			},
			"another's name": {form: values("observer", "post 8"), code: http.StatusBadRequest, want: "call sign does not belong"},
			"no position":    {form: values("lat", ""), code: http.StatusBadRequest, want: "type your position"},
			"two things wrong": {
				form: values("distance", "far", "count", "many"), code: http.StatusBadRequest,
				want: "distance in metres",
			},
			"no offset": {
				form: values("offset", ""), code: http.StatusBadRequest,
				want: "its offset from UTC",
			},
			"the future":           {form: values("date", "2090-01-01"), code: http.StatusBadRequest, want: "future"},
			"markup comes escaped": {form: values("count", `"><script>`), code: http.StatusBadRequest, want: "&#34;&gt;&lt;script&gt;"},
			"no number":            {form: values("id", "1"), code: http.StatusBadRequest, want: "once more"},
			"too long": {
				form: values("text", strings.Repeat("x", maxBody)), code: http.StatusBadRequest,
				want: "over",
			},
			"another page": {
				form: values(), code: http.StatusForbidden,
				header: []string{"Origin", "http://example.org"},
			},
			"another site": {
				form: values(), code: http.StatusForbidden,
				header: []string{"Sec-Fetch-Site", "cross-site"},
			},
			"a source of lines": {form: values(), code: http.StatusNotFound, path: "/v1/sources/http/report"},
			"no source":         {form: values(), code: http.StatusNotFound, path: "/v1/sources/x/report"},
		} {
			if c.path == "" {
				c.path = page7
			}
			code, body := d.ask(http.MethodPost, c.path, c.form, c.header...)
			if code != c.code || !strings.Contains(body, c.want) || strings.Contains(body, "<script>") {
				t.Errorf("%s: %d, want %d with %q\n%s", name, code, c.code, c.want, body)
			}
		}
		if code, _ := d.ask(http.MethodPut, page7, nil); code != http.StatusMethodNotAllowed {
			t.Errorf("PUT: %d", code)
		}
		if len(d.got) != 0 || d.in.Stats().DeadLetters != 0 {
			t.Errorf("%d handed over, %+v", len(d.got), d.in.Stats())
		}
	})
}

// Would catch a choice on the page that the reader of reports does not know.
func TestChoices(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d := newDesk(t)
		defer d.stop()
		_, body := d.ask(http.MethodGet, page7, nil)
		n := 0
		for _, c := range regexp.MustCompile(`type="radio" name="(\w+)" value="(\w+)"`).FindAllStringSubmatch(body, -1) {
			n++
			if code, body := d.ask(http.MethodPost, page7, values(c[1], c[2], "id", fmt.Sprintf("%032x", n))); code != http.StatusOK {
				t.Errorf("%s %q: %d\n%s", c[1], c[2], code, body)
			}
		}
		if n != 13+4+5+2+3+4 {
			t.Errorf("%d choices on the page", n)
		}
	})
}

// Would catch a report that is refused for how a phone writes it.
func TestPhones(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d := newDesk(t)
		defer d.stop()
		now := time.Now().UTC() // the bubble's clock begins at midnight
		time.Sleep(8 * time.Second)
		for i, change := range [][]string{
			{"lat", "48,5", "lon", "38,6", "distance", "1,5 km"},
			{"observer", "Post 7 "},
			{"observer", "patrol 4"},
			{"text", strings.Repeat("я", 1500)},
			{"text", strings.Repeat("𝄞", 1500)},
			{"date", now.Format(time.DateOnly), "offset", "Z", "from", now.Format("15:04"), "until", ""},
			{"lat", "48°30'N", "lon", "38°36'E"},
		} {
			code, body := d.ask(http.MethodPost, page7,
				values(append(change, "id", strings.Repeat("0", 31)+string(rune('0'+i)), "count",
					string(rune('1'+i)))...))
			if code != http.StatusOK {
				t.Errorf("%.60q: %d\n%s", change, code, body)
			}
		}
		var names []string
		for _, g := range d.got {
			names = append(names, string(g.Sensor))
			if g.Pose.Position.LatE7 != 485e6 || g.Time.Value > treaty.TimeOf(time.Now()) {
				t.Errorf("%+v", g)
			}
		}
		if slices.Sort(names); !slices.Contains(names, "observer:Patrol 4") || slices.Contains(names, "observer:Post 7") {
			t.Errorf("names %q", names)
		}
	})
}

// Would catch a position on another continent that is accepted without confirmation, and a confirmation that is never
// accepted.
func TestFarPlace(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d := newDesk(t)
		defer d.stop()
		turned := []string{"lat", "38.6", "lon", "48.5"}
		code, body := d.ask(http.MethodPost, page7, values(turned...))
		sure := regexp.MustCompile(`name="sure" value="([^"]+)"`).FindStringSubmatch(body)
		if code != http.StatusConflict || !strings.Contains(body, "the other way round") || sure == nil ||
			len(d.got) > 0 {
			t.Fatalf("%d\n%s", code, body)
		}
		if code, _ = d.ask(http.MethodPost, page7, values("lat", "39.6", "lon", "48.5", "sure", sure[1])); code != http.StatusConflict {
			t.Errorf("another place than the one that is right: %d", code)
		}
		if code, body = d.ask(http.MethodPost, page7, values(append(turned, "sure", sure[1])...)); code != http.StatusOK || len(d.got) != 1 {
			t.Errorf("%d\n%s", code, body)
		}
	})
}
