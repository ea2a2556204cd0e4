package asterix

import (
	"crypto/sha256"
	"encoding/hex"
	"strings"
	"testing"

	"truceline/sensorio"
	"truceline/treaty"
)

// chars returns the numeric value of an element that holds the text s.
func chars(s string) (n int64) {
	for _, c := range []byte(s) {
		n = n<<8 | int64(c)
	}
	return n
}

// Would catch a table of category 205 or 129 that differs from other implementations. No recording of either category
// is public, and tshark supports neither, so these records come from the tests of other decoders. The first is
// published with its values and SHA-256 (the project gungnir, testdata/asterix/SOURCE.md). The second is from that
// project's tests of cat129. The third follows the layout in the DroneScout gateway's
// test_cat129_layout_from_the_specification.
func TestOthersRecords(t *testing.T) {
	const noonUTC = 43_200 * 128
	for _, c := range []struct {
		category     uint8
		values       []Value
		octets, hash string
		means        func(*treaty.Detection) bool // checks the published degrees and metres; nil if none
	}{
		{
			205,
			[]Value{
				{"010/SAC", 99},
				{"010/SIC", 1},
				{"000", 5},
				{"030", noonUTC},
				{"040", 1},
				{"090", chars("121.500")},
				{"070", 4500},
				{"180", 5500},
				{"190", 200},
				{"200", 1250},
			},
			"", "342d6750c860984484630d64f44afad40a461e005eca7e34b6e966c80db18305",
			func(d *treaty.Detection) bool {
				// 45 and 12.5 degrees
				return d.Bearing != nil && d.Bearing.Azimuth.Urad == 785_398 && d.Bearing.Elevation.Urad == 218_166
			},
		},
		{
			129,
			[]Value{
				{"010/SAC", 0},
				{"010/SIC", 0},
				{"050", chars("US")},
				{"070", noonUTC},
				{"080/LAT", 59_652_323},
				{"080/LON", -119_304_647},
				{"090", 5000},
				{"110", 12},
			},
			"810019 87d0 0000 5553 546000 038e38e3 f8e38e39 001388 000c", "",
			func(d *treaty.Detection) bool {
				// compare in thousandths of a degree
				return d.Location != nil && (d.Location.Position.LatE7+5000)/1e4 == 10_000 &&
					(d.Location.Position.LonE7-5000)/1e4 == -20_000
			},
		},
		{
			129, []Value{
				{"010/SAC", 0x12},
				{"010/SIC", 0x34},
				{"015/DAC", 5},
				{"015/DIC", 6},
				{"040/1", chars("T-TEST")},
				{"040/2", chars("-DRONE")},
				{"050", chars("NL")},
				{"070", noonUTC},
				{"080/LAT", 0},
				{"080/LON", 0},
				{"090", 1200},
				{"100", 1200},
				{"110", 5},
				{"185/X", 1},
				{"185/Y", -1},
				{"220/VV", -1},
			}, "810033 cff380 1234 0506 542d544553542d44524f4e45 4e4c 546000 00000000 00000000 0004b0 0004b0 0005 00001fffff 0fffff", "", nil,
		},
	} {
		b, err := Encode(c.category, c.values)
		if err != nil {
			t.Fatal(err)
		}
		if want := strings.ReplaceAll(c.octets, " ", ""); want != "" && hex.EncodeToString(b) != want {
			t.Errorf("category %d:\n%x\n%s", c.category, b, want)
		}
		if sum := sha256.Sum256(b); c.hash != "" && hex.EncodeToString(sum[:]) != c.hash {
			t.Errorf("category %d: %x has another digest", c.category, b)
		}
		if c.means == nil {
			continue
		}
		sensor := radar(uint8(c.values[0].Number), uint8(c.values[1].Number))
		d, err := NewDecoder(Config{Sensors: []Sensor{sensor}})
		if err != nil {
			t.Fatal(err)
		}
		ds, err := d.Decode(sensorio.Raw{Bytes: b, Recv: noon})
		if err != nil || len(ds) != 1 || ds[0].Time.Value != noon || !c.means(&ds[0]) {
			t.Errorf("category %d: %+v, %v", c.category, ds, err)
		}
	}
}
