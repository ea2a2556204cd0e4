// Package view chooses the Raft leader, like the pacemaker of PBFT. It is a pure state machine that receives the time
// as an argument.
//
// A view is one leader's term of office. A change is a nation's signed vote to move to a view, and also counts as a
// vote for all lower views. The proof of a view is q such changes.
//
// The nations lead the views in turn. A nation signs a change to the next view in these cases, with the default limits:
//
//   - A record has waited 10 s to be ordered (half of `timing: inclusion` in node.yaml).
//   - A record has waited 30 s to become FINAL, ordered or not. node/member/internal/backlog measures that wait, and
//     counts an author's unordered records only up to 512 KiB. A full ledger does not excuse the leader.
//   - The leader's term of 10 minutes has ended.
//   - The leader is silent, has sent different orders to different nations, or asks to resign.
//
// Only time under the present leader, and with a quorum connected, counts as waiting. A nation joins the highest view
// that f+1 nations have signed, and enters the highest that q have signed. Each view starts at the last certificate,
// and later records are ordered again. It follows that:
//
//   - f nations cannot end the view of an honest leader, because f+1 signatures include an honest one.
//   - If one honest nation enters a view, all do, because q signatures include f+1 honest ones.
//   - Up to f leaders in a row can be faulty. A crashed one costs 5 s, one that omits a record or forks the order 14 s,
//     and one that blocks finality 34 s. The limits grow only after more than f views without a FINAL checkpoint.
//
// A nation repeats its change until it has entered that view, and follows its current leader meanwhile. A nation that
// is still in an earlier view is sent the proof of the current one. An honest leader resigns at most once in n times
// Config.Silence. testnet/sim/inclusion_test.go derives how long a record can be delayed.
package view
