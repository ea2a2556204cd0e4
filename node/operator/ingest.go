package operator

import (
	"cmp"
	"net"
	"net/http"
	"net/netip"
	"time"

	"truceline/node/access"
	"truceline/sensorio"
	"truceline/treaty"
)

// postDetections passes sensor input to the source that the path or the sender's token names, or else to the default
// source. The default source has no tokens, so it treats every sender but the operator as unidentified. If trustLocal
// is true, a sender on this machine counts as the operator. It is false on the sensors' listener, where a proxy or VPN
// can make all senders look local.
func (s *api) postDetections(trustLocal bool) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		id := cmp.Or(r.PathValue("id"), s.Intake.SourceOf(r), sensorio.PushID)
		push, err := s.Intake.Handler(id)
		if err != nil {
			writeError(w, http.StatusNotFound, err)
			return
		}
		if id == sensorio.PushID && !(trustLocal && s.fromOperator(r)) {
			unidentified := *r
			unidentified.RemoteAddr = sensorio.UnidentifiedPeer(r.RemoteAddr)
			r = &unidentified
		}
		push.ServeHTTP(w, r)
	}
}

// fromOperator reports whether a request comes from the node's own machine, or from an administrator.
func (s *api) fromOperator(r *http.Request) bool {
	if s.Token != "" && s.identify(r, bearerToken(r)).Role == access.Administrator {
		return true
	}
	// With one of these headers, the local sender is only a proxy for somebody else.
	for _, h := range []string{"Forwarded", "X-Forwarded-For", "Via"} {
		if r.Header.Get(h) != "" {
			return false
		}
	}
	from, err := netip.ParseAddrPort(r.RemoteAddr)
	if err != nil {
		return false
	}
	address := from.Addr().Unmap().WithZone("")
	if address.IsLoopback() {
		return true
	}
	at, ok := r.Context().Value(http.LocalAddrContextKey).(*net.TCPAddr)
	return ok && at.AddrPort().Addr().Unmap().WithZone("") == address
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
