package plot

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"truceline/treaty"
)

// FaultKind is a kind of fault.
type FaultKind string

// The kinds of fault. Each comment describes the effect on Fault.Nations.
const (
	Outage      FaultKind = "outage"       // all links of the nations fail
	Partition   FaultKind = "partition"    // the nations reach only each other
	OneWayCut   FaultKind = "one-way-cut"  // packets from the first nation to the second are lost
	SlowLink    FaultKind = "slow-link"    // the nations' packets take Fault.By longer
	PowerCut    FaultKind = "power-cut"    // the machines stop, and lose unsynced data
	WrongClock  FaultKind = "wrong-clock"  // the nodes restart with clocks that are wrong by Fault.By
	Restart     FaultKind = "restart"      // the nodes restart in turn, as for an upgrade
	Replacement FaultKind = "replacement"  // the nation gets an empty machine for the accord in force
	LostArchive FaultKind = "lost-archive" // an archive file is lost: the node must refetch it or raise an alarm
)

// Fault is one fault, which begins at From and is repaired at Until.
type Fault struct {
	Kind        FaultKind
	Nations     []treaty.Nation
	From, Until treaty.Time
	By          time.Duration
}

func (f Fault) String() string {
	name := strings.ReplaceAll(string(f.Kind), "-", " ")
	if f.Kind == Outage {
		return "outage of all links"
	}
	return fmt.Sprintf("%s at %s", name, strings.Trim(fmt.Sprint(f.Nations), "[]"))
}

// RestartEvery is the interval between the restarts of two nations in a Restart fault.
const RestartEvery = 6 * time.Second

const longestOutage = 20 * time.Minute

func upgrade(from treaty.Time, nations []treaty.Nation) Fault {
	return Fault{Kind: Restart, Nations: nations, From: from, Until: from.Add(time.Duration(len(nations)) * RestartEvery)}
}

func (d *drawer) drawFault(from treaty.Time) Fault {
	members, honest := shuffled(d.dice, d.inForce.Nations), shuffled(d.dice, d.Honest(d.inForce))
	kinds := []FaultKind{Outage, Outage, Partition, OneWayCut, SlowLink, PowerCut, PowerCut, WrongClock, Restart}
	// A replaced node starts in backup mode, and can leave it only with replies from a quorum of the others.
	if d.canLoseOne(d.inForce) {
		kinds = append(kinds, Replacement, Replacement, Replacement)
	}
	if d.Prunes() && from.Sub(max(d.Start, d.inForce.From)) > d.Horizon+2*time.Minute {
		// Few faults come late enough in a rehearsal to lose an archive file, so give this kind more weight.
		kinds = append(kinds, slices.Repeat([]FaultKind{LostArchive}, 6)...)
	}
	f := Fault{Kind: pick(d.dice, kinds...), Nations: honest[:1], From: from}
	f.Until = from.Add(d.between(30*time.Second, 140*time.Second))
	switch f.Kind {
	case Outage:
		share := d.Float64() // short outages are more common
		f.Nations = slices.Clone(d.inForce.Nations)
		longest := min(longestOutage, d.Horizon/2)
		f.Until = from.Add(time.Minute + time.Duration(share*share*float64(longest-time.Minute)))
	case Partition:
		f.Nations = members[:1+d.IntN(len(members)/2)]
	case OneWayCut:
		f.Nations = members[:2]
	case SlowLink:
		f.By = d.between(100*time.Millisecond, 400*time.Millisecond)
	case PowerCut:
		f.Nations = members[:pick(d.dice, 1, 2, 3, len(members))]
	case WrongClock:
		f.By = pick[time.Duration](d.dice, -1, 1) * d.between(2*time.Second, 4*time.Second)
	case Restart:
		return upgrade(from, members[:min(len(members), 10)])
	case Replacement:
		f.Until = from.Add(2 * time.Minute)
	}
	return f
}
