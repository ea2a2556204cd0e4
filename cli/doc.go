// Package cli assembles the program truceline from the commands in its subpackages. The program truceline-verify has
// only the offline checks, which both take from cli/internal/verify.
//
// All commands follow these conventions:
//
//   - Results go to standard output, and everything else to standard error.
//   - A command with a result accepts --json. Colour and progress bars appear only on a terminal.
//   - Keys and documents are never overwritten.
//   - Input from files and the network is bounded, and printed without control characters.
//   - An error names its remedy.
//   - Flags may precede or follow the arguments.
//
// The exit codes are:
//
//	0    success
//	1    a negative result: a proof fails, a file has mistakes, or a node reports a fault or refuses the request
//	2    wrong usage, or an unusable file
//	3    the node is not reachable, or cannot answer now
//	130  interrupted
package cli
