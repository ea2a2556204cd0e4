// Package sim runs whole networks in a testing/synctest bubble: real nodes (node.New), real Raft, real libp2p hosts
// that speak QUIC over a simulated wire, Pebble on an in-memory disk that can lose its power. Minutes of network time
// take seconds. It is for tests and for `truceline testnet campaign`; no node imports it.
//
// A World does to a network what the world does: it cuts cables, delays packets, limits bandwidth, takes the power
// away in the middle of a write and gives it back, sets clocks wrong, and plays nights into the sensors. At the end it
// lets everything heal, waits until everybody has caught up, stops the nodes, opens every nation's disk again and holds
// testnet.Check against what is on it: not what a node says, but what it kept.
//
// What it does not do: a run is close to the next one with the same seed, not equal to it (Raft's timers and the
// keys of QUIC are not seeded). So nothing here compares a run with a recorded one; what is checked must hold in every
// run.
//
// Nations are honest unless Options.Hostile gives them a behaviour of testnet/adversary. A hostile nation runs the real
// node too; what must hold in the end is asked of the others, and that none of them is convicted of misbehaviour.
//
// The campaign draws faults and up to f adversaries for each seed, each run in a process of its own:
//
//	truceline testnet campaign --seeds 1000 --n 4,5,6,7
//	truceline testnet campaign --seeds 1 --seed 17
//	truceline testnet campaign --decade --seeds 1 --seed 17
//
// The last is a decade: accords follow one another, each with a network of its own, and each nation's computer
// (computer.go) runs its nodes with package internal/changeover, as `truceline node run` does. acts.go computes the
// expected verdict of every act.
//
// To find what stops a network rather than what splits it, make liars silent and cut cables one way only, and run a
// seed that failed many times: a run that is late once may be one that nearly stood still for good. A retry without a
// pause hangs in virtual time.
//
// What several nodes would compute from the same evidence is computed once (node.SharedWork).
//
// Virtual time cannot be had without the test harness; so a run starts it inside of the program (Run.Alone).
package sim
