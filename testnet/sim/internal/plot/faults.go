package plot

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"truceline/treaty"
)

// FaultKind is a kind of fault.
type FaultKind string

// The kinds of fault. Each comment describes the effect on Fault.Nations.
const (
	Outage        FaultKind = "outage"         // all links of all nations fail
	Partition     FaultKind = "partition"      // the nations reach only each other
	OneWayCut     FaultKind = "one-way-cut"    // packets from the first nation to the second are lost
	SlowLink      FaultKind = "slow-link"      // the nations' packets take Fault.By longer
	PowerCut      FaultKind = "power-cut"      // the machines stop, and lose unsynced data
	Pause         FaultKind = "pause"          // the process exchanges nothing, and then gets all that has waited
	WrongClock    FaultKind = "wrong-clock"    // the clock is off by Fault.By: it jumps ahead, or restarts behind
	Restart       FaultKind = "restart"        // the nodes restart in turn, as for an upgrade
	Replacement   FaultKind = "replacement"    // the nation gets a new machine for the accord in force
	LostExhibit   FaultKind = "lost-exhibit"   // an exhibit's file is lost: the node must restore it or raise an alarm
	LostArchive   FaultKind = "lost-archive"   // an archive file is lost: the node must refetch it or raise an alarm
	LostRawLog    FaultKind = "lost-raw-log"   // the node restarts without the last file of its raw log
	SilentSensors FaultKind = "silent-sensors" // the nation's sensors are dead
	LowDisk       FaultKind = "low-disk"       // other programs have almost filled the disk
	FullDisk      FaultKind = "full-disk"      // the node restarts on a disk that has no room for sensors' messages
	BadMessages   FaultKind = "bad-messages"   // a sensor sends an unreadable message, and one that is minutes old
	LockedKeys    FaultKind = "locked-keys"    // the key agent signs no record, vote or checkpoint
)

// Cue is an occurrence at a node that sets off a fault.
type Cue string

// The cues. All but the first may occur at any honest nation, which then suffers the fault.
const (
	OnWrite      Cue = "in the middle of a write"
	OnDetections Cue = "after acknowledging detections"
	OnSeal       Cue = "after sealing detections"
	OnStatement  Cue = "after answering an officer"
	OnExhibit    Cue = "after acknowledging an exhibit"
	OnHandover   Cue = "during its handover"
	OnWithdrawal Cue = "after the withdrawal of a breach"
)

// Fault is one fault, which begins at From and is repaired at Until.
//
// A fault with a Cue begins at the first such occurrence after From, and lasts for Fault.By. It does not happen unless
// it can be repaired by Until.
type Fault struct {
	Kind        FaultKind
	Nations     []treaty.Nation
	From, Until treaty.Time
	By          time.Duration
	Cue         Cue
	// Imaged is the time of the disk image from which a Replacement starts, or 0 if its disk is empty.
	Imaged treaty.Time
}

func (f Fault) String() string {
	if f.Kind == Outage {
		return "outage of all links"
	}
	name := strings.ReplaceAll(string(f.Kind), "-", " ")
	return strings.TrimSpace(fmt.Sprintf("%s at %s %s", name, strings.Trim(fmt.Sprint(f.Nations), "[]"), f.Cue))
}

// Affects reports whether the fault is at nation k.
func (f Fault) Affects(k treaty.Nation) bool {
	return f.Kind == Outage || slices.Contains(f.Nations, k)
}

// Lingers returns how long after the repair the nation's evidence may still be late. A node cannot seal a window twice,
// so it must wait until its corrected clock has reached the time that the fast clock showed.
func (f Fault) Lingers() time.Duration {
	if f.Kind == WrongClock {
		return max(0, f.By)
	}
	return 0
}

// Cuts reports whether the fault stops the packets from one nation to another.
func (f Fault) Cuts(from, to treaty.Nation) bool {
	switch f.Kind {
	case Outage:
		return from != to
	case Partition:
		return f.Affects(from) != f.Affects(to)
	case OneWayCut:
		return from == f.Nations[0] && to == f.Nations[1]
	}
	return false
}

// RestartEvery is the interval between the restarts of two nations in a Restart fault.
const RestartEvery = 6 * time.Second

// LongestOutage bounds the duration of an Outage.
const LongestOutage = 20 * time.Minute

// anyTime lists the kinds of fault that need no precondition, each as often as its weight.
var anyTime = []FaultKind{
	Outage, Outage, Partition, Partition, OneWayCut, SlowLink, PowerCut, PowerCut, Pause, Pause, WrongClock, WrongClock,
	Restart, SilentSensors, SilentSensors, LowDisk, BadMessages, LockedKeys,
}

