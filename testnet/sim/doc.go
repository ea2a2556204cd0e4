// Package sim runs whole networks in virtual time (testing/synctest): real nodes, Raft and libp2p over a simulated
// wire, with Pebble on an in-memory disk that can lose power.
//
// A World cuts and throttles links, cuts the power during writes, skews clocks and plays scenarios. At the end it heals
// all faults, stops the nodes, reopens their disks and runs testnet.Check on the stored data. Options.Hostile gives
// nations a behaviour of testnet/adversary. Identical computations of several nodes are shared (node.SharedWork).
//
// A bubble is one synctest run with its own virtual clock. A seat is one nation's disk and node, numbered in roster
// order. A night is one simulated run of a scenario. A cast is the list of a nation's hostile behaviours.
//
// Raft's timers and QUIC's keys are not seeded, so runs with one seed are similar but not identical. Tests therefore
// check invariants, and never compare with a recorded run.
//
// The campaign draws faults and up to f adversaries for each seed. It starts the test harness inside the program
// (Run.Alone), because virtual time needs it:
//
//	truceline testnet campaign --seeds 1000 --n 4,5,6,7
//	truceline testnet campaign --rehearsal --seeds 1 --seed 17
//
// A rehearsal is a whole ceasefire (docs/developers/rehearsal.md), and its story is the log of its occurrences. Each
// nation runs node/changeover on a computer. Below internal, package plot draws the true events, package people acts
// through commands, and package promise checks the result.
//
// To find liveness faults, use silent adversaries and one-way cuts, and repeat a failing seed many times. A retry
// without a pause hangs in virtual time.
package sim
