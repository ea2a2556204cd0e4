package doublesign

import (
	"errors"
	"strconv"

	"truceline/node/peer"
)

// A node that may have lost data must not tell a peer what that peer last signed, so it refuses the call with one of
// these errors. It does not use a new field in the reply, because older releases would count that as a protocol
// violation, whereas every release ignores a refusal. The text of errBackupMode is part of the wire format.
var (
	errBackupMode = errors.New("this node is in backup mode")
	errNotVoting  = errors.New("this node does not vote yet")
)

// CheckWitness returns an error if this node, whose mode is `own`, must refuse to tell a peer what that peer last
// signed. The node refuses if its disk may have lost certificates on which the caller would rely.
//
// A node that is still starting may yet find its disk stale. It therefore refuses a caller in backup mode, which has to
// wait for a quorum of voting nodes anyway. It does answer other starting nodes, because otherwise a network could
// never start.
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
