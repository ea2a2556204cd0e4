package remoteid

import (
	"encoding/hex"
	"errors"
	"math/rand/v2"
	"reflect"
	"strings"
	"testing"

	"truceline/treaty"
)

func unhex(t testing.TB, s string) []byte {
	t.Helper()
	b, err := hex.DecodeString(strings.ReplaceAll(s, " ", ""))
	if err != nil {
		t.Fatal(err)
	}
	return b
}

// published lists messages with their values as another implementation prints them. They come from the READMEs of the
// examples in tuupola/librid: location, basic_id, self_id, operator_id, system, auth_page and, for unknown values,
// message_pack.
var published = []struct {
	bytes string
	want  Message
}{
	{"12202d3e0420bd5c25401c190d9b08c10834084a5339300100", Location{
		Status: StatusAirborne, TrackDeg: 45, SpeedCmS: 1550, ClimbCmS: 200, LatE7: 626834720, LonE7: 219749440,
		PressureDm: 1015, GeodeticDm: 1205, HeightDm: 500, Horizontal: 10, Vertical: 4, Speed: 3, Pressure: 5,
		Tenths: 12345, TenthsAccuracy: 1,
	}},
	{
		"0212314142434432333435454636373858595a000000000000",
		BasicID{Type: IDSerial, Aircraft: 2, ID: "1ABCD2345EF678XYZ"},
	},
	{"320044726f6e652064656c6976657279207465737400000000", SelfID{Text: "Drone delivery test"}},
	{"520046494e38376173747264676531326b3800000000000000", OperatorID{ID: "FIN87astrdge12k8"}},
	{"42043412ef23c376a00e01000ac008d007123408100e000000", System{
		Region: 1, LatE7: 602870324, LonE7: 245397187, Count: 1, RadiusM: 100, CeilingDm: 1200, FloorDm: 0, Category: 1,
		Class: 2, GeodeticDm: 500, Seconds: 3600,
	}},
	{"223002388086480b30820122300d06092a864886f70d010101", AuthPage{
		Type: 3, Last: 2, Length: 56, Seconds: 189302400,
		Data: "\x30\x82\x01\x22\x30\x0d\x06\x09\x2a\x86\x48\x86\xf7\x0d\x01\x01\x01",
	}},
	{"223105000382010f003082010a0282010100bb6a8c7e5f2a9b", AuthPage{
		Type: 3, Page: 1, Data: "\x05\x00\x03\x82\x01\x0f\x00\x30\x82\x01\x0a\x02\x82\x01\x01\x00\xbb\x6a\x8c\x7e\x5f\x2a\x9b",
	}},
}

// Would catch a field that is read or written at another offset than the standard specifies.
func TestPublished(t *testing.T) {
	for _, c := range published {
		b := unhex(t, c.bytes)
		got, err := Parse(b)
		if err != nil || len(got) != 1 || got[0] != c.want {
			t.Errorf("%x:\n%+v, %v\nwant %+v", b, got, err, c.want)
			continue
		}
		if again, err := Append(nil, got[0]); err != nil || string(again) != string(b) {
			t.Errorf("%+v was written as %x, %v, was %x", got[0], again, err, b)
		}
	}
	// An advertisement of a BlueMark DroneBeacon, starting at its application code. It was captured by snstac/dronecot
	// (tests/test_rid_track.py).
	got, err := Parse(unhex(t, "0d22 42008eb78116f15bfcb601000000000000004c08eec73b0e00"))
	want := System{
		LatE7: 377599886, LonE7: -1224975375, Count: 1, CeilingDm: Unknown, FloorDm: Unknown,
		GeodeticDm: 620, Seconds: 0x0e3bc7ee,
	}
	if err != nil || len(got) != 1 || got[0] != want {
		t.Errorf("%+v, %v, want %+v", got, err, want)
	}
	// A message pack from librid in which every field has its default value.
	pack := "f21906" + "02" + strings.Repeat("00", 24) + "02" + strings.Repeat("00", 24) + "1203b5ff7e" +
		strings.Repeat("00", 20) +
		"32" + strings.Repeat("00", 24) + "52" + strings.Repeat("00", 24) + "42000000000000000000" + "01" +
		strings.Repeat("00", 14)
	nowhere := Location{
		TrackDeg: Unknown, SpeedCmS: Unknown, ClimbCmS: Unknown, LatE7: Unknown, LonE7: Unknown, PressureDm: Unknown,
		GeodeticDm: Unknown, HeightDm: Unknown,
	}
	system := System{
		LatE7: Unknown, LonE7: Unknown, Count: 1, CeilingDm: Unknown, FloorDm: Unknown,
		GeodeticDm: Unknown,
	}
	got, err = Parse(unhex(t, pack))
	if want := []Message{BasicID{}, BasicID{}, nowhere, SelfID{}, OperatorID{}, system}; err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("%+v, %v", got, err)
	}
	if again, err := AppendPack(nil, got); err != nil || hex.EncodeToString(again) != pack {
		t.Errorf("%x, %v", again, err)
	}
}

