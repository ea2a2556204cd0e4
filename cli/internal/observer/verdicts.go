package observer

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strconv"
	"strings"

	"filippo.io/torchwood"
	"golang.org/x/mod/sumdb/tlog"
	"golang.org/x/sync/errgroup"

	"truceline/internal/events"
	"truceline/node/observe/view"
	"truceline/treaty"
)

// prove fetches the verdict with the given id, and verifies that it is in the ledger at index. It returns the verdict
// and its entry.
func (p *Page) prove(ctx context.Context, id treaty.Hash, index uint64) (*treaty.Verdict, []byte, error) {
	entry, err := p.cfg.Node.Get(ctx, "/v1/verdicts/"+id.String()+"/entry", treaty.MaxRecord)
	if codeOf(err) != 0 {
		return nil, nil, fmt.Errorf("%w: the node does not provide the proof: %v", errFalse, err)
	}
	if err != nil {
		return nil, nil, err
	}
	if treaty.HashOf(entry) != id {
		return nil, nil, fmt.Errorf("%w: the node sent an entry that does not match this id", errFalse)
	}
	v, err := p.cfg.Net.ParseVerdict(entry)
	if err == nil {
		err = p.ledger.check(ctx, index, entry)
	}
	return v, entry, err
}

// view verifies v, the node's description of a verdict, and overwrites the fields of v with the verified values. If v
// claims that another verdict supersedes it, the superseding verdict is verified too.
func (p *Page) view(ctx context.Context, v *view.Verdict) error {
	var err error
	if v.Verdict, _, err = p.prove(ctx, v.ID, v.Index); err != nil {
		return p.refuse("verdict "+v.ID.Short(), err)
	}
	v.Status, v.Withdrawn, v.Exercise, v.Likelihood = "FINAL", false, v.Verdict.Exercise, view.LikelihoodOf(v.Verdict)
	v.Place, v.Contested = view.PlaceOf(nil, v.Verdict.Position), false
	at := "/v1/verdicts/" + v.ID.String()
	v.Links = view.Links{
		Entry: at + "/entry", Proof: at + "/proof", Policy: "/v1/policy",
		Incident: "/v1/incidents/" + v.Verdict.Incident.String(),
	}
	p.protect(ctx, v)
	if v.Later() != nil { // superseded under a later accord, which cannot be verified here
		v.SupersededBy = treaty.Hash{}
	}
	if !v.SupersededBy.IsZero() {
		var by view.Verdict
		b, err := p.cfg.Node.Get(ctx, "/v1/verdicts/"+v.SupersededBy.String(), maxAnswer)
		if err == nil {
			err = json.Unmarshal(b, &by)
		}
		var later *treaty.Verdict
		if err == nil {
			later, _, err = p.prove(ctx, v.SupersededBy, by.Index)
		}
		if err == nil && later.Amends != v.ID {
			err = fmt.Errorf("%w: the verdict named as its successor does not supersede it", errFalse)
		}
		if err != nil {
			return p.refuse("verdict "+v.ID.Short(), err)
		}
		v.Status, v.Withdrawn = "SUPERSEDED", later.Withdrawn
		v.Contested = v.Verdict.Outcome == treaty.Breach && events.IsContested(later)
	}
	return nil
}

// views verifies the given verdicts, and returns those that pass. The failures are recorded for the Report.
func (p *Page) views(ctx context.Context, all []view.Verdict) ([]view.Verdict, error) {
	var some errgroup.Group
	some.SetLimit(8) // concurrent requests, to hide the latency of a distant node
	holds := make([]bool, len(all))
	for i := range all {
		some.Go(func() error {
			err := p.view(ctx, &all[i])
			if holds[i] = err == nil; isInvalid(err) {
				return nil
			}
			return err
		})
	}
	if err := some.Wait(); err != nil {
		return nil, err
	}
	out := make([]view.Verdict, 0, len(all))
	for i := range all {
		if holds[i] {
			out = append(out, all[i])
		}
	}
	return out, nil
}

func (p *Page) list(w http.ResponseWriter, r *http.Request) {
	var v view.VerdictList
	err := p.ask(r, r.URL.RequestURI(), &v)
	if err == nil {
		v.Verdicts, err = p.views(r.Context(), v.Verdicts)
	}
	if err != nil {
		p.fail(w, err)
		return
	}
	v.Exercise, v.EarlierAccord = p.cfg.Net.Accord.Exercise, p.cfg.Net.Accord.Follows
	if below, all := wholeBelow(r.URL.Query()); all {
		p.reportOmitted(&v, below)
	}
	if !strings.HasPrefix(v.Next, "/v1/verdicts?") {
		v.Next = ""
	}
	answer(w, http.StatusOK, v)
}