// theme is the main fault of a plot's first episode with faults. Consecutive seeds take the themes in turn, so that a
// short campaign has them all.
type theme struct {
	kind FaultKind // "" for a plot without faults
	// `long` faults outlast the nodes' live search, so that the acts in them must be searched for again.
	long bool
	// `hostile` faults are at the hostile nations, which lead Raft at first. They excuse no delay.
	hostile bool
	// `late` faults come when the nodes have pruned their ledgers, so that a new machine starts from a snapshot.
	late bool
	// A `far` clock is so far ahead that the tally would refuse its nation's seals.
	far bool
	// An `aftermath` of peace follows the plot if it can, and lasts for aftermathFor.
	aftermath bool
}

// The number of themes is prime, so that in time each meets every course of a plot.
var themes = [23]theme{
	{},
	{kind: Outage, long: true},
	{kind: Partition},
	{kind: Replacement},
	{kind: WrongClock},
	{kind: PowerCut},
	{kind: PowerCut, long: true, hostile: true},
	{kind: SilentSensors},
	{kind: PowerCut, long: true},
	{kind: Pause},
	{kind: BadMessages, aftermath: true},
	{kind: FullDisk},
	{kind: Replacement, late: true},
	{kind: LostArchive, late: true},
	{kind: Partition, long: true},
	{kind: OneWayCut},
	{kind: Outage, long: true},
	{kind: LostRawLog},
	{kind: Restart},
	{kind: LockedKeys},
	{kind: WrongClock, far: true},
	{kind: SlowLink},
	{kind: LowDisk, aftermath: true},
}

// faultKinds returns the kinds of fault for an episode, each as often as its weight.
func (d *drawer) faultKinds(begin treaty.Time) []FaultKind {
	kinds := append(slices.Clone(anyTime), LostRawLog, FullDisk)
	// A replaced node starts in backup mode, and can leave it only with replies from a quorum of the others.
	if d.canLoseOne(d.inForce) {
		kinds = append(kinds, Replacement, Replacement, Replacement, Replacement)
	}
	if d.Prunes() && begin.Sub(max(d.Start, d.inForce.From)) > d.Horizon+2*time.Minute {
		// Few faults come late enough in a rehearsal to lose an archive file, so give this kind more weight.
		kinds = append(kinds, slices.Repeat([]FaultKind{LostArchive}, 20)...)
	}
	return kinds
}

// drawFaults draws two or three independent lanes of faults, and returns the time of the last repair. The first lane
// holds brief power cuts that follow their cues. Each other lane holds one fault of the given kinds.
func (d *drawer) drawFaults(begin treaty.Time, kinds []FaultKind) (healed treaty.Time) {
	first := len(d.Faults)
	d.drawCuedCuts(begin)
	lanes := 1 + d.IntN(2)
	if d.theme.hostile { // a further fault would excuse the delay
		lanes, d.Faults = 1, d.Faults[:first]
	}
	for range lanes {
		f := d.drawFault(pick(d.dice, kinds...), begin.Add(d.between(0, 110*time.Second)))
		if !d.themeDrawn && slices.Contains(kinds, d.theme.kind) {
			f, d.themeDrawn = d.drawTheme(begin), true
		}
		// No two faults may destroy data, or set one clock.
		if slices.Contains([]FaultKind{Replacement, LostArchive, LostRawLog, WrongClock}, f.Kind) {
			kinds = slices.DeleteFunc(slices.Clone(anyTime), func(k FaultKind) bool { return k == WrongClock })
		}
		if since := max(d.Start, d.inForce.Judged); f.Kind == Replacement && !d.theme.late && d.variants.chance(0.5) {
			f.Imaged = since.Add(d.variants.between(10*time.Second, f.From.Sub(since)))
		}
		d.Faults = append(d.Faults, f)
		if d.Modelled && slices.Contains([]FaultKind{Outage, Partition, PowerCut, Pause}, f.Kind) {
			d.drawRoundsIn(f)
		}
		if f.Kind == Outage { // links return one by one
			late := Fault{Kind: Partition, Nations: []treaty.Nation{pick(d.dice, d.Honest(d.InForce(f.From))...)}}
			late.From, late.Until = f.From, f.Until.Add(d.between(5*time.Second, 9*time.Second))
			d.Faults = append(d.Faults, late)
		}
		if f.Kind == Replacement { // the new machine then lacks its history for long enough to be read
			f.Kind, f.By, f.Imaged = SlowLink, 400*time.Millisecond, 0
			d.Faults = append(d.Faults, f)
		}
		if f.Kind == WrongClock && !d.theme.far && d.chance(0.7) { // one clock is fast, and another slow
			others := slices.DeleteFunc(d.Honest(d.InForce(f.From)), f.Affects)
			f.Nations, f.By = []treaty.Nation{pick(d.dice, others...)}, -f.By
			d.Faults = append(d.Faults, f)
		}
	}
	for _, f := range d.Faults[first:] {
		healed = max(healed, f.Until.Add(f.Lingers()))
	}
	d.busyUntil, d.healed = max(d.busyUntil, healed), healed
	return healed
}

