package session_test

import (
	"testing"
	"time"

	"google.golang.org/protobuf/encoding/protowire"

	"truceline/sensorio"
	"truceline/sensorio/sapient"
	"truceline/sensorio/sapient/session"
	"truceline/treaty"
)

// fullDetection returns a report as large as the standard's published sample, about 700 bytes.
func fullDetection() []byte {
	b := detection()
	pair := func(n protowire.Number, typ string, more []byte) {
		in := protowire.AppendString(protowire.AppendTag(nil, 1, protowire.BytesType), typ)
		b = protowire.AppendBytes(protowire.AppendTag(b, n, protowire.BytesType), append(in, more...))
	}
	value := protowire.AppendString(protowire.AppendTag(nil, 2, protowire.BytesType), "a value of some words")
	for range 8 {
		pair(10, "signal to noise ratio", value)
	}
	for _, class := range []string{
		"cfv:shot", "cfv:explosion", "sapient_core:Equipment.Weapon.Gun",
		"sapient_core:Other",
	} {
		pair(11, class, protowire.AppendFixed32(protowire.AppendTag(nil, 2, protowire.Fixed32Type), 0x3e800000)) // 0.25
	}
	return b
}

// BenchmarkDetections measures the processing of one detection: the session parses it, and the decoder parses it again,
// converts it and checks it. It uses one goroutine, so detections/s is per core.
func BenchmarkDetections(b *testing.B) {
	f := session.NewFusion(session.FusionConfig{
		Self: ids["us"], Nodes: map[string]string{ids["ear"]: "tls:aa"}, Interval: 10 * time.Second,
	}, start)
	f.Open(1, "tls:aa", start)
	s := &stage{}
	hello, err := s.message("ear", "Registration", []string{"interval=10s"})
	if err != nil {
		b.Fatal(err)
	}
	f.Receive(1, hello, start)
	report := sapient.Append(nil, &sapient.Message{
		Time: start, Node: ids["ear"], Kind: sapient.KindDetectionReport, Body: fullDetection(),
	})
	decoder := sapient.Decoder{Nodes: map[string]sapient.Node{ids["ear"]: {
		Sensor: "acoustic:17", Modality: treaty.ModalityAcoustic, Mode: treaty.ModeReal, Trust: treaty.TrustChannel,
		TimeSource:  treaty.TimeNTP,
		TimeSigmaNs: 1e7, Pose: treaty.Pose{
			Position: treaty.Position{LatE7: 480000000, LonE7: 377500000},
			SigmaMm:  1500,
		},
		SigmaPerError: 1, AngleSigmaDeg: 2,
	}}}
	b.SetBytes(int64(len(report)))
	b.ReportAllocs()
	for b.Loop() {
		for _, o := range f.Receive(1, report, start) {
			ds, err := decoder.Decode(sensorio.Raw{Peer: o.Keep.Peer, MediaType: o.Keep.MediaType, Bytes: o.Keep.Bytes})
			if err != nil || len(ds) != 1 {
				b.Fatal(ds, err)
			}
		}
	}
	b.ReportMetric(float64(b.N)/b.Elapsed().Seconds(), "detections/s")
}
