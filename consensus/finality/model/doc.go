// Package model is an exhaustive model of finality. It visits every state within a bound, and looks for two conflicting
// certificates or cosigned checkpoints. It does not import package finality; tests compare the real machine with it.
// Package finality has the proof for all sizes.
//
// The bound in CI is four nations, one of them Byzantine, two heights, four rounds and two values a height.
// TestFullBound goes further. An honest nation has these steps:
//
//	round change     give up a round at any time, and show the highest lock below it
//	prepare  a proposal: any value in round 0, and later a value that q round changes allow
//	commit   a value that q nations prepared in the round, once a round
//	settle   a value that q nations committed in one round: cosign it and start the next height
//
// These abstractions lose no conflict:
//
//   - Network. A statement, once made, may reach any nation at any later time, or never. So every reordering, loss,
//     delay and repetition is a choice of the next step.
//   - The Byzantine nation. It signs every vote, and counts wherever that helps. Its round changes carry any
//     certificate that could exist.
//   - Proposers. Any value that q round changes allow may be proposed to any nation, so every proposer is as bad as a
//     Byzantine one.
//   - Clocks, statuses and applied records. They only keep a nation from a step, and here every nation may skip any
//     step.
//   - Crashes. Every statement was synced before it was sent. A crash loses only received messages.
//   - More than two values. The rules only compare values for equality, so all but one of two conflicting values can
//     share a name.
//
// Two values of one height count as a conflict even if one ledger is a prefix of the other. Tests check that weakened
// rules (type Rules) do lead to a conflict.
//
// DiskModel applies the same rules to nations that can lose their disks. It adds backup mode and saved entries.
// Its ordinary bound is three heights, with two rounds and one lost disk, or one round and two lost disks. It asserts
// that no two certificates conflict, and that no nation signs at a height where it has lost its votes. It also asserts
// that an honest nation holds the entries of every prepared checkpoint. At least q-f honest nations save those entries
// in a rollback, so they survive the loss of q-f-1 disks. testdata/disks has the shortest run for each seeded bug.
//
// The models have no changes of accord, and assume that a node knows when it has lost its disk.
package model
