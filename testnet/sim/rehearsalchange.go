package sim

import (
	"slices"
	"sync"

	"truceline/testnet/sim/internal/plot"
)

// draft has the members join a successor accord's network, and sign their support for that accord.
func (h *rehearsal) draft(a *plot.Accord) *accord {
	h.sleepUntil(a.Drafted)
	h.say("accord %d is drafted for %s, with rules %d, the line at %+g km, and %v",
		a.Net.Accord.Epoch, plot.Clock(a.From), a.Rules, a.NorthKm, a.Nations)
	restarted := h.checker.Fault(plot.Fault{Kind: plot.Restart, Nations: h.plot.Nations, From: h.now()})
	next := h.open(a)
	restarted()
	supporters := h.plot.Honest(a.Before)[:h.inForce.Net.Q]
	if a.Fails {
		supporters = supporters[1:]
	}
	if !h.people.Support(h.ctx, a, supporters) {
		h.t.Fatalf("VIOLATION: %v cannot support accord %d", supporters, a.Net.Accord.Epoch)
	}
	if joiner := a.Nations[len(a.Nations)-1]; !slices.Contains(a.Before.Nations, joiner) && !a.Fails {
		h.agenda.add(a.From, func() { h.reload(joiner) }) // its node then begins to copy the predecessor's ledger
	}
	h.say("%d nations support it, and %d are needed", len(supporters), h.inForce.Net.Q)
	return next
}

// changeOver completes a change of accord. Normally it ends the network of the replaced accord. If the drafted
// successor has failed to get a quorum, it ends the successor's network instead. Either way, all nations' processes
// restart.
func (h *rehearsal) changeOver(a *plot.Accord, next *accord) {
	h.sleepUntil(a.Judged)
	old := h.inForce
	defer h.checker.Fault(plot.Fault{Kind: plot.Restart, Nations: h.plot.Nations, From: h.now()})()
	if a.Fails {
		h.mustStay(old, next)
		h.leave(next)
		h.say("the draft has failed, and its network is removed")
	} else {
		h.mustHaveChangedOver(old, next)
		h.figures.Verdicts += len(old.Verdicts(old.honest()[0]))
		old.unload = h.stopComputers
		h.inspect(old)
		for _, k := range a.Before.Nations {
			h.computers[k].retire(old.World)
		}
		for _, k := range a.Nations {
			h.computers[k].start()
		}
		h.reload(a.Nations[h.rng.IntN(len(a.Nations))])
		h.inForce = next
		h.say("accord %d has ended, and the nodes serve its ledger as an archive", old.Net.Accord.Epoch)
	}
}

func (h *rehearsal) stopComputers() {
	var all sync.WaitGroup
	for _, c := range h.computers {
		all.Go(c.stop)
	}
	all.Wait()
}
