package offline

import (
	"fmt"

	"truceline/treaty"
)

// VerifyAnchored verifies a verdict of an earlier accord using only the keys of the later accord `net`. It checks that
// a quorum of that accord's nations signed an anchor, which states the final size and root of the earlier accord's log.
// It then checks that the verdict is in that log.
func VerifyAnchored(entry []byte, p *treaty.AnchorProof, net *treaty.Network) (*Verified, error) {
	anchored, by, _, err := treaty.PeekAnchored(p.Entry)
	if err != nil {
		return nil, err
	}
	if by != net.Digest {
		return nil, fmt.Errorf("%w: the anchor belongs to accord %s, not to %s", treaty.ErrWrongAccord, by.Short(),
			net.Digest.Short())
	}
	policy := net.Policy()
	if _, _, err := treaty.VerifyEntry(p.Entry, p.Proof, policy); err != nil {
		return nil, fmt.Errorf("the anchor: %w", err)
	}
	v, accord, epoch, err := treaty.PeekVerdict(entry)
	if err != nil {
		return nil, err
	}
	a := &anchored.Anchor
	if a.Earlier != (treaty.EarlierAccord{Digest: accord, Epoch: epoch}) {
		return nil, fmt.Errorf("%w: the anchor belongs to accord %s, but the verdict belongs to accord %s",
			treaty.ErrWrongAccord, a.Earlier.Digest.Short(), accord.Short())
	}
	if err := a.Includes(entry, p.Index, p.Path); err != nil {
		return nil, err
	}
	out := &Verified{
		Valid: true, ID: treaty.HashOf(entry), Outcome: v.Outcome, Exercise: v.Exercise, Accord: accord, Epoch: epoch,
		Index: p.Index, Checkpoint: a.Size, Verdict: v, Origin: net.Origin(), Witnesses: net.N, AnchoredBy: by,
	}
	pol, err := readPolicy(policy)
	if err == nil {
		out.Signers, out.Signed, err = signers(p.Proof, pol)
	}
	if err != nil {
		return nil, err
	}
	return out, nil
}
