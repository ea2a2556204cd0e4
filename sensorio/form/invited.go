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

// An invited observer reports through a personal URL. Every report sent through that URL belongs to the sensor
// invited:NAME, whichever observer the report names, and no other source may report for that sensor.

// InvitedID is the id of the source of invited observers' reports. Every node has this source.
const InvitedID = "invited"

// invitedNames is the prefix of invited observers' sensor ids.
const invitedNames = "invited:"

// InvitedSensor returns the sensor id of the invited observer with the given name.
func InvitedSensor(name string) treaty.SensorID { return treaty.SensorID(invitedNames + name) }

// The assumed standard deviations of a time and of a position that an observer reads from a phone.
const (
	phoneWatch      = 30 * time.Second
	phonePositionMm = 100_000
)

// InvitedSource returns the configuration of the source for invited observers' reports. `who` returns the name of the
// observer who holds a token, or "" if the token is unknown.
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

// invitedDecoder attributes each report to the authenticated peer that sent it.
type invitedDecoder struct{ reports observer.Decoder }

func (d invitedDecoder) Name() string { return d.reports.Name() }

func (d invitedDecoder) Decode(r sensorio.Raw) ([]treaty.Detection, error) {
	ds, err := d.reports.Decode(r)
	for i := range ds {
		ds[i].Sensor = InvitedSensor(r.Peer)
	}
	return ds, err
}

// Invited returns the handler for invited observers' personal URLs. The path value {token} identifies the observer.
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
			h.submit(w, r, name, source)
		case r.Method == http.MethodGet || r.Method == http.MethodHead:
			newPage(r, source, name).get(w, r)
		default:
			w.Header().Set("Allow", "GET, POST")
			http.Error(w, "use GET or POST", http.StatusMethodNotAllowed)
		}
	})
}
