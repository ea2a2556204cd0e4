package trial

import (
	"iter"
	"slices"
	"time"

	"truceline/attribution"
	"truceline/attribution/cover"
	"truceline/node/judging/search"
	"truceline/treaty"
)

// Contests replays evidence through the count of incursions. It yields the time and the result of each count.
func Contests(net *treaty.Network, ev []attribution.Evidence) iter.Seq2[treaty.Time, treaty.Contests] {
	return search.ReplayCount(net, batches(net, ev))
}

// BlindSectors replays the statuses through a node's monitor. Each sector of the result begins when the node learned
// of it, and the earliest comes first.
func BlindSectors(net *treaty.Network, ev []attribution.Evidence) (blind []treaty.BlindSector) {
	var monitor cover.Monitor
	var end treaty.Time // of the current minute
	statuses := slices.DeleteFunc(slices.Clone(ev), func(e attribution.Evidence) bool {
		return e.Detection.Status == nil
	})
	for b := range batches(net, statuses) {
		sealed := b.Window.End(net.Accord.Policy.Window())
		if end == 0 {
			end = sealed - sealed%treaty.Time(time.Minute)
		}
		for ; end < sealed; end = end.Add(time.Minute) {
			monitor.EndMinute(net, end, nil)
			for _, s := range monitor.History()[len(blind):] {
				blind = append(blind, treaty.BlindSector{Area: s.Area, From: end})
			}
		}
		for i := range b.Detections {
			monitor.Take(net.Accord, b.Nation, sealed, &b.Detections[i])
		}
	}
	return blind
}
