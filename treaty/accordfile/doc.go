// Package accordfile reads and writes the files from which people make an accord: its YAML, the GeoJSON or KML of its
// shapes, and the nations' cards. It is outside the trusted base, because the nations read and sign only its result.
//
// People write an accord as YAML, with times in RFC 3339, durations as "2s", lengths as "20km" and probabilities as
// "95%". The line and zones are GeoJSON, inline or in separate files. Lists may be in any order, and the parser sorts
// them. Nations sign the canonical CBOR of the result, never the YAML.
package accordfile
