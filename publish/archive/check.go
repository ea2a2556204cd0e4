package archive

import (
	"bytes"
	"fmt"

	"truceline/consensus/tally"
	"truceline/treaty"
)

// signatureBatch is the number of signatures verified in one batch. Verifying them one by one takes twice as long.
const signatureBatch = 1024

// checker verifies a ledger by replaying its records through the tally.
type checker struct {
	Summary
	net    *treaty.Network
	state  *tally.State // nil if the verdicts cannot be recomputed
	due    [][]byte     // the entries that the tally derived from the last record, which must come next in the ledger
	signed []*treaty.Signed
	at     []int64 // the ledger index of each record in `signed`
	// consulted holds the ids of the consultations. Each has an entry for every answer and deadline.
	consulted map[treaty.Hash]bool
}

func newChecker(net *treaty.Network) *checker {
	// Start every outcome at zero, because scripts expect all three keys even if the ledger has no such verdict.
	verdicts := map[string]int{treaty.Breach.String(): 0, treaty.NoBreach.String(): 0, treaty.Inconclusive.String(): 0}
	k := &checker{Summary: Summary{Origin: net.Origin(), Verdicts: verdicts, Records: map[treaty.Nation]int64{}}, net: net}
	k.consulted = map[treaty.Hash]bool{}
	if err := net.Accord.CheckRules(); err != nil {
		k.NotRecounted = err.Error()
	} else if net.IsPublicLog() {
		k.NotRecounted = "a public log has no attestations; a member's auditor can recount its ledger"
	} else {
		k.state = tally.New(net)
	}
	return k
}

func (k *checker) take(e []byte) error {
	i := k.Entries
	k.Entries++
	k.Bytes += int64(len(e))
	if k.net.IsPublicLog() && treaty.IsDerived(e) && k.net.Accord.CheckRules() == nil {
		return k.count(e)
	}
	if k.state == nil {
		return k.takeUncounted(e)
	}
	if len(k.due) > 0 {
		if !bytes.Equal(k.due[0], e) {
			return fmt.Errorf("%w: entry %d does not follow from the records before it", ErrWrong, i)
		}
		k.due = k.due[1:]
		return k.count(e)
	}
	if treaty.IsDerived(e) {
		return fmt.Errorf("%w: entry %d is unsigned, and does not follow from the records before it", ErrWrong,
			i)
	}
	r, err := k.net.ParseRecord(e)
	if err != nil {
		return fmt.Errorf("%w: entry %d: %w", ErrWrong, i, err)
	}
	res := k.state.Apply(r)
	if !res.Taken {
		return fmt.Errorf("%w: entry %d of %s is refused by the rules: %s", ErrWrong, i, r.Nation, res.Refused)
	}
	k.due, k.LedgerTime = res.Derived, k.state.LedgerTime()
	return k.signedBy(r.Nation, r.Signed)
}

// takeUncounted handles an entry when the tally cannot be replayed. It counts a verdict, and checks only the signature
// of a record. It checks nothing more, because an unknown version of the rules may allow other records, and derive
// other entries from them.
func (k *checker) takeUncounted(e []byte) error {
	if treaty.IsDerived(e) {
		if v, err := k.net.ParseVerdict(e); err == nil {
			k.Verdicts[v.Word()]++
		}
		return nil
	}
	s, err := treaty.ParseSigned(e, treaty.MaxRecord)
	if err != nil {
		return fmt.Errorf("%w: entry %d: %w", ErrWrong, k.Entries-1, err)
	}
	return k.signedBy(s.Header.Claims.Issuer, s)
}

func (k *checker) signedBy(nation treaty.Nation, s *treaty.Signed) error {
	k.Records[nation]++
	if k.signed, k.at = append(k.signed, s), append(k.at, k.Entries-1); len(k.signed) == signatureBatch {
		return k.verify()
	}
	return nil
}

// count adds a derived entry, such as a verdict or a consultation's entry, to the summary.
func (k *checker) count(e []byte) error {
	switch {
	case treaty.IsVerdict(e):
		v, err := k.net.ParseVerdict(e)
		if err != nil {
			return err
		}
		k.Verdicts[v.Word()]++
		k.LedgerTime = max(k.LedgerTime, v.LedgerTime)
	case treaty.IsHourlyCount(e):
		c, err := k.net.ParseHourlyCount(e)
		if err != nil {
			return err
		}
		k.LedgerTime = max(k.LedgerTime, c.LedgerTime)
	case treaty.IsConsultation(e):
		c, err := k.net.ParseConsultation(e)
		if err != nil {
			return err
		}
		k.consulted[c.Name(treaty.HashOf(e))] = true
		k.Consultations = len(k.consulted)
	case treaty.IsSuccessor(e):
		s, err := k.net.ParseSuccessor(e)
		k.Successor = s
		return err
	}
	return nil
}

func (k *checker) verify() error {
	for i, err := range k.net.VerifyAll(k.signed) {
		if err != nil {
			return fmt.Errorf("%w: entry %d: %w", ErrWrong, k.at[i], err)
		}
	}
	k.signed, k.at = k.signed[:0], k.at[:0]
	return nil
}

// finish checks that the ledger includes all entries that the tally derives from its last record. It also verifies the
// last batch of signatures.
func (k *checker) finish() error {
	if len(k.due) > 0 {
		return fmt.Errorf("%w: it ends before %d entries that follow from its last record", ErrWrong, len(k.due))
	}
	return k.verify()
}
