package asterix

import (
	"fmt"
	"slices"
	"strings"

	"truceline/sensorio"
)

// faults is a bit set of the impairments that a radar reports in its status messages (category 034). The numeric values
// are stored in the raw log, so they must not change.
type faults uint16

const (
	inhibited faults = 1 << iota
	primaryOff
	secondaryOff
	clockInvalid
	overloaded
	reduced
	filtered
	jammed
	solarStorm

	// `latched` is the set of faults that last until the radar reports their end. The other faults also expire when the
	// radar stops repeating them.
	latched = inhibited | primaryOff | secondaryOff | clockInvalid
)

// faultNames names the faults in the order of their bits. The names are signed as part of a status: do not reword them.
var faultNames = [...]string{
	"NOGO", "primary channel off", "secondary channel off", "invalid time source", "overload", "data reduction",
	"geographical filter", "jamming", "solar storm",
}

func (f faults) String() string {
	var names []string
	for bit, name := range faultNames {
		if f&(1<<bit) != 0 {
			names = append(names, name)
		}
	}
	return strings.Join(names, ", ")
}

// The types of a radar's service messages: the values of item 000 in category 034.
const (
	northMarker = 1 + iota
	sectorCrossing
	geographicalFilter
	jammingStrobe
	solarStormMessage
	ssrJammingStrobe
	modeSJammingStrobe
)

// faultElements lists, for each fault, the elements of category 034 that report it.
var faultElements = []struct {
	fault    faults
	whenZero bool // if true, the value 0 reports the fault; if false, any other value reports it
	elements []string
}{
	{inhibited, false, []string{"050/COM/NOGO"}},
	{primaryOff, true, []string{"050/PSR/CHAB"}},
	{secondaryOff, true, []string{"050/SSR/CHAB", "050/MDS/CHAB"}},
	{clockInvalid, false, []string{"050/COM/TSV"}},
	{overloaded, false, []string{"050/COM/OVLRDP", "050/COM/OVLXMT", "050/PSR/OVL", "050/SSR/OVL", "050/MDS/OVLSUR"}},
	{reduced, false, []string{"060/COM/REDRDP", "060/COM/REDXMT", "060/PSR/REDRAD", "060/SSR/REDRAD", "060/MDS/REDRAD"}},
}

// statedFaults returns the faults that a record of category 034 reports, and those that it revokes.
func (r *Record) statedFaults() (reported, revoked faults) {
	for _, f := range faultElements {
		for _, name := range f.elements {
			switch v, ok := r.Get(name); {
			case !ok:
			case (v == 0) == f.whenZero:
				reported |= f.fault
			default:
				revoked |= f.fault
			}
		}
	}
	switch typ, _ := r.Get("000"); typ {
	case jammingStrobe, ssrJammingStrobe, modeSJammingStrobe:
		reported |= jammed
	case solarStormMessage:
		reported |= solarStorm
	case geographicalFilter:
		const weather, enhancedSurveillance = 1, 6 // these filters remove no target
		if filter, _ := r.Get("110"); filter != weather && filter != enhancedSurveillance {
			reported |= filtered
		}
	}
	return reported, revoked &^ reported
}

// faultParameter is the format of a media type parameter. It holds a radar's two identifying codes (SAC and SIC), and
// the faults that the radar had before the message. The media type is stored with the message, so the message can be
// decoded without the earlier ones.
const faultParameter = "%d.%d=%d"

// faultsIn parses the parameters of a message's media type, and returns the faults that they list for each radar.
// faultParameter is the format of each parameter.
func faultsIn(mediaType string) map[Source]faults {
	all := map[Source]faults{}
	for _, parameter := range strings.Split(mediaType, "; ")[1:] {
		var from Source
		var f faults
		if _, err := fmt.Sscanf(parameter, faultParameter, &from.SAC, &from.SIC, &f); err == nil {
			all[from] = f
		}
	}
	return all
}

const (
	ticksPerDay = 24 * 60 * 60 * 128
	// faultLifeTicks is how long a fault that can expire persists after its last report, in units of 1/128 s. Its 30 s
	// are longer than two turns of a slow antenna.
	faultLifeTicks = 30 * 128
)

// radarFaults holds the present faults of one radar, and the time of day at which it last reported each.
type radarFaults struct {
	active   faults
	reported [len(faultNames)]int64
}

func (s *radarFaults) expire(now int64) {
	for bit, at := range s.reported {
		apart := max(now-at, at-now)
		if min(apart, ticksPerDay-apart) > faultLifeTicks {
			s.active &^= 1 << bit &^ latched
		}
	}
}

func (s *radarFaults) update(r *Record, now int64) {
	reported, revoked := r.statedFaults()
	s.active = s.active&^revoked | reported
	for bit := range s.reported {
		if reported&(1<<bit) != 0 {
			s.reported[bit] = now
		}
	}
}

// A faultTracker tracks the faults of the radars in one stream. Radars without a fault have no entry.
type faultTracker map[Source]radarFaults

// next updates the tracked faults from a message. It returns the media type to store with that message. The media
// type's parameters list the faults that the sending radars had before the message. If they had none, the result is "".
// A radar's ASTERIX records are ignored unless the given peer is authorized to send for that radar.
func (t faultTracker) next(message []byte, peer string, speaks Speakers) string {
	// Errors are ignored here, because the decoder reports malformed records later.
	records, _ := Parse(message, func(category uint8) bool { return category != 34 && len(t) == 0 })
	var seen []Source
	parameters := ""
	for i := range records {
		r := &records[i]
		from, named := r.source()
		now, timed := r.Get(interpreterOf(r.Category()).timeItem)
		if !named || !timed || !speaks.allow(peer, from) {
			continue
		}
		state := t[from]
		state.expire(now)
		if !slices.Contains(seen, from) {
			seen = append(seen, from)
			if state.active != 0 {
				parameters += "; " + fmt.Sprintf(faultParameter, from.SAC, from.SIC, state.active)
			}
		}
		if r.Category() == 34 {
			state.update(r, now)
		}
		t[from] = state
		if state.active == 0 {
			delete(t, from)
		}
	}
	if parameters == "" {
		return ""
	}
	return MediaType + parameters
}

// Speakers reports whether a peer (Raw.Peer) is authorized to send data for a radar. A nil Speakers allows every peer.
type Speakers func(peer string, radar Source) bool

func (s Speakers) allow(peer string, radar Source) bool { return s == nil || s(peer, radar) }

// JoinFrom wraps the live source s so that each message can be decoded on its own. It adds parameters to each message's
// media type, which list the faults that the sending radars reported earlier. Cut does the same for a file. A report
// that a radar's fault has begun or ended counts only if `speaks` authorizes the sending peer for that radar.
func JoinFrom(s sensorio.Source, speaks Speakers) sensorio.Source {
	tracker := faultTracker{}
	return sensorio.RewriteRaw(s, func(r *sensorio.Raw) {
		if mediaType := tracker.next(r.Bytes, r.Peer, speaks); mediaType != "" {
			r.MediaType = mediaType
		}
	})
}
