package attribution

import (
	"math"
	"slices"
	"testing"

	"truceline/internal/fullset"
	"truceline/treaty"
)

// roundsIn returns the number of real shots that are among the events.
func (b *barrage) roundsIn(events []Event) (n int) {
	for _, s := range b.fired {
		if slices.ContainsFunc(events, func(e Event) bool {
			at := b.Frame.Local(e.Position)
			return math.Hypot(at[0]-s.x, at[1]-s.y) < 300 && math.Abs(e.Time.Sub(b.Start).Seconds()-s.t) < 0.5
		}) {
			n++
		}
	}
	return n
}

// Two distant batteries are heard so faintly that hardly a round is an event while all others count as clutter. Would
// catch a search that accepts rounds only one by one, and so finds a tenth of them.
func TestFaintRoundsSupportEachOther(t *testing.T) {
	fullset.InCI(t)
	t.Parallel()
	for seed := range uint64(2) {
		b := newBarrage(seed, 4, 1, nil)
		b.fire(8_300, 8_600)
		if n := b.roundsIn(b.judge(t).Associate(b.evidence())); 3*n < len(b.fired) {
			t.Errorf("seed %d: %d of %d rounds are found, want a third", seed, n, len(b.fired))
		}
	}
}

// Two distant batteries are heard so faintly that the odds of most rounds depend on how many others are known. Would
// catch a search that starts the unsettled part of a barrage from nothing, and so loses rounds that it had found.
func TestBarrageSearchBuildsOnThePrevious(t *testing.T) {
	inCIOrRoster(t)
	t.Parallel()
	b := newBarrage(1, 4, 1, nil)
	b.fire(9_300, 9_600)
	p := b.judge(t).Prepare(b.evidence())
	first := p.Associate()
	second := p.AssociateAgain(first, b.Start) // no event is settled
	if was, is := b.roundsIn(first), b.roundsIn(second); is <= was || 2*is < len(b.fired) {
		t.Errorf("of %d rounds, the first search finds %d and the second %d; want more, and half",
			len(b.fired), was, is)
	}
}

// The events of the previous search lack an honest nation's arrivals, so that nation seems to have invented its
// barrage. Would catch a search that then keeps those arrivals out of all events, which makes the suspicion permanent.
func TestDiscordantNationRecovers(t *testing.T) {
	fullset.InCI(t)
	t.Parallel()
	for _, r := range rosters {
		b := newBarrage(1, r.nations, r.liars, nil)
		b.fire(3_000, 3_500)
		suspect, nationOf, evidence := b.Nation(r.liars), map[treaty.Ref]treaty.Nation{}, b.evidence()
		for _, e := range evidence {
			nationOf[e.Ref] = e.Nation
		}
		p := b.judge(t).Prepare(evidence)
		first := p.Associate()
		for i := range first {
			first[i].Members = slices.DeleteFunc(first[i].Members, func(m treaty.Ref) bool {
				return nationOf[m] == suspect
			})
		}
		second := p.AssociateAgain(first, b.Start) // without the suspect's votes
		third := slices.DeleteFunc(p.AssociateAgain(second, b.Start), func(e Event) bool {
			return !slices.Contains(e.Nations, suspect)
		})
		if n := b.roundsIn(third); 2*n < len(b.fired) {
			t.Errorf("%d nations: %d of %d rounds have arrivals of %s, want half", r.nations, n, len(b.fired), suspect)
		}
	}
}
