package tally_test

import (
	"bytes"
	"testing"
	"time"

	"truceline/consensus/tally"
	"truceline/treaty"
)

const junkBytes = 1 << 15

var junkRaw = make([]byte, junkBytes)

// junk applies a large record that is rejected. It returns false if the tally refuses it.
func (w *war) junk(k treaty.Nation) bool {
	w.t.Helper()
	r := w.record(k, w.now, w.breach(digestOf(1), treaty.Cites{{Seal: digestOf(1), Indexes: []uint32{0}}}))
	r.Signed.Raw = junkRaw
	switch res := w.s.Apply(r); {
	case res.Refused == tally.RefusedPaused:
		w.seq[k]--
		return false
	case res.Rejected != tally.RejectedUnknownIncident:
		w.t.Fatalf("%+v", res)
	}
	return true
}

// flood returns how many records of junk the tally takes, up to twice the allowance.
func (w *war) flood(k treaty.Nation) (n int) {
	for n < 2*tally.MaxAllowance/junkBytes && w.junk(k) {
		n++
	}
	return n
}

// Would catch a nation that adds rejected records without end, a pause that a restart ends or that never ends, a
// refusal that changes the state, a pause of more than f nations, and older rules that change.
func TestAllowance(t *testing.T) {
	whole := tally.MaxAllowance / junkBytes
	w := newWar(t, 4, 6, 25e6)
	if got := w.flood("DNK"); got != whole+1 {
		t.Fatalf("%d records before the pause", got)
	}
	w.reload()
	if before := w.s.Encode(); w.junk("DNK") || !bytes.Equal(before, w.s.Encode()) {
		t.Error("a paused nation changes the state")
	}
	if got := w.flood("CZE"); got != 2*whole {
		t.Errorf("a second nation of four is paused after %d records", got)
	}
	taken := 0
	for range 3_600 {
		w.now = w.now.Add(time.Second)
		for _, k := range w.net.Nations()[:3] {
			w.s.Apply(w.record(k, w.now, &treaty.Remark{Text: "tick"}))
		}
		taken += w.flood("DNK")
	}
	if want := 3_600 * 1_000 / junkBytes; taken != want {
		t.Errorf("%d more records in an hour, want %d", taken, want)
	}
	if got := newWar(t, 4, 5, 25e6).flood("DNK"); got != 2*whole {
		t.Errorf("under rules 5 a nation is paused after %d records", got)
	}
}

// Would catch an honest nation that is paused in the end, because some of its many records come too late.
func TestAcceptedRecordsRestoreTheAllowance(t *testing.T) {
	w := newWar(t, 4, 6, 25e6)
	for n := range 2 * tally.MaxAllowance / junkBytes {
		if !w.junk("AUT") {
			t.Fatalf("paused after %d rejected records", n)
		}
		cites := w.hear(1)
		in, _ := w.propose("BEL", 0, cites)
		r := w.record("AUT", w.now, w.breach(in, cites))
		r.Signed.Raw = junkRaw
		must(t, w.s, r, "")
	}
}
