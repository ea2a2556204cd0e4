package sim

import (
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"truceline/testnet/sim/internal/plot"
	"truceline/treaty"
)

// injectFault starts a fault at its time, has the checker look for the matching alarm, and repairs the fault.
func (h *rehearsal) injectFault(f plot.Fault) {
	h.sleepUntil(f.From)
	f.From = h.now()
	h.say("fault: %s", f)
	repair := h.cause(f)
	if repair == nil {
		return
	}
	h.figures.Faults++
	h.sleepUntil(f.Until)
	if f.Kind == plot.LostArchive && h.hasArchiveFile(f.Nations[0]) {
		h.say("%s has fetched the lost archive file", f.Nations[0])
	} else {
		h.checker.ExpectAlarm(h.ctx, f)
	}
	repair()
	f.Until = h.now()
	h.checker.Fault(f)
	h.say("repaired: %s", f)
}

// cause begins a fault, and returns the function that repairs it. It returns nil if the fault cannot happen.
//
// It cuts links only in the network of the accord in force. That is enough, because links never fail during a change of
// accord, when a second network runs.
func (h *rehearsal) cause(f plot.Fault) (repair func()) {
	w, first := h.inForce.World, f.Nations[0]
	var seats []int
	for _, k := range f.Nations {
		seats = append(seats, w.Net.Index(k))
	}
	switch f.Kind {
	case plot.Outage:
		w.cutAll()
	case plot.Partition:
		w.Cut(seats)
	case plot.OneWayCut:
		w.CutOneWay(seats[0], seats[1])
	case plot.SlowLink:
		w.Slow(seats[0], f.By)
	case plot.PowerCut:
		for _, k := range f.Nations {
			h.computers[k].cut()
		}
		return func() { h.start(f.Nations...) }
	case plot.WrongClock:
		h.setClock(first, f.By)
		return func() { h.setClock(first, 0) }
	case plot.Restart:
		for _, k := range f.Nations {
			h.computers[k].restart()
			h.sleepUntil(h.now().Add(plot.RestartEvery))
		}
	case plot.Replacement:
		h.computers[first].replace()
		h.working.Go(func() { h.people.Reload(h.ctx, first) })
	case plot.LostArchive:
		return h.loseArchiveFile(w.seats[seats[0]].disk.mem, w.Net.Digest)
	}
	return w.Heal
}

// start switches the nations' computers on. It then picks one of these nations at random. If that nation is honest, a
// simulated reader keeps reloading its site during the start.
func (h *rehearsal) start(nations ...treaty.Nation) {
	for _, k := range nations {
		h.computers[k].start()
	}
	if k := nations[h.rng.IntN(len(nations))]; !h.plot.IsHostile(k) {
		h.working.Go(func() { h.people.Reload(h.ctx, k) })
	}
}

func (h *rehearsal) setClock(k treaty.Nation, wrongBy time.Duration) {
	h.mu.Lock()
	h.clockError[k] = wrongBy
	h.mu.Unlock()
	h.computers[k].restart()
}

func firstArchiveFile(accord treaty.Hash) string {
	return archiveDir + accord.String() + "/tile/entries/000.gz"
}

// hasArchiveFile reports whether a nation has the file that loseArchiveFile moves away.
func (h *rehearsal) hasArchiveFile(k treaty.Nation) bool {
	w := h.inForce.World
	_, err := w.seats[w.Net.Index(k)].disk.mem.Stat(firstArchiveFile(w.Net.Digest))
	return err == nil
}

// loseArchiveFile moves an archive's first file away. It returns nil if there is none.
func (h *rehearsal) loseArchiveFile(disk *vfs.MemFS, accord treaty.Hash) (putBack func()) {
	file := firstArchiveFile(accord)
	const coldStorage = "/cold-storage.gz"
	if err := disk.Rename(file, coldStorage); err != nil {
		h.say("nothing is archived yet")
		return nil
	}
	return func() {
		if err := vfs.Copy(disk, coldStorage, file); err != nil {
			h.t.Error(err)
		}
	}
}
