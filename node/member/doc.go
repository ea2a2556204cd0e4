// Package member implements one nation's part in one network. It combines node/judging, node/finalize and node/peer,
// and numbers, signs and orders records.
//
// An acknowledged record is on disk and becomes FINAL. The nation never contradicts its own signatures, even after a
// power cut or a restore (backup.go). Listeners and sensors belong to package node, so that one machine can be a member
// of two networks.
package member
