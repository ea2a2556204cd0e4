package sim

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

// CutOneWay drops the packets from one nation to another, but not those in the opposite direction.
func (w *World) CutOneWay(from, to int) {
	w.note("cut from %d to %d", from, to)
	w.wire.set(func() { w.wire.blocked[[2]int{from, to}] = true })
}

// cutAll cuts every link, so that each nation is isolated.
func (w *World) cutAll() {
	var alone [][]int
	for i := range w.seats {
		alone = append(alone, []int{i})
	}
	w.Cut(alone...)
}
