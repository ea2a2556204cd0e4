package treaty

import "fmt"

// Admit returns an error unless a record is valid under the accord. It does not verify the signature.
//
// The code that signs records, the pool of records that wait to be ordered, and the tally all call Admit, because they
// must agree. If the pool accepted a record that the tally refused, nodes would wait for that record for ever, and no
// checkpoint could become FINAL.
//
// Errors: ErrWrongAccord and ErrUnknownNation for a record of another network, otherwise ErrMalformed or ErrTooLarge.
func (n *Network) Admit(r *Record) error {
	if r == nil || r.Signed == nil || r.ID.IsZero() {
		return fmt.Errorf("%w: record without signature or id", ErrMalformed)
	}
	if err := checkSeqAndTime(r.Seq, r.Time); err != nil {
		return err
	}
	body := r.Body()
	if body == nil {
		return fmt.Errorf("%w: a record has exactly one body", ErrMalformed)
	}
	if n.Accord.Answers == nil && (r.Request != nil || r.Delivery != nil || r.Reply != nil) {
		return fmt.Errorf("%w: this accord has no consultations, so no requests, answers or replies", ErrMalformed)
	}
	if err := body.Check(); err != nil {
		return err
	}
	if err := r.CheckRules(n.Accord.Policy); err != nil {
		return err
	}
	if r.Remark != nil && r.Remark.Earlier != nil {
		if err := n.checkEarlier(r.Remark.Earlier); err != nil {
			return err
		}
	}
	if r.Anchor != nil {
		if err := n.checkEarlier(&r.Anchor.Earlier); err != nil {
			return err
		}
	}
	if err := n.admitInquiry(r); err != nil {
		return err
	}
	h := &r.Signed.Header
	if h.Claims.Issuer != r.Nation || n.Index(r.Nation) < 0 {
		return fmt.Errorf("%w: %s", ErrUnknownNation, r.Nation)
	}
	return n.checkAccord(h.Accord, h.Epoch)
}
