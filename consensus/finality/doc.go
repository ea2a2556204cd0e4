// Package finality implements the two-round Byzantine agreement on checkpoints of the ledger.
// docs/developers/finality.md describes the protocol, its rules R1 to R5, and the proof of safety.
//
// It is a pure state machine. Its inputs are messages, the time and a read-only view of the ledger. Its outputs are
// effects: state to store, messages to send, and certificates. It does no I/O, signs nothing, reads no clock and starts
// no goroutine. The driver, node/finalize, performs the effects in the order listed.
//
// The package uses these terms, in addition to those of docs/reference/glossary.md:
//
//   - A height is one instance of the agreement. It certifies one checkpoint, in one or more rounds.
//   - A wish is a round-change vote: its signer abandons all earlier rounds.
//   - A lock is the highest prepare certificate on which a nation has committed.
//   - A status reports how many entries a nation has applied.
//   - The collector is the proposer of round 0. It receives the votes and cosignatures, and forwards q of them to all.
//   - A certificate is settled once the driver has made it durable.
//
// Round 0 needs no statuses, because the nations nearly always have the same Raft log: a prepare waits until the nation
// has applied the proposal. A proposer whose log has forked costs one round. A nation that is ahead repeats its wish
// for the round that the others have not reached.
package finality
