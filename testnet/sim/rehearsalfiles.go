package sim

import (
	"slices"
	"strings"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"truceline/testnet/sim/internal/plot"
	"truceline/treaty"
)

// This file causes the faults that delete a node's files.

// diskOf returns a nation's disk for the accord in force.
func (h *rehearsal) diskOf(k treaty.Nation) *vfs.MemFS {
	return h.inForce.seats[h.inForce.Net.Index(k)].disk.mem
}

func (h *rehearsal) hasFile(k treaty.Nation, file string) bool {
	_, err := h.diskOf(k).Stat(file)
	return err == nil
}

// fileToLose returns the file that a fault of the archive or the exhibits deletes, or "" if there is none. `hasCopy`
// means that the node must restore it without its operator.
func (h *rehearsal) fileToLose(f plot.Fault) (file string, hasCopy bool) {
	const dir = "/data/exhibits/"
	switch f.Kind {
	case plot.LostArchive:
		return archiveDir + h.inForce.Net.Digest.String() + "/tile/entries/000.gz", false
	case plot.LostExhibit:
		k := f.Nations[0]
		names, _ := h.diskOf(k).List(dir) // a nation without exhibits has no folder
		if names = slices.DeleteFunc(names, func(name string) bool { return strings.Contains(name, ".") }); len(names) == 0 {
			return "", false
		}
		name := slices.Min(names)
		return dir + name, h.hasFile(k, secondDisk+"/exhibits/"+name) ||
			slices.ContainsFunc(h.plot.Honest(h.plot.InForce(h.now())), func(other treaty.Nation) bool {
				return other != k && h.hasFile(other, dir+name)
			})
	}
	return "", false
}

// watchFile calls `repaired` as soon as the node has restored a lost file, until the fault ends.
func (h *rehearsal) watchFile(f plot.Fault, file string, repaired func()) {
	if h.hasFile(f.Nations[0], file) {
		h.say("%s has restored the lost file", f.Nations[0])
		repaired()
	} else if next := h.now().Add(100 * time.Millisecond); next < f.Until {
		h.agenda.add(next, func() { h.watchFile(f, file, repaired) })
	}
}

// loseFile removes a fault's file, if it exists, and returns the function with which the operator puts it back.
func (h *rehearsal) loseFile(f plot.Fault) (putBack func(), lost bool) {
	file, hasCopy := h.fileToLose(f)
	k, coldStorage := f.Nations[0], vfs.NewMem()
	if file == "" || vfs.CopyAcrossFS(h.diskOf(k), file, coldStorage, "file") != nil {
		return nil, false
	}
	h.remove(h.diskOf(k), file)
	return func() {
		if hasCopy || h.hasFile(k, file) {
			return
		}
		disk := h.diskOf(k)
		if err := vfs.CopyAcrossFS(coldStorage, "file", disk, file); err != nil {
			h.t.Error(err)
		}
		syncDir(disk, disk.PathDir(file))
	}, true
}

// loseRawFile removes the last file of a stopped node's raw log, and reports whether there was one.
func (h *rehearsal) loseRawFile(disk *vfs.MemFS) bool {
	const dir = "/data/raw/"
	names, _ := disk.List(dir) // a nation without sensors has no files
	names = slices.DeleteFunc(names, func(name string) bool { return !strings.HasPrefix(name, "raw-") })
	if len(names) > 0 {
		h.remove(disk, dir+slices.Max(names))
	}
	return len(names) > 0
}

// remove deletes a file so that no power cut brings it back.
func (h *rehearsal) remove(disk *vfs.MemFS, file string) {
	if err := disk.Remove(file); err != nil {
		h.t.Error(err)
	}
	syncDir(disk, disk.PathDir(file))
}