// Would catch a reserved value that is decoded as a number or a class instead of as unknown.
func TestReserved(t *testing.T) {
	b := unhex(t, published[0].bytes)
	for _, c := range []struct {
		name string
		at   int
		to   byte
		want func(l *Location)
	}{
		{"status 5", 1, 0x50, func(l *Location) { l.Status = StatusUndeclared }},
		{"track of 180 and more", 2, 200, func(l *Location) { l.TrackDeg = Unknown }},
		{"climb of 62.5 m/s", 4, 125, func(l *Location) { l.ClimbCmS = Unknown }},
		{"climb of -64 m/s", 4, 0x80, func(l *Location) { l.ClimbCmS = Unknown }},
		{"latitude of 200 degrees", 8, 0x77, func(l *Location) { l.LatE7, l.LonE7 = Unknown, Unknown }},
		{"accuracy 13", 19, 0x4D, func(l *Location) { l.Horizontal = 0 }},
		{"accuracy 7", 19, 0x7A, func(l *Location) { l.Vertical = 0 }},
		{"speed accuracy 5", 20, 0x55, func(l *Location) { l.Speed = 0 }},
		{"more than an hour", 22, 0xF0, func(l *Location) { l.Tenths = Unknown }},
		{"bits without a meaning", 23, 0xF1, func(*Location) {}},
	} {
		x := append([]byte{}, b...)
		x[c.at] = c.to
		want := published[0].want.(Location)
		c.want(&want)
		if got, err := Parse(x); err != nil || got[0] != want {
			t.Errorf("%s: %+v, %v, want %+v", c.name, got, err, want)
		}
	}
}

// random returns a random valid message of any type.
func random(r *rand.Rand) Message {
	pick := func(n int) byte { return byte(r.IntN(n)) }
	maybe := func(v int32) int32 {
		if r.IntN(4) == 0 {
			return Unknown
		}
		return v
	}
	altitude := func() int32 { return maybe(int32(1+r.IntN(0xFFFF))*5 - altitudeOffsetDm) }
	word := func(n int) string {
		b := make([]byte, r.IntN(n+1))
		for i := range b {
			b[i] = byte(1 + r.IntN(255))
		}
		return string(b)
	}
	place := func() (int32, int32) {
		if r.IntN(4) == 0 {
			return Unknown, Unknown
		}
		return int32(r.IntN(180e7+1) - 90e7), int32(r.Int64N(360e7+1) - 180e7)
	}
	switch r.IntN(6) {
	case 0:
		return BasicID{IDType(pick(5)), pick(16), word(20)}
	case 1:
		speed := int32(r.IntN(256)) * 25
		if r.IntN(2) == 0 {
			speed = maxFineSpeed + int32(r.IntN(255))*75
		}
		l := Location{
			Status: Status(pick(5)), TrackDeg: maybe(int32(r.IntN(360))), SpeedCmS: maybe(speed),
			ClimbCmS:   maybe(int32(r.IntN(249)-124) * 50),
			PressureDm: altitude(), GeodeticDm: altitude(), HeightDm: altitude(), AboveGround: r.IntN(2) == 0,
			Horizontal: pick(13), Vertical: pick(7), Pressure: pick(7), Speed: pick(5),
			Tenths: maybe(int32(r.IntN(36_001))), TenthsAccuracy: int32(r.IntN(16)),
		}
		l.LatE7, l.LonE7 = place()
		return l
	case 2:
		data := make([]byte, authPageSize)
		for i := range data {
			data[i] = byte(r.Uint32())
		}
		if page := pick(16); page > 0 {
			return AuthPage{Type: pick(16), Page: page, Data: string(data)}
		}
		last := pick(16)
		return AuthPage{
			Type: pick(16), Last: last, Length: byte(r.IntN(min(255, authFirstPageSize+authPageSize*int(last)) + 1)),
			Seconds: r.Uint32(), Data: string(data[:authFirstPageSize]),
		}
	case 3:
		return SelfID{byte(r.Uint32()), word(23)}
	case 4:
		s := System{
			From: pick(4), Region: pick(2), Count: int32(r.IntN(0x10000)), RadiusM: int32(r.IntN(256)) * 10,
			CeilingDm: altitude(), FloorDm: altitude(),
			Category: pick(4), Class: pick(8), GeodeticDm: altitude(), Seconds: r.Uint32(),
		}
		s.LatE7, s.LonE7 = place()
		return s
	}
	return OperatorID{byte(r.Uint32()), word(20)}
}

