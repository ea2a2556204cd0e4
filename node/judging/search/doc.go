// Package search is the path from evidence to finding. A node, truceline why, truceline evaluate and truceline accord
// plan all take it, so the published accuracy is that of the nodes.
//
//	batches ──► Store ──Live, Backfill──► Snapshot ──Searcher.Find──► events ──Searcher.Assess──► Assessment
//
// A [Store] holds minutes of evidence, within each nation's share. A [Snapshot] is the evidence of one search. [Settled]
// and the predicates beside it say when an assessment is final, and when two events are one. [Replay] drives all of
// this over a recording, as one honest node would without a network.
//
// The package is pure. Its callers own the clock, the disk and all goroutines.
package search
