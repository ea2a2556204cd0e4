package judging

import (
	"context"
	"fmt"
	"reflect"
	"testing"
	"time"

	"truceline/attribution/cover"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// Five of seven nations run ten microphones around km 75 for two days. Would catch coverage that is claimed although
// too many nations were silent, hours that a restart loses, and a day that is filed too early, never, or repeatedly.
func TestCoverageIsFiledADayLater(t *testing.T) {
	fix := treatytest.New(7)
	r := newBenchOf(t, false, fix)
	defer func() { _ = r.db.Close() }()
	r.p.cfg.Clock = r.l.FinalLedgerTime
	r.p.cfg.Submit = func(_ context.Context, b treaty.Body) (*treaty.Record, error) {
		rec := r.make("AUT", r.p.cfg.Clock(), b)
		r.order(rec)
		if _, ok := treaty.ReadCoverage(rec); !ok {
			t.Errorf("nobody reads %+v", b)
		}
		r.sent = append(r.sent, b)
		return rec, nil
	}
	day := treatytest.Founded
	hour := func(n int) treaty.Time { return day.Add(time.Duration(n) * time.Hour) }
	silent := func(k treaty.Nation, at treaty.Time) bool {
		switch {
		case k == "FIN" || k == "GRC":
			return true // these nations have no microphones there
		case at >= hour(3) && at < hour(4):
			return k == "AUT"
		case at >= hour(10).Add(30*time.Minute) && at < hour(10).Add(45*time.Minute):
			return k == "BEL"
		}
		return false
	}
	for at := day.Add(cover.Quarter); at <= hour(49); at = at.Add(cover.Quarter) {
		r.quarter(at, func(k treaty.Nation) bool { return silent(k, at-1) })
		if at == hour(7) || at == hour(12) { // restart the node
			r.p.cover = newCoverage(r.p.cfg, newOverloads(r.fix.Net))
		}
		for r.p.cover.readNext() {
		}
		if err := r.p.cover.file(t.Context()); err != nil {
			t.Fatal(err)
		}
		if len(r.sent) > 0 && at < hour(48) {
			t.Fatalf("at %s it says %+v", at, r.sent[0])
		}
	}
	var said []string
	for _, b := range r.sent {
		said = append(said, b.(*treaty.Remark).Text)
	}
	want := []string{"COVERAGE 1999-12-31 MORTAR\n7*0 1*22 7*0", "COVERAGE 1999-12-31 ARTILLERY\n7*0 1*22 7*0"}
	if fmt.Sprint(said) != fmt.Sprint(want) {
		t.Errorf("it says %q, want %q", said, want)
	}
	if l := r.p.Listening(); l.Quarter != hour(49).Add(-2*cover.Quarter) || l.Hearing.Count()[2] < 40 ||
		len(l.Absent) != 0 {
		t.Errorf("at %s %v cells are covered, and %+v are silent", l.Quarter, l.Hearing.Count(), l.Absent)
	}
	r.quarter(hour(49).Add(cover.Quarter), func(k treaty.Nation) bool { return k != "CZE" })
	r.quarter(hour(49).Add(2*cover.Quarter), func(treaty.Nation) bool { return false })
	for r.p.cover.readNext() {
	}
	if l := r.p.Listening(); l.Hearing.Count()[2] != 0 || len(l.Absent) != 4 || l.Absent[0].Microphones != 2 {
		t.Errorf("%v cells are covered, and %+v are silent", l.Hearing.Count(), l.Absent)
	}
}

// quarter has the microphones around km 75 report that they work, except those of silent nations, and advances ledger
// time to the end of the quarter-hour.
func (r *bench) quarter(end treaty.Time, silent func(treaty.Nation) bool) {
	net, window := r.fix.Net, treaty.WindowOf(end, 2*time.Second)-1
	for _, k := range net.Nations() {
		r.order(r.make(k, end, &treaty.Remark{Text: "here"}))
	}
	stop := net.Accord.CoverageStops(end)[75]
	for i, k := range net.Nations() {
		if silent(k) {
			continue
		}
		b := &treaty.Batch{Accord: net.Digest, Nation: k, Window: window, Salt: treaty.Hash{1}}
		for side := range int64(2) {
			d := shotAt(fmt.Sprint("mic", side), end-1)
			d.Arrival, d.Status = nil, &treaty.SensorStatus{System: "OK", RangeM: 20_000}
			d.Pose.Position = stop.Beside(1_000_000 * (2*side - 1) * int64(i))
			b.Detections = append(b.Detections, d)
		}
		r.deliver(b)
	}
	r.certify()
}

// deliver seals and reveals a batch, and returns the seal's id.
func (r *bench) deliver(b *treaty.Batch) treaty.Hash {
	raw := treaty.Encode(b)
	seal := r.sealOf(b.Nation, b.Window, treaty.HashOf(raw), uint32(len(b.Detections)))
	r.order(seal)
	if err := r.p.batches.take(arrivedBatch{from: b.Nation, raw: raw}); err != nil {
		r.t.Fatal(err)
	}
	return seal.ID
}

// Each nation has two microphones beside a gun, and one of them dates its arrivals a year ahead. The first nation
// misdates each shot in its attestation. Would catch a working microphone that counts as deaf, and arrivals that stay
// in memory until their date.
func TestCoverageFindsDeafMicrophones(t *testing.T) {
	play(t, func(t *testing.T, r *bench) {
		begin, nations := treatytest.Founded.Add(time.Hour), r.fix.Net.Nations()
		for shot := range 6 {
			at := begin.Add(time.Duration(2*shot+1) * time.Minute)
			var arrivals []treaty.Ref
			for _, k := range nations {
				b := r.batch(k, treaty.WindowOf(at, 2*time.Second))
				b.Detections = []treaty.Detection{shotAt("good", at), shotAt("ahead", at.Add(365*24*time.Hour))}
				for _, sensor := range []string{"good", "ahead"} {
					d := shotAt(sensor, at)
					d.Arrival, d.Status = nil, &treaty.SensorStatus{System: "OK", RangeM: 20_000}
					b.Detections = append(b.Detections, d)
				}
				arrivals = append(arrivals, treaty.Ref{Seal: r.deliver(b)})
			}
			a := called(at, arrivals)
			a.Class, a.Position = treaty.ClassArtillery, shotAt("", at).Pose.Position
			in := r.make("BEL", at, &treaty.Incident{Time: at, Position: a.Position, Class: a.Class, Cites: a.Cites})
			r.order(in)
			misdated := a
			misdated.Time = at.Add(30 * time.Second)
			r.order(r.make(nations[0], at, &treaty.Attestation{Incident: in.ID, Assessment: misdated}))
			for _, k := range nations[1:] {
				r.order(r.make(k, at, &treaty.Attestation{Incident: in.ID, Assessment: a}))
			}
		}
		r.quarter(begin.Add(3*cover.Quarter), func(treaty.Nation) bool { return true })
		for r.p.cover.readNext() {
		}
		ears := r.p.cover.ears
		for i, k := range nations {
			deaf := func(sensor treaty.SensorID) bool { return ears.Deaf(cover.Device{Nation: i, Sensor: sensor}) }
			if deaf("good") || !deaf("ahead") {
				t.Errorf("%s: the good microphone is deaf: %t; the other: %t", k, deaf("good"), deaf("ahead"))
			}
		}
		if n := reflect.ValueOf(ears).Elem().FieldByName("sounds").Len(); n > 0 {
			t.Errorf("the arrivals of %d microphones are still in memory", n)
		}
	})
}

// Would catch a coverage goroutine that outlives its node, or that never reads a quarter-hour.
func TestCoverageRuns(t *testing.T) {
	play(t, func(t *testing.T, r *bench) {
		ctx, stop := context.WithCancel(t.Context())
		done := make(chan struct{})
		go func() { r.p.cover.run(ctx); close(done) }()
		r.quarter(treatytest.Founded.Add(2*cover.Quarter), func(treaty.Nation) bool { return false })
		r.quarter(treatytest.Founded.Add(3*cover.Quarter), func(treaty.Nation) bool { return false })
		time.Sleep(2 * time.Minute)
		if r.p.Listening().Quarter == 0 {
			t.Error("nothing was read")
		}
		stop()
		<-done
	})
}
