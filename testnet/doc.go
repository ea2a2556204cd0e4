// Package testnet runs whole networks on one machine, under exercise accords.
//
//	Found            creates keys, a signed accord and a folder for each nation
//	Demo             plays a scenario to nodes in this process, and compares the verdicts with the truth
//	Local            runs all nodes in this process; package trucetest wraps it for Go tests
//	Up, Down         run one process for each node, and play scenarios or recordings to them
//	Evaluate         plays a recorded live-fire test, and scores it against the survey
//	Check            verifies the invariants of a set of nodes after a run
//
// All parts are real: libp2p, Raft, Pebble with fsync, and HTTP. Every reported verdict was verified offline.
//
// A seat is one nation's place in a testnet: its folder, keys and ports. A night is one simulated run of a scenario:
// the true events, and the sensors' detections of them. A scenario's land is its parties, line, zones and clauses. The
// sensor clock is the nodes' clock for detections and records, and may run faster than real time.
package testnet
