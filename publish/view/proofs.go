package view

import (
	"cmp"
	"encoding/base64"
	"errors"
	"fmt"
	"strings"

	"filippo.io/torchwood"
	"golang.org/x/mod/sumdb/tlog"

	"truceline/consensus/ledger"
	"truceline/publish/index"
	"truceline/treaty"
)

// A Prover proves entries under one cosigned checkpoint.
type Prover struct {
	index *index.Index
	size  uint64
	// Note is the cosigned checkpoint. It is empty if nothing is final yet.
	Note []byte
}

// NewProver returns a Prover for the latest cosigned checkpoint.
func NewProver(x *index.Index) *Prover {
	size, note, _ := x.Log().Cosigned()
	return &Prover{x, size, note}
}

// Proven is an entry with its C2SP tlog-proof.
type Proven struct {
	Index uint64 `json:"index"`
	Entry []byte `json:"entry"`
	Proof string `json:"proof"`
}

// Prove returns the entry at an index with its proof.
func (p *Prover) Prove(i uint64) (Proven, error) {
	entry, path, err := p.inclusion(i)
	return Proven{i, entry, string(treaty.FormatProof(i, path, p.Note))}, err
}

func (p *Prover) inclusion(i uint64) (entry []byte, path tlog.RecordProof, err error) {
	entry, err = p.index.Log().Entry(i)
	if err == nil {
		path, err = p.index.Log().ProveRecord(i, p.size)
	}
	if err != nil {
		return nil, nil, fmt.Errorf("prove entry %d: %w", i, err)
	}
	return entry, path, nil
}

// Checkpoint describes a cosigned checkpoint.
type Checkpoint struct {
	Origin   string          `json:"origin"`
	Exercise bool            `json:"exercise"`
	Size     uint64          `json:"size"`
	Root     treaty.Hash     `json:"root"`
	Signers  []treaty.Nation `json:"signers"`
	Missing  []treaty.Nation `json:"missing"`
	Note     string          `json:"note"`
}

// Checkpoint describes the Prover's checkpoint.
func (p *Prover) Checkpoint() (c Checkpoint, err error) {
	if len(p.Note) == 0 {
		return c, ErrNothingFinal
	}
	net := p.index.Net()
	c = Checkpoint{
		Origin: net.Origin(), Exercise: net.Accord.Exercise, Size: p.size, Note: string(p.Note),
		Signers: []treaty.Nation{},
	}
	for _, nation := range net.Nations() {
		if strings.Contains(c.Note, "\u2014 "+net.CosignerName(nation)+" ") {
			c.Signers = append(c.Signers, nation)
		}
	}
	c.Missing = net.Missing(c.Signers)
	c.Root, err = p.index.Log().RootAt(p.size)
	return c, err
}

// Anchor is the entry by which this accord vouches for the size and root of an earlier accord's log, with its proof.
type Anchor struct {
	Exercise bool             `json:"exercise"`
	Accord   treaty.Hash      `json:"accord"` // the accord whose log has the entry
	Anchored *treaty.Anchored `json:"anchored"`
	Entry    []byte           `json:"entry"`
	Proof    string           `json:"proof"` // C2SP tlog-proof
}

// Anchor returns the latest entry by which this accord vouches for an earlier accord's log.
func (p *Prover) Anchor(earlier treaty.Hash) (Anchor, error) {
	i, ok, err := p.index.AnchorOf(earlier)
	if err != nil || !ok || i >= p.size {
		return Anchor{}, cmp.Or(err, notFound(
			"accord %s is not anchored here: that follows once it has ended, under rules 2", earlier.Short()))
	}
	proven, err := p.Prove(i)
	if err != nil {
		return Anchor{}, err
	}
	net := p.index.Net()
	anchored, _, _, err := treaty.PeekAnchored(proven.Entry)
	return Anchor{net.Accord.Exercise, net.Digest, anchored, proven.Entry, proven.Proof}, err
}

// CoverageRecords returns the nations' coverage reports for a day, with their proofs.
func (p *Prover) CoverageRecords(day treaty.Time) (c treaty.CoverageRecords, err error) {
	if err := checkCoverageDue(p.index, day); err != nil {
		return c, err
	}
	indexes, err := p.index.Coverage(day, p.size)
	if err != nil {
		return c, err
	}
	c = treaty.CoverageRecords{Day: day.Date(), Exercise: p.index.Net().Accord.Exercise, Checkpoint: string(p.Note)}
	c.Records, err = index.Load(indexes, func(i uint64) (treaty.ProvenRecord, error) {
		entry, path, err := p.inclusion(i)
		return NewProvenRecord(i, entry, path), err
	})
	return c, err
}

// NewProvenRecord returns an entry with its inclusion proof.
func NewProvenRecord(index uint64, entry []byte, path tlog.RecordProof) treaty.ProvenRecord {
	p := treaty.ProvenRecord{Index: index, Entry: entry, Path: []string{}}
	for _, h := range path {
		p.Path = append(p.Path, base64.StdEncoding.EncodeToString(h[:]))
	}
	return p
}

// Consistency proves that the tree of size `newer` extends the tree of size `older`. treaty.CheckFork needs this proof
// to compare two checkpoints of different sizes.
func Consistency(log index.Log, older, newer uint64) ([]byte, error) {
	proof, err := log.ProveTree(older, newer)
	if errors.Is(err, ledger.ErrNotFinal) {
		return nil, notFound("size %d is not final here (yet)", newer)
	}
	if err != nil {
		return nil, err
	}
	root, err := log.RootAt(older)
	return treaty.FormatConsistency(root, proof), err
}

// Tile returns a hash tile or an entry bundle of C2SP tlog-tiles.
func Tile(log index.Log, path string) ([]byte, error) {
	tile, err := torchwood.ParseTilePath(path)
	if err != nil {
		return nil, notFound("no such tile: paths are those of c2sp.org/tlog-tiles")
	}
	read := log.Tile
	if tile.L == -1 {
		read = log.EntryTile
	}
	b, err := read(tile)
	if errors.Is(err, ledger.ErrNotFinal) || errors.Is(err, ledger.ErrNotFound) {
		return nil, notFound("this tile is not final here (yet)")
	}
	return b, err
}
