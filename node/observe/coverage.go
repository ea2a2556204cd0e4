package observe

import (
	"encoding/base64"
	"encoding/binary"
	"fmt"
	"net/http"
	"time"

	"github.com/cockroachdb/pebble/v2"
	"golang.org/x/mod/sumdb/tlog"

	"truceline/attribution/cover"
	"truceline/internal/kv"
	"truceline/node/observe/report"
	"truceline/treaty"
)

// CoverageView is a day on which fire of some kinds would have been found, as a quorum of nations say. It names no
// hours: holes repeat every night, and that would be a timetable for shooting.
type CoverageView struct {
	Day      string `json:"day"`
	Exercise bool   `json:"exercise"`
	PieceM   int64  `json:"piece_m"` // how long each piece of the line is
	// FoundPercent is how often single shots from covered places got the right verdict in made-up nights, at least;
	// FoundDespiteLiars the same with as many liars near as a finding must stand without.
	FoundPercent      int                `json:"found_percent"`
	FoundDespiteLiars int                `json:"found_percent_despite_liars"`
	Classes           []CoveredClassView `json:"classes"`
	// Rows says the same with the day's verdicts beside it, as the day's report does.
	Rows  []report.CoveredPieces `json:"rows"`
	Links CoverageLinks          `json:"links"`
}

// CoveredClassView is a day's coverage of one kind of fire.
type CoveredClassView struct {
	Class treaty.EventClass `json:"class"`
	// FromM and ToM are the strip along both sides of the line from which it was, by its distances from the line.
	FromM int64 `json:"from_m"`
	ToM   int64 `json:"to_m"`
	// Hours is for each piece in how many of the day's 24 hours; 0: nothing is claimed.
	Hours []int `json:"hours"`
	// DenseHours is for each piece in how many hours fire was too dense to judge, whatever its class; nil: in none.
	DenseHours []int `json:"too_dense_hours,omitempty"`
	// Nations is how many have spoken of it.
	Nations int `json:"nations"`
}

// CoverageLinks is where the proof is.
type CoverageLinks struct {
	Records string `json:"records"`
}

// CoverageRecords is the answer of GET /v1/coverage/DAY/records.
type CoverageRecords = treaty.CoverageRecords

// ProvenRecord is a ledger entry with its inclusion proof.
type ProvenRecord = treaty.ProvenRecord

// indexCoverage keeps the first word of each nation on a day and class: however often one speaks, it pushes out no
// other.
func (s *Server) indexCoverage(b *pebble.Batch, i uint64, nation treaty.Nation, c *treaty.Coverage) error {
	k := s.key(kindCoverage, be64(uint64(c.Day)), []byte{byte(c.Class)}, []byte(nation))
	if v, err := kv.Get(b, k); err != nil || v != nil {
		return err
	}
	return b.Set(k, be64(i), nil)
}

// coverageOf are the ledger indexes of what nations said first of a day, by class and nation.
func (s *Server) coverageOf(day treaty.Time, size uint64) (out []uint64, err error) {
	err = kv.Each(s.cfg.DB, s.key(kindCoverage, be64(uint64(day))), s.key(kindCoverage, be64(uint64(day)+1)),
		func(_, v []byte) error {
			if i := binary.BigEndian.Uint64(v); i < size {
				out = append(out, i)
			}
			return nil
		})
	return out, err
}

// coverageDay reads the day of a request. One that nobody may speak of yet is refused.
func (s *Server) coverageDay(w http.ResponseWriter, r *http.Request) (day treaty.Time, ok bool) {
	t, err := time.Parse(time.DateOnly, r.PathValue("day"))
	if err != nil || t.Year() < 1971 || t.Year() > 2200 {
		s.fail(w, http.StatusBadRequest, "%.40q is not a date: use YYYY-MM-DD", r.PathValue("day"))
		return 0, false
	}
	c := treaty.Coverage{Day: treaty.TimeOf(t)}
	if s.cfg.Ledger.FinalLedgerTime() < c.Due() {
		s.fail(w, http.StatusNotFound,
			"the nations report a day's coverage one day after it ends: ask again after %s", c.Due())
		return 0, false
	}
	return c.Day, true
}

