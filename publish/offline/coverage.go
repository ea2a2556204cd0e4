package offline

import (
	"bytes"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"golang.org/x/mod/sumdb/tlog"

	"truceline/attribution/cover"
	"truceline/treaty"
)

// MaxCoverage is the maximum size of a day's coverage file. It allows a 4 KiB record and its proof for each nation and
// class of fire, with a margin.
const MaxCoverage = 4 << 20

// Covered holds the facts that the records on a day's coverage prove.
type Covered struct {
	Valid      bool           `json:"valid"`
	Day        string         `json:"day"`
	Exercise   bool           `json:"exercise"`
	Checkpoint int64          `json:"checkpoint_size"`
	Signed     string         `json:"signed"`
	Records    int            `json:"records"`
	Classes    []CoveredClass `json:"classes"`
	// DenseHours gives, for each 10 km piece of the line, the number of hours in which fire was too dense to judge. It
	// is nil if there were no such hours.
	DenseHours []int `json:"too_dense_hours,omitempty"`
	// PostQuantum is the result of checking the post-quantum proof. [Covered.Protect] sets it.
	PostQuantum *Protection `json:"post_quantum,omitempty"`
	// History leads from the trusted accord to the records' accord, if they differ.
	History []Step `json:"history,omitempty"`
	// Note is the cosigned checkpoint.
	Note []byte `json:"-"`
	// end is the ledger index after the last record.
	end uint64
}

// CoveredClass gives, for each 10 km piece of the line, the number of hours in which fire of one class would have been
// detected.
type CoveredClass struct {
	Class treaty.EventClass `json:"class"`
	Hours []int             `json:"hours"`
}

// CoverageFile is an exported day's coverage: the response to GET /v1/coverage/DAY/records, and a packed Lineage.
type CoverageFile struct {
	treaty.CoverageRecords
	Accords []byte `json:"accords,omitempty"`
}

// ParseCoverage parses a CoverageFile. It refuses unknown keys, which no signature covers.
func ParseCoverage(file []byte) (*CoverageFile, error) {
	if len(file) > MaxCoverage {
		return nil, fmt.Errorf("%w: %d bytes, at most %d", treaty.ErrTooLarge, len(file), MaxCoverage)
	}
	f, decoder := new(CoverageFile), json.NewDecoder(bytes.NewReader(file))
	decoder.DisallowUnknownFields()
	err := decoder.Decode(f)
	if err == nil && !json.Valid(file) {
		err = errors.New("other text follows it")
	}
	if err != nil {
		return nil, fmt.Errorf("%w: this is not a file of truceline coverage export: %w", treaty.ErrMalformed, err)
	}
	return f, nil
}

// Verify verifies the records, and recomputes the day's coverage from them. Omitting records can only reduce the
// coverage.
func (f *CoverageFile) Verify(net *treaty.Network) (*Covered, error) {
	t, err := time.Parse(time.DateOnly, f.Day)
	if err != nil {
		return nil, fmt.Errorf("%w: %.40q is not a date", treaty.ErrMalformed, f.Day)
	}
	ledger, err := OpenLedger([]byte(f.Checkpoint), net.LogOf([]byte(f.Checkpoint)).Policy())
	if err != nil {
		return nil, err
	}
	day, records, end := treaty.TimeOf(t), []*treaty.Record{}, uint64(0)
	for _, p := range f.Records {
		r, err := openProven(&p, ledger.Tree, net)
		if err != nil {
			return nil, fmt.Errorf("the record at %d: %w", p.Index, err)
		}
		if c, ok := treaty.ReadCoverage(r); !ok || c.Day != day {
			return nil, fmt.Errorf("%w: the record at %d is not about the coverage of %s", treaty.ErrMalformed,
				p.Index, f.Day)
		}
		records, end = append(records, r), max(end, p.Index+1)
	}
	out := &Covered{
		Valid: true, Day: f.Day, Exercise: net.Accord.Exercise, Checkpoint: ledger.Tree.N, Signed: ledger.Signed,
		Records: len(records), DenseHours: net.CountTooDense(day, records), Note: []byte(f.Checkpoint), end: end,
	}
	for _, k := range cover.Kinds {
		c := CoveredClass{Class: k.Class, Hours: []int{}}
		for _, h := range net.CountCoverage(day, k.Class, records) {
			c.Hours = append(c.Hours, int(h))
		}
		out.Classes = append(out.Classes, c)
	}
	return out, nil
}

// Protect verifies the post-quantum proof of the records, and sets v.PostQuantum. proof may be nil.
func (v *Covered) Protect(net *treaty.Network, proof []byte) (err error) {
	v.PostQuantum, err = ProtectTree(net, v.Note, v.end, proof)
	return err
}

// openProven checks that a record is in the ledger, and that its nation signed it. It skips the signature check for an
// entry of the public log, because the public form of a record has no signature of its own.
func openProven(p *treaty.ProvenRecord, tree tlog.Tree, net *treaty.Network) (*treaty.Record, error) {
	var path tlog.RecordProof
	for _, text := range p.Path {
		b, err := base64.StdEncoding.Strict().DecodeString(text)
		if err != nil || len(b) != tlog.HashSize {
			return nil, fmt.Errorf("%w: its path holds %.60q, which is not a hash", treaty.ErrMalformed, text)
		}
		path = append(path, tlog.Hash(b))
	}
	if p.Index >= uint64(tree.N) {
		return nil, fmt.Errorf("%w: the ledger that the nations signed has %d entries", treaty.ErrMalformed, tree.N)
	}
	if err := tlog.CheckRecord(path, tree.N, tree.Hash, int64(p.Index), tlog.RecordHash(p.Entry)); err != nil {
		return nil, fmt.Errorf("%w: it is not in the ledger that the nations signed, or was changed: %v",
			treaty.ErrBadSignature, err)
	}
	r, err := net.ReadRecord(p.Entry)
	if err != nil || treaty.IsStatement(p.Entry) {
		return r, err
	}
	return r, net.Verify(r.Signed)
}
