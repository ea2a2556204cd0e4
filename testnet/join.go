package testnet

import (
	"context"
	"fmt"
	"time"
)

// retryEvery is the interval between attempts at a request that has failed.
const retryEvery = 500 * time.Millisecond

// awaitFinality waits until every node responds and finality advances. It submits one remark (a free-text record) at
// each node, and waits until every node's cosigned ledger has grown by at least the number of remarks. It calls
// `progress` after each step.
func awaitFinality(ctx context.Context, clients []*Client, text string, progress func(done int)) error {
	base := uint64(0)
	for _, c := range clients {
		if v, err := c.Network(ctx); err == nil {
			base = max(base, v.Node.CosignedSize)
		}
	}
	for i, c := range clients {
		if err := remark(ctx, c, text); err != nil {
			return fmt.Errorf("%s does not answer: %w (see its log)", c.Nation, err)
		}
		progress(i)
	}
	for i, c := range clients {
		for {
			v, err := c.Network(ctx)
			if err == nil && v.Node.CosignedSize >= base+uint64(len(clients)) {
				break
			}
			if e := pause(ctx, 100*time.Millisecond); e != nil {
				if err == nil {
					err = fmt.Errorf("%d of %d records are final there: %s",
						v.Node.CosignedSize-min(base, v.Node.CosignedSize), len(clients), v.Node.Problem)
				}
				return fmt.Errorf("nothing becomes final at %s: %w", c.Nation, err)
			}
		}
		progress(len(clients) + i)
	}
	return nil
}

// remark submits a remark (a free-text record) through the operator's listener. It retries until ctx ends, as the node
// may still be starting.
func remark(ctx context.Context, c *Client, text string) error {
	var last error
	for ctx.Err() == nil {
		if _, last = c.Remark(ctx, text); last == nil {
			return nil
		}
		if pause(ctx, 100*time.Millisecond) != nil {
			break
		}
	}
	return last
}
