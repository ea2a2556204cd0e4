package promise

import (
	"context"
	"fmt"
	"time"

	"filippo.io/torchwood"
	"golang.org/x/mod/sumdb/tlog"

	"truceline/internal/postquantum"
	"truceline/internal/sleep"
	"truceline/testnet/sim/internal/access"
	"truceline/treaty"
)

// noteDelay is the time that the nodes may take to sign a checkpoint with their post-quantum keys, once such a
// signature is due.
const noteDelay = 30 * time.Second

// checkPostQuantum checks that every honest node serves post-quantum proofs for the ledger and the public log of every
// accord.
func (c *Checker) checkPostQuantum(ctx context.Context, all ledgers) {
	for i, l := range all {
		var stopped treaty.Time
		if i+1 < len(all) {
			stopped = all[i+1].accord.Judged
		}
		net := l.accord.Net
		for _, k := range c.honest() {
			logs := map[*treaty.Network]func(path string) ([]byte, error){}
			logs[net.Ledger()] = func(path string) ([]byte, error) {
				return c.tools.GetLedger(ctx, k, net.Digest, path)
			}
			logs[net] = func(path string) ([]byte, error) {
				return c.getPublic(ctx, k, "/accords/"+net.Digest.String()+path)
			}
			for log, get := range logs {
				err := provePostQuantum(log, get, stopped)
				if err != nil && sleep.For(ctx, noteDelay) { // a new hour's signatures may still be pending
					err = provePostQuantum(log, get, stopped)
				}
				c.expect(Proof, err == nil, now(), "%s lacks a post-quantum proof in %s: %v", k, log.Origin(), err)
			}
		}
	}
}

// provePostQuantum verifies post-quantum proofs using only the independent library torchwood. Every hour a log gets an
// entry that counts its verdicts. provePostQuantum verifies the last such entry, and all verdicts before it. If the
// log's network has stopped, it also verifies the later verdicts, and the link to the successor.
func provePostQuantum(log *treaty.Network, get func(path string) ([]byte, error), stopped treaty.Time) error {
	keys, err := postquantum.NewLog(log)
	if err != nil {
		return err
	}
	policy, err := torchwood.ParsePolicy(keys.Policy())
	if err != nil {
		return err
	}
	prove := func(entry []byte, err error) error {
		var proof []byte
		if err == nil {
			proof, err = get("/v1/post-quantum/proof/" + treaty.EntryID(entry).String())
		}
		if err != nil {
			return err
		}
		return torchwood.VerifyProof(policy, tlog.RecordHash(entry), proof)
	}
	type proven struct {
		Index uint64
		Entry []byte
	}
	counts, err := access.JSON[struct{ Until proven }](get("/v1/complete?verdicts=0"))
	if err := prove(counts.Until.Entry, err); err != nil {
		return fmt.Errorf("the last hourly count: %w", err)
	}
	verdicts, err := listVerdicts(get)
	if err != nil {
		return err
	}
	for _, v := range verdicts {
		if v.Index > counts.Until.Index && v.LedgerTime.Add(noteDelay) > stopped {
			continue
		}
		if err := prove(get("/v1/verdicts/" + v.ID.String() + "/entry")); err != nil {
			return fmt.Errorf("verdict %s: %w", v.ID.Short(), err)
		}
	}
	if stopped == 0 {
		return nil
	}
	return prove(get("/v1/successor/entry"))
}
