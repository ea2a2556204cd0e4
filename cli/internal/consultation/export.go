package consultation

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"os"
	"slices"

	ucli "github.com/urfave/cli/v2"
	"golang.org/x/mod/sumdb/tlog"

	"truceline/cli/internal/casefolder"
	"truceline/cli/internal/client"
	"truceline/cli/internal/term"
	"truceline/cli/internal/verify"
	"truceline/cli/offline"
	"truceline/internal/standing"
	"truceline/node/observe/view"
	"truceline/treaty"
)

func consultationExport(c *ucli.Context) error {
	dir := c.String("out")
	if err := cmp.Or(verify.CheckLanguage(c), term.RequireFlags(c, "out")); err != nil {
		return err
	}
	if there, err := os.ReadDir(dir); err == nil && len(there) > 0 {
		return term.Usagef("%s holds files already: name a new folder", dir)
	}
	cl, err := client.New(c.String("from"))
	if err != nil {
		return err
	}
	v, err := readConsultation(c, cl)
	if err != nil {
		return err
	}
	trust, err := verify.ReadTrust(c, c.String("policy"))
	if err != nil {
		return err
	}
	net, lineage, err := cl.Lineage(c.Context, offline.MaxLineage)
	if err != nil {
		return err
	}
	trustsNode := !trust.Given()
	trust.Assume(net)
	if _, err = trust.Unpack(lineage); err == nil {
		_, err = trust.Reach(net)
	}
	if err != nil {
		return fmt.Errorf("NOT VERIFIED: %w", err)
	}
	d, err := collect(c, cl, &v, laterVerdicts{})
	if err != nil {
		return err
	}
	done, err := verifyExport(c, cl, d, v.ID)
	if err == nil {
		err = trust.Describe(done)
	}
	if err != nil {
		return fmt.Errorf("the node's answer does not verify; nothing was written; ask another node: %w", err)
	}
	if err := casefolder.Write(c.Context, dir, d, lineage); err != nil {
		return err
	}
	if err := done.WriteBriefing(dir, c.String("lang")); err != nil {
		return err
	}
	if c.Bool("json") {
		return term.PrintJSON(c, map[string]any{"folder": dir, "page": done.Page, "verified": done})
	}
	term.Printf(c, "%s\n", dir)
	verify.ShowConsultation(c, done)
	if d.PostQuantum != nil && !done.PostQuantum.Protected {
		term.Note(c, "To add the post-quantum proof later: truceline consultation protect %s\n", dir)
	}
	if trustsNode {
		term.Note(c, "This result is valid only if the node named the true accord.\n")
	}
	term.Note(c, "To check it, anywhere: truceline verify %s founding.cbor\n", dir)
	return nil
}

// verifyExport verifies the dossier of the consultation with the given id, and adds its post-quantum proofs.
func verifyExport(c *ucli.Context, cl *client.Client, d *offline.Dossier, id treaty.Hash) (*casefolder.Result, error) {
	proven, err := offline.VerifyConsultation(d)
	if err != nil {
		return nil, err
	}
	if proven.ID != id {
		return nil, fmt.Errorf("it is consultation %s", proven.ID.Short())
	}
	if err := proven.CheckProofs(false); err != nil {
		return nil, err
	}
	if proven, err = protect(c, cl, d, proven); err != nil {
		return nil, err
	}
	return casefolder.NewResult(proven), nil
}

// collector fetches entries with their proofs, all under one checkpoint.
type collector struct {
	c      *ucli.Context
	cl     *client.Client
	ledger *offline.Ledger
	tiles  *client.Entries
	note   []byte
	net    *treaty.Network
	views  map[treaty.Hash]view.Verdict // the breaches fetched so far, by id

	inquiries map[treaty.Hash]bool // the inquiries that produced the verdicts fetched so far
	later     laterVerdicts
}

// laterVerdicts holds, by accord, the verdicts that supersede an earlier accord's breaches. Only the later accord's
// checkpoint can prove them, and no entry of its consultation need announce them.
type laterVerdicts map[treaty.Hash][]treaty.Hash

