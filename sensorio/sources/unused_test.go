package sources_test

import (
	"fmt"
	"strings"
	"testing"

	"truceline/sensorio"
	"truceline/sensorio/firms"
	"truceline/sensorio/gmti"
	"truceline/sensorio/klv"
	"truceline/sensorio/metcm"
	"truceline/sensorio/remoteid"
	"truceline/sensorio/sensorthings"
	"truceline/sensorio/table"
)

// Would catch a reader that drops a part of a message without naming it.
func TestUnused(t *testing.T) {
	t.Parallel()
	packet, err := gmti.Append(nil, &gmti.Packet{Header: gmti.Header{Version: "30"}, Segments: []gmti.Segment{
		&gmti.Other{Kind: 3},
		&gmti.Dwell{
			Mask: gmti.Mandatory | gmti.TargetPlace | gmti.TargetClass, Targets: []gmti.Target{{Class: 1}, {Class: 6}},
		},
	}})
	if err != nil {
		t.Fatal(err)
	}
	set := klv.Append(nil, klv.Set{klv.Number(klv.SensorLatitude, 48), klv.Number(klv.SlantRange, 900)})
	for _, c := range []struct {
		decoder       sensorio.Decoder
		message, want string
	}{
		{gmti.Decoder{}, string(packet), "segments of type 3, targets of class 6 (neither vehicle nor person)"},
		{klv.Decoder{}, string(set), "item 21"},
		{metcm.Decoder{}, "METCM3 480378 221558 021989\n00260006 28670989\n01265010 28610977", "zones above 00"},
		{sensorthings.Decoder{}, `{"value":[{"parameters":{"mode":"test","gain":3}}]}`, `parameter "gain"`},
		{sensorthings.Decoder{}, `{"resultQuality":{"flag":4}}`, "expresses doubt is understood)"},
		{
			remoteid.Decoder{},
			`{"receiver":"a","received":"2026-11-22T22:10:00Z","messages":"2211` + strings.Repeat("00", 23) + `"}`,
			"authentication pages",
		},
		{
			table.Decoder{Kind: firms.Table},
			"latitude,longitude,acq_date,acq_time,scan,track,satellite,confidence,Checked,frp,brightness\n" +
				"48,38,2026-01-02,0112,1,1,T,80,no,5,300",
			`column "Checked"`,
		},
	} {
		got := strings.Join(sensorio.Unused(c.decoder, sensorio.Raw{Bytes: []byte(c.message)}), ", ")
		if !strings.HasSuffix(got, c.want) {
			t.Errorf("%s: %q, want %q", c.decoder.Name(), got, c.want)
		}
	}
}

// Would catch a sender that fills the node's status with names.
func TestUnusedNamesAreBounded(t *testing.T) {
	t.Parallel()
	var names sensorio.UnusedNames
	for i := range 500 {
		names.Add(fmt.Sprint(i/2, strings.Repeat("x", 200)))
	}
	if len(names) != 101 || len(names[0]) != 120 || names[0] == names[1] || names[100] != "and more" {
		t.Error(names)
	}
}