// covered is what a quorum of nations says of a day.
func (s *Server) covered(day treaty.Time, size uint64) (out []CoveredClassView, err error) {
	indexes, err := s.coverageOf(day, size)
	if err != nil {
		return nil, err
	}
	said := map[treaty.EventClass][]*treaty.Record{}
	for _, i := range indexes {
		entry, err := s.cfg.Ledger.Entry(i)
		if err != nil {
			return nil, err
		}
		r, err := treaty.PeekRecord(entry)
		if err != nil {
			return nil, fmt.Errorf("coverage at %d: %w", i, err)
		}
		if c, ok := treaty.ReadCoverage(r); ok {
			said[c.Class] = append(said[c.Class], r)
		}
	}
	dense := s.cfg.Net.CountTooDense(day, said[0]) // those records have no class
	for _, k := range cover.Kinds {
		v := CoveredClassView{
			Class: k.Class, FromM: k.FromMm / 1000, ToM: k.ToMm / 1000, Nations: len(said[k.Class]),
			Hours: []int{}, DenseHours: dense,
		}
		for _, h := range s.cfg.Net.CountCoverage(day, k.Class, said[k.Class]) {
			v.Hours = append(v.Hours, int(h))
		}
		out = append(out, v)
	}
	return out, nil
}

// coverDay fills in what a report says of a day's coverage.
func (s *Server) coverDay(r *report.Report, day treaty.Time, size uint64, judged []report.Judged) error {
	classes, err := s.covered(day, size)
	if err != nil {
		return err
	}
	r.Coverage = &report.Coverage{
		FoundPercent: cover.FoundHonest, FoundDespiteLiars: cover.FoundLiars,
		Rows: report.Covered(s.cfg.Net.Accord, day, classesOf(classes), judged),
	}
	return nil
}

func classesOf(classes []CoveredClassView) (out []report.CoveredClass) {
	for _, c := range classes {
		out = append(out, report.CoveredClass{Class: c.Class, Hours: c.Hours, DenseHours: c.DenseHours})
	}
	return out
}

func (s *Server) coverage(w http.ResponseWriter, r *http.Request) {
	day, ok := s.coverageDay(w, r)
	if !ok || s.atSize(w, r) {
		return
	}
	size, p := s.indexed.Load(), &s.cfg.Net.Accord.Policy
	classes, err := s.covered(day, size)
	var judged []report.Judged
	if err == nil {
		judged, err = s.judgedBetween(day.Add(-p.SealAhead()),
			day.Add(treaty.CoverageDay+p.Horizon()+p.Deadline()+p.SealAhead()), size)
	}
	if err != nil {
		s.internal(w, err)
		return
	}
	s.json(w, http.StatusOK, CoverageView{
		Rows: report.Covered(s.cfg.Net.Accord, day, classesOf(classes), judged),
		Day:  day.Date(), Exercise: s.cfg.Net.Accord.Exercise, PieceM: treaty.CoveragePieceMm / 1000,
		FoundPercent:      cover.FoundHonest,
		FoundDespiteLiars: cover.FoundLiars, Classes: classes,
		Links: CoverageLinks{Records: "/v1/coverage/" + day.Date() + "/records"},
	})
}

func (s *Server) coverageRecords(w http.ResponseWriter, r *http.Request) {
	day, ok := s.coverageDay(w, r)
	if !ok {
		return
	}
	size, note, _ := s.cfg.Ledger.Cosigned()
	if unchanged(w, r, treaty.HashOf(note).Short()) {
		return
	}
	out := CoverageRecords{
		Day: day.Date(), Exercise: s.cfg.Net.Accord.Exercise, Checkpoint: string(note),
		Records: []ProvenRecord{},
	}
	indexes, err := s.coverageOf(day, size)
	for _, i := range indexes {
		var p ProvenRecord
		if err == nil {
			p, err = s.provenRecord(i, size)
		}
		out.Records = append(out.Records, p)
	}
	if err != nil {
		s.internal(w, err)
		return
	}
	s.json(w, http.StatusOK, out)
}

func (s *Server) provenRecord(i, size uint64) (p ProvenRecord, err error) {
	entry, err := s.cfg.Ledger.Entry(i)
	if err != nil {
		return p, err
	}
	path, err := s.cfg.Ledger.ProveRecord(i, size)
	if err != nil {
		return p, fmt.Errorf("prove the record at %d: %w", i, err)
	}
	return NewProvenRecord(i, entry, path), nil
}

// NewProvenRecord returns an entry with its inclusion proof.
func NewProvenRecord(index uint64, entry []byte, path tlog.RecordProof) ProvenRecord {
	p := ProvenRecord{Index: index, Entry: entry, Path: []string{}}
	for _, h := range path {
		p.Path = append(p.Path, base64.StdEncoding.EncodeToString(h[:]))
	}
	return p
}
