package operator

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"truceline/node/alert"
	"truceline/node/status"
	"truceline/treaty"
)

func (s *api) getStatus(w http.ResponseWriter, r *http.Request) {
	current := s.Status()
	if s.identify(r, bearerToken(r)).isProgram() { // a monitor must not learn the sensors' positions
		current.Sensors.Unlisted = slices.Clone(current.Sensors.Unlisted)
		for i := range current.Sensors.Unlisted {
			if u := &current.Sensors.Unlisted[i]; u.Entry != "" {
				u.Entry = "# only an officer sees this line"
			}
		}
	}
	writeJSON(w, http.StatusOK, current)
}

// getHealth responds with 200 if no condition needs action, and otherwise with 503. The conditions can
// give sensors away, so only a monitor gets their list.
func (s *api) getHealth(w http.ResponseWriter, r *http.Request) {
	current := s.Status()
	all := status.Conditions(&current, current.Now)
	w.Header().Set("Content-Type", "text/plain; charset=utf-8")
	w.Header().Set("Cache-Control", "no-store")
	if status.Quiet(all) {
		_, _ = w.Write([]byte("ok\n"))
		return
	}
	w.WriteHeader(http.StatusServiceUnavailable)
	if !s.grants(r, s.identify(r, bearerToken(r)), monitor) {
		return
	}
	for _, c := range all {
		if c.Class != alert.News {
			_, _ = fmt.Fprintf(w, "%s: %s\n", c.Kind, strings.Join(strings.Fields(c.What), " "))
		}
	}
}

// getCoverage sends the coverage map. With sensors=3&hears_m=9000 the map proposes sites for three more microphones.
func (s *api) getCoverage(w http.ResponseWriter, r *http.Request) {
	number := func(name string, least, most int64) (int64, error) {
		text := r.URL.Query().Get(name)
		if text == "" {
			return 0, nil
		}
		v, err := strconv.ParseInt(text, 10, 64)
		if err != nil || v < least || v > most {
			return 0, fmt.Errorf("%s: %.20q: use %d to %d", name, text, least, most)
		}
		return v, nil
	}
	more, err1 := number("sensors", 1, 20)
	hears, err2 := number("hears_m", 100, 50_000)
	if err := errors.Join(err1, err2); err != nil {
		writeError(w, http.StatusBadRequest, err)
		return
	}
	m := status.MapCoverage(s.Net, s.Listening(), s.Nation, int(more), hears)
	if m == nil {
		writeError(w, http.StatusServiceUnavailable,
			errors.New("this node does not know yet which sensors are active: ask again half an hour after its start"))
		return
	}
	if r.URL.Query().Get("format") != "svg" {
		writeJSON(w, http.StatusOK, m)
		return
	}
	w.Header().Set("Content-Type", "image/svg+xml")
	_, _ = io.WriteString(w, m.SVG(s.Net.Accord, s.Places))
}

// TriedAlert is the result of a test alert for one receiver.
type TriedAlert struct {
	Receiver string `json:"receiver"`
	Error    string `json:"error,omitempty"` // empty if the receiver accepted the alert
}

// TryAlerts sends a test alert to each receiver.
func TryAlerts(ctx context.Context, receivers []alert.Receiver, nation treaty.Nation) []TriedAlert {
	all := []TriedAlert{}
	for _, r := range receivers {
		tried := TriedAlert{Receiver: r.Name()}
		if err := alert.Try(ctx, r, string(nation)); err != nil {
			tried.Error = err.Error()
		}
		all = append(all, tried)
	}
	return all
}

func (s *api) postAlert(w http.ResponseWriter, r *http.Request) {
	s.audit(r, "this is a test alert")
	writeJSON(w, http.StatusOK, TryAlerts(r.Context(), s.Receivers, s.Nation))
}
