// Package cot reads and writes Cursor on Target (CoT) events (MITRE public release, Case 11-3895), as XML and in
// version 1 of the Team Awareness Kit (TAK) protocol, over TCP and TLS. docs/integrators/formats.md has the
// interpretation.
//
// Decoding is bounded in size, depth and attributes, and rejects DTDs and custom entities. The values for "unknown",
// 9999999 in XML and 999999 in protobuf, stay unknown. TAK does not define the statistic of ce and le (circular and
// linear error), so the configuration names it. A stream is throttled while the raw log is slow.
package cot
