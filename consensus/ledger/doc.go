// Package ledger is a node's Merkle log of signed records and derived entries.
//
// The log has two layers. The final layer is in Pebble: entries, Merkle hashes (as in golang.org/x/mod/sumdb/tlog),
// certificates and cosigned checkpoints. The tentative layer is in memory, and holds the entries that Raft has applied
// beyond the last certificate. It can be discarded and rebuilt at any time.
//
// The package uses these terms:
//
//   - An entry, or leaf, is a nation's signed record or a derived entry: a verdict or other result of the tally.
//   - A mark is a copy of the tally's state at some size, from which a replay can start.
//   - A note is a checkpoint with its cosignatures, in the C2SP signed-note format.
//   - To stage is to add writes to a batch that the caller commits. AppendCertified appends certified entries that
//     come from a peer instead of from Raft.
//   - The edge of a tree is the list of the roots of its full subtrees. It suffices to extend the tree.
//   - A tile is an aligned run of 256 entries. Pruning moves a tile's old seals to the archive. The entries that
//     stay in the store are retained.
//   - The survey is the scan that precedes pruning, and finds the seals that records cite.
//   - The gap is the range of entries that a start from a snapshot has skipped.
//
// The package guarantees:
//
//   - An entry is final only after its batch is synced. Stage fills the batch, the caller commits it with Sync, and
//     Done advances the final pointer. A crash leaves the ledger at one certificate or the next.
//   - Open verifies the certificate, the root and all entries since the last mark before it serves anything.
//   - AppendCertified accepts a peer's entries only if replaying them yields every derived entry and the certified
//     root.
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
//	f         the final pointer: format version, last height and its ledger time, CBOR
//	m         the mark: SHA-256 of the rest, size, Machine.Encode
//	k size    cosigned checkpoint note
//	z         size of the last cosigned checkpoint
//	x n       empty: entry n is missing. Only release 1 wrote it; a ledger that has one is removed and fetched again
//	p         progress of pruning (pruneState), CBOR
//	t tile    prunedTile, in place of the tile's h keys and of its archived seals; also for a fetched tile
//	u n       empty: a record cites entry n, which is not pruned yet
//	d time    Quarters of the day that begins at this time, CBOR
//	o size    SnapshotInfo, CBOR
//	s size k  chunk k of the Snapshot
//	g         the gap, and the tree's edge at its end, CBOR
//
// If the accord has a public log (PublicLog), the keys of that log follow the prefix PublicPrefix:
//
//	e n, h n, i id   as above, for its entries; the id of a statement is that of its record
//	f                its size, and the size of the ledger from which it was taken
//	g                as above
//	z                its last cosigned checkpoint note
package ledger
