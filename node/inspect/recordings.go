package inspect

import (
	"errors"
	"fmt"
	"slices"

	"truceline/consensus/ledger"
	"truceline/internal/kv"
	"truceline/internal/plain"
	"truceline/node/citedevidence"
	"truceline/node/internal/pseudonym"
	"truceline/publish/index"
	"truceline/sensorio/recording"
	"truceline/treaty"
)

// Recordings reads this nation's cited evidence under one accord, which may have ended. All fields are required.
type Recordings struct {
	Net        *treaty.Network
	Nation     treaty.Nation
	DB         kv.DB
	Ledger     *ledger.Ledger
	Index      Index
	Pseudonyms *pseudonym.Book
}

// Index is the part of the ledger's index that Recordings reads.
type Index interface {
	Indexed() uint64
	Recent(from, to uint64, since treaty.Time, limit int) ([]index.FinalVerdict, error)
	Attestations(incident treaty.Hash) ([]*treaty.Record, error)
}

// ErrUnknownVerdict means that an id does not name a FINAL verdict of this accord. Its message is worded to follow the
// id.
var ErrUnknownVerdict = errors.New("is not a FINAL verdict on this node: copy the id from truceline verdict list")

// A citation is one of this nation's detections that an attestation cites.
type citation struct {
	seal    *treaty.Record
	at      uint64           // the seal's ledger index
	index   uint32           // the detection's index in the sealed batch
	citedBy []*treaty.Record // other nations' attestations
}

// Exhibit returns a sensor's recording on which a verdict rests, with the proof that it was sealed. If `public` is
// true, the result discloses only the measurement and its time.
func (rs *Recordings) Exhibit(verdict treaty.Hash, sensor treaty.SensorID, public bool) (*treaty.Exhibit, error) {
	all, err := rs.ownCitations(verdict)
	if err != nil {
		return nil, err
	}
	store := citedevidence.Open(rs.DB)
	var sensors []treaty.SensorID
	lost := ""
	for _, c := range all {
		b, err := store.Batch(c.seal.Seal)
		if errors.Is(err, citedevidence.ErrGone) || errors.Is(err, citedevidence.ErrNotKept) {
			lost = "; some of this nation's batches behind it are lost"
			continue
		}
		if err != nil {
			return nil, err
		}
		if d := &b.Detections[c.index]; d.Sensor != sensor && d.Sensor != rs.Pseudonyms.Of(sensor) {
			sensors = append(sensors, rs.Pseudonyms.Restore(d).Sensor)
			continue
		}
		return rs.buildExhibit(store, c, b, public)
	}
	slices.Sort(sensors)
	sensors = slices.Compact(sensors)
	if len(sensors) == 0 {
		return nil, fmt.Errorf("no recording of this nation behind verdict %s is kept here%s", verdict.Short(), lost)
	}
	return nil, fmt.Errorf("verdict %s rests on these sensors of this nation: %s%s", verdict.Short(),
		plain.List(sensors), lost)
}

// Media returns the sounds and pictures of one of this nation's detections, or nil if they are unavailable.
func (rs *Recordings) Media(ref treaty.Ref) []recording.Part {
	c, err := rs.ownSeal(ref)
	if err != nil || c == nil {
		return nil
	}
	m, err := citedevidence.Open(rs.DB).Message(c.seal.Seal, ref.Index)
	if err != nil {
		return nil
	}
	return recording.PartsOf(m.MediaType, m.Bytes)
}

// ownCitations returns this nation's detections behind a verdict, the most cited first.
func (rs *Recordings) ownCitations(verdict treaty.Hash) ([]*citation, error) {
	entry, err := rs.Ledger.FinalEntry(verdict)
	if err != nil || !treaty.IsVerdict(entry) {
		return nil, fmt.Errorf("%s %w", verdict.Short(), ErrUnknownVerdict)
	}
	v, err := rs.Net.ParseVerdict(entry)
	if err != nil {
		return nil, err
	}
	attestations, err := rs.Index.Attestations(v.Incident)
	if err != nil {
		return nil, err
	}
	found := map[treaty.Ref]*citation{}
	var all []*citation
	for _, a := range attestations {
		for ref := range a.Attestation.Assessment.Cites.All() {
			c, known := found[ref]
			if !known {
				if c, err = rs.ownSeal(ref); err != nil {
					return nil, err
				}
				found[ref] = c
				if c != nil {
					all = append(all, c)
				}
			}
			if c != nil && a.Nation != rs.Nation {
				c.citedBy = append(c.citedBy, a)
			}
		}
	}
	slices.SortStableFunc(all, func(a, b *citation) int { return len(b.citedBy) - len(a.citedBy) })
	return all, nil
}

// ownSeal looks up the seal of a cited detection. It returns nil unless the seal is this nation's.
func (rs *Recordings) ownSeal(ref treaty.Ref) (*citation, error) {
	i, _, ok := rs.Ledger.Find(ref.Seal)
	if !ok {
		return nil, nil
	}
	entry, err := rs.Ledger.Entry(i)
	if err != nil {
		return nil, err
	}
	r, err := rs.Net.ParseRecord(entry)
	if err != nil || r.Seal == nil || r.Nation != rs.Nation {
		return nil, err
	}
	return &citation{seal: r, at: i, index: ref.Index}, nil
}

func (rs *Recordings) buildExhibit(
	store *citedevidence.Store, c *citation, b *treaty.Batch, public bool,
) (*treaty.Exhibit, error) {
	x := &treaty.Exhibit{Seal: c.seal.Raw(), Index: c.index, Cited: [][]byte{}}
	size, note, err := store.Checkpoint(c.at)
	// The first cosigned checkpoint that covered the seal was lost in a repair. Use a later checkpoint, which proves
	// less precisely when the seal was made.
	if errors.Is(err, citedevidence.ErrNotKept) {
		size, note, err = rs.Ledger.CosignedOver(c.at)
	}
	if err != nil {
		return nil, err
	}
	proof, err := rs.Ledger.ProveRecord(c.at, size)
	if err != nil {
		return nil, err
	}
	x.Proof = treaty.FormatProof(c.at, proof, note)
	for _, a := range c.citedBy {
		x.Cited = append(x.Cited, a.Raw())
	}
	switch rooted := !c.seal.Seal.Root.IsZero(); {
	case rooted:
		if x.Opening, err = b.Open(int(c.index), !public); err != nil {
			return nil, err
		}
	case public:
		return nil, errors.New("under this accord's rules a recording can be shown only together with its whole " +
			"sealed batch: to one government, not to the public")
	default:
		x.Batch = treaty.Encode(b)
	}
	if public {
		return x, nil
	}
	m, err := store.Message(c.seal.Seal, c.index)
	if errors.Is(err, citedevidence.ErrGone) || errors.Is(err, citedevidence.ErrNotKept) {
		return x, nil
	}
	if err == nil {
		x.Message, x.MediaType = m.Bytes, m.MediaType
	}
	return x, err
}
