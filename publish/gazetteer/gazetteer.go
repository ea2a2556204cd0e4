// Package gazetteer names places by the nearest settlement. All settlements of Ukraine and the world's towns of 1,000
// people or more are built in (NOTICE has the sources); an operator's list adds to them.
//
// Names are for people. They are not signed, and no verdict depends on them.
package gazetteer

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"math"
	"slices"
	"sync"
)

// Town is a settlement.
type Town struct {
	Name  string `json:"name"` // in Latin letters
	Local Names  `json:"local,omitempty"`
	// Code and Raion (the district) distinguish settlements with the same name. Only Ukrainian settlements have them.
	Code       string  `json:"code,omitempty"`
	Raion      string  `json:"raion,omitempty"`
	LocalRaion Names   `json:"local_raion,omitempty"`
	Lat        float64 `json:"lat"`
	Lon        float64 `json:"lon"`
	People     int     `json:"-"`
}

// Names maps a language code to a name.
type Names map[string]string

// `in` returns the name in the given language, or else the given Latin name. Few places have a Russian name, so Russian
// falls back to Ukrainian, which has the same script.
func (n Names) in(language, latin string) string {
	if language == "ru" {
		return cmp.Or(n["ru"], n["uk"], latin)
	}
	return cmp.Or(n[language], latin)
}

// NameIn returns the town's name for readers of a language.
func (t *Town) NameIn(language string) string { return t.Local.in(language, t.Name) }

// RaionIn returns the name of the town's raion for readers of a language, or "".
func (t *Town) RaionIn(language string) string { return t.LocalRaion.in(language, t.Raion) }

// radiusKm estimates the town's radius, at 8,000 people per square kilometre. Near measures from that radius, so that a
// city's outskirts are named after the city and not after the next village.
func (t *Town) radiusKm() float64 { return math.Sqrt(float64(t.People) / 8000 / math.Pi) }

// Place is a position relative to a town.
type Place struct {
	Town      *Town  `json:"town"`
	Km        int    `json:"km"`                  // 0: in or near the town
	Direction string `json:"direction,omitempty"` // from the town: N, NE, E and so on
}

// List is a set of towns. The nil List is the built-in one.
type List struct {
	// Ignored describes the parts of an operator's file that were not used.
	Ignored []string

	towns           []*Town // by latitude
	byName, bySound func() map[string][]*Town
	digest          func() [32]byte
}

func newList(towns []*Town) *List {
	slices.SortStableFunc(towns, func(a, b *Town) int { return cmp.Compare(a.Lat, b.Lat) })
	return &List{
		towns:   towns,
		byName:  sync.OnceValue(func() map[string][]*Town { return indexBy(towns, key, true) }),
		bySound: sync.OnceValue(func() map[string][]*Town { return indexBy(towns, phonetic, false) }),
		digest: sync.OnceValue(func() [32]byte {
			var b []byte
			for _, t := range towns {
				b = fmt.Appendln(b, t.Name, t.Lat, t.Lon, t.People)
			}
			return sha256.Sum256(b)
		}),
	}
}

// Digest returns a value that differs between two lists if Near can choose different towns. It is zero for the built-in
// list.
func (l *List) Digest() (digest [32]byte) {
	if l == nil {
		return digest
	}
	return l.digest()
}

func (l *List) orBuiltIn() *List {
	if l == nil {
		return builtIn()
	}
	return l
}

const kmPerDegree = 111.2

// Within returns the towns in a box, sorted by latitude.
func (l *List) Within(south, west, north, east float64) (towns []*Town) {
	if l == nil {
		return builtInIndex().within(south, west, north, east)
	}
	all := l.towns
	i, _ := slices.BinarySearchFunc(all, south, func(t *Town, lat float64) int { return cmp.Compare(t.Lat, lat) })
	for ; i < len(all) && all[i].Lat <= north; i++ {
		if t := all[i]; t.Lon >= west && t.Lon <= east {
			towns = append(towns, t)
		}
	}
	return towns
}

// Near names a position by the town whose edge is nearest. It returns nil if there is none within 100 km.
func (l *List) Near(lat, lon float64) *Place {
	shrink := max(math.Cos(lat*math.Pi/180), 0.01)
	for _, reach := range []float64{30, 100} { // from anywhere in even the largest city, its centre is within 30 km
		var best *Place
		least, up := reach, reach/kmPerDegree
		for _, t := range l.Within(lat-up, lon-up/shrink, lat+up, lon+up/shrink) {
			east, north := (lon-t.Lon)*shrink*kmPerDegree, (lat-t.Lat)*kmPerDegree
			km := math.Hypot(east, north)
			if km-t.radiusKm() >= least {
				continue
			}
			least, best = km-t.radiusKm(), &Place{Town: t}
			if km >= max(1.5, t.radiusKm()) {
				eighth := int(math.Round(math.Atan2(east, north)*4/math.Pi)) + 8
				best.Km, best.Direction = int(math.Round(km)), [...]string{"N", "NE", "E", "SE", "S", "SW", "W", "NW"}[eighth%8]
			}
		}
		if best != nil {
			return best
		}
	}
	return nil
}
