package view

import (
	"cmp"
	"fmt"
	"math"
	"time"

	"truceline/publish/index"
	"truceline/treaty"
)

// Complete lists the verdicts and the tally's other entries between two hourly counts. An hourly count is an entry that
// states how many such entries precede it (treaty.HourlyCount), so the two counts prove that nothing is missing.
type Complete struct {
	Exercise bool `json:"exercise"`
	// From is nil if the lists begin at the log's first entry.
	From     *Proven       `json:"from,omitempty"`
	Until    Proven        `json:"until"`
	Verdicts []treaty.Hash `json:"verdicts"` // ids, in log order
	Others   [][]byte      `json:"others"`   // whole entries, in log order
}

// maxComplete bounds each list of a Complete. It suffices for the busiest day of a war.
const maxComplete = 100_000

// Complete lists the tally's entries in a period of the given length that ends at the last treaty.HourlyCount. If
// `period` is 0, the list starts at the log's first entry.
func (p *Prover) Complete(period time.Duration, withVerdicts bool) (c Complete, err error) {
	last, at, err := p.index.HourlyCount(math.MaxInt64)
	if err != nil || at == 0 {
		return c, cmp.Or(err, notFound("the ledger has no hourly count yet, or its accord has rules without them"))
	}
	c = Complete{Exercise: p.index.Net().Accord.Exercise, Verdicts: []treaty.Hash{}}
	c.Until, err = p.Prove(last)
	if err == nil && period > 0 {
		c.From, err = p.hourlyCount(at.Add(-period))
	}
	first := uint64(0)
	if c.From != nil {
		first = c.From.Index + 1
	}
	if err == nil && withVerdicts {
		c.Verdicts, err = verdictIDs(p.index, first, last)
	}
	if err != nil {
		return c, err
	}
	others, err := p.index.Derived(first, last, maxComplete)
	if err != nil {
		return c, err
	}
	c.Others, err = index.Load(others, p.index.Log().Entry)
	return c, err
}

// hourlyCount returns the last hourly count at or before a ledger time, or nil.
func (p *Prover) hourlyCount(latest treaty.Time) (*Proven, error) {
	i, at, err := p.index.HourlyCount(latest)
	if err != nil || at == 0 {
		return nil, err
	}
	count, err := p.Prove(i)
	return &count, err
}

func verdictIDs(x *index.Index, from, to uint64) ([]treaty.Hash, error) {
	indexes, err := x.Verdicts(from, to, maxComplete+1)
	if err != nil {
		return nil, err
	}
	if len(indexes) > maxComplete {
		return nil, InvalidError(fmt.Sprintf("there are more than %d verdicts: ask for fewer hours", maxComplete))
	}
	return index.Load(indexes, func(i uint64) (treaty.Hash, error) {
		entry, err := x.Log().Entry(i)
		return treaty.HashOf(entry), err
	})
}
