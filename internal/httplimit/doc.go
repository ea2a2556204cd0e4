// Package httplimit bounds the connections of a public HTTP server to MaxConns, and to MaxConnsOfAddress for one
// address.
//
// At the limit it closes the connection that has been idle, or sending its request, for the longest time. It never
// closes one that is being answered. So a client that sends its request promptly is served, even from an address that
// others abuse.
package httplimit
