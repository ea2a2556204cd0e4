package cot

import (
	"fmt"
	"strings"
	"testing"

	"truceline/sensorio"
)

// Would catch a predicted, transcribed or doubtful event that is treated as a certain observation.
func TestDoubt(t *testing.T) {
	for _, c := range []struct{ old, new, want string }{
		{"caf&#233;", "two rounds", "LAUNCH 800000"},
		{"caf&#233;", "unconfirmed", "UNDETERMINED 400000"},
		{"caf&#233;", "<![CDATA[mortar?]]>", "UNDETERMINED 400000"},
		{"caf&#233;", "cancelled", "second-hand or taken back"},
		{`how="m-f"`, `how="m-p-x"`, "prediction"},
		{`how="m-f"`, `how="h-t"`, "second-hand"},
		{`start="2026-11-22T22:10:00.123Z"`, `start="2026-11-22T22:10:05Z"`, "prediction"},
	} {
		raw := sensorio.Raw{Bytes: []byte(strings.Replace(shot, c.old, c.new, 1))}
		ds, err := decoder(t, nil).Decode(raw)
		got := decoder(t, nil).PassedOver(raw)
		if len(ds) > 0 {
			got = fmt.Sprintf("%s %d", ds[0].Class, ds[0].Confidence)
		}
		if err != nil || !strings.Contains(got, c.want) {
			t.Errorf("%s: %q, %v, want %q", c.new, got, err, c.want)
		}
	}
}
