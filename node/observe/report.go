package observe

import (
	"cmp"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"sort"
	"strings"
	"time"

	"truceline/internal/words"
	"truceline/node/observe/report"
	"truceline/treaty"
)

// reports makes a day readable from the ledger. It keeps who listened when, because that takes a whole day's seals.
type reports struct {
	*Server
	listened listenedCache
}

// Errors of a day that the ledger has nothing of, and of an index that is a moment behind.
var (
	errNoDay    = errors.New("the ledger has no entries for that day")
	errNotAsFar = errors.New("this node is still reading its ledger: ask again in a moment")
)

func (s *reports) answer(w http.ResponseWriter, r *http.Request) {
	q, err := only(r, "lang", "format")
	day, errDay := report.ParseDay(r.PathValue("day"))
	in, errLanguage := languageOf(r, q)
	format := cmp.Or(q.Get("format"), "html")
	if !slices.Contains(report.Formats, format) {
		err = errors.Join(err, fmt.Errorf("there is no format %q: use one of %s", format,
			strings.Join(report.Formats, ", ")))
	}
	if err := errors.Join(err, errDay, errLanguage); err != nil {
		s.fail(w, http.StatusBadRequest, "%s", err)
		return
	}
	made, err := s.reportOn(day, in)
	switch {
	case errors.Is(err, errNoDay):
		s.fail(w, http.StatusNotFound, "%s", err)
		return
	case errors.Is(err, errNotAsFar):
		w.Header().Set("Retry-After", "1")
		s.fail(w, http.StatusServiceUnavailable, "%s", err)
		return
	case err != nil:
		s.internal(w, err)
		return
	}
	body, err := made.Write(in, format, true)
	if err != nil {
		s.internal(w, err)
		return
	}
	h := w.Header()
	h.Set("Cache-Control", "no-cache")
	h.Set("Vary", "Accept-Language")
	if format == "html" {
		h.Set("Content-Security-Policy",
			"default-src 'none'; style-src "+report.StyleHash()+
				"; base-uri 'none'; form-action 'none'; frame-ancestors 'none'")
	}
	if format == "markdown" || format == "csv" {
		h.Set("Content-Disposition", fmt.Sprintf("attachment; filename=%s.%s", made.Day,
			map[string]string{"markdown": "md", "csv": "csv"}[format]))
	}
	s.plain(w, map[string]string{
		"html": "text/html; charset=utf-8", "markdown": "text/markdown; charset=utf-8",
		"csv": "text/csv; charset=utf-8", "json": "application/json; charset=utf-8",
	}[format], body)
}

// reportOn makes the report as of the newest cosigned checkpoint.
func (s *reports) reportOn(day time.Time, in *words.Words) (*report.Report, error) {
	size, _, ok := s.cfg.Ledger.Cosigned()
	if !ok {
		return nil, errNoDay
	}
	if s.indexed.Load() < size {
		return nil, errNotAsFar
	}
	root, err := s.cfg.Ledger.RootAt(size)
	if err != nil {
		return nil, err
	}
	p := &s.cfg.Net.Accord.Policy
	from, until, now := treaty.Time(day.UnixNano()), treaty.Time(day.AddDate(0, 0, 1).UnixNano()),
		s.cfg.Ledger.FinalLedgerTime()
	began, err := s.began()
	if err != nil {
		return nil, err
	}
	if from > now || until <= began {
		return nil, errNoDay
	}
	// ledger time at which the last verdict on an act of the day can come
	judgedBy := until.Add(p.Horizon() + p.Deadline() + p.SealAhead())
	out := &report.Report{
		Size: size, Root: root, LedgerTime: now, Open: now <= judgedBy,
		Needed: int(p.OneModalityNations), Consultations: []report.Consultation{},
	}
	judged, err := s.judgedBetween(treaty.Time(report.Since(day).UnixNano()).Add(-p.SealAhead()), judgedBy, size)
	if err != nil {
		return nil, err
	}
	earlier, err := s.judgedBefore(out, treaty.Time(report.Since(day).UnixNano()).Add(-p.SealAhead()), judgedBy)
	if err != nil {
		return nil, err
	}
	for _, n := range s.noticesBefore(from, until) {
		out.Notices = append(out.Notices, report.Notice{Notice: n.Notice, Accord: n.Accord})
	}
	out.Make(s.cfg.Net.Accord.In(in.Code), day, append(earlier, judged...))
	out.Accord, out.Places = s.cfg.Net.Accord, s.cfg.Places
	if out.Front, err = s.front(in, from); err != nil {
		return nil, err
	}
	if out.Uncovered, out.UncoveredWithheld = []report.Span{}, s.public(); !s.public() {
		out.Uncovered, err = s.uncovered(from, max(from, began), min(until, now.Add(-p.SealAhead())), size)
		if err != nil {
			return nil, err
		}
	}
	if due := (&treaty.Coverage{Day: from}).Due(); now >= due {
		if err := s.coverDay(out, from, size, append(earlier, judged...)); err != nil {
			return nil, err
		}
	}
	out.Consultations, err = s.consultationsOn(in, from, until, size)
	return out, err
}

