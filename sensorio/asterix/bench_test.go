package asterix

import (
	"syscall"
	"testing"
	"time"

	"truceline/sensorio"
	"truceline/treaty"
)

// radar returns a typical configuration of a radar.
func radar(sac, sic uint8) Sensor {
	return Sensor{
		Source: Source{sac, sic}, ID: "radar:1", Modality: treaty.ModalityRadar, Mode: treaty.ModeReal,
		Trust:      treaty.TrustNetwork,
		TimeSource: treaty.TimeGNSS, TimeSigmaNs: 1e6,
		Pose:          treaty.Pose{Position: treaty.Position{LatE7: 48e7, LonE7: 37e7, HAEmm: 210_000}, SigmaMm: 1000},
		AngleSigmaDeg: 0.1, RangeSigmaM: 50, Confidence: 900_000, Class: treaty.ClassUndetermined, Aircraft: true,
	}
}

// cpu returns the processor time used by this process, which is independent of other load on the machine.
func cpu(b *testing.B) time.Duration {
	var u syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &u); err != nil {
		b.Fatal(err)
	}
	return time.Duration(u.Utime.Nano() + u.Stime.Nano())
}

// BenchmarkDecode converts recorded datagrams of real radars to detections. It measures reports per second on one core.
func BenchmarkDecode(b *testing.B) {
	in := recording(b, "cat_034_048.pcap")
	records := map[Source]bool{}
	reports := 0
	for _, d := range in {
		rs, err := Parse(d.payload, nil)
		if err != nil {
			b.Fatal(err)
		}
		for _, r := range rs {
			from, _ := r.source()
			records[from] = true
		}
		reports += len(rs)
	}
	var cfg Config
	for s := range records {
		cfg.Sensors = append(cfg.Sensors, radar(s.SAC, s.SIC))
	}
	d, err := NewDecoder(cfg)
	if err != nil {
		b.Fatal(err)
	}
	b.ReportAllocs()
	begin := cpu(b)
	for b.Loop() {
		for _, p := range in {
			if _, err := d.Decode(sensorio.Raw{Bytes: p.payload, Recv: treaty.Time(p.unixNs)}); err != nil {
				b.Fatal(err)
			}
		}
	}
	b.ReportMetric(float64(reports*b.N)/(cpu(b)-begin).Seconds(), "reports/core-s")
}

// BenchmarkParse parses the same recordings as BenchmarkDecode, without interpreting them.
func BenchmarkParse(b *testing.B) {
	in := recording(b, "cat_034_048.pcap")
	b.ReportAllocs()
	begin := cpu(b)
	reports := 0
	for b.Loop() {
		for _, p := range in {
			rs, err := Parse(p.payload, nil)
			if err != nil {
				b.Fatal(err)
			}
			reports += len(rs)
		}
	}
	b.ReportMetric(float64(reports)/(cpu(b)-begin).Seconds(), "reports/core-s")
}
