package lie

import (
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"
	"time"

	"truceline/attribution"
	"truceline/testnet/scenario"
	"truceline/testnet/trial"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

func movement(t *testing.T) (s Scene) {
	spec, err := scenario.Builtin("movement")
	if err != nil {
		t.Fatal(err)
	}
	spec.Duration, spec.Movers = time.Minute, spec.Movers[:1]
	spec.Events = []scenario.EventSpec{{ID: "gun", Kind: scenario.KindArtillery, Side: "A", At: time.Second, AlongKm: 6, OffM: 2000}}
	net, err := treaty.NewNetwork(treatytest.Accord(4, nil))
	if err != nil {
		t.Fatal(err)
	}
	night, err := spec.PlayThinned(net.Nations())
	if err != nil {
		t.Fatal(err)
	}
	for _, e := range trial.Evidence(net, night) {
		if net.Index(e.Nation) == 0 {
			s.Own = append(s.Own, e)
		} else {
			s.Others = append(s.Others, e)
		}
	}
	s.Acts = []Act{{night.Truth[0].Time, night.Truth[0].Position}}
	return s
}

func ids(ev []attribution.Evidence) (all []treaty.Hash) {
	for _, e := range ev {
		all = append(all, e.Detection.ID())
	}
	return all
}

// Would catch an operator whose detections no node accepts, one that alters the scene, and a lie that cannot be replayed.
func TestEveryOperatorLies(t *testing.T) {
	s := movement(t)
	own, others := ids(s.Own), ids(s.Others)
	if !slices.Equal(ids(Lie{}.Tell(s)), own) {
		t.Error("the empty lie differs from the truth")
	}
	for _, o := range operators {
		changed := 0
		for seed := range uint64(10) {
			l := Lie{{o.name, 0.5, seed}}
			told := ids(l.Tell(s))
			if !slices.Equal(told, ids(l.Tell(s))) || o.name != "drop" && len(told) < len(own) {
				t.Errorf("%v is not repeatable, or has only %d of %d detections", l, len(told), len(own))
			}
			if !slices.Equal(told, own) {
				changed++
			}
		}
		if changed < 4 {
			t.Errorf("%s changes the evidence in %d of 10 lies", o.name, changed)
		}
	}
	if !slices.Equal(ids(s.Own), own) || !slices.Equal(ids(s.Others), others) {
		t.Error("a lie has changed its scene")
	}
}

// Would catch a shrinker that keeps a needless step or drops a needed one, and a variation that outgrows a lie.
func TestShrink(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 1))
	l := New(r)
	for range 200 {
		if l = l.Vary(r); len(l) == 0 || len(l) > maxSteps {
			t.Fatalf("%v has %d steps", l, len(l))
		}
		needed := slices.Compact(Lie{l[0], l[len(l)-1]})
		got := l.Shrink(func(part Lie) bool { return slices.Contains(part, l[0]) && slices.Contains(part, l[len(l)-1]) })
		if !reflect.DeepEqual(got, needed) {
			t.Fatalf("%v shrinks to %v, want %v", l, got, needed)
		}
	}
}
