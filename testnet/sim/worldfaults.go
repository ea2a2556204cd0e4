package sim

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

// Heal removes all partitions, one-way cuts and added delays.
func (w *World) Heal() {
	w.note("heal")
	w.wire.set(func() { clear(w.wire.group); clear(w.wire.slow); clear(w.wire.blocked) })
}
