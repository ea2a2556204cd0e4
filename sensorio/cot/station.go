package cot

import (
	"fmt"
	"slices"
	"strings"

	"truceline/sensorio"
)

// station returns the configured station that produced an event, or nil if there is none. It returns an error if peer
// is not authorized for that station.
func (d *Decoder) station(e *Event, f detailFields, peer string) (*Station, error) {
	s := d.find(e, f)
	if s != nil && s.Peer != "" && s.Peer != peer {
		return nil, fmt.Errorf("%w: %q does not speak for %q", sensorio.ErrIdentity, peer, s.UID)
	}
	return s, nil
}

// find returns the station whose uid is an event's parent or its own, or else the longest pattern that matches either.
func (d *Decoder) find(e *Event, f detailFields) (best *Station) {
	uids := append(slices.Clone(f.parents), e.UID)
	for _, uid := range uids {
		if i := slices.IndexFunc(d.stations, func(s Station) bool { return s.UID == uid }); i >= 0 {
			return &d.stations[i]
		}
	}
	// A track that a person has moved or relabelled on a map keeps its uid, but is no longer the sensor's measurement.
	if humanEntered(e) && len(f.parents) > 0 {
		uids = f.parents
	}
	for i := range d.stations {
		s := &d.stations[i]
		if (best == nil || len(s.UID) > len(best.UID)) && slices.ContainsFunc(uids, s.matches) {
			best = s
		}
	}
	return best
}

// matches reports whether s.UID is a pattern that matches uid.
func (s *Station) matches(uid string) bool {
	if !strings.Contains(s.UID, "*") {
		return false
	}
	parts := strings.Split(s.UID, "*")
	rest, ok := strings.CutPrefix(uid, parts[0])
	for i := 1; ok && i < len(parts)-1; i++ {
		_, rest, ok = strings.Cut(rest, parts[i])
	}
	return ok && strings.HasSuffix(rest, parts[len(parts)-1])
}