// began returns the time of the log's first entry: a record or, in a public log, a statement or the first hourly count.
func (s *Server) began() (treaty.Time, error) {
	first, err := s.record(0)
	if err != nil || first.Time != 0 {
		return first.Time, err
	}
	counts, err := s.rising(s.key(kindHourly), 0, 1<<63, 1)
	if err != nil || len(counts) == 0 {
		return s.cfg.Net.Accord.Founded, err
	}
	return treaty.Time(counts[0]).Add(-treaty.PublishEvery), nil
}

// judgedBefore are the verdicts of the accord before that were reached between two ledger times, while that can be
// read. It notes its checkpoint in the report.
func (s *Server) judgedBefore(r *report.Report, from, until treaty.Time) (out []report.Judged, err error) {
	if s.cfg.Before == nil || from >= s.cfg.Net.Accord.Founded {
		return nil, nil
	}
	err = s.cfg.Before(func(b *Server) error {
		size, _, ok := b.cfg.Ledger.Cosigned()
		if !ok {
			return nil
		}
		if b.indexed.Load() < size {
			return errNotAsFar
		}
		root, err := b.cfg.Ledger.RootAt(size)
		if err != nil {
			return err
		}
		r.Before = &report.Basis{Accord: b.cfg.Net.Digest, Size: size, Root: root}
		out, err = b.judgedBetween(from, until, size)
		for i := range out {
			out[i].Before = b.cfg.Net.Accord
		}
		return err
	})
	return out, err
}

// judgedBetween are the verdicts reached between two ledger times.
func (s *Server) judgedBetween(from, until treaty.Time, size uint64) (out []report.Judged, err error) {
	start, err := s.verdictsFrom(from, size)
	if err != nil {
		return nil, err
	}
	for {
		indexes, err := s.rising(s.key(kindVerdict), start, size, maxPage)
		if err != nil {
			return nil, err
		}
		for _, i := range indexes {
			id, v, err := s.verdictAt(i)
			if err != nil || v.LedgerTime > until {
				return out, err
			}
			standing, err := s.standingVerdict(v)
			if err != nil {
				return nil, err
			}
			harm, err := s.harmOf(v)
			if err != nil {
				return nil, err
			}
			out = append(out, report.Judged{ID: id, Verdict: v, Standing: !standing.IsZero(), Harm: harm})
		}
		if len(indexes) < maxPage {
			return out, nil
		}
		start = indexes[maxPage-1] + 1
	}
}

func (s *Server) verdictAt(i uint64) (id treaty.Hash, v *treaty.Verdict, err error) {
	entry, err := s.cfg.Ledger.Entry(i)
	if err == nil {
		id = treaty.HashOf(entry)
		v, err = s.cfg.Net.ParseVerdict(entry)
	}
	if err != nil {
		err = fmt.Errorf("verdict at %d: %w", i, err)
	}
	return id, v, err
}

// verdictsFrom is a ledger index below which all verdicts were reached before a ledger time. Ledger time never goes
// back.
func (s *Server) verdictsFrom(t treaty.Time, size uint64) (uint64, error) {
	var failed error
	at := sort.Search(int(size), func(i int) bool {
		next, err := s.rising(s.key(kindVerdict), uint64(i), size, 1)
		if err != nil || len(next) == 0 {
			failed = errors.Join(failed, err)
			return true
		}
		_, v, err := s.verdictAt(next[0])
		failed = errors.Join(failed, err)
		return err != nil || v.LedgerTime >= t
	})
	return uint64(at), failed
}

// consultationsOn are those that stand, and those that were closed on a day. Of a party's the latest alone can stand.
func (s *Server) consultationsOn(in *words.Words, from, until treaty.Time, size uint64) ([]report.Consultation, error) {
	out := []report.Consultation{}
	indexes, err := s.before(kindConsultation, size, maxPage)
	if err != nil {
		return nil, err
	}
	for _, p := range s.cfg.Net.Accord.In(in.Code).Parties {
		for _, i := range indexes {
			v, ok, err := s.consultationIf(i, p.Code, 0)
			if err != nil {
				return nil, err
			}
			if !ok {
				continue
			}
			ended := v.Events[len(v.Events)-1].LedgerTime
			if v.State != treaty.ConsultationClosed || ended >= from && ended < until {
				out = append(out, standingOf(&v, p.Name))
			}
			if v.State == treaty.ConsultationClosed && ended < from {
				break
			}
		}
	}
	return out, nil
}

func standingOf(v *ConsultationView, party string) report.Consultation {
	return report.Consultation{
		ID: v.ID, Party: v.Party, Name: party, State: v.State, Affirmed: v.Counted.Affirm, ToAffirm: v.ToAffirm,
		Leaving: v.Counted.Leaving, Silent: v.Silent, Deadline: v.FullDeadline,
	}
}
