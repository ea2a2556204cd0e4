package peer

import (
	"context"
	"net"
	"net/netip"
	"slices"
	"sync"
	"time"

	ma "github.com/multiformats/go-multiaddr"
)

// resolveTimeout bounds the DNS lookups of peers at startup.
const resolveTimeout = 3 * time.Second

// knownIPs returns the IP addresses of the configured peers. A name that does not resolve now is left out.
func knownIPs(c HostConfig) (ips []netip.Addr) {
	hosts := map[string]bool{}
	for _, addrs := range c.Peers {
		for _, s := range addrs {
			if a, err := ma.NewMultiaddr(s); err == nil && len(a) > 0 {
				hosts[a[0].Value()] = true
			}
		}
	}
	ctx, cancel := context.WithTimeout(context.Background(), resolveTimeout)
	defer cancel()
	var mu sync.Mutex
	var wg sync.WaitGroup
	for host := range hosts {
		wg.Go(func() {
			ip, err := netip.ParseAddr(host)
			found := []netip.Addr{ip}
			if err != nil {
				found, _ = net.DefaultResolver.LookupNetIP(ctx, "ip", host)
			}
			mu.Lock()
			defer mu.Unlock()
			for _, ip := range found {
				ips = append(ips, ip.Unmap())
			}
		})
	}
	wg.Wait()
	slices.SortFunc(ips, netip.Addr.Compare)
	return slices.Compact(ips)
}
