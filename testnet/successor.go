package testnet

import (
	"context"
	"fmt"
	"path/filepath"
	"slices"

	"truceline/treaty"
)

// UseAccordInForce replaces the accord that founded the testnet by the one that its running honest nodes have changed
// over to, if any. It drops the seats of nations that have left. Call it before Session, because a successor's ledger
// does not verify under the first accord.
func (p *Processes) UseAccordInForce(ctx context.Context) error {
	n := p.Session(Progress{})
	defer n.Close()
	newest, runs := p.Net, map[treaty.Nation]treaty.Hash{}
	for _, c := range n.honest() {
		founding, err := c.Public().read(ctx, "/v1/founding")
		if err != nil {
			continue // the node may be starting; the session waits for it, or reports it
		}
		net, err := treaty.VerifyFounding(founding)
		if err != nil {
			return fmt.Errorf("the founding document of %s: %w", c.Nation, err)
		}
		if runs[c.Nation] = net.Digest; net.Accord.Epoch > newest.Accord.Epoch {
			newest = net
		}
	}
	if newest == p.Net {
		return nil
	}
	for _, k := range newest.Nations() {
		if accord, asked := runs[k]; asked && accord != newest.Digest {
			return fmt.Errorf("%s has not changed over to accord %s yet: truceline node status --dir %s says why",
				k, newest.Digest.Short(), filepath.Join(p.Dir, string(k)))
		}
	}
	p.Net, p.Policy = newest, newest.Policy()
	p.Seats = slices.DeleteFunc(p.Seats, func(s Seat) bool { return !slices.Contains(newest.Nations(), s.Nation) })
	return nil
}
