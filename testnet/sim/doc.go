// Package sim runs whole networks in virtual time (testing/synctest): real nodes, Raft and libp2p over a simulated
// wire, with Pebble on an in-memory disk that can lose power.
//
// A World cuts and throttles links, cuts the power during writes, skews clocks and plays scenarios. At the end it heals
// all faults, stops the nodes, reopens their disks and runs testnet.Check on the stored data. Options.Hostile gives
// nations a behaviour of testnet/adversary. Identical computations of several nodes are shared (node.SharedWork).
//
// Raft's timers and QUIC's keys are not seeded, so runs with one seed are similar but not identical. Tests therefore
// check invariants, and never compare with a recorded run.
//
// The campaign draws faults and up to f adversaries for each seed. It starts the test harness inside the program
// (Run.Alone), because virtual time needs it:
//
//	truceline testnet campaign --seeds 1000 --n 4,5,6,7
//	truceline testnet campaign --decade --seeds 1 --seed 17
//
// In a decade, accords follow one another. Each nation runs node/changeover (computer.go), and acts.go computes the
// expected verdicts. One decade in seven, including seed 1, prunes its ledgers and replaces a disk (aging.go).
//
// To find liveness faults, use silent adversaries and one-way cuts, and repeat a failing seed many times. A retry
// without a pause hangs in virtual time.
package sim
