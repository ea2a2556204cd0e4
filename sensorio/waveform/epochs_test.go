package waveform

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"truceline/sensorio"
	"truceline/sensorio/miniseed"
	"truceline/sensorio/stationxml"
	"truceline/treaty"
)

// Would catch an onset that gets the sensor's current position instead of the one at its time, an onset from a period
// without a known position, and missing records around a move that yield no gap.
func TestMoved(t *testing.T) {
	move := begin + 30e9
	epoch := func(from, until treaty.Time, lat int64, rate float64) stationxml.Channel {
		return stationxml.Channel{ID: chanA, Begin: from, End: until, LatE7: lat, LonE7: 38e7, Rate: rate}
	}
	inv := stationxml.Inventory{Channels: []stationxml.Channel{
		// The second and third epochs have the same position, and differ only in other metadata.
		epoch(0, begin-1e18, 45e7, 100), epoch(begin-1e18, begin+10e9, 47e7, 100), epoch(begin+10e9, move, 47e7, 100),
		epoch(move, begin+60e9, 48e7, 100), epoch(begin+90e9, 0, 49e7, 100),
	}}
	dir := t.TempDir()
	f, err := os.Create(filepath.Join(dir, "stations.xml"))
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	if err := inv.Encode(f); err != nil {
		t.Fatal(err)
	}
	o := options(t, strings.Replace(sample[:strings.Index(sample, "arrays")], "UA_AAA", "XX_AAA", 1))
	records := series(t, chanA, 120, 1, 8, 20, 40, 75, 100)
	records = slices.DeleteFunc(records, func(r sensorio.Raw) bool { // no records while the sensor is being moved
		rec, err := miniseed.Parse(r.Bytes)
		return err != nil || rec.Start < move && rec.Next() > move-3e9
	})
	for name, now := range map[string]treaty.Time{
		"before": 1, "at the second place": begin + 50e9,
		"long after": begin + 1e18,
	} {
		cfg, err := o.Config(dir, treaty.ModeTest, treaty.TrustChannel, now)
		if err != nil {
			t.Fatal(err)
		}
		if lat := map[string]int64{"before": 45e7, "at the second place": 48e7, "long after": 49e7}[name]; cfg.Channels[chanA].Sensor.Pose.Position.LatE7 != lat || len(cfg.Moved[chanA]) != 3 {
			t.Errorf("%s: %+v", name, cfg.Channels[chanA].Sensor)
		}
		cfg.Records = newStore(records)
		src, err := New(cfg)
		if err != nil {
			t.Fatal(err)
		}
		if err := src.Connect(t.Context()); err != nil {
			t.Fatal(err)
		}
		got := map[string]treaty.Detection{}
		strays := drain(t, src, got)
		if len(strays) == 0 || !strings.Contains(strays[0].Error(), "where it stood then") {
			t.Errorf("%s: records of nowhere: %v", name, strays)
		}
		places := map[int64]int64{}
		gaps := 0
		for _, d := range got {
			if d.Gap != nil {
				gaps++
				continue
			}
			places[int64(d.Time.Value-begin+5e8)/1e9] = d.Pose.Position.LatE7
		}
		if want := map[int64]int64{8: 47e7, 20: 47e7, 40: 48e7, 100: 49e7}; len(places) != len(want) || places[8] != want[8] || places[20] != want[20] ||
			places[40] != want[40] || places[100] != want[100] {
			t.Errorf("%s: %v, want %v", name, places, want)
		}
		if gaps != 2 { // one for the move, and one for the period without a known position
			t.Errorf("%s: %d gaps", name, gaps)
		}
	}
}

// Would catch an array that uses the geometry of another epoch, which would give a wrong back azimuth.
func TestMovedArray(t *testing.T) {
	dir := stations(t)
	f, err := os.Open(filepath.Join(dir, "stations.xml"))
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	inv, err := stationxml.Decode(f)
	if err != nil {
		t.Fatal(err)
	}
	for i := range inv.Channels {
		if c := &inv.Channels[i]; c.ID.Station == "I1" {
			moved := *c
			c.End, moved.Begin = begin, begin
			moved.LonE7 += 139_450
			inv.Channels = append(inv.Channels, moved)
			break
		}
	}
	out, err := os.Create(filepath.Join(dir, "stations.xml"))
	if err != nil {
		t.Fatal(err)
	}
	defer out.Close()
	if err := inv.Encode(out); err != nil {
		t.Fatal(err)
	}
	cfg, err := options(t, sample).Config(dir, treaty.ModeTest, treaty.TrustChannel, begin+1)
	if err != nil {
		t.Fatal(err)
	}
	cfg.Records = newStore(nil)
	if err := cfg.Validate(); err != nil || len(cfg.Arrays) != 2 {
		t.Fatalf("%d shapes, %v", len(cfg.Arrays), err)
	}
	for i, want := range []float64{2000, 1000} {
		if a := cfg.Arrays[i]; a.Elements[1].East < want-2 || a.Elements[1].East > want+2 || a.validAt(begin) != (i == 0) {
			t.Errorf("shape %d: %+v, want an element %v m east", i, a, want)
		}
	}
}
