package status

import (
	"fmt"
	"slices"

	"truceline/node/alert"
	"truceline/node/archiver"
)

// archives adds the conditions of this accord's archive. The node that has the machine's listeners also adds those of
// the other accords' archives.
func (c *conditions) archives() {
	c.archive(&c.s.Archive, "", "")
	if slices.ContainsFunc(c.s.Accords, func(a Accord) bool { return a.Front }) {
		return
	}
	for _, a := range c.s.Accords {
		if a.Archive == nil {
			continue
		}
		other := *a.Archive
		if other.Problem == c.s.Archive.Problem {
			other.Problem = "" // the accords share a disk, so report its problem only once
		}
		c.archive(&other, a.Accord.String(), " of accord "+a.Accord.Short())
	}
}

func (c *conditions) archive(s *archiver.Status, about, ofAccord string) {
	fault := alert.Condition{Kind: alert.Archive, Class: alert.Fault, About: about}
	switch {
	case s.Problem != "":
		fault.What = fmt.Sprintf("old seals%s are not being archived: %s", ofAccord, s.Problem)
		fault.Do = "create or mount the archive folder set in node.yaml, and check its disk; " +
			"for a new, empty disk, run truceline node archive init --dir FOLDER"
		c.add(fault)
	case s.Unavailable != "":
		fault.What = fmt.Sprintf("the archive file %s is missing or corrupt, "+
			"and no connected nation has supplied a copy (%s still to fetch)", s.Unavailable, count(s.Wanted, "file"))
		fault.Do = "restore the file from your own copy, or ask another nation to put its archive online; " +
			"if the oldest files are absent on purpose, set skip_old_seals: true in node.yaml"
		c.add(fault)
	}
	if h := s.Holdings; h != nil && len(h.Scarce) > 0 {
		first := h.Scarce[0]
		what := fmt.Sprintf("fewer than %d nations hold the archived seals%s for ledger entries %d to %d",
			h.Needed, ofAccord, first.From, first.To-1)
		if more := len(h.Scarce) - 1; more > 0 {
			what += fmt.Sprintf(", or in %d more of the ranges up to entry %d", more, h.Scarce[more].To-1)
		}
		c.add(alert.Condition{
			Kind: alert.FewArchives, Class: alert.News, About: about, What: what,
			Do: "agree with the other nations on who will keep those archives online, " +
				"or confirm that copies are in cold storage",
		})
	}
}
