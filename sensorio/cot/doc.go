// Package cot reads and writes Cursor on Target (CoT) events (MITRE public release, Case 11-3895), as XML and in
// version 1 of the Team Awareness Kit (TAK) protocol, over TCP and TLS. In this package an event is one CoT message.
// docs/integrators/formats.md has the interpretation.
//
// Decoding is bounded in size, depth and attributes, and rejects DTDs and custom entities. The values 9999999 in XML
// and 999999 in protobuf decode as unknown. TAK does not define the statistical meaning of a position's circular and
// linear errors (ce and le), so the configuration must state it. A stream is throttled while writes to the raw log are
// slow.
//
// The uid of a flying object, or of a radar's target on the ground, names its track. Remarks that hedge make the class
// UNDETERMINED.
//
// If a person's marker is sent again, the sighting may date from any time since its production_time. A weapon that was
// seen is never fire. An event is skipped as stale if it is already stale at its start.
package cot
