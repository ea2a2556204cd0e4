package operator

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"slices"
	"time"

	"truceline/node/inspect"
	"truceline/node/invite"
	"truceline/sensorio/form"
)

// InviteMade is an observer's new personal link to the report page.
type InviteMade struct {
	Name string `json:"name"`
	// Path is the link's path, and Listener the address of the listener that serves it.
	Path     string `json:"path"`
	Listener string `json:"listener"`
	TLS      bool   `json:"tls,omitempty"` // the listener uses HTTPS
}

// InviteEnded is the receipt for a revoked link.
type InviteEnded struct {
	Name string `json:"name"`
	// Verdicts lists the verdicts that cite the observer's reports, oldest first.
	Verdicts []inspect.CitingVerdict `json:"verdicts"`
}

func (s *api) getInvites(w http.ResponseWriter, _ *http.Request) {
	var all []invite.Invitation
	err := s.eachAccord(func(a *Config) error {
		listed := func(x invite.Invitation) bool {
			return slices.ContainsFunc(all, func(y invite.Invitation) bool {
				return x.Name == y.Name && x.Until.Equal(y.Until)
			})
		}
		// Several accords may hold a link of the same observer.
		all = append(slices.DeleteFunc(a.Invites.List(), listed), all...)
		return nil
	})
	writeResult(w, all, err)
}

// endLinks revokes an observer's links under all accords, because each accord serves the links that it has made.
func (s *api) endLinks(name string) error {
	unknown, now := invite.ErrUnknown, time.Now()
	err := s.eachAccord(func(a *Config) error {
		err := a.Invites.End(name, now)
		if errors.Is(err, invite.ErrUnknown) {
			return nil
		}
		unknown = nil
		return err
	})
	return cmp.Or(err, unknown)
}

func (s *api) postInvite(w http.ResponseWriter, r *http.Request) {
	var request struct {
		Name string `json:"name"`
	}
	if err := json.NewDecoder(http.MaxBytesReader(w, r.Body, 4<<10)).Decode(&request); err != nil {
		writeError(w, http.StatusBadRequest, fmt.Errorf("invite: %w", err))
		return
	}
	if s.InvitesDisabled != nil {
		writeError(w, http.StatusConflict, fmt.Errorf("observers cannot be invited here: %w", s.InvitesDisabled))
		return
	}
	if err := invite.CheckName(request.Name); err != nil {
		writeError(w, http.StatusBadRequest, err)
		return
	}
	if err := s.endLinks(request.Name); err != nil && !errors.Is(err, invite.ErrUnknown) {
		writeError(w, http.StatusInternalServerError, err)
		return
	}
	token, err := s.Invites.Invite(request.Name, time.Now())
	if err != nil {
		writeError(w, http.StatusInternalServerError, err)
		return
	}
	s.audit(r, "an observer is invited", slog.String("observer", request.Name))
	made := InviteMade{Name: request.Name, Path: "/report/" + token}
	made.Listener, made.TLS = s.ReportListener()
	writeJSON(w, http.StatusOK, made)
}

func (s *api) deleteInvite(w http.ResponseWriter, r *http.Request) {
	name := r.PathValue("name")
	switch err := s.endLinks(name); {
	case errors.Is(err, invite.ErrUnknown):
		writeError(w, http.StatusNotFound, err)
		return
	case err != nil:
		writeError(w, http.StatusInternalServerError, err)
		return
	}
	s.audit(r, "an observer's link is revoked", slog.String("observer", name))
	var verdicts []inspect.CitingVerdict
	err := s.eachAccord(func(a *Config) error {
		older, err := a.Recordings.VerdictsCiting(form.InvitedSensor(name))
		verdicts = append(older, verdicts...)
		return err
	})
	if err != nil {
		writeError(w, http.StatusInternalServerError,
			fmt.Errorf("the link is revoked, but the verdicts that rest on it cannot be listed: %w", err))
		return
	}
	writeJSON(w, http.StatusOK, InviteEnded{Name: name, Verdicts: verdicts})
}
