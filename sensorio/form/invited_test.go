package form

import (
	"context"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/cockroachdb/pebble/v2/vfs"
	"github.com/prometheus/client_golang/prometheus"

	"truceline/sensorio"
	"truceline/sensorio/rawlog"
	"truceline/treaty"
)

// Would catch a report under another's name, one through a revoked link, and a link that gives access to other sources'
// forms.
func TestInvited(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		log := slog.New(slog.DiscardHandler)
		l, err := rawlog.Open(rawlog.Config{FS: vfs.NewMem(), Dir: "raw", Log: log})
		if err != nil {
			t.Fatal(err)
		}
		invited := map[string]string{"abc": "Анна"}
		var got []treaty.Detection // synctest.Wait synchronizes access
		in, err := sensorio.NewIntake(sensorio.IntakeConfig{
			RawLog: l, Clock: sensorio.RealClock(), Registerer: prometheus.NewRegistry(), Log: log,
			Hand: func(_ context.Context, ds []treaty.Detection) error { got = append(got, ds...); return nil },
			Sources: []sensorio.SourceConfig{InvitedSource(treaty.ModeReal, func(token string) string {
				return invited[token]
			})},
		})
		if err != nil {
			t.Fatal(err)
		}
		ctx, cancel := context.WithCancel(t.Context())
		done := make(chan error, 1)
		go func() { done <- in.Run(ctx) }()
		m := http.NewServeMux()
		m.Handle("/report/{token}", Invited(in, nil))
		m.Handle("/v1/sources/{id}/report", HandlerAt(in, nil))
		ask := func(method, path string, form url.Values) (int, string) {
			r := httptest.NewRequest(method, "http://192.0.2.1:7001"+path, strings.NewReader(form.Encode()))
			r.Header.Set("Content-Type", "application/x-www-form-urlencoded")
			w := httptest.NewRecorder()
			m.ServeHTTP(w, r)
			synctest.Wait()
			return w.Code, w.Body.String()
		}
		if code, page := ask(http.MethodGet, "/report/abc", nil); code != 200 || !strings.Contains(page, "Анна") || strings.Contains(page, `name="token"`) {
			t.Errorf("%d %s", code, page)
		}
		if code, page := ask(http.MethodPost, "/report/abc", values("observer", "post 7", "token", "x")); code != 200 || !strings.Contains(page, "Received") {
			t.Errorf("%d %s", code, page)
		}
		if len(got) != 1 || got[0].Sensor != "invited:Анна" || got[0].Trust != treaty.TrustNetwork ||
			got[0].Mode != treaty.ModeReal {
			t.Errorf("%+v", got)
		}
		delete(invited, "abc")
		for _, path := range []string{"/report/abc", "/report/x", "/v1/sources/invited/report"} {
			for _, method := range []string{http.MethodGet, http.MethodPost} {
				if code, _ := ask(method, path, values("id", strings.Repeat("cd", 16))); code != http.StatusNotFound {
					t.Errorf("%s %s: %d", method, path, code)
				}
			}
		}
		cancel()
		if err := <-done; err != nil {
			t.Error(err)
		}
		if len(got) != 1 {
			t.Errorf("%d reports are taken", len(got))
		}
	})
}
