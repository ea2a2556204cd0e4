package index

import (
	"slices"
	"testing"

	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// Would catch an alarm that names honest nations for attesting a war, and flooders that excuse each other.
func TestHeavyFireIsNoFlood(t *testing.T) {
	net := treatytest.New(7).Net
	for _, c := range []struct {
		mib  [7]int64
		want []int
	}{
		{[7]int64{63, 1, 1, 1, 1, 1, 1}, nil},
		{[7]int64{64, 1, 1, 1, 1, 1, 1}, []int{0}},
		{[7]int64{900, 900, 1, 1, 1, 1, 1}, []int{0, 1}},
		{[7]int64{520, 500, 480, 470, 450, 0, 0}, nil},
		{[7]int64{520, 500, 480, 470, 450, 1100, 0}, []int{5}},
	} {
		x := Index{floods: newFloodMeter(net)}
		for i, k := range net.Nations() {
			x.floods.current[i] = Flood{Nation: k, Bytes: c.mib[i] << 20}
		}
		var got, want []treaty.Nation
		for _, f := range x.Floods() {
			got = append(got, f.Nation)
		}
		for _, i := range c.want {
			want = append(want, net.Nations()[i])
		}
		if !slices.Equal(got, want) {
			t.Errorf("with %v MiB in an hour, %v flood; want %v", c.mib, got, want)
		}
	}
}

// Would catch an alarm that names a nation for withdrawing a barrage, or for reporting what hostile nations have done.
func TestDutiesAreNoFlood(t *testing.T) {
	net := treatytest.New(4).Net
	x, raw := Index{floods: newFloodMeter(net)}, &treaty.Signed{}
	for range floodStatements {
		x.floods.count(&treaty.Record{Signed: raw, Nation: "AUT", Remark: &treaty.Remark{Withdraws: &treaty.Verdict{}}})
		x.floods.count(&treaty.Record{Signed: raw, Nation: "BEL", Misbehaviour: &treaty.Misbehaviour{}})
		x.floods.count(&treaty.Record{Signed: raw, Nation: "CZE", Remark: &treaty.Remark{}})
	}
	if got := x.Floods(); len(got) != 1 || got[0].Nation != "CZE" {
		t.Errorf("%+v flood; want only CZE", got)
	}
}
