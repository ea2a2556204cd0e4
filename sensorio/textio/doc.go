// Package textio reads text as people and their programs save it.
//
// NewReader converts a stream, and Decode a message, to UTF-8 without a byte-order mark. Both detect UTF-16 and UTF-32,
// and accept CR, LF and CRLF. NewTable reads tables with commas, semicolons, tabs or bars, with titles above the
// header, and with Excel's sep= line. A stray quotation mark affects only its own row. Memory is bounded by one row.
//
// A code page cannot be detected, so such text needs the name of its encoding.
package textio
