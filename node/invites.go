package node

import (
	"fmt"

	"truceline/node/invite"
	"truceline/sensorio"
	"truceline/sensorio/form"
	"truceline/treaty"
)

// invitedSource opens the list of invited observers (people with a personal link to the report form), and returns the
// source for their reports. If that source conflicts with a configured source, invitedSource disables invitations and
// returns nil.
func (n *Node) invitedSource(others []sensorio.SourceConfig) (*sensorio.SourceConfig, error) {
	var err error
	n.invites, err = invite.Open(n.cfg.FS, n.cfg.FS.PathJoin(n.cfg.Dir, "sources"))
	if err != nil {
		return nil, err
	}
	mode := treaty.ModeReal
	if n.cfg.Net.Accord.Exercise {
		mode = treaty.ModeExercise
	}
	s := form.InvitedSource(mode, n.invites.Who)
	n.invitesDisabled = checkNoConflict(s, others)
	if n.invitesDisabled != nil {
		return nil, nil
	}
	return &s, nil
}

// checkNoConflict returns an error if a configured source has the name of s or claims its sensors.
func checkNoConflict(s sensorio.SourceConfig, others []sensorio.SourceConfig) error {
	for _, o := range others {
		if o.ID == s.ID {
			return fmt.Errorf("node.yaml has a source of its own that is called %q: rename it", s.ID)
		}
	}
	return sensorio.CheckClaims(append(others[:len(others):len(others)], s))
}
