// Package finalize drives consensus/finality, and connects it to the disk, the peers and the ledger.
//
// No vote, round change or cosignature is sent before it is on disk. A certificate and its entries are written in one
// synced batch. Entries from any source must hash to the certified root. Config.Fetch fetches missing ones.
package finalize
