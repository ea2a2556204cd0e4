package sensorthings

import (
	"context"
	"errors"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/prometheus/client_golang/prometheus"

	"truceline/sensorio"
	"truceline/sensorio/rawlog"
	"truceline/treaty"
)

// Would catch status 201 for an Observation that is not stored, an Observation accepted for another source's sensor,
// and a path that selects the wrong stream.
func TestPost(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		log := slog.New(slog.DiscardHandler)
		l, err := rawlog.Open(rawlog.Config{FS: vfs.NewMem(), Dir: "raw", Log: log})
		if err != nil {
			t.Fatal(err)
		}
		var got []treaty.Detection // synctest.Wait synchronizes access to it
		in, err := sensorio.NewIntake(sensorio.IntakeConfig{
			RawLog: l, Clock: sensorio.RealClock(), Registerer: prometheus.NewRegistry(), Log: log,
			Hand: func(_ context.Context, ds []treaty.Detection) error { got = append(got, ds...); return nil },
			Sources: []sensorio.SourceConfig{
				{
					ID: "civil", Decoder: decoder,
					Bindings: []sensorio.Binding{{Peer: "mill", Sensors: []treaty.SensorID{"met:1"}}},
					Authenticate: func(r *http.Request) (string, error) {
						if r.Header.Get("Authorization") == "Bearer open sesame" {
							return "mill", nil
						}
						return "", errors.New("no such token")
					},
				},
				sensorio.PushSource("lines"),
			},
		})
		if err != nil {
			t.Fatal(err)
		}
		ctx, cancel := context.WithCancel(t.Context())
		done := make(chan error, 1)
		go func() { done <- in.Run(ctx) }()
		m := http.NewServeMux()
		m.Handle("/v1/sources/{id}/v1.1/{path...}", Handler(in))
		const body = `{"phenomenonTime":"1999-12-31T23:00:00Z","result":21.4}`
		for _, c := range []struct {
			method, path, password, body string
			code                         int
			want                         string
		}{
			{"POST", "civil/v1.1/Datastreams(1)/Observations", "open sesame", body, 201, ""},
			{
				"POST", "civil/v1.1/Datastreams('1')/Observations", "open sesame",
				strings.Replace(body, "21.4", "21.5", 1), 201, "",
			},
			{"POST", "civil/v1.1/Observations", "open sesame", `{"result":21.6,"Datastream":{"@iot.id":1}}`, 201, ""},
			{"POST", "civil/v1.1/Observations", "open sesame", body, 400, "names its Datastream"},
			// a sensor of another source
			{"POST", "civil/v1.1/Datastreams(2)/Observations", "open sesame", body, 400, "identity"},
			{
				"POST", "civil/v1.1/Datastreams(1)/Observations", "open sesame",
				body + strings.Repeat(" ", MaxObservation), 400, "too large",
			},
			{"POST", "civil/v1.1/Datastreams(1)/Observations", "sesame", body, 401, "no such token"},
			{"POST", "civil/v1.1/Things", "open sesame", body, 404, "only Observations"},
			{"POST", "civil/v1.1/x/Datastreams(1)/Observations", "open sesame", body, 404, "only Observations"},
			{"POST", "lines/v1.1/Observations", "open sesame", body, 404, "takes no Observations"},
			{"POST", "none/v1.1/Observations", "open sesame", body, 404, "no source"},
			{"GET", "civil/v1.1/Observations", "open sesame", "", 405, "no queries"},
		} {
			r := httptest.NewRequest(c.method, "/v1/sources/"+c.path, strings.NewReader(c.body))
			r.SetBasicAuth("mill", c.password)
			w := httptest.NewRecorder()
			m.ServeHTTP(w, r)
			if w.Code != c.code || !strings.Contains(w.Body.String(), c.want) ||
				(w.Header().Get("Location") != "") != (c.code == 201) {
				t.Errorf("%s %s: %d %s, want %d %s", c.method, c.path, w.Code, w.Body, c.code, c.want)
			}
		}
		synctest.Wait()
		if len(got) != 3 || got[0].Status.TempMC != 21_400 || got[1].Status.TempMC != 21_500 ||
			got[2].Status.TempMC != 21_600 {
			t.Errorf("handed over: %+v", got)
		}
		cancel()
		if err := <-done; err != nil {
			t.Error(err)
		}
	})
}
