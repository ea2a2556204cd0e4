// Package consensus groups the packages through which the nations reach agreement: the Raft log (raftlog, raftnet,
// view), finality, the ledger, and the tally that derives verdicts from it. docs/ARCHITECTURE.md lists the design
// decisions, and docs/developers/finality.md has the safety argument.
package consensus
