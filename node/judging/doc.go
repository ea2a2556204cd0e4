// Package judging runs one nation's judgement. It seals and reveals the nation's detections, collects those of all
// nations, searches them for events, and drives the state machine that proposes, answers and amends incidents. Start
// with [Pipeline]; package search leads from evidence to finding, and all rules about incidents are on one page, in
// package internal/cases.
//
// What it submits follows from the evidence and the ledger alone. A batch is on disk before it is sealed, and is
// revealed only once its window is closed for all nations.
//
// It does not sign, number, send, order or finalize records. It receives the ledger's leaves and submits record bodies.
package judging
