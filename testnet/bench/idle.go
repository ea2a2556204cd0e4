package bench

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"

	"truceline/internal/sleep"
)

// Idle is the resource use of one idle node, as the operating system reports it.
type Idle struct {
	Nodes int           `json:"nodes"` // number of processes measured
	Over  time.Duration `json:"over_ns"`
	// RSS and RSSMost are the median and maximum resident memory of a node. Anon is the median of the part that is not
	// backed by a file.
	RSS     uint64 `json:"rss_bytes"`
	RSSMost uint64 `json:"rss_most_bytes"`
	Anon    uint64 `json:"anon_bytes"`
	// Core and CoreMost are the median and maximum share of one CPU core. The Raft leader has the maximum.
	Core     float64 `json:"core"`
	CoreMost float64 `json:"core_most"`
}

// String formats the measurement as one line.
func (i Idle) String() string {
	return fmt.Sprintf("idle node of %d  resident %.0f MB (most %.0f, of that no program file %.0f)   %.1f %% of a core (most %.1f %%), over %s, a process each",
		i.Nodes, mb(i.RSS), mb(i.RSSMost), mb(i.Anon), 100*i.Core, 100*i.CoreMost, i.Over.Round(time.Second))
}

func mb(n uint64) float64 { return float64(n) / 1e6 }

// WatchIdle measures idle node processes for the given duration, and calls progress every second with the elapsed time.
// It reads /proc, so it needs Linux.
func WatchIdle(ctx context.Context, pids []int, over time.Duration, progress func(time.Duration)) (Idle, error) {
	if len(pids) == 0 {
		return Idle{}, errors.New("no process to watch")
	}
	before := make([]time.Duration, len(pids))
	for i, pid := range pids {
		var err error
		if before[i], err = cpuOf(pid); err != nil {
			return Idle{}, err
		}
	}
	begin := time.Now()
	for time.Since(begin) < over {
		progress(time.Since(begin))
		sleep.For(ctx, min(time.Second, over-time.Since(begin)))
		if ctx.Err() != nil {
			return Idle{}, ctx.Err()
		}
	}
	wall := time.Since(begin)
	progress(over)
	var rss, anon []uint64
	var core []float64
	for i, pid := range pids {
		used, err := cpuOf(pid)
		if err != nil {
			return Idle{}, err
		}
		r, a, err := memoryOf(pid)
		if err != nil {
			return Idle{}, err
		}
		rss, anon, core = append(rss, r), append(anon, a), append(core, (used-before[i]).Seconds()/wall.Seconds())
	}
	slices.Sort(rss)
	slices.Sort(anon)
	slices.Sort(core)
	m := len(pids) / 2
	return Idle{
		Nodes: len(pids), Over: wall, RSS: rss[m], RSSMost: rss[len(rss)-1], Anon: anon[m], Core: core[m],
		CoreMost: core[len(core)-1],
	}, nil
}

// tick is the unit of CPU times in /proc/PID/stat. USER_HZ is 100 on all common Linux platforms.
const tick = 10 * time.Millisecond

// cpuOf returns a process's user plus system time.
func cpuOf(pid int) (time.Duration, error) {
	b, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid))
	if err != nil {
		return 0, fmt.Errorf("read node's CPU time: %w", err)
	}
	// The command name in parentheses may contain any character, so parse only the fields after the last ')'.
	f := strings.Fields(string(b[strings.LastIndexByte(string(b), ')')+1:]))
	if len(f) < 13 {
		return 0, fmt.Errorf("/proc/%d/stat has %d fields after the name, want at least 13", pid, len(f))
	}
	user, err1 := strconv.ParseInt(f[11], 10, 64)
	system, err2 := strconv.ParseInt(f[12], 10, 64)
	return time.Duration(user+system) * tick, errors.Join(err1, err2)
}

// memoryOf returns a process's resident memory and its anonymous part, in bytes.
func memoryOf(pid int) (rss, anon uint64, err error) {
	b, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", pid))
	if err != nil {
		return 0, 0, fmt.Errorf("read node's memory use: %w", err)
	}
	for l := range strings.Lines(string(b)) {
		f := strings.Fields(l)
		if len(f) < 2 {
			continue
		}
		to := map[string]*uint64{"VmRSS:": &rss, "RssAnon:": &anon}[f[0]]
		if to == nil {
			continue
		}
		if *to, err = strconv.ParseUint(f[1], 10, 64); err != nil {
			return 0, 0, fmt.Errorf("/proc/%d/status: %w", pid, err)
		}
		*to *= 1024
	}
	return rss, anon, nil
}
