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
// # Files
//
// The prefix of a file names its subject:
//
//	accord_    the agreement: members, clauses, the line's geometry, watchers, rules, founding and succession
//	evidence_  detections, batches and seals, citations, proofs of single detections, and coverage
//	verdict_   assessments and verdicts, and how clauses, weapons and notices apply to an act (verdict_charge.go)
//	ledger_    records and their admission, derived entries, votes, C2SP formats, and proofs of misbehaviour
//	consult_   triggers, the governments' answers, and the entries of a consultation
//	inquiry_   exhibits and determinations
//	key_       files of private keys, and cards of public ones
//
// The other files serve all subjects: cbor.go and cose.go encode and sign, network.go and signatures.go verify,
// quorum.go defines f, q and e, and limits.go bounds every size. ids.go, position.go, enums.go, errors.go and
// spanwords.go hold the basic types and their text forms.
//
// # Terms
//
// Of n nations, f may be Byzantine and q are a quorum. A finding at one place must hold without any e nations. "Rules
// N" is version N of the protocol (Policy.Rules); a feature "under rules N" exists in all later versions too. A derived
// entry is a ledger entry that every node's tally computes, and that no nation signs. "Odds" in a name means a
// probability. docs/reference/glossary.md has the other terms.
//
// # Encoding
//
// Each value has one canonical encoding: a decoder encodes the value again and compares. Hashes cover the stored bytes.
// docs/developers/signatures.md lists the formats and the meaning of each signature, and docs/DATA.md their versions. A
// released vector in testdata/vectors never changes.
//
// # Adding a type of record
//
//  1. Define the type and its Check method, and register it in cose.go and ledger_record.go.
//  2. Describe its bytes in treaty.cddl, and add it to `described` in cddlstruct_test.go.
//  3. Add an example to `vectors` and `decoders` in vectors_test.go. `go test -run Vectors -rewrite` must only add
//     files.
//  4. Make [Record.CheckRules] refuse it under all released rules, because older nodes refuse it. Add it to the fuzzer
//     in testnet/adversary/oddbodies.go.
//  5. Apply it in consensus/tally/apply.go.
//  6. To sign it, add a method to node/filing, a route and a command. To show it, index it in publish/index/writer.go,
//     and add messages to internal/messages/messages.
//  7. List it in docs/developers/signatures.md and docs/DATA.md.
package treaty