// find fetches and verifies the verdict whose id is in the request's path. On failure it sends the error response and
// reports false.
func (p *Page) find(w http.ResponseWriter, r *http.Request) (v view.Verdict, ok bool) {
	id, err := treaty.ParseHash(r.PathValue("id"))
	if err != nil {
		answer(w, http.StatusBadRequest, map[string]any{"error": err.Error(), "exercise": p.cfg.Net.Accord.Exercise})
		return v, false
	}
	if err = p.ask(r, "/v1/verdicts/"+id.String(), &v); err == nil {
		v.ID = id // verify the requested id, not the one in the response
		err = p.view(r.Context(), &v)
	}
	if err != nil {
		p.fail(w, err)
	}
	return v, err == nil
}

func (p *Page) verdict(w http.ResponseWriter, r *http.Request) {
	if v, ok := p.find(w, r); ok {
		answer(w, http.StatusOK, v)
	}
}

func (p *Page) entry(w http.ResponseWriter, r *http.Request) {
	if v, ok := p.find(w, r); ok {
		// The encoding is canonical, so encoding the verdict again yields exactly its ledger entry.
		plain(w, "application/octet-stream", p.cfg.Net.VerdictEntry(v.Verdict))
	}
}

func (p *Page) proof(w http.ResponseWriter, r *http.Request) {
	v, ok := p.find(w, r)
	if !ok {
		return
	}
	tree, note, err := p.ledger.holding(r.Context(), v.Index)
	var proof tlog.RecordProof
	if err == nil {
		proof, err = tlog.ProveRecord(tree.N, int64(v.Index), p.ledger.hashes(r.Context(), tree))
	}
	if err != nil {
		p.fail(w, p.refuse("verdict "+v.ID.Short(), p.ledger.classify(err)))
		return
	}
	plain(w, "text/plain; charset=utf-8", treaty.FormatProof(v.Index, proof, note))
}

// incident serves an incident with its records and verdicts verified against the ledger. The parties' replies are not
// verified.
func (p *Page) incident(w http.ResponseWriter, r *http.Request) {
	var v view.Incident
	err := p.ask(r, r.URL.RequestURI(), &v)
	if err == nil {
		v.Verdicts, err = p.views(r.Context(), v.Verdicts)
	}
	for i := range v.Records {
		if err != nil {
			break
		}
		err = p.record(r.Context(), &v.Records[i])
	}
	// A public log has no record of the incident's proposal, so the incident's id is taken from the verdicts.
	if v.ID = (treaty.Hash{}); len(v.Records) > 0 && v.Records[0].Incident != nil {
		v.ID = v.Records[0].ID
	} else if p.cfg.Net.IsPublicLog() && len(v.Verdicts) > 0 {
		v.ID = v.Verdicts[0].Verdict.Incident
	}
	if err == nil && v.ID.String() != r.PathValue("id") {
		err = fmt.Errorf("%w: the node shows another incident", errFalse)
	}
	if err != nil {
		p.fail(w, p.refuse("incident "+r.PathValue("id"), err))
		return
	}
	v.Exercise = p.cfg.Net.Accord.Exercise
	if !strings.HasPrefix(v.Next, "/v1/incidents/"+v.ID.String()+"?") {
		v.Next = ""
	}
	answer(w, http.StatusOK, v)
}

func (p *Page) record(ctx context.Context, v *view.Record) error {
	entry, _, _, err := p.ledger.entry(ctx, v.Index)
	if err != nil {
		return err
	}
	rec, err := p.cfg.Net.ReadRecord(entry)
	if err != nil {
		return err
	}
	if rec.ID != v.ID {
		return fmt.Errorf("%w: the ledger has another record at %d", errFalse, v.Index)
	}
	*v = view.Record{
		ID: rec.ID, Index: v.Index, Nation: rec.Nation, Time: rec.Time, Incident: rec.Incident,
		Attestation: rec.Attestation, Remark: rec.Remark,
	}
	return nil
}

// stream relays the node's server-sent events, and verifies each verdict in them.
func (p *Page) stream(w http.ResponseWriter, r *http.Request) {
	from, err := p.cfg.Node.Open(r.Context(), "/v1/stream", r.Header.Get("Last-Event-ID"))
	if err != nil {
		p.fail(w, err)
		return
	}
	defer from.Close()
	w.Header().Set("Content-Type", "text/event-stream")
	lines, flush := bufio.NewScanner(from), http.NewResponseController(w)
	lines.Buffer(nil, maxAnswer)
	for lines.Scan() {
		line := lines.Text()
		if data, ok := strings.CutPrefix(line, "data: "); ok {
			var v view.Verdict
			err := json.Unmarshal([]byte(data), &v)
			if err == nil {
				err = p.view(r.Context(), &v)
			}
			b, errJSON := json.Marshal(v)
			if errors.Join(err, errJSON) != nil {
				continue // browsers ignore an event that has no data line
			}
			line = "data: " + string(b)
		}
		if _, err := fmt.Fprintln(w, line); err != nil || line == "" && flush.Flush() != nil {
			return
		}
	}
}