// collect fetches a consultation with its proofs. If the consultation continues one from the previous accord, it
// fetches that one too.
func collect(c *ucli.Context, cl *client.Client, v *view.Consultation, later laterVerdicts) (d *offline.Dossier, err error) {
	k := &collector{
		c: c, cl: cl, views: map[treaty.Hash]view.Verdict{}, inquiries: map[treaty.Hash]bool{}, later: later,
	}
	accord, err := k.readAccord()
	if err != nil {
		return nil, err
	}
	// Fetch in this order: the ledger's hourly counts (treaty.HourlyCount, the entries that prove a list complete), the
	// consultation's entries, the checkpoint. The ledger keeps growing, so this order ensures that each response covers
	// everything fetched before it.
	counts, err := k.counts(func(last treaty.Time) treaty.Time {
		return min(v.OpenedAt-1, offline.InquiriesSince(k.net.Accord, last))
	})
	if err != nil {
		return nil, err
	}
	events, err := k.events(v.ID)
	if err != nil {
		return nil, err
	}
	if k.note, err = cl.Get(c.Context, "/checkpoint", treaty.MaxCheckpointNote); err != nil {
		return nil, err
	}
	policy := k.net.LogOf(k.note).Policy()
	if k.ledger, err = offline.OpenLedger(k.note, policy); err != nil {
		return nil, fmt.Errorf("NOT VERIFIED: %w", err)
	}
	k.tiles = cl.Entries(k.ledger.Tree)
	d = &offline.Dossier{Policy: policy, Accord: accord, Checkpoint: k.note}
	if counts != nil {
		if d.Complete, err = k.completeness(counts); err != nil {
			return nil, err
		}
		events = withRecent(events, v.ID, counts.Until.Index, d.Complete.After)
	}
	bar := term.NewDisplay(c.App.ErrWriter)
	defer bar.Close()
	records := map[treaty.Hash]bool{}
	// Under rules 0, take the answers' records from the node's description. Under later rules, the consultation's
	// entries, which are read below, name every answer.
	if !k.net.Accord.Policy.RoundsBind() {
		for _, a := range append(v.Answers, v.Said...) {
			records[a.Record] = true
		}
	}
	var withdrawn []treaty.Hash
	for i, index := range events {
		if bar.Live() {
			bar.Progress(term.Bar{Label: "consultation", Done: int64(i), Total: int64(len(events)), Unit: "entries"})
		}
		t := offline.Told{}
		if t.Proven, err = k.entry(index); err != nil {
			return nil, err
		}
		told, _, _, err := treaty.PeekConsultation(t.Entry)
		if err != nil {
			return nil, term.Unreachable(
				fmt.Errorf("entry %d is not about a consultation: ask another node: %w", index, err))
		}
		if told.Grounds != nil {
			if t.Verdicts, err = k.breaches(told, index); err != nil {
				return nil, err
			}
		}
		d.Told, withdrawn = append(d.Told, t), append(withdrawn, told.Withdrawn)
		for _, a := range told.Answers {
			records[a.Record] = true
		}
		if !told.Answer.IsZero() {
			records[told.Answer] = true
		}
	}
	for _, id := range slices.SortedFunc(maps.Keys(records), treaty.CompareHash) {
		p, err := k.record("consultations", id)
		if err != nil {
			return nil, err
		}
		d.Answers = append(d.Answers, p)
	}
	if v.Continues != "" && !k.net.Accord.Follows.IsZero() {
		if d.Before, err = collectPredecessor(c, cl, v, k.net.Accord, later); err != nil {
			return nil, err
		}
	}
	if d.Related, d.Harm, err = k.statusAndHarm(withdrawn); err != nil {
		return nil, err
	}
	bar.Close()
	if counts != nil {
		d.Period, err = k.period(v, d, counts.Until.Index)
	}
	if err == nil {
		err = k.decidedInquiries(d)
	}
	if err == nil {
		d.Other, err = k.otherConsultation(v.Party)
	}
	return d, err
}

// readAccord fetches the accord file, and sets k.net.
func (k *collector) readAccord() ([]byte, error) {
	file, err := k.cl.Get(k.c.Context, "/v1/accord", treaty.MaxAccordFile)
	if err != nil {
		return nil, err
	}
	if k.net, err = offline.ParseAccord(file); err != nil {
		return nil, term.Unreachable(fmt.Errorf("the node's accord cannot be read: ask another node: %w", err))
	}
	return file, nil
}

// collectPredecessor fetches the consultation that v continues. It returns nil if the node does not have the previous
// accord's ledger, for example because its nation has just joined.
func collectPredecessor(
	c *ucli.Context, next *client.Client, v *view.Consultation, terms *treaty.Accord, later laterVerdicts,
) (*offline.Dossier, error) {
	cl := next.At(terms.Follows)
	page, err := listConsultations(c, cl, url.Values{"party": {string(v.Party)}})
	if err != nil && !refused(err) {
		return nil, err
	}
	for _, earlier := range page.Consultations {
		if earlier.ID.Short() == v.Continues {
			return collect(c, cl, &earlier, later)
		}
	}
	term.Note(c, "This continues consultation %s under the previous accord, which this node does not have. "+
		"The folder lacks its breaches: export from a nation that was a member then.\n", term.Printable(v.Continues))
	return nil, nil
}

