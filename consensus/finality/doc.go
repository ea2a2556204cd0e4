// Package finality implements the Byzantine agreement on checkpoints of the ledger. The nations vote twice on each
// checkpoint: first to prepare it, and then to commit it. docs/developers/finality.md describes the protocol, its rules
// R1 to R5, and the proof of safety.
//
// The package is a pure state machine. Its inputs are messages, the time and read-only access to the ledger. Its
// outputs are effects: state to store, messages to send, and certificates. It does no I/O, signs nothing, reads no
// clock and starts no goroutine. The driver, node/finalize, performs the effects in the order listed.
//
// The package uses these terms, in addition to those of docs/reference/glossary.md:
//
//   - A height is one instance of the agreement. It certifies one checkpoint, in one or more rounds.
//   - A round change is a round-change vote: its signer abandons all earlier rounds.
//   - A lock is the highest prepare certificate on which a nation has committed.
//   - A status reports how many entries a nation has applied.
//   - The collector is the proposer of round 0. It receives the votes and cosignatures, and forwards q of them to all.
//   - A certificate is settled once the driver has made it durable.
//
// In round 0 the proposer does not wait for statuses, because the nations nearly always have the same Raft log. Each
// nation delays its prepare vote until it has applied the proposed entries. If the proposer's log has forked, that
// round fails. A nation that has reached a later round repeats its round change for the earlier round that the others
// still have to enter.
//
// A nation sends its cosignature to all nations once it has waited half a round for the collector. A nation whose
// records have waited 4 s outside any round asks its peers for their certificate.
package finality
