// Package view chooses the Raft leader, like the pacemaker of PBFT. It is a pure state machine that receives the time
// as an argument. docs/developers/finality.md has its rules and their consequences, under "Changing the Raft leader".
//
// A nation repeats its signed view change until it has entered that view, and follows its present leader meanwhile. A
// nation that is behind is sent the q signatures that prove the view. An honest leader resigns at most once in the time
// that n silent leaders take. testnet/sim/inclusion.go derives the bounds on delay.
package view
