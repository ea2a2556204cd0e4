package treaty

import "fmt"

// HourlyCount is what the ledger says once in each hour of its time of how much the tally has derived so far. Two of
// them, and the entries between them, show to anybody that a list of verdicts is whole. Like a verdict it is derived by
// every node's tally and signed by none.
//
// Verdicts are counted apart from all else that is derived (consultations, the accord's successor), so that a verdict
// cannot be left out as something that a reader need not fetch. Hourly counts count in neither.
type HourlyCount struct {
	Verdicts   RunningCount `cbor:"1,keyasint" json:"verdicts"`
	Others     RunningCount `cbor:"2,keyasint" json:"others"`
	LedgerTime Time         `cbor:"3,keyasint" json:"ledger_time"`
	Exercise   bool         `cbor:"4,keyasint,omitempty" json:"exercise,omitempty"`
}

// RunningCount is how many entries there are so far, with a hash over their ids in the ledger's order. The zero value
// is that of none.
type RunningCount struct {
	Count uint64 `cbor:"1,keyasint" json:"count"`
	Hash  Hash   `cbor:"2,keyasint" json:"hash"`
}

// Add counts the next entry.
func (c RunningCount) Add(id Hash) RunningCount {
	return RunningCount{Count: c.Count + 1, Hash: HashOf(append(c.Hash[:len(c.Hash):len(c.Hash)], id[:]...))}
}

// Check reports whether the two parts fit: a count of none has no hash.
func (c RunningCount) Check() error {
	if (c.Count == 0) != c.Hash.IsZero() {
		return fmt.Errorf("%w: a running count has a hash exactly when it counts something", ErrMalformed)
	}
	return nil
}

// Whole reports whether these are all verdicts, by their ids, and all other entries that the tally has derived since an
// earlier count; nil: since the ledger began. Both in the ledger's order.
func (c *HourlyCount) Whole(since *HourlyCount, verdicts []Hash, others [][]byte) error {
	if since == nil {
		since = new(HourlyCount)
	}
	v, o := since.Verdicts, since.Others
	for _, id := range verdicts {
		v = v.Add(id)
	}
	for _, e := range others {
		o = o.Add(HashOf(e))
	}
	if v != c.Verdicts || o != c.Others {
		return fmt.Errorf("%w: these are %d verdicts and %d other entries, the ledger counts %d and %d, or others than these", ErrMalformed,
			len(verdicts), len(others), c.Verdicts.Count-since.Verdicts.Count, c.Others.Count-since.Others.Count)
	}
	return nil
}

// TypeHourlyCount marks an hourly count's ledger entry.
const TypeHourlyCount ContentType = "application/vnd.truceline.hourly-count-v1+cbor"

// HourlyCountEntry is an hourly count's ledger entry.
func (n *Network) HourlyCountEntry(c *HourlyCount) []byte { return n.derivedEntry(TypeHourlyCount, c) }

// ParseHourlyCount reads an hourly count's ledger entry of this network.
func (n *Network) ParseHourlyCount(entry []byte) (*HourlyCount, error) {
	c := new(HourlyCount)
	accord, epoch, err := peekDerived(entry, TypeHourlyCount, c)
	for _, e := range [...]error{err, n.checkAccord(accord, epoch), c.Verdicts.Check(), c.Others.Check()} {
		if e != nil {
			return nil, e
		}
	}
	return c, nil
}
