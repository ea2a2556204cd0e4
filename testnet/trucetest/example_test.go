package trucetest_test

import (
	"testing"
	"time"

	"truceline/node/observe"
	"truceline/testnet/trucetest"
)

// The example of the package's comment. It has no output, so it is compiled and not run; TestGun runs the same calls.
func Example() {
	var t *testing.T // the test's argument
	net := trucetest.Start(t, trucetest.Options{Speed: 10})
	net.Play("breach")
	v := net.Wait("a breach by B", time.Minute, func(v *observe.VerdictView) bool { return v.Verdict.Party == "B" })
	t.Log(v.Verdict.Summary, net.Clock.Now(), net.Clients[0].Observe, net.Clients[0].Operator)
}
