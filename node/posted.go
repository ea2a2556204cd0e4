package node

import (
	"cmp"
	"net"
	"net/http"
	"net/netip"
	"strings"

	"truceline/sensorio"
)

// postLines takes sensors' lines: for the source that the path names, else for the one whose token the sender has, else
// for the source http. That has no tokens: lines from the node's own machine are its operator's, and of others nobody
// knows whose they are. On the sensors' listener nobody counts as the own machine, since all who come through a proxy
// or a VPN look like it.
func (n *Node) postLines(operators bool) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		id := cmp.Or(r.PathValue("id"), n.intake.SourceOf(r), sensorio.PushID)
		push, err := n.intake.Handler(id)
		if err != nil {
			refuse(w, http.StatusNotFound, err)
			return
		}
		if id == sensorio.PushID && !(operators && n.ofOperator(r)) {
			stranger := *r
			stranger.RemoteAddr = sensorio.UnidentifiedPeer(r.RemoteAddr)
			r = &stranger
		}
		push.ServeHTTP(w, r)
	}
}

// ofOperator reports whether a request comes from the node's own machine, or with the operator's token.
func (n *Node) ofOperator(r *http.Request) bool {
	if token, ok := strings.CutPrefix(r.Header.Get("Authorization"), "Bearer "); ok && n.cfg.OperatorToken != "" && n.isOperator(token) {
		return true
	}
	for _, h := range []string{"Forwarded", "X-Forwarded-For", "Via"} { // somebody else's, through a proxy here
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
