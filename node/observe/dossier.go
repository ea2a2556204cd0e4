package observe

import (
	"errors"
	"net/http"

	"truceline/node/observe/report"
	"truceline/treaty"
)

// What a dossier shows of what nations say. The index bounds each nation's share of the records (about.go).
const (
	maxDossierRecords  = 2000
	remarksOfOneNation = 20
)

// DossierOf puts together what a node answers about a verdict. said are the records about its incident and itself,
// oldest first.
func DossierOf(net *treaty.Network, v *VerdictView, said []RecordView, replies []ReplyView) *report.Dossier {
	d := &report.Dossier{
		ID: v.ID, Index: v.Index, Verdict: v.Verdict, Net: net, Uncertainty: v.Uncertainty,
		SupersededBy: v.SupersededBy, Standing: v.Standing, Withdrawn: v.Withdrawn, Harm: v.Harm, Places: v.places(),
		Said: map[treaty.Nation]report.Said{}, More: len(said) >= maxDossierRecords,
	}
	remarks := map[treaty.Nation]int{}
	for _, r := range said {
		// A second attestation does not count.
		if _, spoke := d.Said[r.Nation]; r.Attestation != nil && r.Attestation.Incident == v.Verdict.Incident && !spoke {
			d.Said[r.Nation] = report.Said{Time: r.Time, Assessment: r.Attestation.Assessment}
		}
		if _, harm := treaty.ReadHarm(r.Remark); r.Remark == nil || harm { // which has a place of its own
			continue
		}
		if remarks[r.Nation]++; remarks[r.Nation] > remarksOfOneNation {
			d.More = true
			continue
		}
		d.Remarks = append(d.Remarks, report.Remark{
			Nation: r.Nation, Time: r.Time, Text: r.Remark.Text,
			Withdraws: r.Remark.Withdraws != nil,
		})
	}
	for _, r := range replies {
		d.Replies = append(d.Replies, report.Reply{Party: r.Party, Text: r.Text, Nations: r.Nations})
	}
	for _, m := range v.Misbehaviour {
		d.Notes = append(d.Notes, report.Note{Nation: m.Nation, Kind: m.Kind})
	}
	for _, n := range v.Notices {
		d.Notices = append(d.Notices, report.Notice{Notice: n.Notice, Nations: n.Nations, Accord: n.Accord})
	}
	return d
}

// dossier answers with a verdict as a page to print. Whoever followed a damaged link reads that there is no such
// verdict.
func (s *Server) dossier(w http.ResponseWriter, r *http.Request) {
	q, err := only(r, "lang")
	in, errLanguage := languageOf(r, q)
	if err := errors.Join(err, errLanguage); err != nil {
		s.fail(w, http.StatusBadRequest, "%s", err)
		return
	}
	h := w.Header()
	h.Set("Vary", "Accept-Language")
	h.Set("Cache-Control", "no-cache")
	h.Set("Content-Security-Policy",
		"default-src 'none'; style-src "+report.StyleHash()+
			"; base-uri 'none'; form-action 'none'; frame-ancestors 'none'")
	id, err := treaty.ParseHash(r.PathValue("id"))
	index, final, found := s.cfg.Ledger.Find(id)
	var entry []byte
	if size := s.cfg.Ledger.CosignedSize(); err == nil && found && final && index < size {
		if entry, err = s.cfg.Ledger.Entry(index); err != nil {
			s.internal(w, err)
			return
		}
	}
	if !treaty.IsVerdict(entry) {
		b, err := report.NoVerdict(in, r.PathValue("id"))
		if err != nil {
			s.internal(w, err)
			return
		}
		h.Set("Content-Type", "text/html; charset=utf-8")
		w.WriteHeader(http.StatusNotFound)
		_, _ = w.Write(b)
		return
	}
	d, err := s.dossierOf(index)
	if err != nil {
		s.internal(w, err)
		return
	}
	d.From = baseOf(r)
	b, err := d.HTML(in, true)
	if err != nil {
		s.internal(w, err)
		return
	}
	s.plain(w, "text/html; charset=utf-8", b)
}

// dossierOf reads all about the verdict at a ledger index.
func (s *Server) dossierOf(index uint64) (*report.Dossier, error) {
	size, _, _ := s.cfg.Ledger.Cosigned()
	v, err := s.view(index)
	if err != nil {
		return nil, err
	}
	about := []treaty.Hash{v.Verdict.Incident, v.ID}
	indexes, err := s.saidAbout(about, 0, size, maxDossierRecords)
	if err != nil {
		return nil, err
	}
	said := make([]RecordView, len(indexes))
	for n, i := range indexes {
		if said[n], err = s.record(i); err != nil {
			return nil, err
		}
	}
	var replies []ReplyView
	for _, a := range about {
		more, err := s.repliesTo(a)
		if err != nil {
			return nil, err
		}
		replies = append(replies, more...)
	}
	d := DossierOf(s.cfg.Net, &v, said, replies)
	d.Size, d.Time = size, s.cfg.Ledger.FinalLedgerTime()
	d.Root, err = s.cfg.Ledger.RootAt(size)
	return d, err
}
