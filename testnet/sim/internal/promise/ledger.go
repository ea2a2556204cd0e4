package promise

import (
	"context"
	"encoding/binary"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"truceline/testnet/sim/internal/access"
	"truceline/testnet/sim/internal/plot"
	"truceline/treaty"
)

// verdict is a verdict as the API lists it.
type verdict struct {
	ID              treaty.Hash
	Index           uint64
	*treaty.Verdict `json:"verdict"`
	YieldsTo        treaty.Hash `json:"standing"` // set only in a node's list
}

func (v verdict) String() string {
	return fmt.Sprintf("%s %s %v (%s at %s, incident %s, by %v)", v.ID.Short(), v.Word(), v.Reasons, v.Class,
		plot.Clock(v.Time), v.Incident.Short(), v.Attesters)
}

// entry is one entry of a ledger. At most one of its pointers is set.
type entry struct {
	id    treaty.Hash
	index uint64
	// `time` is the ledger time once the entry's record is applied: the lower median of the nations' latest times.
	time         treaty.Time
	record       *treaty.Record
	verdict      *treaty.Verdict
	consultation *treaty.Consultation
	inquiry      *treaty.Inquiry
}

// ledger is the content of one accord's ledger.
type ledger struct {
	accord *plot.Accord
	f, q   int
	// reader is an honest nation that holds the whole ledger.
	reader   treaty.Nation
	entries  []entry
	verdicts []verdict // in the ledger's order
}

func (l *ledger) String() string { return fmt.Sprint("accord ", l.accord.Net.Accord.Epoch) }

// signers returns the nations that have a matching record below a ledger index.
func (l *ledger) signers(below uint64, matches func(*treaty.Record) bool) (nations []treaty.Nation) {
	for _, e := range l.entries[:below] {
		if e.record != nil && !slices.Contains(nations, e.record.Nation) && matches(e.record) {
			nations = append(nations, e.record.Nation)
		}
	}
	return nations
}

// ledgers holds the ledgers of all accords that came into force, oldest first.
type ledgers []*ledger

// superseded returns the ids of the verdicts that do not stand.
func (ls ledgers) superseded() map[treaty.Hash]bool {
	ids := map[treaty.Hash]bool{}
	for _, l := range ls {
		for _, v := range l.verdicts {
			ids[v.Amends] = true
		}
	}
	return ids
}

// readLedger reads an accord's entries from an honest node, and checks that all honest nodes list their verdicts.
func (c *Checker) readLedger(ctx context.Context, a *plot.Accord) *ledger {
	l := &ledger{accord: a, f: plot.Faulty(len(a.Nations)), q: plot.Quorum(len(a.Nations))}
	from := func(k treaty.Nation) func(string) ([]byte, error) {
		return func(path string) ([]byte, error) { return c.tools.GetLedger(ctx, k, a.Net.Digest, path) }
	}
	var raw [][]byte
	var err error
	for _, l.reader = range c.honest() { // a nation that has fetched an earlier ledger need not have its seals
		if raw, err = readEntries(from(l.reader)); err == nil {
			err = l.parse(raw)
			break
		}
	}
	if !c.expect(Durability, err == nil, now(), "no node has the entries of %s: %v", l, err) {
		return nil
	}
	for _, k := range c.honest() {
		listed, err := listVerdicts(from(k))
		same := slices.EqualFunc(listed, l.verdicts, func(a, b verdict) bool {
			return a.ID == b.ID && a.Outcome == b.Outcome && a.Party == b.Party
		})
		c.expect(OneAccount, same, now(), "%s lists %d verdicts of %s (%v), and the ledger has %d",
			k, len(listed), l, err, len(l.verdicts))
	}
	return l
}

func (l *ledger) parse(entries [][]byte) (err error) {
	var ledgerTime treaty.Time
	latest := map[treaty.Nation]treaty.Time{}
	for _, k := range l.accord.Nations {
		latest[k] = 0
	}
	for i, raw := range entries {
		e := entry{id: treaty.EntryID(raw), index: uint64(i)}
		switch {
		case treaty.IsVerdict(raw):
			e.verdict, _, _, err = treaty.PeekVerdict(raw)
			l.verdicts = append(l.verdicts, verdict{ID: e.id, Index: e.index, Verdict: e.verdict})
		case treaty.IsConsultation(raw):
			e.consultation, _, _, err = treaty.PeekConsultation(raw)
		case treaty.IsInquiry(raw):
			e.inquiry, _, _, err = treaty.PeekInquiry(raw)
		case !treaty.IsDerived(raw):
			if e.record, err = treaty.ParseRecord(raw); err == nil {
				latest[e.record.Nation] = max(latest[e.record.Nation], e.record.Time)
				ledgerTime = slices.Sorted(maps.Values(latest))[(len(latest)-1)/2]
			}
		}
		if err != nil {
			return fmt.Errorf("entry %d: %w", i, err)
		}
		e.time = ledgerTime
		l.entries = append(l.entries, e)
	}
	return nil
}

// listVerdicts returns all verdicts of a log, oldest first. Its pages are small, so that paging is rehearsed too.
func listVerdicts(get func(path string) ([]byte, error)) (all []verdict, _ error) {
	for path := "/v1/verdicts?limit=7"; path != ""; {
		page, err := access.JSON[struct {
			Verdicts []verdict
			Next     string
		}](get(path))
		if err != nil {
			return nil, err
		}
		all, path = append(all, page.Verdicts...), page.Next
	}
	slices.Reverse(all)
	return all, nil
}

// logSize returns the size in a C2SP checkpoint.
func logSize(note []byte, err error) (uint64, error) {
	if err != nil {
		return 0, err
	}
	_, rest, _ := strings.Cut(string(note), "\n")
	size, _, _ := strings.Cut(rest, "\n")
	return strconv.ParseUint(size, 10, 64)
}

// readEntries returns all entries of a log, from its C2SP entry bundles.
func readEntries(get func(path string) ([]byte, error)) (entries [][]byte, _ error) {
	const width = 256
	size, err := logSize(get("/checkpoint"))
	for first := uint64(0); first < size && err == nil; first += width {
		path := fmt.Sprintf("/tile/entries/%03d", first/width)
		if size-first < width {
			path += fmt.Sprintf(".p/%d", size-first)
		}
		var bundle []byte
		for bundle, err = get(path); len(bundle) >= 2; {
			end := min(2+int(binary.BigEndian.Uint16(bundle)), len(bundle))
			entries, bundle = append(entries, bundle[2:end]), bundle[end:]
		}
	}
	return entries, err
}

// NewestPath is the route whose answer NewestVerdict reads.
const NewestPath = "/v1/verdicts?limit=1"

// NewestVerdict returns the id of the first verdict in a list, or zero.
func NewestVerdict(body []byte, err error) (id treaty.Hash) {
	if list, _ := access.JSON[struct{ Verdicts []verdict }](body, err); len(list.Verdicts) > 0 {
		return list.Verdicts[0].ID
	}
	return id
}
