package treaty_test

import (
	"bytes"
	"testing"

	"truceline/treaty"
)

// Would catch an opening that fails to verify, differs from the sealed detection, or reveals more than it should.
func TestOpenings(t *testing.T) {
	all := detections()
	for n := 1; n <= len(all); n++ {
		b := &treaty.Batch{Accord: h("accord"), Nation: "BEL", Window: 7, Salt: h("salt"), Detections: all[:n]}
		seal := &treaty.Seal{Window: b.Window, Digest: b.Digest(), Count: uint32(n), Root: b.Root()}
		for i := range n {
			public, whole := must(b.Open(i, false)), must(b.Open(i, true))
			for _, o := range []*treaty.Opening{public, whole} {
				if err := seal.CheckOpening(o); err != nil {
					t.Fatalf("detection %d of %d: %v", i, n, err)
				}
			}
			raw := treaty.Encode(public)
			if bytes.Contains(raw, b.Salt[:]) || bytes.Contains(raw, []byte(all[i].Sensor)) {
				t.Errorf("the public part of detection %d shows the batch's salt or the sensor", i)
			}
			if whole.Detection.Raw != all[i].Raw || public.Public.Time != all[i].Time {
				t.Errorf("detection %d opens as another", i)
			}
		}
	}
}

// Would catch a check that lets a nation open what it has not sealed.
func TestFalseOpenings(t *testing.T) {
	b := &treaty.Batch{Accord: h("accord"), Nation: "BEL", Window: 7, Salt: h("salt"), Detections: detections()}
	seal := &treaty.Seal{Window: b.Window, Digest: b.Digest(), Count: uint32(len(b.Detections)), Root: b.Root()}
	for name, change := range map[string]func(*treaty.Opening){
		"another time":      func(o *treaty.Opening) { o.Public.Time.Value++ },
		"another recording": func(o *treaty.Opening) { o.Public.Raw = h("other") },
		"another salt":      func(o *treaty.Opening) { o.Salt = h("other") },
		"another place":     func(o *treaty.Opening) { o.Index++ },
		"no path":           func(o *treaty.Opening) { o.Path = nil },
		"a longer path":     func(o *treaty.Opening) { o.Path = append(o.Path, h("more")) },
		"beyond the batch":  func(o *treaty.Opening) { o.Index = seal.Count },
		"nothing":           func(o *treaty.Opening) { o.Public = nil },
		"both parts":        func(o *treaty.Opening) { o.Detection = &b.Detections[3] },
	} {
		o := must(b.Open(3, false))
		if change(o); seal.CheckOpening(o) == nil {
			t.Errorf("%s: the opening is taken for what was sealed", name)
		}
	}
	if without := (&treaty.Seal{Digest: seal.Digest, Count: seal.Count}); without.CheckOpening(must(b.Open(3, false))) == nil {
		t.Error("a seal without a root proves an opening")
	}
}
