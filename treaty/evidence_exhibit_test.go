package treaty_test

import (
	"testing"

	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// Would catch an exhibit that substitutes another recording, reveals a sensor's position to the public, or includes
// attestations that do not cite the recording.
func TestExhibit(t *testing.T) {
	for rules := range uint32(treaty.NewestRules + 1) {
		f := treatytest.NewWith(4, func(a *treaty.Accord) { a.Policy.Rules = rules })
		sent := []byte("what the sensor sent")
		b := &treaty.Batch{Accord: f.Net.Digest, Nation: "AUT", Window: 7, Salt: h("salt"), Detections: detections()}
		b.Detections[1].Raw = treaty.HashOf(sent)
		seal := &treaty.Seal{Window: 7, Count: uint32(len(b.Detections)), Digest: b.Digest()}
		if rules > 0 {
			seal.Root = b.Root()
		}
		sign := func(k treaty.Nation, body treaty.Body) *treaty.Record {
			r, err := f.Signers[k].SignRecord(1, at, body)
			if err != nil {
				t.Fatal(err)
			}
			return r
		}
		sealed := sign("AUT", seal)
		proof, _ := f.Prove(sealed.Raw(), f.Net.Q)
		resting := func(index uint32) []byte {
			a := &treaty.Attestation{Incident: h("incident"), Assessment: fullAssessment()}
			a.Assessment.Cites = treaty.NewCites([]treaty.Ref{{Seal: sealed.ID, Index: index}})
			return sign("BEL", a).Raw()
		}
		good := func() *treaty.Exhibit {
			x := &treaty.Exhibit{
				Seal: sealed.Raw(), Proof: proof, Index: 1, Cited: [][]byte{resting(1)}, Message: sent,
				MediaType: "text/plain",
			}
			if rules == 0 {
				x.Batch = treaty.Encode(b)
				return x
			}
			var err error
			if x.Opening, err = b.Open(1, true); err != nil {
				t.Fatal(err)
			}
			return x
		}
		out, err := f.Net.OpenExhibit(treaty.Encode(good()), nil)
		if err != nil || out.Nation != "AUT" || out.Detection.Sensor != b.Detections[1].Sensor ||
			string(out.Message) != string(sent) || len(out.By) != 1 {
			t.Fatalf("rules %d: %+v, %v", rules, out, err)
		}
		for what, change := range map[string]func(*treaty.Exhibit){
			"another recording":           func(x *treaty.Exhibit) { x.Message = []byte("louder") },
			"another detection":           func(x *treaty.Exhibit) { x.Index = 0 },
			"an attestation on another":   func(x *treaty.Exhibit) { x.Cited = [][]byte{resting(0)} },
			"a seal that is not FINAL":    func(x *treaty.Exhibit) { x.Proof, _ = f.Prove(resting(0), f.Net.Q) },
			"no seal":                     func(x *treaty.Exhibit) { x.Seal = x.Cited[0] },
			"a seal of another detection": func(x *treaty.Exhibit) { x.Opening, x.Batch = nil, nil },
		} {
			x := good()
			change(x)
			if _, err := f.Net.OpenExhibit(treaty.Encode(x), nil); err == nil {
				t.Errorf("rules %d: %s is believed", rules, what)
			}
		}
		if rules == 0 {
			continue
		}
		x := good()
		if x.Opening, err = b.Open(1, false); err != nil {
			t.Fatal(err)
		}
		if _, err := f.Net.OpenExhibit(treaty.Encode(x), nil); err == nil {
			t.Error("a recording goes with what the public sees")
		}
		x.Message, x.MediaType = nil, ""
		if out, err := f.Net.OpenExhibit(treaty.Encode(x), nil); err != nil || out.Detection != nil || out.Public.Raw != b.Detections[1].Raw {
			t.Errorf("the public part: %+v, %v", out, err)
		}
	}
}
