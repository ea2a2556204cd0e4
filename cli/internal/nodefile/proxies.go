package nodefile

import (
	"errors"
	"fmt"
	"net/netip"
	"strings"
)

// Proxies reads the addresses and networks of trusted proxies.
func Proxies(list []string) (out []netip.Prefix, err error) {
	for _, s := range list {
		p, bad := netip.ParsePrefix(s)
		if !strings.Contains(s, "/") {
			var a netip.Addr
			if a, bad = netip.ParseAddr(s); bad == nil {
				a = a.Unmap()
				p = netip.PrefixFrom(a, a.BitLen())
			}
		}
		switch {
		case bad != nil:
			err = errors.Join(err, fmt.Errorf("trusted_proxies: %q is not an address such as 127.0.0.1, or a network such as 10.1.0.0/16", s))
		case p.Bits() == 0:
			err = errors.Join(err, fmt.Errorf("trusted_proxies: %s matches every address, "+
				"so any reader could evade the rate limit: list only the proxies", s))
		default:
			out = append(out, p.Masked())
		}
	}
	return out, err
}
