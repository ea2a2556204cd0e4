// Package observe serves the public API: FINAL verdicts with their proofs, the C2SP transparency log, and the page. It
// is read-only, never shows tentative entries, and bounds every request in size, rate and time.
//
// Under an accord with a public log a node has two servers. The public one has no access to the ledger (public.go).
package observe
