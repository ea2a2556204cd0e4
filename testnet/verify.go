package testnet

import (
	"bytes"
	"context"
	"fmt"
	"time"

	"truceline/internal/nodehttp"
	"truceline/treaty"
)

// cutNote splits a signed note into its text, with the last newline, and its signatures.
func cutNote(note []byte) (text string, sigs []byte, ok bool) {
	i := bytes.LastIndex(note, []byte("\n\n"))
	if i < 0 {
		return "", nil, false
	}
	return string(note[:i+1]), note[i+2:], true
}

// Proven is the result of verifying verdicts offline.
type Proven struct {
	Verdicts int      `json:"verdicts"`
	Verified int      `json:"verified"`
	Problems []string `json:"problems,omitempty"`
}

// Prove verifies every verdict in the manner of an observer who trusts no node. It fetches each entry and its proof
// from the nodes in turn, and checks them against the policy file alone. It calls `progress` after each verdict.
func Prove(ctx context.Context, t *Testnet, clients []*Client, verdicts []Sighting, progress func(done int)) Proven {
	p := Proven{Verdicts: len(verdicts)}
	for i, v := range verdicts {
		if err := proveOne(ctx, t, clients[i%len(clients)].Public(), v); err != nil {
			p.Problems = append(p.Problems, fmt.Sprintf("verdict %s: %v", v.ID.Short(), err))
		} else {
			p.Verified++
		}
		progress(i + 1)
	}
	return p
}

// publishedWithin is the real time that a FINAL verdict may take to appear in a public log.
const publishedWithin = treaty.PublishEvery + catchUpWithin

func proveOne(ctx context.Context, t *Testnet, c *Client, v Sighting) error {
	entry, proof, err := c.Evidence(ctx, v.ID)
	for until := time.Now().Add(publishedWithin); t.Net.IsPublicLog() && nodehttp.IsNotFound(err) &&
		time.Now().Before(until); {
		if err = pause(ctx, retryEvery); err == nil {
			entry, proof, err = c.Evidence(ctx, v.ID)
		}
	}
	if err != nil {
		return err
	}
	if treaty.HashOf(entry) != v.ID {
		return fmt.Errorf("%s serves another entry under this id", c.Nation)
	}
	_, index, err := treaty.VerifyEntry(entry, proof, t.Policy)
	if err != nil {
		return fmt.Errorf("proof of %s: %w", c.Nation, err)
	}
	if index != v.Index && !t.Net.IsPublicLog() { // a public log has its own indexes
		return fmt.Errorf("proof of %s is for entry %d, it was shown as %d", c.Nation, index, v.Index)
	}
	inLedger, err := t.Net.ParseVerdict(entry)
	if err != nil {
		return err
	}
	if !bytes.Equal(treaty.Encode(inLedger), treaty.Encode(v.Verdict)) {
		return fmt.Errorf("the answer of %s differs from the ledger", v.From)
	}
	return nil
}
