package treaty

import "fmt"

// EarlierAccord identifies a direct or indirect predecessor of this accord. The network of an accord that has ended can
// sign nothing more, so it cannot withdraw its own verdicts. Under rules 2 a later accord can withdraw them.
type EarlierAccord struct {
	Digest Hash   `cbor:"1,keyasint" json:"digest"`
	Epoch  uint32 `cbor:"2,keyasint" json:"epoch"`
}

// checkEarlier returns an error unless e can be a predecessor of this accord. Only the direct predecessor's digest is
// known here. A wrong digest for an older accord is harmless, because it matches no verdict.
func (n *Network) checkEarlier(e *EarlierAccord) error {
	a := n.Accord
	if a.Follows.IsZero() || e.Epoch == 0 || e.Epoch >= a.Epoch || e.Digest.IsZero() ||
		(e.Epoch == a.Epoch-1) != (e.Digest == a.Follows) {
		return fmt.Errorf("%w: this accord does not follow accord %s of epoch %d", ErrMalformed,
			e.Digest.Short(), e.Epoch)
	}
	return nil
}

// WithdrawnID returns the id of the verdict in r.Withdraws. The withdrawal counts only if r.About equals this id.
func (n *Network) WithdrawnID(r *Remark) Hash {
	if e := r.Earlier; e != nil {
		return HashOf(Encode(derived{Type: TypeVerdict, Accord: e.Digest, Epoch: e.Epoch, Body: Encode(r.Withdraws)}))
	}
	return HashOf(n.VerdictEntry(r.Withdraws))
}

// Withdrawal returns the Remark with which a nation votes to withdraw a verdict. The first argument is the verdict's
// ledger entry, of this accord or of an earlier one.
func (n *Network) Withdrawal(entry []byte, why string) (*Remark, error) {
	v, accord, epoch, err := PeekVerdict(entry)
	if err != nil {
		return nil, err
	}
	r := &Remark{About: HashOf(entry), Text: why, Withdraws: v}
	if accord == n.Digest {
		return r, n.checkAccord(accord, epoch)
	}
	r.Earlier = &EarlierAccord{accord, epoch}
	return r, n.checkEarlier(r.Earlier)
}
