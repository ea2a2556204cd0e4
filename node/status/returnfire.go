package status

import (
	"fmt"
	"math"
	"slices"
	"time"

	"truceline/internal/plain"
	"truceline/internal/wgs84"
	"truceline/publish/events"
	"truceline/treaty"
)

// Sensors state who fired, and nations state who is defending, by a notice of return fire. Only identical notices add
// up, and each node has its own estimate of an attack. So an offer rounds the place and the time, and prefers a notice
// that other nations have filed.

const (
	// An offered notice is centred on a grid of gridE7, or 0.1 degrees. Its radius still includes guns at 30 km.
	gridE7, offeredRadiusM = 1_000_000, 40_000
	offeredPeriod          = 24 * time.Hour
	// A filed notice answers an alarm up to sameAttackM from its centre, unless it ends within renewAhead.
	sameAttackM, renewAhead = 15_000, time.Hour
)

// An Offer is the notice of return fire that a nation can file for a party that may be under attack.
type Offer struct {
	// ID is the notice's id in the list of notices.
	ID     treaty.Hash   `json:"id"`
	Notice treaty.Notice `json:"notice"`
	// Places holds the places of the incursions and blind sectors that it answers.
	Places []treaty.Position `json:"places"`
	// Nations lists the nations that have filed the notice. It counts if they are Needed or more.
	Nations []treaty.Nation `json:"nations,omitempty"`
	Needed  int             `json:"needed"`
	// Filed is true if this nation is one of them.
	Filed bool `json:"filed,omitempty"`
	// Ending lists the nations that have signed the notice's end. They are fewer than Needed.
	Ending []treaty.Nation `json:"ending,omitempty"`
}

// Offers returns the notices that answer the incursions and blind sectors of a status.
func Offers(net *treaty.Network, nation treaty.Nation, s *Status, notices *treaty.LedgerFacts) (offers []Offer) {
	now, counts := s.Clock.Now, notices.Count(net.F+1)
	offer := func(party treaty.Party, at treaty.Position, since treaty.Time) {
		n := roundedNotice(party, at, since, now)
		if _, excepted := net.Accord.NoticeCovers(&n, now); !excepted || !net.Accord.Policy.NarrowsNotices() {
			return
		}
		// An ended notice never counts again, so offer one that differs.
		for slices.ContainsFunc(counts, func(c *treaty.NoticeCount) bool { return c.Notice == n && c.Ended != 0 }) {
			n.From, n.Until = n.From.Add(-time.Second), n.Until.Add(-time.Second)
		}
		o := Offer{Notice: n, Needed: net.F + 1}
		if i := slices.IndexFunc(offers, func(x Offer) bool { return answers(&x.Notice, &n, at, now) }); i >= 0 {
			o.Notice = offers[i].Notice // one attack raises several alarms
		}
		for _, c := range counts {
			if c.Ended == 0 && answers(&c.Notice, &n, at, now) && len(c.Nations) > len(o.Nations) {
				o.Notice, o.Nations, o.Ending = c.Notice, c.Nations, c.Ending
			}
		}
		if s.ExcusesIntruder(&o.Notice) {
			return
		}
		if len(o.Nations) < o.Needed && slices.ContainsFunc(notices.Filings, func(f treaty.Filing) bool {
			return f.Nation == nation && f.Ended != 0 && answers(&f.Notice, &n, at, now)
		}) {
			return // the officers have decided against it
		}
		o.Filed = slices.Contains(o.Nations, nation)
		o.ID = treaty.HashOf(treaty.Encode(&o.Notice))
		i := slices.IndexFunc(offers, func(x Offer) bool { return x.ID == o.ID })
		if i < 0 {
			i, offers = len(offers), append(offers, o)
		}
		offers[i].Places = append(offers[i].Places, at)
	}
	for _, k := range s.alarmingIncursions() {
		offer(k.Invaded, k.Position, k.Time)
	}
	for _, sector := range s.BlindSectors {
		for _, party := range sector.Sides {
			offer(party, sector.Middle, sector.Since)
		}
	}
	return offers
}

// IncursionsIn returns the incursions and occupations in the area of a notice.
func (s *Status) IncursionsIn(n *treaty.Notice) treaty.Contests {
	return slices.DeleteFunc(slices.Clone(s.Incursions), func(k treaty.Contest) bool {
		return n.Area.RadiusM > 0 && wgs84.Apart(k.Position, n.Area.Centre) > float64(n.Area.RadiusM)
	})
}

