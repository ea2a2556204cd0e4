package worldtest

import (
	"os"
	"strconv"
	"syscall"
	"testing"
)

// Scenes returns the number of scenes for a test campaign: TRUCELINE_SCENES if it is set, n/5 with -short, and n
// otherwise.
func Scenes(t *testing.T, n int) int {
	if v, err := strconv.Atoi(os.Getenv("TRUCELINE_SCENES")); err == nil && v > 0 {
		return v
	}
	if testing.Short() {
		return n / 5
	}
	return n
}

// CPU returns the processor time that this process has used, in seconds. Wall time is unreliable on a shared machine.
func CPU() float64 {
	var u syscall.Rusage
	if syscall.Getrusage(syscall.RUSAGE_SELF, &u) != nil {
		return 0
	}
	return float64(u.Utime.Nano()+u.Stime.Nano()) / 1e9
}
