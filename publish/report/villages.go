package report

import (
	"cmp"
	"slices"

	"truceline/internal/messages"
	"truceline/publish/events"
	"truceline/publish/gazetteer"
	"truceline/treaty"
)

// Village counts one party's breaches near one settlement. Lat and Lon are the mean of their positions.
type Village struct {
	Party   int     `json:"party"`
	Name    string  `json:"name"`
	Count   int     `json:"count"`
	Lat     float64 `json:"lat"`
	Lon     float64 `json:"lon"`
	TownLat float64 `json:"town_lat"`
	TownLon float64 `json:"town_lon"`
	Link    string  `json:"link,omitempty"` // set on maps only
	// Acts is the total number of rounds fired, strikes and other acts in the counted events.
	Acts int `json:"acts"`
	// Origin is used only in Front.Landings. It is true for breaches without a known place of impact, which are placed
	// where they began.
	Origin bool `json:"origin,omitempty"`
}

// The lists of villages that a Front has.
const (
	ofBreaches = iota
	ofHits
	ofLandings
	ofDeaths
	villageLists
)

// villageSum adds up one party's events near one settlement.
type villageSum struct {
	_            struct{} `cbor:",toarray"`
	Key          villageKey
	LatE7, LonE7 int64 // the sums of the positions
	Count, Acts  int
}

type villageKey struct {
	_        struct{} `cbor:",toarray"`
	Party    int
	Origin   bool
	Town     string
	Lat, Lon float64
}

type villageSums map[villageKey]*villageSum

func (sums *villageSums) add(v villageSum) {
	if *sums == nil {
		*sums = villageSums{}
	}
	if s := (*sums)[v.Key]; s != nil {
		s.LatE7, s.LonE7, s.Count, s.Acts = s.LatE7+v.LatE7, s.LonE7+v.LonE7, s.Count+v.Count, s.Acts+v.Acts
	} else {
		(*sums)[v.Key] = new(v)
	}
}

// sumVillages groups the origins and the points of impact of some events by party and nearest settlement.
func sumVillages(a *treaty.Accord, places *gazetteer.List, list []events.Event) (lists [villageLists][]villageSum) {
	var sums [villageLists]villageSums
	towns := map[treaty.Position]villageKey{}
	add := func(of int, at treaty.Position, party, acts int, origin bool) {
		key, known := towns[at]
		if !known {
			key = villageAt(places, at)
			towns[at] = key
		}
		key.Party, key.Origin = party, origin
		sums[of].add(villageSum{Key: key, LatE7: at.LatE7, LonE7: at.LonE7, Count: 1, Acts: acts})
	}
	for _, e := range list {
		party, acts := a.Party(e.Party), e.Size.Acts()
		if party >= 0 {
			add(ofBreaches, e.Position, party, acts, false)
		}
		if at, _ := e.PlaceHit(); e.Harm != nil && e.Harm.Confirmed.Killed > 0 {
			add(ofDeaths, at, -1, e.Harm.Confirmed.Killed, false)
		}
		switch {
		case e.Status == events.Withdrawn || e.Status == events.Unconfirmed || e.Status == events.NoBreach:
		case events.IsAttack(e.LeadVerdict()): // it has a symbol of its own
		case e.Hit != nil:
			add(ofHits, e.Hit.Position, -1, e.Hit.Verdicts, false)
			add(ofLandings, e.Hit.Position, party, acts, false)
		// No impact is known, so use the event's own position. That is normally the origin, but for an inquiry into an
		// area it is the place that was hit.
		case party >= 0:
			add(ofLandings, e.Position, party, acts, e.From != nil || e.Size.Other > 0)
		}
	}
	for of := range sums {
		for _, sum := range sums[of] {
			lists[of] = append(lists[of], *sum)
		}
	}
	return lists
}

// name returns the settlement's name in a language, or "" for a place far from any.
func (k villageKey) name(w *messages.Catalogue, places *gazetteer.List) string {
	const margin = 1e-4 // degrees
	for _, t := range places.Within(k.Lat-margin, k.Lon-margin, k.Lat+margin, k.Lon+margin) {
		if t.Name == k.Town {
			return t.NameIn(w.Code)
		}
	}
	return k.Town
}

// villageAt returns the key of the settlement that is nearest to a position.
func villageAt(places *gazetteer.List, at treaty.Position) (key villageKey) {
	if p := places.Near(at.Degrees()); p != nil {
		key.Town, key.Lat, key.Lon = p.Town.Name, p.Town.Lat, p.Town.Lon
	}
	return key
}

// locate names the settlements of a period's events.
func (f *PeriodSummary) locate(w *messages.Catalogue, places *gazetteer.List, sums *[villageLists]villageSums) {
	f.Villages, f.Hit = sums[ofBreaches].villages(w, places), sums[ofHits].villages(w, places)
	slices.SortStableFunc(f.Hit, func(x, y Village) int { return y.Acts - x.Acts })
	f.Deaths = sums[ofDeaths].villages(w, places)
	slices.SortStableFunc(f.Deaths, func(x, y Village) int { return y.Acts - x.Acts })
	f.Landings = sums[ofLandings].villages(w, places)
	slices.SortStableFunc(f.Landings, func(x, y Village) int {
		return cmp.Or(one(x.Party < 0)-one(y.Party < 0), one(x.Origin)-one(y.Origin), y.Acts-x.Acts)
	})
}

// villages lists the sums. The one with the most events comes first.
func (sums *villageSums) villages(w *messages.Catalogue, places *gazetteer.List) []Village {
	villages := []Village{}
	for key, s := range *sums {
		mean := func(sum int64) float64 { return float64(sum/int64(s.Count)/100) / 1e5 }
		villages = append(villages, Village{
			Party: key.Party, Name: key.name(w, places), Count: s.Count, Lat: mean(s.LatE7), Lon: mean(s.LonE7),
			TownLat: key.Lat, TownLon: key.Lon, Acts: s.Acts, Origin: key.Origin,
		})
	}
	slices.SortFunc(villages, func(x, y Village) int {
		return cmp.Or(y.Count-x.Count, cmp.Compare(x.Name, y.Name), x.Party-y.Party, cmp.Compare(x.Lat, y.Lat),
			one(x.Origin)-one(y.Origin))
	})
	return villages
}
