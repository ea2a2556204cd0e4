package status

import (
	"strings"
	"testing"
	"time"

	"truceline/attribution/cover"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// Would catch offers that differ between nodes, and so never count; an offer for the attacker, or of a liar's wider
// notice; and an offer that returns after the officers have ended it, or that expires during the attack.
func TestReturnFireIsOffered(t *testing.T) {
	t.Parallel()
	net := treatytest.NewWith(4, func(a *treaty.Accord) {
		a.Policy.Rules = 6
		a.Clauses[0].Exceptions = []treaty.Exception{{Kind: treaty.ExceptReturnFire, AfterNs: int64(10 * time.Second)}}
	}).Net
	began := treaty.TimeOf(time.Date(2000, 1, 1, 0, 10, 0, 0, time.UTC))
	// advise returns AUT's offer and its alarm's advice, for a column at a longitude and of an age.
	advise := func(net *treaty.Network, lonE7 int64, age time.Duration, filed ...treaty.Filing) ([]Offer, string) {
		s, at := &Status{Clock: Clock{Now: began.Add(age)}}, treaty.Position{LatE7: 475_100_000, LonE7: lonE7}
		column := treaty.Incursion{CameFrom: "B", Vehicles: 4, CountedAt: s.Clock.Now}
		s.Incursions = treaty.Contests{net.Accord.ContestOf(column, began, at)}
		s.BlindSectors = []cover.BlindSector{{Middle: at, Since: began, Sides: []treaty.Party{"A"}}}
		s.ReturnFire = Offers(net, "AUT", s, &treaty.LedgerFacts{Through: s.Clock.Now, Filings: filed})
		c := &conditions{s: s}
		c.incursions()
		c.blindSectors()
		if advice := c.returnFire("A", at); !strings.HasSuffix(c.all[0].Do, advice) || !strings.HasSuffix(c.all[1].Do, advice) {
			t.Errorf("an alarm lacks %q: %+v", advice, c.all)
		}
		return s.ReturnFire, c.all[0].Do
	}
	offers, advice := advise(net, 355_400_000, 0)
	const command = "truceline node notice file --kind return_fire --party A --near 47.5,35.5,40 " +
		"--from 2000-01-01T00:00:00Z --until 2000-01-02T00:00:00Z"
	if len(offers) != 1 || !strings.HasSuffix(advice, command) {
		t.Fatalf("%+v: %s", offers, advice)
	}
	first := offers[0].Notice
	by := func(n treaty.Notice, ended treaty.Time, nations ...treaty.Nation) (filed []treaty.Filing) {
		for _, k := range nations {
			filed = append(filed, treaty.Filing{Notice: n, Nation: k, Ended: ended})
		}
		return filed
	}
	wider := first
	wider.Until = first.Until.Add(20 * 24 * time.Hour)
	for want, filed := range map[string][]treaty.Filing{
		"notice join " + offers[0].ID.Short():    by(first, 0, "BEL"),
		"--near 47.5,35.6,40":                    by(wider, 0, "BEL"),
		"ask 1 more nation":                      by(first, 0, "AUT"),
		"counts until":                           by(first, 0, "BEL", "CZE"),
		"signed by BEL, and needs 1 more nation": append(by(first, began, "BEL"), by(first, 0, "CZE")...),
		"whether to ask for an inquiry$":         by(first, began, "AUT"),
	} {
		if _, advice := advise(net, 355_600_000, time.Minute, filed...); !strings.Contains(advice+"$", want) {
			t.Errorf("want %q in: %s", want, advice)
		}
	}
	if offers, _ := advise(net, 355_400_000, time.Minute, by(first, began, "BEL", "CZE")...); offers[0].Notice == first {
		t.Errorf("an ended notice is offered, which can never count again: %+v", offers)
	}
	if _, advice := advise(net, 355_400_000, 23*time.Hour, by(first, 0, "AUT", "BEL")...); !strings.Contains(advice,
		"--from 2000-01-01T23:00:00Z") {
		t.Errorf("the notice is not renewed: %s", advice)
	}
	if offers, _ := advise(treatytest.New(4).Net, 355_400_000, 0); len(offers) > 0 {
		t.Errorf("an accord without the exception gets %+v", offers)
	}
}

// Both sides of a sector are blind. Would catch an offer for a party that has crossed there, also after an inquiry has
// named it, and a patrol that takes the defender's offer away, be it staged or closed by an inquiry.
func TestNoOfferForTheIntruder(t *testing.T) {
	t.Parallel()
	net := treatytest.NewWith(4, func(a *treaty.Accord) {
		a.Policy.Rules = 6
		a.Clauses[0].Exceptions = []treaty.Exception{{Kind: treaty.ExceptReturnFire, AfterNs: int64(10 * time.Second)}}
	}).Net
	now, at := treatytest.Founded.Add(time.Hour), treaty.Position{LatE7: 475e6, LonE7: 355e6}
	cross := func(in treaty.Incursion, eastE7 int64) treaty.Contest {
		in.CountedAt = now
		return net.Accord.ContestOf(in, now, treaty.Position{LatE7: at.LatE7, LonE7: at.LonE7 + eastE7})
	}
	column := cross(treaty.Incursion{CameFrom: "B", Vehicles: 20, Major: true}, 1e6)
	named := column
	patrol, unseen := cross(treaty.Incursion{CameFrom: "A", People: 3}, 0), cross(treaty.Incursion{CameFrom: "B"}, 0)
	closed := patrol
	named.ClosedAt, closed.ClosedAt, unseen.ClosedAt = now, now, now
	for name, c := range map[string]struct {
		incursions treaty.Contests
		want       string
	}{
		"no crossing":     {nil, "AB"},
		"a column":        {treaty.Contests{column}, "A"},
		"a named invader": {treaty.Contests{named}, "A"},
		"a patrol":        {treaty.Contests{patrol}, "B"},
		"a patrol is back": {
			treaty.Contests{cross(treaty.Incursion{CameFrom: "A", People: 3, ReturnedAt: now}, 0)},
			"BA",
		},
		"a staged patrol":  {treaty.Contests{column, patrol}, "A"},
		"a closed patrol":  {treaty.Contests{closed, column}, "A"},
		"never counted":    {treaty.Contests{unseen, patrol}, "A"},
		"a distant column": {treaty.Contests{cross(column.Incursion, 2e7)}, "AAB"},
	} {
		s := &Status{Clock: Clock{Now: now}, Incursions: c.incursions}
		s.BlindSectors = []cover.BlindSector{{Middle: at, Since: now, Sides: []treaty.Party{"A", "B"}}}
		got := ""
		for _, o := range Offers(net, "AUT", s, &treaty.LedgerFacts{Through: now}) {
			got += string(o.Notice.Party)
		}
		if got != c.want {
			t.Errorf("%s: offers for %q, want %q", name, got, c.want)
		}
	}
}
