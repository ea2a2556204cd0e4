// Package ledger is a node's Merkle log of signed records and derived entries.
//
// The final layer is in Pebble: entries, Merkle hashes (as in golang.org/x/mod/sumdb/tlog), certificates, cosigned
// checkpoints, and periodic copies of the tally's state, called marks. The tentative layer is in memory, and holds
// what Raft has applied beyond the last certificate. It can be discarded and rebuilt at any time.
//
// The package guarantees:
//
//   - An entry is final only after its batch is synced. Stage fills the batch, the caller commits it with Sync, and
//     Done advances the final pointer. A crash leaves the ledger at one certificate or the next.
//   - Open verifies the certificate, the root and all entries since the last mark before it serves anything.
//   - Graft accepts a peer's entries only if replaying them yields every derived entry and the certified root.
//   - A certificate that contradicts the final layer is refused with ErrConflict. It proves that more than f nations
//     lied.
//   - No proof or tile is served beyond the cosigned size.
//   - Prune deletes only old, uncited seals, and only after the Archive has them. Every other entry keeps its proof.
//   - After a start from a Snapshot, reading a skipped entry fails with ErrIncomplete until Backfill or
//     StoreExcerpt has verified it.
//
// The caller verifies the signatures of applied records. The package starts no goroutine and reads no clock.
//
// All keys follow Config.Prefix, and numbers are 8 bytes, big-endian:
//
//	e n       entry n, as it was signed or derived
//	h n       the stored hashes that entry n completes, 32 bytes each, lowest level first
//	i id      n of the entry whose SHA-256 is id
//	c height  certificate, CBOR
//	f         version, last height and ledger time at it, CBOR: the final pointer
//	m         tally state: SHA-256 of the rest, size, Machine.Encode
//	k size    cosigned checkpoint note
//	z         size of the last cosigned checkpoint
//	x n       empty: entry n is missing. Only release 1 wrote it; a ledger that has one is removed and fetched again
//	p         progress of pruning (pruneState), CBOR
//	t tile    prunedTile, in place of the tile's h keys and of its archived seals; also for a fetched tile
//	u n       empty: a record cites entry n, which is not pruned yet
//	d time    Quarters of the day that begins at this time, CBOR
//	o size    SnapshotInfo, CBOR
//	s size k  chunk k of the Snapshot
//	g         the range that a snapshot has skipped, and the tree's edge at its end, CBOR
//
// Under an accord with a public log (PublicLog) its keys follow the prefix PublicPrefix:
//
//	e n, h n, i id   as above, for its entries; the id of a statement is that of its record
//	f                its size, and the size of the ledger from which it was taken
//	g                as above
//	z                its last cosigned checkpoint note
package ledger
