package gmti

import (
	"bytes"
	"encoding/xml"
	"fmt"
	"io"
	"math"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
)

// shown is one field as tshark shows it: its name without the protocol prefix, its value and, for a latitude or
// longitude, its degrees.
type shown struct {
	name, value string
	degrees     float64
}

func (s shown) equal(o shown) bool {
	off := math.Abs(s.degrees - o.degrees)
	// A longitude may be shown in [-180, 180) or in [0, 360).
	return s.name == o.name && s.value == o.value && min(off, math.Abs(off-360)) < 1e-7
}

// Would catch a field whose position or value differs from Wireshark's reading of the standard. tshark reads files that
// this package wrote, and every field that it shows is compared with our own parse.
//
// tshark supports versions 21 and 30, and only whole groups of fields, so the masks here contain whole groups.
func TestTshark(t *testing.T) {
	tshark, err := exec.LookPath("tshark")
	if err != nil {
		t.Skip("tshark is not installed: apt-get install tshark")
	}
	const seed = 5
	rng := rand.New(rand.NewPCG(seed, seed))
	var file []byte
	for i := range 60 {
		mask := every | TargetPlace
		switch i % 3 {
		case 1:
			mask = every | TargetDelta | ScaleFactors
		case 2:
			// Without TargetIndex, tshark shows the targets' fields in another order.
			mask = Mandatory | TargetIndex | TargetPlace | TargetVelocity
		}
		p := random(rng, mask)
		if file, err = Append(file, &p); err != nil {
			t.Fatal(err)
		}
	}
	name := filepath.Join(t.TempDir(), "flight.4607")
	if err := os.WriteFile(name, file, 0o600); err != nil {
		t.Fatal(err)
	}
	cmd := exec.CommandContext(t.Context(), tshark, "-r", name, "-T", "pdml")
	var stderr bytes.Buffer
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	if err != nil {
		t.Fatalf("%v: %s", err, &stderr)
	}
	got := fieldsOf(t, out)
	var want []shown
	for len(file) > 0 {
		p, rest, err := Parse(file)
		if err != nil {
			t.Fatal(err)
		}
		want, file = append(want, seen(&p)...), rest
	}
	if len(got) != len(want) {
		t.Errorf("tshark sees %d fields, we %d", len(got), len(want))
	}
	for i := range min(len(got), len(want)) {
		if !got[i].equal(want[i]) {
			t.Fatalf("seed %d: field %d: tshark sees %v, we %v", seed, i, got[i], want[i])
		}
	}
	t.Logf("%d fields are the same", len(want))
}

// fieldsOf returns the STANAG 4607 fields in tshark's PDML output, in file order.
func fieldsOf(t *testing.T, pdml []byte) (out []shown) {
	t.Helper()
	d := xml.NewDecoder(bytes.NewReader(pdml))
	for {
		tok, err := d.Token()
		if err == io.EOF {
			return out
		}
		if err != nil {
			t.Fatal(err)
		}
		e, ok := tok.(xml.StartElement)
		if !ok || e.Name.Local != "field" {
			continue
		}
		a := map[string]string{}
		for _, x := range e.Attr {
			a[x.Name.Local] = x.Value
		}
		name, ours := strings.CutPrefix(strings.TrimPrefix(a["name"], "s"), "4607.")
		if !ours || a["size"] == "0" || strings.HasPrefix(name, "segment") || strings.HasSuffix(name, "size") {
			continue
		}
		value := strings.TrimRight(a["show"], " ")
		if hex, ok := strings.CutPrefix(value, "0x"); ok {
			n, err := strconv.ParseUint(hex, 16, 64)
			if err != nil {
				t.Fatal(err)
			}
			value = fmt.Sprint(n)
		}
		var deg float64
		if _, text, _ := strings.Cut(a["showname"], ": "); strings.Contains(text, " degrees (") {
			if _, err := fmt.Sscanf(text, "%f degrees", &deg); err != nil {
				t.Fatal(err)
			}
		}
		out = append(out, shown{name, value, deg})
	}
}

