package asterix

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"io"
	"strings"
	"testing"

	"truceline/sensorio"
	"truceline/treaty"
)

func block(t *testing.T, category uint8, text string) []byte {
	t.Helper()
	b, err := Encode(category, values(t, text))
	if err != nil {
		t.Fatal(err)
	}
	return b
}

// datagrams is a source with one message for each element.
type datagrams struct {
	sensorio.Source
	left [][]byte
}

func (d *datagrams) Read(context.Context) (sensorio.Raw, sensorio.Ack, error) {
	if len(d.left) == 0 {
		return sensorio.Raw{}, nil, io.EOF
	}
	raw := sensorio.Raw{MediaType: MediaType, Bytes: d.left[0]}
	d.left = d.left[1:]
	return raw, nil, nil
}

// Would catch a fault that the next north marker clears, that never expires, or that spreads to another radar. Each
// sequence of messages starts 10 s before midnight.
func TestFaults(t *testing.T) {
	t.Parallel()
	ticks := func(s int) int { return (ticksPerDay + (s-10)*128) % ticksPerDay }
	service := func(s, typ int, text string) []byte {
		return block(t, 34, fmt.Sprintf("%s000=%d 030=%d %s", who, typ, ticks(s), text))
	}
	north := func(s int, text string) []byte { return service(s, northMarker, "050/COM/NOGO=0 "+text) }
	echo := func(s, sic int) []byte {
		return block(t, 48, fmt.Sprintf("010/SAC=25 010/SIC=%d 140=%d 020/TYP=1 040/RHO=900 040/THETA=7", sic, ticks(s)))
	}
	d, err := NewDecoder(Config{Sensors: []Sensor{radar(25, 201), radar(25, 9)}, Received: noon + 12*3600e9})
	if err != nil {
		t.Fatal(err)
	}
	read := func(mediaType string, message []byte) (out string) {
		ds, err := d.Decode(sensorio.Raw{MediaType: mediaType, Bytes: message})
		if err != nil {
			t.Fatal(err)
		}
		for _, x := range ds {
			switch {
			case x.Status != nil:
				out += x.Status.System + " "
			case x.Time.SigmaNs >= 1e9:
				out += "untimed "
			default:
				out += "plot "
			}
		}
		return out
	}
	nogo := service(0, jammingStrobe, "050/COM/NOGO=1")
	for want, history := range map[string][][]byte{
		"OK WARNING plot WARNING OK": {north(0, ""), service(1, 4, ""), echo(2, 201), north(24, ""), north(36, "")},
		"WARNING WARNING WARNING":    {service(0, 6, ""), service(25, 7, ""), north(50, "")},
		"ERROR plot ERROR OK plot":   {nogo, echo(1, 9), service(60, 1, ""), echo(61, 201), north(62, ""), echo(63, 201)},
		"ERROR OK plot":              {bytes.Join([][]byte{nogo, echo(1, 201)}, nil), north(40, ""), echo(41, 201)},
		"ERROR ERROR OK":             {north(0, "050/PSR/CHAB=0"), north(90, ""), north(95, "050/PSR/CHAB=2")},
		"WARNING WARNING OK":         {north(0, "060/PSR/REDRAD=2"), north(4, ""), north(8, "060/PSR/REDRAD=0")},
		"OK WARNING WARNING":         {service(0, 3, "110=1"), north(1, ""), service(2, 3, "110=3"), north(5, "")},
		"WARNING untimed OK plot":    {north(0, "050/COM/TSV=1"), echo(1, 201), north(4, ""), echo(5, 201)},
	} {
		var inFile, live string
		file, source := Cut(bytes.NewReader(bytes.Join(history, nil))), JoinFrom(&datagrams{left: history}, nil)
		for p, err := file.Next(); err == nil; p, err = file.Next() {
			inFile += read(p.MediaType, p.Bytes)
		}
		for r, _, err := source.Read(t.Context()); err == nil; r, _, err = source.Read(t.Context()) {
			live += read(r.MediaType, r.Bytes)
		}
		if inFile != want+" " || live != inFile {
			t.Errorf("from a file %q, from datagrams %q, want %q", inFile, live, want)
		}
	}
}

