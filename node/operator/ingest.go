package operator

import (
	"cmp"
	"net/http"
	"time"

	"truceline/sensorio"
	"truceline/treaty"
)

// postDetections passes sensor input to the source that the path or the sender's token names, or else to the default
// source. That source has no tokens of its own, so it needs the permission `sender`. Without it, the operator's
// listener refuses a sender under a real accord. Otherwise such a sender is unidentified, and only its address in
// node.yaml can admit it. On the sensors' listener no sender counts as local, because a proxy or VPN can make all look
// so.
func (s *api) postDetections(operatorListener bool) http.HandlerFunc {
	needed := sender
	needed.localInExercise = operatorListener
	return func(w http.ResponseWriter, r *http.Request) {
		id := cmp.Or(r.PathValue("id"), s.Intake.SourceOf(r), sensorio.PushID)
		push, err := s.Intake.Handler(id)
		if err != nil {
			writeError(w, http.StatusNotFound, err)
			return
		}
		switch {
		case id != sensorio.PushID:
		case operatorListener && !s.Net.Accord.Exercise:
			push = s.require(needed, push)
		case s.Token == "" && !(operatorListener && isLocal(r)), !s.grants(r, s.identify(r, bearerToken(r)), needed):
			unidentified := *r
			unidentified.RemoteAddr = sensorio.UnidentifiedPeer(r.RemoteAddr)
			r = &unidentified
		}
		push.ServeHTTP(w, r)
	}
}

// currentLine returns the vertices of the contact line in force.
func (s *api) currentLine() []treaty.Position {
	return sensorio.LineOf(s.Net.Accord)(treaty.TimeOf(time.Now()))
}

func (s *api) getLetters(w http.ResponseWriter, r *http.Request) {
	var letters sensorio.DeadLetters
	err := s.eachAccord(func(a *Config) error {
		older, err := a.Intake.Letters(r.Context())
		letters.Total += older.Total
		letters.Letters, letters.LetIn = newest(older.Letters, letters.Letters), cmp.Or(letters.LetIn, older.LetIn)
		return err
	})
	writeResult(w, letters, err)
}

func (s *api) postRedrive(w http.ResponseWriter, r *http.Request) {
	var result sensorio.Redriven
	err := s.eachAccord(func(a *Config) error {
		older, err := a.Intake.Redrive(r.Context())
		if err != nil {
			return err
		}
		a.Redriven(older)
		result.Letters += older.Letters
		result.Again += older.Again
		result.Each = newest(older.Each, result.Each)
		return nil
	})
	if err == nil {
		s.audit(r, "dead letters are decoded again")
	}
	writeResult(w, result, err)
}

// newest joins two lists of dead letters, and keeps as many as one response may have.
func newest[T any](older, newer []T) []T {
	older = append(older, newer...)
	return older[max(0, len(older)-sensorio.MaxListed):]
}
