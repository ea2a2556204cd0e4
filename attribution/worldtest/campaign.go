package worldtest

import (
	"os"
	"strconv"
	"syscall"
	"testing"
)

// Scenes is how many scenes a campaign runs: n, or TRUCELINE_SCENES.
func Scenes(t *testing.T, n int) int {
	if v, err := strconv.Atoi(os.Getenv("TRUCELINE_SCENES")); err == nil && v > 0 {
		return v
	}
	if testing.Short() {
		return n / 5
	}
	return n
}

// CPU is the processor time this process has used, seconds: wall time on a shared machine says nothing.
func CPU() float64 {
	var u syscall.Rusage
	if syscall.Getrusage(syscall.RUSAGE_SELF, &u) != nil {
		return 0
	}
	return float64(u.Utime.Nano()+u.Stime.Nano()) / 1e9
}