// Would catch a value that does not survive being written and read, in any combination with others.
func TestRoundTrip(t *testing.T) {
	seed := rand.Uint64()
	r := rand.New(rand.NewPCG(seed, 0))
	for range 3000 {
		ms := make([]Message, 1+r.IntN(MaxPack))
		var loose []byte
		for i := range ms {
			ms[i] = random(r)
			var err error
			if loose, err = Append(loose, ms[i]); err != nil {
				t.Fatalf("seed %d: %+v: %v", seed, ms[i], err)
			}
		}
		pack, err := AppendPack(nil, ms)
		if err != nil {
			t.Fatal(err)
		}
		for _, b := range [][]byte{pack, loose, append([]byte{appCode, 7}, pack...)} {
			if got, err := Parse(b); err != nil || !reflect.DeepEqual(got, ms) {
				t.Fatalf("seed %d: %x\n%+v, %v\nwant %+v", seed, b, got, err, ms)
			}
		}
	}
}

// Would catch invalid bytes that are accepted as Remote ID, and values that encoding silently changes.
func TestRefusals(t *testing.T) {
	good := published[0].bytes
	for name, c := range map[string]struct {
		bytes, want string
		read        int
	}{
		"nothing":               {"", "0 bytes", 0},
		"a torn message":        {good[:48], "24 bytes", 0},
		"too many":              {strings.Repeat(good, maxMessages+1), "1 to 24 messages", 0},
		"an empty pack":         {"f21900", "a Remote ID pack", 0},
		"a pack of ten":         {"f2190a" + strings.Repeat(good, 10), "a Remote ID pack", 0},
		"a pack with less":      {"f21902" + good, "a Remote ID pack", 0},
		"a pack of other sizes": {"f21801" + good, "a Remote ID pack", 0},
		"a pack in a pack":      {"f21902" + good + "f2" + good[2:], "inside", 1},
		"a reserved type":       {"62" + good[2:] + good, "reserved", 1},
		"a later version":       {"13" + good[2:], "later than", 0},
		"too much to sign":      {"2230001200000000" + strings.Repeat("00", 17), "no room", 0},
	} {
		got, err := Parse(unhex(t, c.bytes))
		if !errors.Is(err, treaty.ErrMalformed) || !strings.Contains(err.Error(), c.want) || len(got) != c.read {
			t.Errorf("%s: %+v, %v, want %q and %d messages", name, got, err, c.want, c.read)
		}
	}
	for _, m := range []Message{
		BasicID{Type: 5},
		BasicID{Aircraft: 16},
		BasicID{ID: strings.Repeat("x", 21)},
		BasicID{ID: "x\x00"},
		SelfID{Text: strings.Repeat("x", 24)},
		OperatorID{ID: strings.Repeat("x", 21)},
		Location{LatE7: 1, TrackDeg: 360},
		Location{LatE7: 1, SpeedCmS: -1},
		Location{LatE7: 1, SpeedCmS: maxSpeed + 1},
		Location{LatE7: 1, ClimbCmS: 6250},
		Location{LatE7: 1, Status: 5},
		Location{LatE7: 1, Horizontal: 13},
		Location{LatE7: 1, Tenths: 36_001},
		Location{LatE7: 1, TenthsAccuracy: 16},
		Location{LatE7: 1, GeodeticDm: -10_000},
		Location{LatE7: 1, HeightDm: 400_000},
		Location{},
		Location{LatE7: Unknown},
		Location{LatE7: 91e7},
		System{LatE7: 1, Count: -1},
		System{LatE7: 1, RadiusM: 2560},
		System{LatE7: 1, From: 4},
		AuthPage{},
		AuthPage{Page: 1, Length: 1, Data: strings.Repeat("x", 23)},
		AuthPage{Length: 18, Data: strings.Repeat("x", 17)},
	} {
		if b, err := Append(nil, m); !errors.Is(err, treaty.ErrMalformed) || len(b) > 0 {
			t.Errorf("%+v was written as %x, %v", m, b, err)
		}
	}
	for _, n := range []int{0, MaxPack + 1} {
		if _, err := AppendPack(nil, make([]Message, n)); err == nil {
			t.Errorf("a pack of %d was written", n)
		}
	}
}

// Would catch a panic, and a message that reads differently after it was written again.
func FuzzParse(f *testing.F) {
	for _, c := range published {
		f.Add(unhex(f, c.bytes))
	}
	f.Add(unhex(f, "0d07f21901"+published[0].bytes))
	f.Fuzz(func(t *testing.T, b []byte) {
		ms, _ := Parse(b)
		for _, m := range ms {
			again, err := Append(nil, m)
			if err != nil {
				t.Fatalf("%+v: %v", m, err)
			}
			if got, err := Parse(again); err != nil || got[0] != m {
				t.Fatalf("%+v came back as %+v, %v", m, got, err)
			}
		}
	})
}
