package node

import (
	"context"
	"fmt"
	"slices"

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

// inheritInvites returns a task that takes over the invitations of the earlier accords, once all of them have ended.
// Until then their own nodes serve those links, and a copy here could outlive a link's revocation.
func (c *Config) inheritInvites(invites *invite.Book) func(context.Context) error {
	done := false
	return func(context.Context) error {
		earlier := c.earlierFolders()
		running := slices.ContainsFunc(c.earlierSiblings(), func(a AccordNode) bool { return a.Archive == nil })
		if done || running {
			return nil
		}
		for _, folder := range slices.Backward(earlier) { // the newest accord's word on an observer counts
			book, err := invite.Open(folder.FS, folder.FS.PathJoin(folder.Dir, "sources"))
			if err == nil {
				err = invites.Inherit(book.List())
			}
			if err != nil {
				return err
			}
		}
		done = len(earlier) > 0
		return nil
	}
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
