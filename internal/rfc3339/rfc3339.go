// Package rfc3339 accepts timestamps as people write them.
package rfc3339

import "regexp"

var timestamp = regexp.MustCompile(
	`^(\d{4}-\d\d-\d\d)[Tt ](\d\d:\d\d)(:\d\d(?:\.\d+)?)? ?(?:([Zz]|UTC)|([-+]\d\d)(?::?(\d\d))?)$`)

// Normalize converts a timestamp to RFC 3339. The input may have a space instead of T, no seconds, and an offset such
// as +0200, +02 or UTC. Any other text is returned unchanged.
func Normalize(s string) string {
	m := timestamp.FindStringSubmatch(s)
	if m == nil {
		return s
	}
	offset := "Z"
	if m[4] == "" {
		offset = m[5] + ":" + (m[6] + "00")[:2]
	}
	if m[3] == "" {
		m[3] = ":00"
	}
	return m[1] + "T" + m[2] + m[3] + offset
}
