package history

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"golang.org/x/mod/sumdb/tlog"

	"truceline/consensus/ledger"
	"truceline/internal/sleep"
	"truceline/publish/ledgertest"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

type serveFunc func(ctx context.Context, req []byte) ([]byte, error)

func clientOf(l *ledger.Ledger, peers map[treaty.Nation]serveFunc) *Client {
	return &Client{
		Ledger: l, F: 1,
		Peers: func() (all []treaty.Nation) {
			for k := range peers {
				all = append(all, k)
			}
			return all
		},
		Call: func(ctx context.Context, k treaty.Nation, req []byte) ([]byte, error) { return peers[k](ctx, req) },
	}
}

// hideVerdicts removes the entries of each tile from an excerpt. The tile's root keeps the proof valid.
func hideVerdicts(l *ledger.Ledger, raw []byte) []byte {
	var x ledger.Excerpt
	if treaty.Decode(raw, len(raw), &x) != nil {
		return raw
	}
	roots := ledgertest.Must(l.Tile(tlog.Tile{H: 8, L: 1, W: int(l.CosignedSize() / 256)}))
	for i := range x.Tiles {
		t, tile := &x.Tiles[i], int(x.Start.Size/256)+len(x.Tiles)-1-i
		t.Offsets, t.Entries, t.Hashes = nil, nil, roots[32*tile:][:32]
	}
	return treaty.Encode(&x)
}

// Would catch a peer that hides a verdict, forges who sealed, or stalls the download.
func TestHostilePeer(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		source := ledgertest.New(t, treatytest.New(4))
		incident := source.Judge(treaty.Breach, "A", ledgertest.Place(48, 38), treaty.Hash{})
		verdict, _ := source.TallyVerdict(incident.ID)
		day := treaty.DayOf(source.Now)
		for i := range 400 {
			if source.Seal(); i%100 == 99 {
				source.Advance(2 * time.Hour)
			}
		}
		source.Cosign(source.Certify())
		source.Archive(ledger.Retention{Keep: 5 * time.Hour})
		honest := func(ctx context.Context, req []byte) ([]byte, error) { return Serve(ctx, source.Ledger, req) }
		for name, hostile := range map[string]serveFunc{
			"hides": func(ctx context.Context, req []byte) ([]byte, error) {
				if req[0] == partSealers {
					return treaty.Encode(sealedDays{[]ledger.SealedDay{{Midnight: day, Quarters: ledger.Quarters{15}}}}), nil
				}
				reply, err := honest(ctx, req)
				return hideVerdicts(source.Ledger, reply), err
			},
			"is silent": func(ctx context.Context, _ []byte) ([]byte, error) {
				<-ctx.Done()
				return nil, ctx.Err()
			},
			"trickles": func(ctx context.Context, req []byte) ([]byte, error) {
				var r ledger.ExcerptRequest
				if req[0] == partExcerpt && treaty.Decode(req[1:], len(req), &r) == nil {
					r.Budget = 0
					req = request(partExcerpt, r)
				}
				if !sleep.For(ctx, firstTimeout-time.Second) {
					return nil, ctx.Err()
				}
				return honest(ctx, req)
			},
			"refuses": func(context.Context, []byte) ([]byte, error) { return nil, errors.New("no") },
		} {
			w := ledgertest.New(t, source.Fixture)
			w.Replace(source)
			w.FetchTile(source) // the last tile has all its entries
			c := clientOf(w.Ledger, map[treaty.Nation]serveFunc{"AUT": hostile, "BEL": honest, "CZE": honest})
			c.accounts = map[treaty.Nation]*account{"AUT": {spent: -1, timeout: firstTimeout, budget: minBudget}}
			began := time.Now()
			for w.Ledger.Missing().Len() > 0 {
				if err := c.Step(t.Context()); err != nil {
					t.Fatalf("a peer %s: %v", name, err)
				}
			}
			_, _, found := w.Ledger.Find(verdict)
			sealers := ledgertest.Must(w.Ledger.SealedQuarters(day)) == ledgertest.Must(source.Ledger.SealedQuarters(day))
			if took := time.Since(began); !found || !sealers || took > firstTimeout {
				t.Errorf("a peer %s: verdict found: %v, same sealers: %v, after %s", name, found, sealers, took)
			}
		}
	})
}
