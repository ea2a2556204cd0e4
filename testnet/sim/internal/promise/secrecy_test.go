package promise

import (
	"testing"

	"truceline/testnet/sim/internal/plot"
	"truceline/treaty"
)

// Would catch a checker that blames honest nodes for an id in a hostile government's answer, or that excuses any other.
func TestOnlyHostileAnswerDisclosesRecord(t *testing.T) {
	l := new(ledger)
	quoting := map[treaty.Hash]treaty.Nation{{1, 1}: "AUT", {2, 2}: "BEL", {3, 3}: ""}
	for id, k := range quoting {
		l.entries = append(l.entries, entry{id: id, record: &treaty.Record{Nation: "AUT", Seal: new(treaty.Seal)}})
		if k != "" {
			answer := &treaty.Delivery{Answer: treaty.Encode(&treaty.Answer{Act: id})}
			l.entries = append(l.entries, entry{record: &treaty.Record{Nation: k, Delivery: answer}})
		}
	}
	c := &Checker{plot: &plot.Plot{Hostile: map[treaty.Nation]string{"BEL": "fuzzer"}}}
	c.notePrivate(ledgers{l})
	for id, k := range quoting {
		if got := c.private[id.String()]; got != (k != "BEL") {
			t.Errorf("a seal that %q quotes: private is %t", k, got)
		}
	}
}
