// Package citedevidence stores this nation's evidence that incidents and attestations cite, so that it can later prove
// that a recording is the one that was sealed. It stores the batch with its salt, the sensor's message, and the first
// cosigned checkpoint that covers the seal.
//
// Cited evidence is on disk before the evidence store may prune its batch (Keeper.PruneFrom). Evidence that was already
// gone is marked so. Each citing nation has its own quota of MaxPerDay bytes, so no nation can exhaust another's. When
// the disk is almost full, nothing is stored.
//
// The keys begin with the byte 'c'. Numbers are big-endian, so keys sort by time:
//
//	c f                          format version, ledger position and usage (state)
//	c b window digest            a batch; empty if it was gone
//	c d window digest index      the SHA-256 of a detection's message; empty if it was gone
//	c m window hash              that message (Message)
//	c k size                     a cosigned checkpoint
//	c p window                   the raw logs' positions of the window's messages, for some hours
package citedevidence
