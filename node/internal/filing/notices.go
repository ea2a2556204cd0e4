package filing

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"truceline/consensus/tally"
	"truceline/node/casefile"
	"truceline/treaty"
)

// Notices returns the notices, FINAL or tentative, that cover acts within the accord's horizon.
func (f *Filer) Notices() []casefile.Notice {
	var d *treaty.Docket
	var now treaty.Time
	f.Tally(func(s *tally.State) { now = s.LedgerTime(); d = s.Docket(now) })
	oldest := now.Add(-f.Net.Accord.Policy.Horizon())
	carried := casefile.CarriedNotices(f.CarriedNotices(), func(x *treaty.Notice) bool { return x.Until >= oldest })
	return append(casefile.GroupFilings(f.Net, d), carried...)
}

// Notice files a party's notice. By filing it, the nation confirms that it has received the notice. A notice takes
// effect once f+1 nations have filed it.
func (f *Filer) Notice(ctx context.Context, b *treaty.Notice) (*treaty.Record, error) {
	a := f.Net.Accord
	// A client written for earlier rules does not say which classes of event the notice excuses. Use all the classes
	// that this kind of notice can excuse.
	if a.Policy.NarrowsNotices() && b.Classes == 0 {
		b = new(*b)
		b.Classes = b.Kind.Excusable()
	}
	if err := b.Check(); err != nil {
		return nil, err
	}
	now := f.Ledger.TentativeLedgerTime()
	covers, hasException := a.NoticeCovers(b, now)
	next := f.succession().Successor.From
	switch {
	case next != 0 && now >= next && b.Until > next:
		return nil, fmt.Errorf("another accord took over at %s: file the notice under that accord; "+
			"this one takes only notices that end before then", next)
	case b.Party != "" && !slices.ContainsFunc(a.Parties, func(p treaty.PartyInfo) bool { return p.Code == b.Party }):
		return nil, fmt.Errorf("the accord has no party %q: truceline accord show lists them", b.Party)
	case b.Zone != "" && !slices.ContainsFunc(a.Zones, func(z treaty.Zone) bool { return z.ID == b.Zone }):
		return nil, fmt.Errorf("the accord has no zone %q: truceline accord show lists them", b.Zone)
	case !hasException:
		return nil, fmt.Errorf("no clause of the accord has an exception %s: such a notice changes nothing", b.Kind)
	case covers == 0:
		return nil, errors.New("the notice is too late for every act in its time span: " +
			"truceline accord show says how long before or after an act a notice is due")
	}
	if err := b.CheckRules(a.Policy); err != nil {
		return nil, err
	}
	own := 0
	for _, it := range f.Notices() {
		if !slices.ContainsFunc(it.Filed, func(x treaty.Filing) bool { return x.Nation == f.Nation }) {
			continue
		}
		own++
		if it.Notice == *b {
			return nil, errors.New("this nation has filed it already: truceline node notice list")
		}
	}
	if own >= treaty.MaxFilings {
		return nil, fmt.Errorf("this nation has %d active notices, which is the limit: "+
			"file one for a longer time or a larger area, or wait until one has been over for %s",
			own, a.Policy.Horizon())
	}
	return f.Submit(ctx, b)
}
