package promise

import (
	"testing"
	"time"

	"truceline/testnet/scenario"
	"truceline/testnet/sim/internal/plot"
	"truceline/treaty"
)

func second(s int) treaty.Time { return treaty.Time(time.Hour + time.Duration(s)*time.Second) }

// briefChecker returns the checker of a plot whose round at second 100 is heard by three of four honest nations. The
// ledger gets its only entry at the given second, but at POL a second later.
func briefChecker(final int, fs ...plot.Fault) (*Checker, *ledger) {
	a := &plot.Accord{Nations: []treaty.Nation{"AUT", "BEL", "CZE", "POL"}}
	c := New(&plot.Plot{
		Accords: []*plot.Accord{a}, Truth: make([]scenario.Event, 1),
		Brief: &plot.Brief{Healed: second(-1), Round: &plot.Act{At: second(100), Witnesses: a.Nations[:3]}},
	}, nil)
	c.faults = fs
	for i, k := range a.Nations {
		c.sizes[copyKey{k, a}] = []sizeSample{{second(final + i/3), 1}}
		c.receipts = append(c.receipts, receipt{nation: k, at: second(0), record: treaty.Hash{1}})
	}
	return c, &ledger{accord: a, entries: []entry{{id: treaty.Hash{1}}}}
}

func fault(kind plot.FaultKind, k treaty.Nation, from, until int) []plot.Fault {
	return []plot.Fault{{Kind: kind, Nations: []treaty.Nation{k}, From: second(from), Until: second(until)}}
}

// Would catch a checker that misses a record which is late at one node, or lets a later fault excuse it.
func TestLateRecordsAreNoticed(t *testing.T) {
	for name, test := range map[string]struct {
		final  int
		faults []plot.Fault
		late   bool
	}{
		"in time":                {59, nil, false},
		"late at one node":       {60, nil, true},
		"in time after a fault":  {80, fault(plot.Partition, "AUT", 10, 30), false},
		"late after a fault":     {95, fault(plot.Partition, "AUT", 10, 30), true},
		"late before some fault": {95, fault(plot.Partition, "AUT", 70, 90), true},
	} {
		c, l := briefChecker(test.final, test.faults...)
		if c.checkInclusion(l); c.outcomes[Promptness].Broken() != test.late {
			t.Errorf("%s: %+v", name, c.outcomes[Promptness])
		}
	}
}

// Would catch a checker that excuses the round although its witnesses were connected whenever finality advanced.
func TestRoundIsDue(t *testing.T) {
	for name, test := range map[string]struct {
		final  int
		faults []plot.Fault
		due    bool
	}{
		"a witness has a wrong clock":        {110, fault(plot.WrongClock, "AUT", 0, 200), true},
		"a bystander is left behind":         {110, fault(plot.PowerCut, "POL", 90, 200), true},
		"finality waits for a witness":       {200, fault(plot.PowerCut, "AUT", 90, 200), true},
		"a witness was left behind long ago": {50, fault(plot.PowerCut, "AUT", 40, 60), true},
		"a witness is left behind":           {110, fault(plot.PowerCut, "AUT", 90, 200), false},
	} {
		if c, _ := briefChecker(test.final, test.faults...); (len(c.dueInBrief()) == 1) != test.due {
			t.Errorf("%s: due is %t", name, !test.due)
		}
	}
}

// Would catch a checker that excuses an honest nation's second incident on a round that has been judged.
func TestDuplicateIsPreventable(t *testing.T) {
	shot := new(treaty.Incident)
	for signed, unpreventable := range map[int]bool{114: true, 116: false} {
		c, l := briefChecker(0)
		l.entries = []entry{
			{id: treaty.Hash{1}, record: &treaty.Record{Nation: "AUT", Time: second(110), Incident: shot}},
			{id: treaty.Hash{2}, index: 2, record: &treaty.Record{Nation: "BEL", Time: second(signed), Incident: shot}},
		}
		breach := verdict{Index: 1, Verdict: &treaty.Verdict{Incident: treaty.Hash{1}}}
		duplicate := verdict{Index: 3, Verdict: &treaty.Verdict{Incident: treaty.Hash{2}}}
		if c.unpreventable(l, duplicate, breach) != unpreventable {
			t.Errorf("signed at second %d: unpreventable is %t", signed, !unpreventable)
		}
	}
}
