// Package treaty defines the types that all nations must agree on, their encoding, and the checks that need only the
// accord. It does no I/O, reads no clock and keeps no state.
//
// The main types, in the order of the flow (docs/ARCHITECTURE.md):
//
//	Accord       the signed agreement: members, parties, line, zones, clauses and policy
//	Detection    one measurement by one sensor
//	Batch, Seal  a node's detections of one window, and the commitment to them
//	Incident     detections that a nation proposes as one event
//	Assessment   one nation's result for an incident
//	Attestation  a signed assessment
//	Verdict      the result of counting the attestations
//	Notice       an announced exercise, return fire or observers' flight
//	Record       any signed statement that enters the ledger
//	Checkpoint   the ledger's size and root, and its index in the Raft log
//	Certificate  q votes of one round for one checkpoint
//
// A decoder encodes the value again and compares, so each value has one encoding. Hashes cover the stored bytes.
// docs/developers/signatures.md lists the formats and the meaning of each signature, and docs/DATA.md their versions. A
// released vector in testdata/vectors never changes.
//
// The files named file_* handle formats for people: YAML, GeoJSON, KML and key files.
package treaty
