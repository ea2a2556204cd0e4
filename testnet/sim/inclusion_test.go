package sim

import "time"

// A sequence of f hostile leaders can keep a record from becoming FINAL for at most
//
//	D = 1 s + f·(T + C) + F
//
//	T  the time for which a leader may omit a record before the nations complain
//	C  a view change: a pause in which finality may certify the old leader's entries, plus network delays
//	F  the time from ordered to FINAL under an honest leader
//
// F is longer the first time after a fault, because the timeouts of finality rounds have grown during the fault. With
// the default times below, D is 13 s for each hostile leader, plus F.
const (
	complainAfter = 10 * time.Second
	handOver      = time.Second
	round         = 2 * time.Second
)

// viewChange returns the time from an honest nation's first request for a new leader until that leader orders records.
func viewChange(oneWay time.Duration) time.Duration { return timing.Heartbeat + 10*oneWay }

// censorshipBound returns the longest time from submitting a record until it is FINAL, if f leaders in a row omit the
// record before an honest nation leads.
func censorshipBound(f int, oneWay time.Duration) time.Duration {
	return handOver + time.Duration(f)*(complainAfter+viewChange(oneWay)) + 25*oneWay
}