// seen returns the fields that tshark should show for p, under tshark's names.
func seen(p *Packet) (out []shown) {
	add := func(prefix string, fields ...any) {
		for i := 0; i < len(fields); i += 2 {
			f := shown{name: prefix + fields[i].(string), value: fmt.Sprint(fields[i+1])}
			switch v := fields[i+1].(type) {
			case SA32:
				f.degrees = float64(v.E7()) / 1e7
			case BA32:
				f.degrees = float64(v.E7()) / 1e7
			}
			out = append(out, f)
		}
	}
	add("", "version", p.Version, "nationality", p.Nationality, "sec.class", p.Classification, "sec.system", p.System,
		"sec.codes", p.Codes,
		"exind", p.Exercise, "platform", p.Platform, "mission", p.Mission, "job", p.Job)
	for _, s := range p.Segments {
		add("", "seg.type", s.Type())
		switch s := s.(type) {
		case *Mission:
			add("mission.", "plan", s.Plan, "flight", s.FlightPlan, "platform", s.PlatformType, "config",
				s.PlatformConfig, "year", s.Year,
				"month", s.Month, "day", s.Day)
		case *JobDefinition:
			add("job.", "id", s.Job, "type", s.SensorType, "model", s.SensorModel, "filter", s.Filtering, "priority",
				s.Priority)
			for i, c := range s.Area {
				add("job.ba.", "lat."+string(rune('a'+i)), c.Lat, "lon."+string(rune('a'+i)), c.Lon)
			}
			add("job.", "mode", s.RadarMode, "revisit", s.RevisitDs, "unc.track", s.AlongDm, "unc.cross", s.CrossDm,
				"unc.alt", s.AltitudeDm,
				"unc.heading", s.TrackDeg, "unc.speed", s.SpeedMmS, "sense.slant", s.SlantCm, "sense.cross",
				s.CrossRange, "sense.vlos", s.VelocityCmS,
				"sense.mdv", s.MDVDmS, "sense.prob", s.DetectionPercent, "sense.alarm", s.FalseAlarmDensity, "terrain",
				s.Terrain, "geoid", s.GeoidUsed)
		case *PlatformLocation:
			add("ploc.", "time", s.TimeMs, "lat", s.Lat, "lon", s.Lon, "alt", s.AltitudeCm, "track", s.Track, "speed",
				s.SpeedMmS, "velocity", s.VerticalDmS)
		case *Dwell:
			when := func(m Mask, prefix string, fields ...any) {
				if s.Mask.Has(m) {
					add("dwell."+prefix, fields...)
				}
			}
			when(0, "", "mask", s.Mask, "revisit", s.Revisit, "dwell", s.Index, "last", s.Last, "count", len(s.Targets),
				"time", s.TimeMs,
				"sensor.lat", s.Lat, "sensor.lon", s.Lon, "sensor.alt", s.AltitudeCm)
			when(ScaleFactors, "scale.", "lat", s.LatScale, "lon", s.LonScale)
			when(SensorUncertainty, "unc.", "along", s.AlongCm, "cross", s.CrossCm, "alt", s.AltitudeSigmaCm)
			when(SensorVelocity, "", "track", s.Track, "speed", s.SpeedMmS, "vvel", s.VerticalDmS)
			when(VelocityUncertainty, "", "track.unc", s.TrackSigmaDeg, "speed.unc", s.SpeedSigmaMmS, "vvel.unc",
				s.VerticalSigmaCmS)
			when(PlatformOrientation, "plat.", "heading", s.Heading, "pitch", s.Pitch, "roll", s.Roll)
			when(0, "da.", "lat", s.CentreLat, "lon", s.CentreLon, "range", s.RangeHalf, "angle", s.AngleHalf)
			when(SensorOrientation, "sensor.", "heading", s.SensorHeading, "pitch", s.SensorPitch, "roll", s.SensorRoll)
			when(MinimumVelocity, "", "mdv", s.MDVDmS)
			for _, q := range s.Targets {
				when(TargetIndex, "rpt.", "idx", q.Index)
				when(TargetPlace, "rpt.", "lat", q.Lat, "lon", q.Lon)
				when(TargetDelta, "rpt.delta.", "lat", q.DeltaLat, "lon", q.DeltaLon)
				when(TargetHeight, "rpt.", "height", q.HeightM)
				when(TargetVelocity, "rpt.", "radial", q.VelocityCmS, "wrap", q.WrapCmS)
				when(TargetSNR, "rpt.", "snr", q.SNRdB)
				when(TargetClass, "rpt.", "class", q.Class)
				when(TargetClassPercent, "rpt.", "prob", q.ClassPercent)
				when(TargetUncertainty, "rpt.unc.", "slant", q.SlantCm, "cross", q.CrossDm, "height", q.HeightSigmaM,
					"radial", q.VelocitySigma)
				when(TargetTruthTag, "rpt.", "tag.app", q.TruthApplication, "tag.entity", q.TruthEntity)
				when(TargetCrossSection, "rpt.", "section", q.CrossSection)
			}
		}
	}
	return out
}
