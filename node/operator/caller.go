package operator

import (
	"cmp"
	"crypto/subtle"
	"net"
	"net/http"
	"net/netip"
	"strings"
	"time"

	"truceline/node/access"
)

// A caller is the authenticated sender of a request.
type caller struct {
	// Officer has no role if the caller is refused. Its name may be access.Operator or access.Anonymous.
	access.Officer
	// holder is the officer whose certificate the connection uses, if any.
	holder  access.Officer
	refused access.Reason
	// session is true if a browser's session stands in for the token. statedName is then as in access.Session.
	session    bool
	statedName string
}

// named reports whether the caller used an officer's personal credential, as opposed to the shared operator's token.
func (c caller) named() bool { return c.SHA256 != "" }

// The audit log's names for the holders of the sensors' and the monitor's token. No officer can have such a name.
const (
	sensorProgram  = "(sensor)"
	monitorProgram = "(monitor)"
)

func (c caller) isProgram() bool { return c.Name == sensorProgram || c.Name == monitorProgram }

// identify authenticates a request with a token, or else with its session. Either takes precedence over the
// connection's certificate, unless that certificate is revoked.
func (s *api) identify(r *http.Request, token string) caller {
	if token != "" {
		return s.identifyByHash(r, access.TokenHash(token))
	}
	if secret := sessionSecret(r); secret != "" {
		session, open := s.sessions().Use(secret, time.Now())
		if c := s.identifyByHash(r, session.Token); open && c.refused != access.WrongToken { // or the token was replaced
			c.session, c.statedName = true, session.StatedName
			return c
		}
	}
	return s.identifyByHash(r, "")
}

// identifyByHash authenticates a request with a token's access.TokenHash, or without a token if that is empty.
func (s *api) identifyByHash(r *http.Request, token string) caller {
	var holder, bearer access.Officer
	if s.Access != nil && r.TLS != nil && len(r.TLS.PeerCertificates) > 0 {
		holder, _ = s.Access.Officers.WithCertificate(r.TLS.PeerCertificates[0])
	}
	if s.Access != nil && token != "" {
		bearer, _ = s.Access.Officers.WithTokenHash(token)
	}
	for _, o := range []access.Officer{holder, bearer} {
		if !o.Active() {
			o.Role = ""
			return caller{Officer: o, holder: holder, refused: access.Revoked}
		}
	}
	c := caller{Officer: access.Officer{Name: cmp.Or(holder.Name, access.Anonymous)}, holder: holder}
	switch {
	case bearer.Name != "":
		c.Officer = bearer
	case isToken(token, s.Token):
		c.Officer = access.Officer{Name: access.Operator, Role: access.Administrator, Credential: access.ByToken}
	case isToken(token, s.SensorToken):
		c.Officer = access.Officer{Name: sensorProgram, Credential: access.ByToken}
	case isToken(token, s.MonitorToken):
		c.Officer = access.Officer{Name: monitorProgram, Credential: access.ByToken}
	case s.Token != "" && token != "":
		c.refused = access.WrongToken
	case holder.Name != "":
		c.Officer = holder
	case s.Token != "", !s.Net.Accord.Exercise:
		c.refused = access.NoCredential
	default:
		c.Role = access.Administrator
	}
	return c
}

func isToken(givenHash, token string) bool {
	return token != "" && subtle.ConstantTimeCompare([]byte(givenHash), []byte(access.TokenHash(token))) == 1
}

// isLocal reports whether a request comes from the node's own machine.
func isLocal(r *http.Request) bool {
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

func bearerToken(r *http.Request) string {
	if token, ok := strings.CutPrefix(r.Header.Get("Authorization"), "Bearer "); ok {
		return token
	}
	return ""
}

// claimedName returns the name in the From header. It is not authenticated, and never enters the audit log.
func claimedName(r *http.Request) string {
	name := r.Header.Get("From")
	return name[:min(len(name), 100)]
}

// deciderName returns the officer's name to store with a review decision. If the caller has a personal credential, it
// is the name registered for that credential. The operator's token is shared, so its holder may state any name.
func deciderName(r *http.Request, stated string) string {
	if c := trailOf(r).caller; c.named() {
		return c.Name
	}
	return stated
}
