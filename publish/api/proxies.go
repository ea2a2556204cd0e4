package api

import (
	"net"
	"net/http"
	"net/netip"
	"slices"
	"strings"
)

// proxies are the trusted reverse proxies, whose headers identify the client.
type proxies []netip.Prefix

func (p proxies) contains(a netip.Addr) bool {
	return slices.ContainsFunc(p, func(prefix netip.Prefix) bool { return prefix.Contains(a.Unmap().WithZone("")) })
}

// containsHost is like contains for an address of the form HOST:PORT.
func (p proxies) containsHost(remote string) bool {
	a, err := netip.ParseAddrPort(remote)
	return err == nil && p.contains(a.Addr())
}

// clientAddress returns the HOST:PORT of the client. Each proxy appends its peer to X-Forwarded-For, so the header is
// read backwards up to the first untrusted address. The client may have forged anything before that.
func (p proxies) clientAddress(r *http.Request) string {
	client := r.RemoteAddr
	hops := strings.Split(strings.Join(r.Header.Values("X-Forwarded-For"), ","), ",")
	for i := len(hops) - 1; i >= 0 && p.containsHost(client); i-- {
		hop := strings.TrimSpace(hops[i])
		a, err := netip.ParseAddr(strings.Trim(hop, "[]"))
		if err != nil {
			withPort, err := netip.ParseAddrPort(hop)
			if err != nil {
				break
			}
			a = withPort.Addr()
		}
		client = net.JoinHostPort(a.String(), "0")
	}
	return client
}

// resolveClient sets the request's remote address and scheme to those of the original client.
func (p proxies) resolveClient(r *http.Request) {
	r.URL.Scheme = "http"
	if r.TLS != nil || p.containsHost(r.RemoteAddr) && r.Header.Get("X-Forwarded-Proto") == "https" {
		r.URL.Scheme = "https"
	}
	r.RemoteAddr = p.clientAddress(r)
}
