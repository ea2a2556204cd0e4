package consultation

import (
	"errors"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"slices"

	ucli "github.com/urfave/cli/v2"

	"truceline/cli/internal/client"
	"truceline/cli/internal/term"
	"truceline/internal/exit"
	"truceline/publish/offline"
	"truceline/publish/view"
	"truceline/treaty"
)

// maxComplete bounds a node's list of the entries between two hourly counts.
const maxComplete = 256 << 20

// A collector fetches the excerpt (offline.Excerpt) of one consultation, all under one checkpoint.
type collector struct {
	c     *ucli.Context
	cl    *client.Client
	view  *view.Consultation
	net   *treaty.Network
	note  []byte
	tiles *client.Entries
	x     *offline.Excerpt
	// first is the index at which x.Range begins, and `count` the hourly count there. The count is nil while the range
	// is empty, and zero at the start of the log.
	first uint64
	count *treaty.HourlyCount
	// singles holds the indexes of the entries that belong in x.Earlier.
	singles map[uint64]bool
}

// collect fetches a consultation with its proofs. If its latest round continues a consultation under the previous
// accord, it fetches that one too.
func collect(c *ucli.Context, cl *client.Client, v *view.Consultation) (d *offline.Dossier, err error) {
	k := &collector{c: c, cl: cl, view: v, x: new(offline.Excerpt), singles: map[uint64]bool{}}
	if d, err = k.begin(); err != nil {
		return nil, err
	}
	entries := slices.Concat(k.x.NonVerdicts, k.x.Range)
	if !k.net.Accord.Policy.CountsHourly() {
		if entries, err = k.addOwnEntries(); err != nil {
			return nil, err
		}
	}
	told, _ := offline.EntriesOf(k.net, v.ID, entries)
	if len(told) == 0 {
		return nil, exit.Unreachable(errors.New("the signed ledger lacks that consultation: ask another node"))
	}
	from := offline.NeededFrom(k.net.Accord, told)
	if v.Continues != "" && offline.MayContinue(k.net, told, entries) {
		if d.Before, err = k.predecessor(); err != nil {
			return nil, err
		} else if d.Before != nil {
			from = 0
		}
	}
	if err := k.addPeriod(from); err != nil {
		return nil, err
	}
	records, decided := offline.NamedRecords(k.net, told, entries, from)
	if !k.net.Accord.Policy.RoundsBind() { // no entry names these answers
		for _, a := range slices.Concat(v.Answers, v.Said) {
			records[a.Record] = true
		}
	}
	if d.Unsourced, err = k.addNamed(records, decided); err != nil {
		return nil, err
	}
	return d, k.addProofs()
}

// begin fetches the accord, the checkpoint, and the shortest range that proves the consultation's entries.
func (k *collector) begin() (*offline.Dossier, error) {
	accord, err := k.cl.Get(k.c.Context, "/v1/accord", treaty.MaxAccordFile)
	if err != nil {
		return nil, err
	}
	if k.net, err = offline.ParseAccord(accord); err != nil {
		return nil, exit.Unreachable(fmt.Errorf("the node's accord cannot be read: ask another node: %w", err))
	}
	// The list only saves reading the whole log. The range goes back as far as the list is short.
	if listed, err := k.complete(""); err == nil {
		k.x.NonVerdicts = listed.Others
	}
	if k.note, err = k.cl.GetWithRetry(k.c.Context, "/checkpoint", treaty.MaxCheckpointNote); err != nil {
		return nil, err
	}
	policy := k.net.LogOf(k.note).Policy()
	ledger, err := offline.OpenLedger(k.note, policy)
	if err != nil {
		return nil, fmt.Errorf("NOT VERIFIED: %w", err)
	}
	k.tiles, k.first = k.cl.Entries(ledger.Tree), uint64(ledger.Tree.N)
	if k.net.Accord.Policy.CountsHourly() {
		err = k.extendRange(func(c *treaty.HourlyCount) bool { return c.NonVerdicts.Count <= uint64(len(k.x.NonVerdicts)) })
	}
	return &offline.Dossier{Policy: policy, Accord: accord, Checkpoint: k.note, Excerpt: k.x}, err
}

// complete fetches the entries, other than verdicts, that the last hourly count covers.
func (k *collector) complete(query string) (listed view.Complete, err error) {
	path := "/v1/complete?verdicts=0" + query
	b, err := k.cl.GetWithRetry(k.c.Context, path, maxComplete)
	if err == nil {
		err = k.cl.Decode(b, path, &listed)
	}
	return listed, err
}

// extendRange reads the log backwards, until the range begins at a sufficient hourly count or at the start of the log.
func (k *collector) extendRange(sufficient func(*treaty.HourlyCount) bool) error {
	bar := term.NewDisplay(k.c.App.ErrWriter)
	defer bar.Close()
	var read [][]byte
	for k.first > 0 && (k.count == nil || !sufficient(k.count)) {
		k.first--
		e, err := k.entry(k.first)
		if err != nil {
			return err
		}
		if read, k.count = append(read, e), nil; treaty.IsHourlyCount(e) {
			k.count, _ = k.net.ParseHourlyCount(e)
		}
		if bar.Live() {
			bar.Progress(term.Bar{Label: "log", Done: int64(len(read)), Unit: "entries"})
		}
	}
	if k.first == 0 {
		k.count = new(treaty.HourlyCount)
	}
	slices.Reverse(read)
	k.x.Range, k.x.NonVerdicts = append(read, k.x.Range...), k.x.NonVerdicts[:min(k.count.NonVerdicts.Count, uint64(len(k.x.NonVerdicts)))]
	return nil
}