// ExcusesIntruder reports whether a notice of return fire is for a party whose forces are across the line in its area.
// A stray patrol does not count against a party that is under a grave attack, because the attacker could stage one.
func (s *Status) ExcusesIntruder(n *treaty.Notice) bool {
	var strayed, attacks, attacked bool
	for _, k := range s.IncursionsIn(n) {
		uncounted := k.Incursion.Vehicles == 0 && k.Incursion.People == 0 // only an inquiry has established it
		grave := len(k.Ring) > 0 || uncounted || events.IsGraveAttack(&treaty.Verdict{Incursion: &k.Incursion})
		if k.Invaded == n.Party {
			attacked = attacked || grave
		} else {
			attacks, strayed = attacks || grave, strayed || k.Incursion.ReturnedAt == 0
		}
	}
	return n.Kind == treaty.ExceptReturnFire && (attacks || strayed && !attacked)
}

// roundedNotice returns the notice for an alarm that began at `since`. Its period moves on shortly before it ends.
func roundedNotice(party treaty.Party, at treaty.Position, since, now treaty.Time) treaty.Notice {
	onGrid := func(e7 int64) int64 { return int64(math.Round(float64(e7)/gridE7)) * gridE7 }
	from := treaty.TimeOf(since.Std().Truncate(time.Hour))
	from = from.Add(max(0, now.Sub(from)).Truncate(offeredPeriod - renewAhead))
	return treaty.Notice{
		Kind: treaty.ExceptReturnFire, Party: party, From: from, Until: from.Add(offeredPeriod),
		Classes: treaty.ExceptReturnFire.Excusable(),
		Area: treaty.Circle{
			Centre: treaty.Position{LatE7: onGrid(at.LatE7), LonE7: onGrid(at.LonE7)}, RadiusM: offeredRadiusM,
		},
	}
}

// answers reports whether a filed notice can take the place of the rounded one. It must have the same size, so that a
// Byzantine nation gets no wider or narrower excuse offered to the other nations.
func answers(filed, rounded *treaty.Notice, at treaty.Position, now treaty.Time) bool {
	moved := *rounded
	moved.From, moved.Until, moved.Area.Centre = filed.From, filed.From.Add(offeredPeriod), filed.Area.Centre
	return *filed == moved && filed.From <= now && now < filed.Until.Add(-renewAhead) &&
		wgs84.Apart(at, filed.Area.Centre) <= sameAttackM
}

// returnFire returns the advice on a party's return fire, to follow that of an alarm about a place.
func (c *conditions) returnFire(party treaty.Party, at treaty.Position) string {
	i := slices.IndexFunc(c.s.ReturnFire, func(o Offer) bool {
		return o.Notice.Party == party && slices.Contains(o.Places, at)
	})
	if i < 0 {
		return ""
	}
	o := &c.s.ReturnFire[i]
	n := &o.Notice
	lat, lon := n.Area.Centre.Degrees()
	command := fmt.Sprintf("file --kind return_fire --party %s --near %.1f,%.1f,%d --from %s --until %s",
		party, lat, lon, n.Area.RadiusM/1000, n.From, n.Until)
	counts := fmt.Sprintf("; the notice %s of return fire by party %s counts until %s", o.ID.Short(), party, n.Until)
	switch {
	case len(o.Ending) > 0:
		return fmt.Sprintf("%s; its end is signed by %s, and needs %s: if party %s is no longer defending itself, "+
			"each runs truceline node notice file --end %s", counts, plain.List(o.Ending),
			count(o.Needed-len(o.Ending), "more nation"), party, o.ID.Short())
	case len(o.Nations) >= o.Needed:
		return counts
	case o.Filed:
		return fmt.Sprintf("; ask %s to join the notice %s of return fire by party %s",
			count(o.Needed-len(o.Nations), "more nation"), o.ID.Short(), party)
	case len(o.Nations) > 0:
		command = "join " + o.ID.Short()
	}
	return fmt.Sprintf("; if party %s is defending itself, claim its return fire now, on the officers' page or with "+
		"truceline node notice %s", party, command)
}