// refused reports whether err is an HTTP 404 or 400 from a node.
func refused(err error) bool {
	s, ok := errors.AsType[*client.Status](err)
	return ok && (s.Code() == http.StatusNotFound || s.Code() == http.StatusBadRequest)
}

// events returns the ledger indexes of a consultation's entries, in ascending order.
func (k *collector) events(id treaty.Hash) (indexes []uint64, err error) {
	for path := "/v1/consultations/" + id.String(); path != ""; {
		var page view.Consultation
		if err := k.cl.Read(k.c.Context, path, &page); err != nil {
			return nil, err
		}
		var older []uint64
		for _, e := range page.Events {
			older = append(older, e.Index)
		}
		// Each page must be older than the one before, or a lying node could make this loop endless.
		if len(older) == 0 || len(indexes) > 0 && slices.Max(older) >= indexes[0] {
			return nil, term.Unreachable(errors.New("the node's pages are not in descending time order: " +
				"ask another node"))
		}
		indexes, path = append(older, indexes...), page.Earlier
	}
	return indexes, nil
}

func (k *collector) entry(index uint64) (p offline.Proven, err error) {
	entry, err := k.tiles.Entry(k.c.Context, int64(index))
	var proof tlog.RecordProof
	if err == nil {
		proof, err = k.tiles.Prove(k.c.Context, int64(index))
	}
	if err != nil {
		return p, term.Unreachable(fmt.Errorf("the node does not show entry %d of the ledger that the nations signed: ask another node: %w", index, err))
	}
	return offline.Proven{Entry: entry, Proof: treaty.FormatProof(index, proof, k.note)}, nil
}

// record fetches an entry by its id. It takes the entry's ledger index from the node's inclusion proof.
func (k *collector) record(collection string, id treaty.Hash) (p offline.Proven, err error) {
	proof, err := k.cl.GetWithRetry(k.c.Context, "/v1/"+collection+"/"+id.String()+"/proof", treaty.MaxProof)
	if err != nil {
		return p, err
	}
	index, err := offline.IndexOf(proof)
	if err != nil {
		return p, term.Unreachable(err)
	}
	if p, err = k.entry(index); err == nil && treaty.EntryID(p.Entry) != id {
		err = term.Unreachable(fmt.Errorf("the node shows another record for %s: ask another node", id.Short()))
	}
	return p, err
}

// breaches fetches the verdicts that met a trigger. `told` is the consultation's entry that reports the trigger, and
// `before` is that entry's ledger index. The verdicts are the breaches of the trigger's clauses that were neither
// superseded nor withdrawn at that index. offline.VerifyConsultation later checks that the set is exact.
func (k *collector) breaches(told *treaty.Consultation, before uint64) (out []offline.Proven, err error) {
	g := told.Grounds
	i := slices.IndexFunc(k.net.Accord.Triggers, func(t treaty.Trigger) bool { return t.ID == g.Trigger })
	if i < 0 {
		return nil, term.Unreachable(fmt.Errorf("the node's accord has no trigger %q: ask another node", g.Trigger))
	}
	var verdicts standing.Set
	views := map[treaty.Hash]view.Verdict{}
	err = k.eachVerdict(before, func(v view.Verdict) bool {
		if v.Verdict.LedgerTime < g.From { // stop: this verdict and all older ones predate the trigger's period
			return false
		}
		verdicts.Add(v.ID, v.Verdict)
		views[v.ID] = v
		return true
	})
	if err != nil {
		return nil, err
	}
	trigger := &k.net.Accord.Triggers[i]
	breaches, err := verdicts.Grounds(told, trigger, func(id treaty.Hash) (_ standing.Entry, err error) {
		var next view.Verdict
		if v := views[id]; !v.SupersededBy.IsZero() && v.Later() == nil {
			err = k.read("/v1/verdicts/"+v.SupersededBy.String(), &next)
		}
		return standing.Entry{ID: next.ID, Verdict: next.Verdict}, err
	})
	if err != nil {
		return nil, err
	}
	for _, breach := range breaches {
		v := views[breach.ID]
		p, err := k.entry(v.Index)
		if err != nil {
			return nil, err
		}
		out, k.views[v.ID] = append(out, p), v
	}
	return out, nil
}