// trimRange lets the range begin at its last hourly count that is not later than `from`.
func (k *collector) trimRange(from treaty.Time) {
	for i, e := range slices.Backward(k.x.Range) {
		if !treaty.IsHourlyCount(e) {
			continue
		}
		if count, err := k.net.ParseHourlyCount(e); err == nil && count.LedgerTime <= from {
			for _, e := range k.x.Range[:i] {
				if treaty.IsDerived(e) && !treaty.IsVerdict(e) && !treaty.IsStatement(e) && !treaty.IsHourlyCount(e) {
					k.x.NonVerdicts = append(k.x.NonVerdicts, e)
				}
			}
			k.x.Range, k.first, k.count = k.x.Range[i:], k.first+uint64(i), count
			return
		}
	}
}

// addPeriod makes the excerpt cover all verdicts since a time, by the range if possible.
func (k *collector) addPeriod(from treaty.Time) error {
	isEarly := func(c *treaty.HourlyCount) bool { return c.LedgerTime <= from }
	if !k.net.LogOf(k.note).IsPublicLog() && (k.count == nil || !isEarly(k.count)) {
		if selected, err := k.selectPeriod(from); selected || err != nil {
			return err
		}
	}
	err := k.extendRange(isEarly)
	k.trimRange(from)
	return err
}

// addNamed adds those of the given records that precede the range. It returns the verdicts of the decided inquiries
// that have lost their sources according to the node.
func (k *collector) addNamed(
	records map[treaty.Hash]bool, decided []*treaty.Inquiry,
) (unsourced []treaty.Hash, _ error) {
	for _, e := range k.x.Range {
		if !treaty.IsDerived(e) || treaty.IsStatement(e) {
			delete(records, treaty.EntryID(e))
		}
	}
	collection := map[treaty.Hash]string{}
	for id := range records {
		collection[id] = "consultations"
	}
	for _, q := range decided {
		for _, vote := range q.Votes {
			if records[vote.Record] {
				collection[vote.Record] = "inquiries"
			}
		}
		var shown view.Inquiry
		if err := k.read("/v1/inquiries/"+q.Request.ID().String(), &shown); err != nil {
			return nil, err
		}
		if shown.Unsourced {
			unsourced = append(unsourced, q.Verdict)
		}
	}
	for _, id := range slices.SortedFunc(maps.Keys(collection), treaty.CompareHash) {
		proof, err := k.cl.GetWithRetry(k.c.Context, "/v1/"+collection[id]+"/"+id.String()+"/proof", treaty.MaxProof)
		if err != nil {
			return nil, err
		}
		index, err := offline.IndexOf(proof)
		if err != nil {
			return nil, exit.Unreachable(err)
		}
		k.singles[index] = true
	}
	return unsourced, nil
}

// addProofs fetches the opening and the single entries, and the proof of the range.
func (k *collector) addProofs() (err error) {
	if k.x.Opening, err = k.proven(k.view.Index); err != nil {
		return err
	}
	for _, index := range slices.Sorted(maps.Keys(k.singles)) {
		if index >= k.first {
			break
		}
		p, err := k.proven(index)
		if err != nil {
			return err
		}
		k.x.Earlier = append(k.x.Earlier, p)
	}
	if len(k.x.Range) == 0 {
		return nil
	}
	head, err := k.proven(k.first)
	k.x.RangeProof = head.Proof
	return err
}

// predecessor fetches the consultation that this one continues. It returns nil if the node does not have the previous
// accord's ledger, for example because its nation has just joined.
func (k *collector) predecessor() (*offline.Dossier, error) {
	cl := k.cl.At(k.net.Accord.Follows)
	page, err := listConsultations(k.c, cl, url.Values{"party": {string(k.view.Party)}})
	if err != nil && !refused(err) {
		return nil, err
	}
	for _, earlier := range page.Consultations {
		if earlier.ID.Short() != k.view.Continues || len(earlier.Events) == 0 {
			continue
		}
		// One nation's request can name any consultation.
		last := earlier.Events[len(earlier.Events)-1]
		if offline.ClosedBefore(k.net.Accord, last.State, last.LedgerTime) {
			return nil, nil
		}
		return collect(k.c, cl, &earlier)
	}
	term.Note(k.c, "This continues consultation %s under the previous accord, which this node does not have. "+
		"The folder lacks its breaches: export from a nation that was a member then.\n",
		term.Printable(k.view.Continues))
	return nil, nil
}

// refused reports whether err is an HTTP 404 or 400 from a node.
func refused(err error) bool {
	s, ok := errors.AsType[*client.Status](err)
	return ok && (s.Code() == http.StatusNotFound || s.Code() == http.StatusBadRequest)
}

func (k *collector) entry(index uint64) ([]byte, error) {
	entry, err := k.tiles.Entry(k.c.Context, int64(index))
	return entry, withheld(index, err)
}

func (k *collector) proven(index uint64) (offline.Proven, error) {
	entry, err := k.entry(index)
	if err != nil {
		return offline.Proven{}, err
	}
	proof, err := k.tiles.Prove(k.c.Context, int64(index))
	return offline.Proven{Entry: entry, Proof: treaty.FormatProof(index, proof, k.note)}, withheld(index, err)
}

func withheld(index uint64, err error) error {
	if err == nil {
		return nil
	}
	return exit.Unreachable(fmt.Errorf("the node does not show entry %d of the ledger that the nations signed: "+
		"ask another node: %w", index, err))
}

// read fetches path and decodes the JSON response into v. It retries after HTTP 429.
func (k *collector) read(path string, v any) error {
	b, err := k.cl.GetWithRetry(k.c.Context, path, client.MaxAnswer)
	if err != nil {
		return err
	}
	return k.cl.Decode(b, path, v)
}
