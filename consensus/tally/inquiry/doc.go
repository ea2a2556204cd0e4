// Package inquiry counts the records of inquiries, in which the nations' officers decide a question on exhibits. It is
// part of the tally, and equally pure. It reaches the rest of the tally only through the Tally interface.
//
//	         f+1 nations join            q determinations agree
//	requested ───────────────► open ───────────────────────────► decided
//	                             └──► lapsed (deadline), or transferred (change of accord)
//
// The subject of an inquiry is the verdict that it would supersede. An inquiry into an area has no subject. A source is
// a nation whose exhibits support a finding, or the sensors behind the subject (sources.go). A BREACH needs the number
// of sources that the accord requires, and the accused party's hearing must have ended (hearings.go).
//
// So f nations can neither open, block nor decide an inquiry, and one nation's files cannot prove a breach.
package inquiry