func (p *Page) checkpoint(w http.ResponseWriter, r *http.Request) {
	if err := p.ledger.update(r.Context()); err != nil {
		p.fail(w, p.refuse("the ledger", err))
		return
	}
	_, note := p.ledger.now()
	plain(w, "text/plain; charset=utf-8", note)
}

func (p *Page) checkpointView(w http.ResponseWriter, r *http.Request) {
	if err := p.ledger.update(r.Context()); err != nil {
		p.fail(w, p.refuse("the ledger", err))
		return
	}
	tree, note := p.ledger.now()
	v := view.Checkpoint{
		Origin: p.cfg.Net.Origin(), Exercise: p.cfg.Net.Accord.Exercise, Size: uint64(tree.N),
		Root: treaty.Hash(tree.Hash), Note: string(note),
		Signers: []treaty.Nation{},
	}
	for _, k := range p.cfg.Net.Nations() {
		if strings.Contains(string(note), "\u2014 "+p.cfg.Net.CosignerName(k)+" ") {
			v.Signers = append(v.Signers, k)
		}
	}
	v.Missing = p.cfg.Net.Missing(v.Signers)
	answer(w, http.StatusOK, v)
}

func (p *Page) consistency(w http.ResponseWriter, r *http.Request) {
	older, errA := strconv.ParseInt(r.PathValue("older"), 10, 64)
	newer, errB := strconv.ParseInt(r.PathValue("newer"), 10, 64)
	tree, _ := p.ledger.now()
	if errA != nil || errB != nil || older < 1 || older >= newer || newer > tree.N {
		answer(w, http.StatusNotFound,
			map[string]any{
				"error":    fmt.Sprintf("want two sizes up to %d, the smaller one first", tree.N),
				"exercise": p.cfg.Net.Accord.Exercise,
			})
		return
	}
	hashes := p.ledger.hashes(r.Context(), tree)
	proof, err := tlog.ProveTree(newer, older, hashes)
	var root tlog.Hash
	if err == nil {
		root, err = tlog.TreeHash(older, hashes)
	}
	if err != nil {
		p.fail(w, p.refuse("the ledger", p.ledger.classify(err)))
		return
	}
	plain(w, "text/plain; charset=utf-8", treaty.FormatConsistency(treaty.Hash(root), proof))
}

// tile serves a C2SP tile (c2sp.org/tlog-tiles), built from verified hashes and entries.
func (p *Page) tile(w http.ResponseWriter, r *http.Request) {
	t, err := torchwood.ParseTilePath("tile/" + r.PathValue("path"))
	tree, _ := p.ledger.now()
	level := max(t.L, 0)
	first := t.N * torchwood.TileWidth
	if err != nil || first+int64(t.W) > tree.N>>(torchwood.TileHeight*level) {
		answer(w, http.StatusNotFound,
			map[string]any{
				"error":    "there is no such tile, or it is not final yet",
				"exercise": p.cfg.Net.Accord.Exercise,
			})
		return
	}
	indexes := make([]int64, t.W)
	for i := range indexes {
		indexes[i] = tlog.StoredHashIndex(torchwood.TileHeight*level, first+int64(i))
	}
	hashes, err := p.ledger.hashes(r.Context(), tree).ReadHashes(indexes)
	var out []byte
	if err == nil && t.L >= 0 {
		for _, h := range hashes {
			out = append(out, h[:]...)
		}
	}
	if err == nil && t.L < 0 {
		var read [][]byte
		if read, err = p.ledger.tiles.ReadTiles(r.Context(), []tlog.Tile{t}); err == nil {
			out = read[0]
			err = checkBundle(out, hashes)
		}
	}
	if err != nil {
		p.fail(w, p.refuse("the ledger", p.ledger.classify(err)))
		return
	}
	plain(w, "application/octet-stream", out)
}

// checkBundle returns an error unless a bundle's entries have exactly the given hashes.
func checkBundle(bundle []byte, hashes []tlog.Hash) error {
	for i, h := range hashes {
		entry, rest, err := torchwood.ReadTileEntry(bundle)
		if err != nil {
			return err
		}
		if tlog.RecordHash(entry) != h {
			return fmt.Errorf("entry %d of the bundle does not match its hash", i)
		}
		bundle = rest
	}
	if len(bundle) > 0 {
		return errors.New("the bundle has more entries")
	}
	return nil
}
