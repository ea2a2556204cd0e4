package form

import (
	"errors"
	"net/http"
	"strings"
	"time"

	"truceline/sensorio"
	"truceline/sensorio/observer"
	"truceline/treaty"
)

// Observers can have links of their own. What comes by one is a report of the sensor invited:NAME, whoever it says it
// is of, and nobody else speaks for that sensor.

// InvitedID is the source of these reports, which every node has.
const InvitedID = "invited"

// invitedNames begin the names of these sensors.
const invitedNames = "invited:"

// InvitedSensor is the sensor as which an observer reports.
func InvitedSensor(name string) treaty.SensorID { return treaty.SensorID(invitedNames + name) }

// What is taken for the 1 sigma of a phone's clock as people read it off, and of a place that they give.
const (
	phoneWatch      = 30 * time.Second
	phonePositionMm = 100_000
)

// InvitedSource is the configuration of the source. who names the observer whose link has a token; "": nobody.
func InvitedSource(mode treaty.Mode, who func(token string) string) sensorio.SourceConfig {
	return sensorio.SourceConfig{
		ID: InvitedID, Sensors: []treaty.SensorID{invitedNames + "*"}, Trust: treaty.TrustNetwork,
		Decoder: invitedDecoder{observer.Decoder{
			Mode: mode, Trust: treaty.TrustNetwork, Watch: phoneWatch,
			PositionMm: phonePositionMm,
		}},
		Authenticate: func(r *http.Request) (string, error) {
			token, _ := strings.CutPrefix(r.Header.Get("Authorization"), "Bearer ")
			if name := who(token); name != "" {
				return name, nil
			}
			return "", errors.New("credential: this link is invalid or was revoked: ask for a new one")
		},
	}
}

// invitedDecoder reads reports as those of the peer that sent them.
type invitedDecoder struct{ reports observer.Decoder }

func (d invitedDecoder) Name() string { return d.reports.Name() }

func (d invitedDecoder) Decode(r sensorio.Raw) ([]treaty.Detection, error) {
	ds, err := d.reports.Decode(r)
	for i := range ds {
		ds[i].Sensor = InvitedSensor(r.Peer)
	}
	return ds, err
}

// Invited serves the page of observers' own links; the request's path has the {token}.
func Invited(in *sensorio.Intake, line func() []treaty.Position) http.Handler {
	h := newHandler(in, line)
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		secure(w.Header())
		source, err := in.PushInput(InvitedID)
		if err != nil {
			http.Error(w, err.Error(), http.StatusNotFound)
			return
		}
		r.Header.Set("Authorization", "Bearer "+r.PathValue("token"))
		name, err := source.Authenticate(r)
		switch {
		case err != nil:
			http.Error(w, languageOf(r).Text("form.problem.link"), http.StatusNotFound)
		case !OwnPage(r):
			http.Error(w, "only this page itself may send a report", http.StatusForbidden)
		case r.Method == http.MethodPost:
			h.take(w, r, name, source)
		case r.Method == http.MethodGet || r.Method == http.MethodHead:
			newPage(r, source, name).get(w, r)
		default:
			w.Header().Set("Allow", "GET, POST")
			http.Error(w, "use GET or POST", http.StatusMethodNotAllowed)
		}
	})
}
