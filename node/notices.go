package node

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"slices"

	"truceline/consensus/tally"
	"truceline/node/casefile"
	"truceline/treaty"
)

// Notices are filed by people: what a party announces or claims reaches a nation's duty officer, who vouches for having
// been told by filing it. It counts once f+1 nations have filed the same one.

// NoticeItem is a notice that some nation has filed, and how far it has got.
type NoticeItem = casefile.Notice

// noticeItems puts the filings of one notice together, by when it begins.
func noticeItems(net *treaty.Network, d *treaty.Docket) []NoticeItem {
	items := []NoticeItem{}
	at := map[treaty.Notice]int{}
	slices.SortStableFunc(d.Filings, func(a, b treaty.Filing) int { return cmp.Compare(a.At, b.At) })
	for _, f := range d.Filings {
		i, known := at[f.Notice]
		if !known {
			i = len(items)
			at[f.Notice] = i
			items = append(items, NoticeItem{
				ID: treaty.HashOf(treaty.Encode(&f.Notice)), Notice: f.Notice,
				Needed: net.F + 1,
			})
		}
		it := &items[i]
		if it.Filed = append(it.Filed, f); len(it.Filed) == it.Needed {
			it.Since = f.At
			it.Covers, _ = net.Accord.NoticeCovers(&it.Notice, f.At)
		}
	}
	slices.SortFunc(items, func(a, b NoticeItem) int {
		return cmp.Or(cmp.Compare(a.Notice.From, b.Notice.From), treaty.CompareHash(a.ID, b.ID))
	})
	return items
}

// Notices are those in the ledger of which acts may still be judged, final or not.
func (n *Node) Notices() []NoticeItem {
	var d *treaty.Docket
	var now treaty.Time
	n.member.Tally(func(s *tally.State) { now = s.LedgerTime(); d = s.Docket(now) })
	judged := now.Add(-n.cfg.Net.Accord.Policy.Horizon())
	return append(noticeItems(n.cfg.Net, d), n.noticesBefore(func(x *treaty.Notice) bool {
		return x.Until >= judged
	})...)
}

// noticesBefore are some of those that were filed under the accord before and hold under this one.
func (n *Node) noticesBefore(some func(*treaty.Notice) bool) (items []NoticeItem) {
	for _, x := range n.member.NoticesBefore() {
		if some(&x.Notice) {
			id := treaty.HashOf(treaty.Encode(&x.Notice))
			items = append(items, NoticeItem{
				ID: id, Notice: x.Notice, Filed: []treaty.Filing{}, Since: x.Since,
				Covers: x.Notice.From, Accord: x.Accord,
			})
		}
	}
	return items
}

// FileNotice makes a record of a notice, unless it could have no effect.
func (n *Node) FileNotice(ctx context.Context, b *treaty.Notice) (*treaty.Record, error) {
	a := n.cfg.Net.Accord
	if err := cmp.Or(b.Check(), b.CheckRules(a.Policy)); err != nil {
		return nil, err
	}
	now := n.member.Ledger().TentativeLedgerTime()
	covers, asked := a.NoticeCovers(b, now)
	next := n.succession().Successor.From
	switch {
	case next != 0 && now >= next && b.Until > next:
		return nil, fmt.Errorf("another accord took over at %s: file the notice under that accord; this one takes only notices that end before then", next)
	case b.Party != "" && !slices.ContainsFunc(a.Parties, func(p treaty.PartyInfo) bool { return p.Code == b.Party }):
		return nil, fmt.Errorf("the accord has no party %q: truceline accord show lists them", b.Party)
	case b.Zone != "" && !slices.ContainsFunc(a.Zones, func(z treaty.Zone) bool { return z.ID == b.Zone }):
		return nil, fmt.Errorf("the accord has no zone %q: truceline accord show lists them", b.Zone)
	case !asked:
		return nil, fmt.Errorf("no clause of the accord has an exception %s: such a notice changes nothing", b.Kind)
	case covers == 0:
		return nil, errors.New("the notice is too late for every act in its time span: " +
			"truceline accord show says how long before or after an act a notice is due")
	}
	own := 0
	for _, it := range n.Notices() {
		if !slices.ContainsFunc(it.Filed, func(f treaty.Filing) bool { return f.Nation == n.cfg.Nation }) {
			continue
		}
		if own++; it.Notice == *b {
			return nil, errors.New("this nation has filed it already: truceline node notice list")
		}
	}
	if own >= treaty.MaxFilings {
		return nil, fmt.Errorf("this nation has %d active notices, which is the limit: "+
			"file one for a longer time or a larger area, or wait until one has been over for %s",
			own, a.Policy.Horizon())
	}
	return n.member.Submit(ctx, b)
}

func (n *Node) getNotices(w http.ResponseWriter, _ *http.Request) {
	reply(w, http.StatusOK, n.Notices())
}

func (n *Node) postNotice(w http.ResponseWriter, r *http.Request) {
	var b treaty.Notice
	dec := json.NewDecoder(http.MaxBytesReader(w, r.Body, 16<<10))
	dec.DisallowUnknownFields()
	if err := dec.Decode(&b); err != nil {
		refuse(w, http.StatusBadRequest, fmt.Errorf("notice: %w", err))
		return
	}
	rec, err := n.FileNotice(r.Context(), &b)
	if err != nil {
		refuse(w, http.StatusBadRequest, err)
		return
	}
	n.logSpoken(r, "a notice is signed", slog.String("record", rec.ID.String()), slog.String("kind", b.Kind.String()),
		slog.String("party", string(b.Party)))
	reply(w, http.StatusOK, map[string]string{
		"record": rec.ID.String(),
		"notice": treaty.HashOf(treaty.Encode(&b)).String(),
	})
}
