package events

import (
	"testing"
	"time"

	"truceline/treaty"
)

// denseAt returns a quarter-hour of dense fire that begins some minutes after the first round of a night.
func denseAt(minute, northKm int) []DenseFire {
	from := treaty.Time(1e18).Add(time.Duration(minute) * time.Minute)
	middle := treaty.Position{LatE7: 48e7 + int64(northKm)*90_000, LonE7: 38e7}
	return []DenseFire{{from, from.Add(15 * time.Minute), treaty.PlaneAt(middle)}}
}

// A gun at km 6 fires three rounds within 74 s, which land at km -2. Would catch a count that looks exact although
// rounds may be missing, and a doubt that a distant overload or a single nation's proposal casts on a count.
func TestShortfallOfEvent(t *testing.T) {
	t.Parallel()
	since := func(minute int) treaty.Time { return treaty.Time(1e18).Add(time.Duration(minute) * time.Minute) }
	undecided := func(n *night) { n.gun("more", 50, 6, "") }
	for name, c := range map[string]struct {
		unjudged Unjudged
		change   func(*night)
		want     Shortfall
	}{
		"nothing is unjudged":       {},
		"judged for long enough":    {unjudged: Unjudged{Since: since(7)}},
		"a round may still join":    {unjudged: Unjudged{Since: since(6)}, want: ShortPending},
		"judging lags behind it":    {unjudged: Unjudged{Since: since(-60)}, want: ShortPending},
		"dense fire meanwhile":      {unjudged: Unjudged{Dense: denseAt(-5, 0)}, want: ShortDense},
		"dense fire just after":     {unjudged: Unjudged{Dense: denseAt(6, 0)}, want: ShortDense},
		"dense fire just before":    {unjudged: Unjudged{Dense: denseAt(-19, 0)}, want: ShortDense},
		"dense fire long after":     {unjudged: Unjudged{Dense: denseAt(7, 0)}},
		"dense fire long before":    {unjudged: Unjudged{Dense: denseAt(-20, 0)}},
		"dense fire at the impacts": {unjudged: Unjudged{Dense: denseAt(0, -30)}, want: ShortDense},
		"dense fire far away":       {unjudged: Unjudged{Dense: denseAt(0, 40)}},
		"the weightier reason":      {unjudged: Unjudged{Since: 1, Dense: denseAt(0, 0)}, want: ShortDense},
		"an undecided round":        {change: undecided, want: ShortUndecided},
		"an impact without a round": {change: func(n *night) { n.impact("more", 105, -2) }, want: ShortUndecided},
		"an unconfirmed proposal": {change: func(n *night) {
			n.gun("more", 50, 6, "").Reasons = []treaty.Reason{treaty.ReasonNotConfirmed}
		}},
		"a drone's strike": {unjudged: Unjudged{Since: 1, Dense: denseAt(0, 0)}, change: func(n *night) {
			n.judged = nil
			n.strike("strike", 0, "")
		}},
	} {
		var n night
		if n.barrage(3); c.change != nil {
			c.change(&n)
		}
		list := Join(n.judged)
		if got := c.unjudged.Of(Gravest(list)); got != c.want {
			t.Errorf("%s: %q, want %q in %s", name, got, c.want, describe(list))
		}
	}
}

// Would catch a day that looks complete because its unjudged fire has no event, and a quiet day that is always in
// doubt because of its last minutes.
func TestShortfallOfPeriod(t *testing.T) {
	t.Parallel()
	from := treaty.Time(1e18)
	until := from.Add(time.Hour)
	for name, c := range map[string]struct {
		unjudged Unjudged
		want     Shortfall
	}{
		"the usual delay":   {Unjudged{Since: until - 1}, ""},
		"a lag":             {Unjudged{Since: until - 1, Lagging: true}, ShortPending},
		"a later lag":       {Unjudged{Since: until, Lagging: true}, ""},
		"dense fire":        {Unjudged{Dense: denseAt(45, 500)}, ShortDense},
		"dense fire before": {Unjudged{Dense: denseAt(-15, 0)}, ""},
		"dense fire after":  {Unjudged{Dense: denseAt(60, 0)}, ""},
	} {
		if got := c.unjudged.During(from, until); got != c.want {
			t.Errorf("%s: %q, want %q", name, got, c.want)
		}
	}
}

// Would catch a sum that looks exact although one of its parts is a lower bound, and "at least" without a number.
func TestShortfallOfSum(t *testing.T) {
	t.Parallel()
	for want, parts := range map[string][2]Size{
		"3 rounds":                    {{Rounds: 1}, {Rounds: 2}},
		"at least 3 rounds":           {{Rounds: 1, AtLeast: ShortPending}, {Rounds: 2}},
		"at least 2 rounds, 1 strike": {{Strikes: 1}, {Rounds: 2, AtLeast: "a reason of a later version"}},
		"":                            {{AtLeast: ShortDense}, {}},
	} {
		if got := parts[0].Plus(parts[1]).English(); got != want {
			t.Errorf("%+v: %q, want %q", parts, got, want)
		}
	}
}
