package tally_test

import (
	"fmt"
	"strings"
	"testing"

	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// Would catch a quota that is off by one, that one nation can use up for another, or that is never released.
func TestInquiryQuotas(t *testing.T) {
	t.Parallel()
	h := newHistory(4, treatytest.Inquiring)
	accepted := func(out string, err error) bool {
		t.Helper()
		if err != nil || strings.Contains(out, "rejected") != strings.Contains(out, "QUOTA") {
			t.Fatal(out, err)
		}
		return !strings.Contains(out, "QUOTA")
	}
	run := func(format string, a ...any) bool { return accepted(h.run(strings.Fields(fmt.Sprintf(format, a...)))) }
	exhaust := func(quota int, file func(i int) bool) {
		t.Helper()
		for i := range quota + 1 {
			if file(i) != (i < quota) {
				t.Fatalf("wrong result for record %d under a quota of %d", i+1, quota)
			}
		}
	}
	run("tick all at=1")
	exhaust(treaty.MaxInquiries, func(i int) bool { return run("inquire q%d a", i) })
	run("inquire q0 b")
	exhaust(treaty.MaxDeterminations, func(i int) bool { return run("determine q0 a no_breach reasons=%d", i) })
	exhaust(treaty.MaxOpenExhibits, func(i int) bool { return run("exhibit q%d a f%d", i%16, i) })
	exhaust(treaty.MaxInquiryExhibits, func(i int) bool { return run("exhibit q0 b f%d", i) })
	exhaust(int(treaty.MaxOpenExhibitBytes/treaty.MaxExhibitFile), func(i int) bool {
		x := exhibitOf(h.ids["q0"], fmt.Sprint(i))
		x.Size = treaty.MaxExhibitFile
		return accepted(h.apply(h.Net.Nations()[2], "", nil, start, x))
	})
	run("determine q0 b,c no_breach")
	if !run("inquire next a") || !run("exhibit next a,b,c f") {
		t.Error("a decided inquiry still counts against the quotas")
	}
}
