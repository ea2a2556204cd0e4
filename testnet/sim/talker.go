package sim

import (
	"context"
	"strings"
	"time"

	"truceline/testnet/adversary"
	"truceline/treaty"
)

// checkTalkers applies if a hostile nation has the behaviour "talker", which floods the ledger with denials of reported
// deaths. It has f+1 honest nations report the deaths of an event. After the flood the deaths must still count as
// confirmed, and the node's status must report the flood.
func (w *World) checkTalkers(cast map[int]string) {
	w.t.Helper()
	var talkers []int
	for i := range w.seats {
		if strings.Contains(cast[i], "talker") {
			talkers = append(talkers, i)
		}
	}
	if len(talkers) == 0 {
		return
	}
	honest := w.honest()
	reader, verdicts := w.seats[honest[0]].node, w.Verdicts(honest[0])
	about := treaty.Hash{1} // without a verdict, only check that the flood is reported
	if len(verdicts) > 0 {
		about = verdicts[0].ID
	}
	ctx, cancel := context.WithTimeout(context.Background(), 5*time.Minute)
	defer cancel()
	for _, i := range honest[:w.Net.F+1] {
		harm := &treaty.Remark{About: about, Text: "HARM killed=3 source=own-medics"}
		if _, err := w.seats[i].node.Member().SubmitFinal(ctx, harm); err != nil {
			w.t.Fatalf("%s: %v", w.seats[i].nation, err)
		}
	}
	for _, i := range talkers {
		if cast[i] != "talker" || w.opts.Offset[i] != 0 {
			// Skip this talker, because a second behaviour or a wrong clock may keep its records out of the ledger.
			continue
		}
		k := w.seats[i].nation
		w.Wait("the flood of "+string(k)+" is reported", 10*time.Minute, func() bool {
			for _, f := range reader.Status().Floods {
				if f.Nation == k && f.Statements >= adversary.TalkerRemarks {
					return true
				}
			}
			return false
		})
	}
	if len(verdicts) == 0 {
		return
	}
	w.Settle(5 * time.Minute)
	time.Sleep(time.Second) // let the observers' index catch up
	h := w.Verdicts(honest[0])[0].Harm
	if h == nil || h.Confirmed.Killed == nil || *h.Confirmed.Killed != 3 {
		w.t.Errorf("VIOLATION: a talker has erased the harm that %d nations confirmed: %+v", w.Net.F+1, h)
	}
}
