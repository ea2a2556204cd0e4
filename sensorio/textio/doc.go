// Package textio reads text as people and their programs save it.
//
// NewReader converts a stream to UTF-8 without a byte-order mark, and Decode does the same for a whole message. Both
// accept CR, LF and CRLF. No encoding is guessed: UTF-16 needs its byte-order mark, and a code page must be named.
// Stored is the exception for raw logs and exhibits.
//
// NewTable reads tables with commas, semicolons, tabs or bars, with titles above the header, and with Excel's sep=
// line. A stray quotation mark affects only its own row. Memory is bounded by one row.
package textio
