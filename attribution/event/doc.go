// Package event defines the types that the searches share with the judge. Evidence is a detection with its reference in
// the ledger, and an Event is a group of detections with one cause. Sort puts evidence in its canonical order.
package event
