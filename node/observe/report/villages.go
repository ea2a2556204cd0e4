package report

import (
	"cmp"
	"slices"

	"truceline/internal/events"
	"truceline/internal/gazetteer"
	"truceline/internal/words"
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

// spot is an event's origin or its point of impact.
type spot struct {
	position    treaty.Position
	party, acts int
	origin      bool
}

// locate groups a period's events by settlement.
func (f *Front) locate(w *words.Words, a *treaty.Accord, places *gazetteer.List, list []events.Event) {
	var breaches, hits, landings, deaths []spot
	for _, e := range list {
		party, acts := a.Party(e.Party), e.Size.Acts()
		if party >= 0 {
			breaches = append(breaches, spot{position: e.Position, party: party, acts: acts})
		}
		if at, _ := PlaceHit(&e); e.Harm != nil && e.Harm.Confirmed.Killed > 0 {
			deaths = append(deaths, spot{position: at, party: -1, acts: e.Harm.Confirmed.Killed})
		}
		switch {
		case e.Status == events.Withdrawn || e.Status == events.Unconfirmed || e.Status == events.NoBreach:
		case events.IsAttack(e.LeadVerdict()): // it has a symbol of its own
		case e.Hit != nil:
			hits = append(hits, spot{position: e.Hit.Position, party: -1, acts: e.Hit.Verdicts})
			landings = append(landings, spot{position: e.Hit.Position, party: party, acts: acts})
		// No impact is known, so use the event's own position. That is normally the origin, but for an inquiry into an
		// area it is the place that was hit.
		case party >= 0:
			landings = append(landings, spot{e.Position, party, acts, e.From != nil || e.Size.Other > 0})
		}
	}
	f.Villages, f.Hit = byVillage(w, places, breaches), byVillage(w, places, hits)
	slices.SortStableFunc(f.Hit, func(x, y Village) int { return y.Acts - x.Acts })
	f.Deaths = byVillage(w, places, deaths)
	slices.SortStableFunc(f.Deaths, func(x, y Village) int { return y.Acts - x.Acts })
	f.Landings = byVillage(w, places, landings)
	slices.SortStableFunc(f.Landings, func(x, y Village) int {
		return cmp.Or(one(x.Party < 0)-one(y.Party < 0), one(x.Origin)-one(y.Origin), y.Acts-x.Acts)
	})
}

// byVillage groups the positions by party and nearest settlement. The group with the most events comes first.
func byVillage(w *words.Words, places *gazetteer.List, spots []spot) []Village {
	groups := map[Village][]spot{}
	for _, s := range spots {
		v := Village{Party: s.party, Origin: s.origin}
		if p := places.Near(s.position.Degrees()); p != nil {
			v.Name, v.TownLat, v.TownLon = p.Town.NameIn(w.Code), p.Town.Lat, p.Town.Lon
		}
		groups[v] = append(groups[v], s)
	}
	villages := []Village{}
	for v, spots := range groups {
		var lat, lon int64
		for _, s := range spots {
			lat, lon, v.Acts = lat+s.position.LatE7, lon+s.position.LonE7, v.Acts+s.acts
		}
		v.Count = len(spots)
		v.Lat, v.Lon = float64(lat/int64(v.Count)/100)/1e5, float64(lon/int64(v.Count)/100)/1e5
		villages = append(villages, v)
	}
	slices.SortFunc(villages, func(x, y Village) int {
		return cmp.Or(y.Count-x.Count, cmp.Compare(x.Name, y.Name), x.Party-y.Party, cmp.Compare(x.Lat, y.Lat),
			one(x.Origin)-one(y.Origin))
	})
	return villages
}
