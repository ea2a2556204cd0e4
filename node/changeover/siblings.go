package changeover

import (
	"cmp"
	"slices"

	"truceline/node"
	"truceline/node/filing"
	"truceline/node/judging"
	"truceline/sensorio/rawlog"
	"truceline/treaty"
)

// siblings implements node.Siblings for the node of one instance.
type siblings struct {
	group       *group
	self        *instance
	others      []*instance
	adjacent    []*instance
	predecessor *instance // nil if the predecessor is not in the group
}

func (g *group) siblingsOf(self *instance) *siblings {
	s := &siblings{group: g, self: self}
	for _, in := range g.instances {
		if in == self {
			continue
		}
		s.others = append(s.others, in)
		if self.follows(in) {
			s.predecessor = cmp.Or(s.predecessor, in)
		}
		if self.follows(in) || in.follows(self) {
			s.adjacent = append(s.adjacent, in)
		}
	}
	return s
}

func (s *siblings) Accords() []node.AccordNode {
	all := slices.Concat(s.group.history.Accords(), s.group.withoutNode)
	for _, in := range s.others {
		a := node.AccordNode{
			Accord: in.Net.Digest, Net: in.Net, Node: in.node.Load(), Archive: in.archive.Load(),
			Front: in == s.group.active, Why: s.group.failures[in.Net.Digest].reason,
		}
		if in.ended.Load() && !s.group.keysInUse(in) {
			a.KeysAt = in.Part.KeysAt()
		}
		if problem := in.problem.Load(); problem != nil {
			a.Why = *problem
		}
		all = append(all, a)
	}
	return all
}

func (s *siblings) IncompleteCopies() []node.IncompleteCopy {
	return s.group.history.IncompleteCopies()
}

// keysInUse reports whether this nation's keys under the given ended accord are still used by an accord that has not
// ended.
func (g *group) keysInUse(ended *instance) bool {
	return slices.ContainsFunc(g.instances, func(in *instance) bool {
		return !in.ended.Load() && in.Net.SharesKeys(ended.Net, g.nation)
	})
}

func (s *siblings) HasAdjacent() bool { return len(s.adjacent) > 0 }

func (s *siblings) Share(ds []treaty.Detection) {
	if !s.HasAdjacent() {
		return
	}
	for _, in := range s.others {
		in.enqueueShared(ds)
	}
}

func (s *siblings) ClosedUntil() treaty.Time {
	var earliest treaty.Time
	for _, in := range s.adjacent {
		n := in.node.Load()
		if n == nil {
			continue
		}
		closed := n.ClosedUntil()
		if closed != 0 && (earliest == 0 || closed < earliest) {
			earliest = closed
		}
	}
	return earliest
}

func (s *siblings) Notices(accord treaty.Hash, change treaty.Time) *judging.AdjacentAccord {
	for _, in := range s.adjacent {
		if n := in.node.Load(); n != nil && in.Net.Digest == accord {
			return n.ExchangeWithAdjacent(change)
		}
	}
	return nil
}

func (s *siblings) RawLog() *rawlog.Log {
	if !s.HasAdjacent() {
		return nil
	}
	source := s.group.active
	if source == s.self {
		source = cmp.Or(s.predecessor, s.adjacent[0])
	}
	if n := source.node.Load(); n != nil {
		return n.RawLog()
	}
	return nil
}

func (s *siblings) SetUnfinished(u *filing.Unfinished) { s.self.unfinished.Store(u) }

func (s *siblings) Unfinished() *filing.Unfinished {
	if s.predecessor == nil {
		return nil
	}
	return s.predecessor.unfinished.Load()
}
