// Package textio reads text as people and their programs save it.
//
// NewReader converts a stream to UTF-8 without a byte-order mark, and Decode does the same for a whole message. Both
// detect UTF-16 and UTF-32, and accept CR, LF and CRLF. NewTable reads tables with commas, semicolons, tabs or bars,
// with titles above the header, and with Excel's sep= line. A stray quotation mark affects only its own row. Memory is
// bounded by one row.
//
// A code page, such as windows-1251, cannot be detected, so the caller must name it.
package textio
