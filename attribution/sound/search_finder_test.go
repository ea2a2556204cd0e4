package sound

import "truceline/treaty/treatytest"

// testFinder returns a Finder for a test accord of n nations.
func testFinder(n int) *Finder { return New(treatytest.Accord(n, nil), DefaultParams()) }
