package sim

import "time"

// PowerCut cuts the power of nation i. No further message leaves its node, and the next Start finds a disk with all
// synced data and a random part of the rest. If a cut that Arm scheduled has already happened, the disk keeps its state
// from that moment.
func (w *World) PowerCut(i int) {
	w.t.Helper()
	s := w.seats[i]
	s.disk.cut()
	w.note("power cut at %s", s.nation)
	w.Stop(i)
	s.disk = w.disk(s, s.disk.after)
}

// Arm schedules a power cut at nation i, just before its k-th disk operation of a kind from now. See kindOf for the
// kinds.
func (w *World) Arm(i int, kind string, k int) { w.seats[i].disk.arm(kind, k) }

// Failed reports whether nation i has lost its power, as after a cut that Arm scheduled.
func (w *World) Failed(i int) bool { return w.seats[i].lostPower() }

// Cut partitions the network, so that packets pass only within a group of nations. The nations in no group form one
// further group.
func (w *World) Cut(groups ...[]int) {
	w.note("cut %v", groups)
	w.wire.set(func() {
		clear(w.wire.group)
		for g, is := range groups {
			for _, i := range is {
				w.wire.group[i] = g + 1
			}
		}
	})
}

// Heal removes all partitions, one-way cuts and added delays.
func (w *World) Heal() {
	w.note("heal")
	w.wire.set(func() { clear(w.wire.group); clear(w.wire.slow); clear(w.wire.blocked) })
}

// CutOneWay drops the packets from one nation to another, but not those in the opposite direction.
func (w *World) CutOneWay(from, to int) {
	w.note("cut from %d to %d", from, to)
	w.wire.set(func() { w.wire.blocked[[2]int{from, to}] = true })
}

// Slow adds a delay to every packet that nation i sends or receives.
func (w *World) Slow(i int, by time.Duration) { w.wire.set(func() { w.wire.slow[i] = by }) }
