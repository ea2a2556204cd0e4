package node

import (
	"slices"

	"truceline/consensus/tally"
	"truceline/consensus/tally/succession"
	"truceline/node/filing"
	"truceline/node/inquiry"
	"truceline/node/operator"
	"truceline/publish/api"
	"truceline/publish/index"
	"truceline/treaty"
)

// otherAccords relates a node to the same nation's nodes under the machine's other accords.
type otherAccords struct {
	cfg        *Config
	tally      func(read func(*tally.State))
	ledgerTime func() treaty.Time // of this accord's last FINAL entry
}

// earlierSiblings returns the machine's accords before this node's.
func (c *Config) earlierSiblings() []AccordNode {
	return slices.DeleteFunc(slices.Clone(c.siblings().Accords()), func(a AccordNode) bool {
		return a.Net == nil || a.Net.Accord.Epoch >= c.Net.Accord.Epoch
	})
}

// succession returns the nations' support for proposed successors, including records that are not FINAL yet. `next` is
// the successor that the nations have chosen in the ledger. If they have chosen none, `next` is the accord that the
// governments have named to replace a stopped network (Config.HandedOver), or else zero.
func (o *otherAccords) succession() (s *succession.State, next treaty.Support) {
	o.tally(func(t *tally.State) { s = t.Succession() })
	if h := o.cfg.HandedOver; s.Entry.IsZero() && h != nil {
		return s, treaty.Support{Accord: h.Accord, From: h.From}
	}
	return s, s.Successor
}

// answersFor reports whether this node's status and lists include another accord: this node has the machine's
// listeners, and the other accord has been in force and still accepts evidence.
func (o *otherAccords) answersFor(a *AccordNode) bool {
	if a.Node == nil || slices.ContainsFunc(o.cfg.siblings().Accords(), func(a AccordNode) bool { return a.Front }) {
		return false
	}
	if a.Node.cfg.Net.Accord.Epoch < o.cfg.Net.Accord.Epoch {
		return true
	}
	_, next := o.succession()
	return next.Accord == a.Accord && next.From <= o.cfg.Clock.Now()
}

// operators implements operator.Config.Others.
func (o *otherAccords) operators(do func(*operator.Config) error) (err error) {
	for _, a := range slices.Backward(o.cfg.siblings().Accords()) {
		if other := a.Node; err == nil && o.answersFor(&a) {
			other.proxiedRequests.whileOpen(func() {
				err = other.member.Guard(func() error { return do(other.operatorParts) })
			})
		}
	}
	return err
}

// consultsElsewhere reports whether open consultations have moved to the successor.
func (o *otherAccords) consultsElsewhere(now treaty.Time) bool {
	_, next := o.succession()
	return next.From != 0 && now >= next.From &&
		slices.ContainsFunc(o.cfg.siblings().Accords(), func(a AccordNode) bool {
			return a.Accord == next.Accord && a.Net != nil && a.Net.Accord.Answers != nil
		})
}

// stalledHeartbeats is the number of missed heartbeats after which a network counts as stopped. A heartbeat is the
// longest time between two seals of a nation, so ledger time advances that often even when nothing is detected.
const stalledHeartbeats = 10

// lagsBehind reports whether this node's ledger time is more than stalledHeartbeats heartbeats behind the given node's.
func (o *otherAccords) lagsBehind(other *otherAccords) bool {
	last := o.ledgerTime()
	return other.ledgerTime() > last.Add(stalledHeartbeats*o.cfg.Net.Accord.Policy.Heartbeat())
}

// earlierAccords returns the machine's earlier accords, for filing.Filer.Earlier.
func (o *otherAccords) earlierAccords() (earlier []filing.EarlierAccord) {
	for _, a := range o.cfg.earlierSiblings() {
		earlier = append(earlier, filing.EarlierAccord{
			Net: a.Net, Live: a.Node != nil && !a.Node.others.lagsBehind(o), Complete: a.ended(),
			ReadIndex: func(read func(filing.Index) error) error {
				return a.withObserver(forMembers, func(s *api.Server) error { return read(queriesOf(s)) })
			},
			Anchor: func() (anchor treaty.Anchor, ok bool, err error) {
				err = a.withObserver(forPublic, func(s *api.Server) (err error) {
					anchor, ok, err = s.Index.Anchor()
					return err
				})
				return anchor, ok, err
			},
		})
	}
	return earlier
}

// earlierIndexes returns the indexes of the machine's earlier accords, for inquiry.Service.Earlier.
func (o *otherAccords) earlierIndexes() (earlier []inquiry.EarlierAccord) {
	for _, a := range o.cfg.earlierSiblings() {
		earlier = append(earlier, inquiry.EarlierAccord{
			Net: a.Net, Live: a.Node != nil && !a.Node.others.lagsBehind(o),
			ReadIndex: func(read func(*index.Index) error) error {
				return a.withObserver(forMembers, func(s *api.Server) error { return read(s.Index) })
			},
		})
	}
	return earlier
}
