package peermemory

import (
	"errors"
	"strconv"

	"truceline/node/peer"
)

// A node that cannot serve as a witness refuses the call. Every release ignores a refusal, whereas a reply with a new
// field would count as a violation of the protocol. The text of errBackupMode is part of the wire format.
var (
	errBackupMode = errors.New("this node is in backup mode")
	errNotVoting  = errors.New("this node does not vote yet")
)

// CheckWitness returns an error if a node in mode own must refuse a request, because the caller would rely on a disk
// that may have lost certificates.
//
// A node that is still starting may yet find its disk stale. It therefore refuses a caller in backup mode, which has to
// wait for a quorum of voters anyway. It answers other starting nodes, or a network could never start.
func CheckWitness(own Mode, req []byte) error {
	caller, err := modeOf(req)
	switch {
	case err != nil:
		return err
	case own == Backup && caller != Signing:
		return errBackupMode
	case own == Starting && caller == Backup:
		return errNotVoting
	}
	return nil
}

// PeerInBackupMode reports whether a call failed because the peer is in backup mode.
func PeerInBackupMode(err error) bool {
	refusal, ok := errors.AsType[*peer.RefusedError](err)
	return ok && refusal.Text == strconv.Quote(errBackupMode.Error())
}
