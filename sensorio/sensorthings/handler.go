package sensorthings

import (
	"errors"
	"io"
	"net/http"
	"strings"

	"truceline/sensorio"
	"truceline/treaty"
)

// handler accepts the Observations that sensors post.
type handler struct{ in *sensorio.Intake }

// Handler returns an HTTP handler that imitates the Observations endpoint of a SensorThings service, so that a sensor
// can post its measurements to this node. The route must define two wildcards. {id} names the configured source that
// receives the measurements. {path} is the part after the API version: Observations or Datastreams(7)/Observations.
//
// The handler replies 201 only after the Observation is synced to disk. An invalid Observation is not stored, and the
// reply gives the reason. Queries and all other requests are refused.
func Handler(in *sensorio.Intake) http.Handler { return handler{in} }

func (h handler) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	source, err := h.in.PushInput(r.PathValue("id"))
	if err == nil {
		if _, ours := source.Decoder().(Decoder); !ours {
			err = errors.New("this source takes no Observations")
		}
	}
	path := r.PathValue("path")
	stream := addressIn(path)
	switch {
	case err != nil:
		http.Error(w, err.Error(), http.StatusNotFound)
		return
	case path != "Observations" && (stream == "" || strings.ReplaceAll(path, "'", "") != stream+"/Observations"):
		http.Error(w, "there are only Observations here, and Datastreams(ID)/Observations", http.StatusNotFound)
		return
	case r.Method != http.MethodPost:
		w.Header().Set("Allow", http.MethodPost)
		http.Error(w, "use POST: this node answers no queries", http.StatusMethodNotAllowed)
		return
	}
	if _, password, ok := r.BasicAuth(); ok { // SensorThings clients use Basic auth, so accept the token as password
		r.Header.Set("Authorization", "Bearer "+password)
	}
	peer, err := source.Authenticate(r)
	if err != nil {
		w.Header().Set("WWW-Authenticate", `Basic realm="Observations"`)
		http.Error(w, err.Error(), http.StatusUnauthorized)
		return
	}
	body, err := io.ReadAll(http.MaxBytesReader(w, r.Body, MaxObservation))
	if err != nil {
		http.Error(w, "the Observation did not arrive whole, or is too large", http.StatusBadRequest)
		return
	}
	raw := sensorio.Raw{Peer: peer, MediaType: postedTo(stream), Bytes: body}
	if _, err := source.Try(raw); err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	if err := source.Keep(r.Context(), raw); err != nil {
		w.Header().Set("Retry-After", "5")
		http.Error(w, err.Error(), http.StatusServiceUnavailable)
		return
	}
	// Clients read the new Observation's ID from the Location header (standard OGC 18-088, section 10.2).
	w.Header().Set("Location", "/v1/sources/"+r.PathValue("id")+"/v1.1/Observations('"+treaty.HashOf(body).String()+
		"')")
	w.WriteHeader(http.StatusCreated)
}
