// Package judging runs one nation's side of judging. It seals and reveals the nation's detections, collects those of
// all nations, searches them for events, and drives the state machine that proposes, answers and amends incidents.
// Start reading at [Pipeline]. Package search turns evidence into assessments and defines the terms live search,
// backfill and share. Package internal/cases lists all rules about incidents.
//
// The records that it submits depend only on the evidence and the ledger. A batch is on disk before it is sealed, and
// is revealed only after its window has closed for all nations.
//
// It does not sign, number, send, order or finalize records. It receives the ledger's leaves and submits record bodies.
package judging
