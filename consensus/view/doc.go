// Package view chooses the Raft leader, like the pacemaker of PBFT. It is a pure state machine that receives the time
// as an argument. docs/developers/finality.md has its rules and their consequences, under "Changing the Raft leader".
//
// A view is one leader's term of office. A change is a nation's signed vote to move to a view, and also counts as a
// vote for all lower views. The proof of a view is q such changes.
//
// A nation repeats its change until it has entered that view, and follows its current leader meanwhile. A nation that
// is still in an earlier view is sent the proof of the current one. An honest leader resigns at most once in n times
// Config.Silence. testnet/sim/inclusion.go derives how long a record can be delayed.
package view
