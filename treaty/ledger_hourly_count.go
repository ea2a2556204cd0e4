package treaty

import "fmt"

// HourlyCount is the entry that the tally derives once per hour of ledger time. It counts all the entries that the
// tally has derived so far, except the hourly counts themselves. With two hourly counts, anybody can check that a list
// of the verdicts between them is complete.
//
// Verdicts are counted separately from the other derived entries, such as consultations. Otherwise a server could hide
// a verdict by passing it off as another kind of entry, which the reader need not fetch.
type HourlyCount struct {
	Verdicts    RunningCount `cbor:"1,keyasint" json:"verdicts"`
	NonVerdicts RunningCount `cbor:"2,keyasint" json:"others"`
	LedgerTime  Time         `cbor:"3,keyasint" json:"ledger_time"`
	Exercise    bool         `cbor:"4,keyasint,omitempty" json:"exercise,omitempty"`
}

// RunningCount is a number of entries, with a hash chain over their ids in ledger order. The zero value counts none.
type RunningCount struct {
	Count uint64 `cbor:"1,keyasint" json:"count"`
	Hash  Hash   `cbor:"2,keyasint" json:"hash"`
}

// Add returns the count extended by one entry.
func (c RunningCount) Add(id Hash) RunningCount {
	return RunningCount{Count: c.Count + 1, Hash: HashOf(append(c.Hash[:len(c.Hash):len(c.Hash)], id[:]...))}
}

// Check returns an error unless the hash and the count are both zero, or both non-zero.
func (c RunningCount) Check() error {
	if (c.Count == 0) != c.Hash.IsZero() {
		return fmt.Errorf("%w: a running count has a hash exactly when it counts something", ErrMalformed)
	}
	return nil
}

// Whole checks that two lists are complete for the period between an earlier hourly count (`since`) and c. The list
// `verdicts` must hold the ids of the period's verdicts. The list `others` must hold the period's other entries that
// the tally derived. Both must be in ledger order. If the earlier count is nil, the period begins at the start of the
// ledger.
func (c *HourlyCount) Whole(since *HourlyCount, verdicts []Hash, others [][]byte) error {
	if since == nil {
		since = new(HourlyCount)
	}
	v, o := since.Verdicts, since.NonVerdicts
	for _, id := range verdicts {
		v = v.Add(id)
	}
	for _, e := range others {
		o = o.Add(HashOf(e))
	}
	if v != c.Verdicts || o != c.NonVerdicts {
		return fmt.Errorf("%w: these are %d verdicts and %d other entries, the ledger counts %d and %d, or others than these", ErrMalformed,
			len(verdicts), len(others), c.Verdicts.Count-since.Verdicts.Count, c.NonVerdicts.Count-since.NonVerdicts.Count)
	}
	return nil
}

// TypeHourlyCount marks an hourly count's ledger entry.
const TypeHourlyCount ContentType = "application/vnd.truceline.hourly-count-v1+cbor"

// HourlyCountEntry returns an hourly count's ledger entry.
func (n *Network) HourlyCountEntry(c *HourlyCount) []byte { return n.derivedEntry(TypeHourlyCount, c) }

// ParseHourlyCount reads an hourly count's ledger entry of this network.
func (n *Network) ParseHourlyCount(entry []byte) (*HourlyCount, error) {
	c := new(HourlyCount)
	accord, epoch, err := peekDerived(entry, TypeHourlyCount, c)
	for _, e := range [...]error{err, n.checkAccord(accord, epoch), c.Verdicts.Check(), c.NonVerdicts.Check()} {
		if e != nil {
			return nil, e
		}
	}
	return c, nil
}
