package sim

import (
	"encoding/json"
	"net/http"
	"slices"
	"sync"
	"time"

	"truceline/testnet/sim/internal/plot"
	"truceline/treaty"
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
		old.unload = func() {
			old.awaitEnd()
			h.stopComputers()
		}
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

// awaitEnd waits for what real nodes wait for before they end an accord (see node.Node.Ended), because the rehearsal
// ends the accord for them, a month early. A verdict that comes during the wait must be published too.
func (w *World) awaitEnd() {
	for known := -1; known != w.countVerdicts(); {
		known = w.countVerdicts()
		if w.Net.IsPublicLog() {
			w.awaitPublication()
		}
		w.awaitHourlyNotes()
	}
}

// countVerdicts returns the sum of the honest nodes' numbers of verdicts.
func (w *World) countVerdicts() (n int) {
	for _, i := range w.honest() {
		n += len(w.Verdicts(i))
	}
	return n
}

// awaitHourlyNotes waits until the honest nodes have the post-quantum notes for the last hourly count. If a note does
// not come, the checker reports it.
func (w *World) awaitHourlyNotes() {
	deadline := time.Now().Add(15 * time.Second)
	for slices.ContainsFunc(w.honest(), w.lacksHourlyNote) && time.Now().Before(deadline) {
		time.Sleep(time.Second)
		w.Settle(time.Minute)
	}
}

// lacksHourlyNote reports whether nation i serves an hourly count without a post-quantum proof, in the ledger or in the
// public log.
func (w *World) lacksHourlyNote(i int) bool {
	lacks := func(get func(int, string) (int, []byte)) bool {
		var counts struct{ Until struct{ Entry []byte } }
		code, body := get(i, "/v1/complete?verdicts=0")
		if code != http.StatusOK || json.Unmarshal(body, &counts) != nil {
			return false
		}
		code, _ = get(i, "/v1/post-quantum/proof/"+treaty.EntryID(counts.Until.Entry).String())
		return code == http.StatusNotFound
	}
	return lacks(w.get) || lacks(w.getPublic)
}

func (h *rehearsal) stopComputers() {
	var all sync.WaitGroup
	for _, c := range h.computers {
		all.Go(c.stop)
	}
	all.Wait()
}