// Would catch a car, an ADS-B broadcast or a flight plan being mistaken for a drone that a radar has measured.
func TestTargetQuality(t *testing.T) {
	t.Parallel()
	const (
		primary   = plot + "020/TYP=1 040/RHO=5 040/THETA=5 "
		followed  = track + "105/LAT=5 105/LON=5 "
		broadcast = " 071=5529601 130/LAT=5 130/LON=5 "
	)
	for _, c := range []struct {
		category   uint8
		text, want string
	}{
		{48, primary + "030=13 030=6", "VEHICLE"},
		{48, primary + "030=24", "AIRCRAFT"},
		{48, primary + "030=24 030=6", "UNDETERMINED"},
		{48, primary + "030=9", "UAV doubted"},
		{48, primary + "170/DOU=1", "UAV doubted"},
		{15, incs + "300/CLS=1 300/PRB=40 300/CLS=2 300/PRB=40 627/AZ=5", "MISSILE"},
		{15, incs + "300/CLS=77 300/PRB=95 627/AZ=5", "UNDETERMINED"},
		{62, followed + "080/PSR=1 080/SSR=1 080/MDS=1", "AIRCRAFT self-reported"},
		{62, followed + "080/SDS=1", "AIRCRAFT self-reported"},
		{62, followed + "080/MON=1 290/ES=2", "AIRCRAFT self-reported"},
		{62, followed + "080/MON=0 290/PSR=255 290/ES=2", "AIRCRAFT self-reported"},
		{62, followed + "080/MON=0 290/PSR=12 290/ES=2", "UAV"},
		{62, followed + "080/PSR=0 080/SSR=1 080/MDS=1", "UAV"},
		{62, followed + "080/PSR=1 080/SSR=1 080/SDS=1", "AIRCRAFT"},
		{62, followed + "080/PSR=1 080/SDS=2", "UAV"},
		{62, followed + "080/PSR=1 080/SSR=0 080/MDS=1 080/ADS=1", "AIRCRAFT"},
		{62, followed + "080/MON=1 290/MDS=6", "AIRCRAFT"},
		{62, followed + "080/MON=0 290/PSR=255 290/SSR=80", "AIRCRAFT"},
		{62, followed + "080/MON=0 290/PSR=4 290/SSR=255 290/MDS=255", "UAV"},
		{62, followed + "080/MON=1 136=400", "AIRCRAFT"},
		{62, followed + "080/MON=1 340/TYP/TYP=2", "AIRCRAFT"},
		{62, followed + "080/PSR=0 080/SSR=1 080/MDS=1 136=0", "UAV"},
		{62, followed + "080/SRC=2 130=80", "UAV high"},
		{62, followed + "080/SRC=6 130=80", "UAV"},
		{62, followed + "080/FPLT=1", "skipped"},
		{62, followed + "080/SFC=1", "skipped"},
		{21, adsb + broadcast + "090/VALSTATE/EP=1 090/VALSTATE/VAL=2", "AIRCRAFT self-reported"},
		{21, adsb + broadcast + "090/VALSTATE/EP=1 090/VALSTATE/VAL=3", "skipped"},
		{21, who + "040/IPC=1" + broadcast, "skipped"},
		{21, adsb + broadcast + "020=21", "skipped"},
	} {
		ds, err := decode(t, c.category, c.text, func(s *Sensor) {
			s.PlaceSigmaM, s.Aircraft, s.Class = 100, true, treaty.ClassUAV
			s.Classes = map[int64]treaty.EventClass{1: treaty.ClassMissile, 2: treaty.ClassMissile}
		})
		got := ""
		for _, d := range ds {
			got += d.Class.String()
			switch {
			case d.SelfReported():
				got += " self-reported"
			case d.Confidence < 500_000:
				got += " doubted"
			case d.Location != nil && d.Location.Position.HAEmm != 0:
				got += " high"
			}
		}
		if err != nil || cmp.Or(got, "skipped") != c.want {
			t.Errorf("%s: %q, %v, want %s", c.text, got, err, c.want)
		}
	}
}

// Would catch an item, a code or a record that is dropped without being listed by Unused.
func TestUnused(t *testing.T) {
	t.Parallel()
	d, err := NewDecoder(Config{Sensors: []Sensor{radar(25, 201)}})
	if err != nil {
		t.Fatal(err)
	}
	message := append(block(t, 48, plot+"020/TYP=1 040/RHO=5 040/THETA=5 200/GSP=9 030=13"),
		block(t, 48, plot+"020/TYP=0")...)
	got := strings.Join(d.Unused(sensorio.Raw{Bytes: message, Recv: noon}), ", ")
	if !strings.HasPrefix(got, "I048/030 code 13, I048/200, some records (the radar did not detect") {
		t.Error(got)
	}
}

// Would catch an empty compound item that invalidates its message, or that turns a drone into an aircraft.
func TestEmptyCompoundItems(t *testing.T) {
	t.Parallel()
	sensor := radar(25, 201)
	sensor.PlaceSigmaM, sensor.Class = 100, treaty.ClassUAV
	d, err := NewDecoder(Config{Sensors: []Sensor{sensor}})
	if err != nil {
		t.Fatal(err)
	}
	// Items 010, 070, 105, an empty 380, 080, and an empty 290 of two octets.
	const record = "\x99\x16" + "\x19\xc9" + "\x54\x60\x00" + "\x00\x80\x00\x00\x00\x60\x00\x00" + "\x00" + "\x80" + "\x01\x00"
	message := append([]byte{62, 0, byte(blockHeaderSize + 2*len(record))}, record+record...)
	ds, err := d.Decode(sensorio.Raw{Bytes: message, Recv: noon})
	if err != nil || len(ds) != 2 || ds[1].Class != treaty.ClassUAV {
		t.Errorf("%+v, %v", ds, err)
	}
}