// drawRoundsIn draws a round whose evidence is under way when a fault begins, and more in a fault that outlasts the
// nodes' live search. Officers leave them alone.
func (d *drawer) drawRoundsIn(f Fault) {
	first := max(d.QuietUntil, f.From.Add(-d.between(2*time.Second, 8*time.Second)))
	for i, at := 0, first; i == 0 || i < 4 && f.Until.Sub(at) > 3*time.Minute; i++ {
		a := d.addAct(Round, at)
		a.Routine = true
		d.fire(a)
		at = at.Add(d.between(20*time.Second, 50*time.Second))
	}
}

// drawCuedCuts draws power cuts at the moments when a missing sync would lose data.
func (d *drawer) drawCuedCuts(begin treaty.Time) {
	cued := func(cue Cue, from treaty.Time, wait time.Duration) {
		by := d.between(time.Second, 5*time.Second)
		d.Faults = append(d.Faults, Fault{
			Kind: PowerCut, Nations: []treaty.Nation{pick(d.dice, d.Honest(d.InForce(begin))...)}, Cue: cue, By: by,
			From: from, Until: from.Add(wait + by),
		})
	}
	for _, cue := range shuffled(d.dice, []Cue{OnWrite, OnDetections, OnSeal, OnStatement})[:1+d.IntN(2)] {
		cued(cue, begin.Add(d.between(0, 2*time.Minute)), 45*time.Second)
	}
	if slices.ContainsFunc(d.Acts, func(a *Act) bool { return a.Kind == DeepStrike && a.At > begin }) {
		cued(OnExhibit, begin, episodeFor+30*time.Second)
	}
}

// drawFaultsAround draws the faults during a change of accord, and returns the time of the last repair. They begin
// once the support for the successor must be FINAL.
func (d *drawer) drawFaultsAround(next *Accord) (healed treaty.Time) {
	healed = d.drawFaults(next.From.Add(-55*time.Second), anyTime)
	if next.Fails {
		return healed
	}
	f := Fault{Kind: pick(d.dice, PowerCut, Restart), Cue: OnHandover, From: next.From, By: 5 * time.Second}
	f.Until = f.From.Add(time.Minute)
	d.Faults = append(d.Faults, f)
	return max(healed, f.Until)
}

// drawTheme draws the plot's main fault. It lasts long enough for an alarm, and a long one begins before the acts.
func (d *drawer) drawTheme(begin treaty.Time) Fault {
	f := d.drawFault(d.theme.kind, begin.Add(d.between(0, 70*time.Second)))
	if all := d.InForce(begin).Nations; f.Kind == Partition && !d.theme.long { // the others are one short of a quorum
		f.Nations = shuffled(d.dice, all)[:len(all)-Quorum(len(all))+1]
	}
	switch {
	case d.theme.long:
		f.From = begin.Add(d.between(0, 40*time.Second))
		f.Until = f.From.Add(d.between(280*time.Second, 400*time.Second))
		if all := d.InForce(begin).Nations; d.theme.hostile {
			f.Nations = slices.Sorted(maps.Keys(d.Hostile))
			f.Until = f.Until.Add(d.Limit() / 2)
		} else if f.Kind == PowerCut && d.chance(0.7) {
			f.Nations = slices.Clone(all)
		}
	case d.theme.far:
		f.By, f.Until = d.between(130*time.Second, 150*time.Second), f.From.Add(80*time.Second)
	case f.Kind == Replacement && !d.theme.late: // the new machine lacks verdicts that readers already know
		f.From, f.Until = f.From.Add(episodeFor), f.Until.Add(episodeFor)
	case f.Kind != Restart:
		f.Until = max(f.Until, f.From.Add(d.between(80*time.Second, 100*time.Second)))
	}
	return f
}

func (d *drawer) drawFault(kind FaultKind, from treaty.Time) Fault {
	accord := d.InForce(from)
	members, honest := shuffled(d.dice, accord.Nations), shuffled(d.dice, d.Honest(accord))
	f := Fault{Kind: kind, Nations: honest[:1], From: from}
	f.Until = from.Add(pick(d.dice, d.between(10*time.Second, time.Minute), d.between(80*time.Second, 2*time.Minute),
		d.between(80*time.Second, 2*time.Minute)))
	switch kind {
	case Outage:
		f.Nations = nil
		if longest := min(LongestOutage, d.Horizon/2); d.chance(0.25) {
			share := d.Float64() // short outages are more common
			f.Until = from.Add(time.Minute + time.Duration(share*share*float64(longest-time.Minute)))
		}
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
		f.Nations = members[:min(len(members), 10)]
		f.Until = from.Add(time.Duration(len(f.Nations)) * RestartEvery)
	case Replacement, SilentSensors:
		f.Until = from.Add(2 * time.Minute)
	}
	return f
}
