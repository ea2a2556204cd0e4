// Package finality implements the Byzantine agreement on checkpoints of the ledger. The nations vote twice on each
// checkpoint: first to prepare it, and then to commit it. docs/developers/finality.md states the rules R1 to R5
// of an honest nation, on which the proof below rests.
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
//
// # The protocol
//
//	status        from round 1 on, each nation tells the proposer how many records it has applied
//	propose       in round 0 the proposer names all that it has applied, and later a prefix that q statuses support
//	prepare       a nation votes for the proposal if it has applied exactly that prefix, or the round changes bind it
//	commit        with q prepares a nation stores this prepare certificate as its lock, and votes again
//	certify       q commits of one round form the commit certificate, which overrides the node's tentative order
//	cosign        a nation signs the certified checkpoint in C2SP format; q cosignatures make it FINAL
//	round change  a nation asks for the next round; others join at f+1 round changes, and the round starts at q
//
// A prepare also says that the prefix extends the last certificate, and omits no record that the nation has held too
// long. A wrong status or proposal only costs time.
//
// The collector reduces the messages from 3n² to 7n. It can withhold votes, so after half the first timeout, and in all
// later rounds, every nation sends to every other.
//
// # The proof
//
// Suppose that checkpoint v has q commits in round r. Any two quorums share an honest nation.
//
//  1. Two prepare certificates of one round name the same checkpoint, because their common honest signer keeps R1.
//  2. Take a round s > r, and assume that all prepare certificates of rounds r to s-1 name v. One of round s includes
//     an honest nation, which saw q round changes for s (R4). Their signers and the committers of v share an honest
//     nation X. X committed before it sent its round change (R3), which therefore carries a lock of round r or later
//     (R2). No valid round change for s carries a lock of round s or later, so the highest lock is from rounds r to
//     s-1, and names v. By R4 the honest nation prepared v.
//  3. By induction every later prepare certificate names v, and therefore every later commit certificate.
//
// Honest nations cosign only certified checkpoints (R5), and each of these extends the one before. Any q cosigners
// include an honest nation, so no two FINAL checkpoints conflict.
//
// A commit cannot serve as the cosignature. The C2SP format does not include the round, so signatures from different
// rounds could add up to two quorums.
//
// R4 is the new-view rule of PBFT, not the locking rule of Tendermint. A nation may prepare another checkpoint than its
// lock when q round changes prove that its lock was not certified, so a proposer never waits for a single locked
// nation.
//
// # Progress
//
// The first round lasts 2 s by default, and each further one twice as long, up to 32 s. A round succeeds if its
// proposer is honest and messages arrive within a fifth of the round. Under a new Raft leader the rounds start at 2 s
// again.
//
// The Raft leader proposes round 0, because it learns the order first. After a height that took several rounds, another
// nation proposes first. So a Byzantine leader costs at most one round at every second height.
package finality
