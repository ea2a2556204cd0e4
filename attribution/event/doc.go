// Package event defines the types that the searches share with the judge. Evidence is a detection with its index in the
// ledger, and Event is a group of evidence. Sort gives evidence its canonical order.
package event
