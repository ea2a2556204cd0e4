package node

import (
	"errors"
	"fmt"
	"net/http"
	"slices"

	"github.com/cockroachdb/pebble/v2"

	"truceline/consensus/ledger"
	"truceline/internal/plain"
	"truceline/node/internal/pseudonym"
	"truceline/node/kept"
	"truceline/node/observe"
	"truceline/treaty"
)

// getExhibit answers with one recording of this nation's behind a verdict, as treaty.Exhibit.
func (n *Node) getExhibit(w http.ResponseWriter, r *http.Request) { n.sendExhibit(w, r, n.exhibitor()) }

func (n *Node) sendExhibit(w http.ResponseWriter, r *http.Request, e exhibitor) {
	verdict, err := treaty.ParseHash(r.PathValue("verdict"))
	var x *treaty.Exhibit
	if err == nil {
		x, err = e.open(verdict, treaty.SensorID(r.URL.Query().Get("sensor")), r.URL.Query().Get("public") == "true")
	}
	if errors.Is(err, errUnknownVerdict) { // the listener then asks the other accords
		refuse(w, http.StatusNotFound, err)
		return
	}
	if err != nil {
		refuse(w, http.StatusBadRequest, err)
		return
	}
	n.logSpoken(r, "a recording behind a verdict is opened")
	w.Header().Set("Content-Type", "application/cbor")
	_, _ = w.Write(treaty.Encode(x))
}

// cited is a detection of this nation's own that nations rested their findings on.
type cited struct {
	seal  *treaty.Record
	at    uint64 // the seal's ledger index
	index uint32
	by    []*treaty.Record // attestations of others
}

// Exhibit shows what a sensor of this nation recorded, of which a verdict speaks: to everybody only what was sensed and
// when.
func (n *Node) Exhibit(verdict treaty.Hash, sensor treaty.SensorID, public bool) (*treaty.Exhibit, error) {
	return n.exhibitor().open(verdict, sensor, public)
}

// exhibitor opens the cited evidence of one accord, whether its node runs or it has ended.
type exhibitor struct {
	net        *treaty.Network
	nation     treaty.Nation
	db         *pebble.DB
	ledger     *ledger.Ledger
	observer   *observe.Server
	pseudonyms *pseudonym.Book
}

func (n *Node) exhibitor() exhibitor {
	return exhibitor{n.cfg.Net, n.cfg.Nation, n.member.DB(), n.member.Ledger(), n.observer, n.pseudonyms}
}

var errUnknownVerdict = errors.New("is not a FINAL verdict on this node: copy the id from truceline verdict list")

func (e exhibitor) open(verdict treaty.Hash, sensor treaty.SensorID, public bool) (*treaty.Exhibit, error) {
	all, err := e.citedOwn(verdict)
	if err != nil {
		return nil, err
	}
	store := kept.Open(e.db)
	var sensors []treaty.SensorID
	lost := ""
	for _, c := range all {
		b, err := store.Batch(c.seal.Seal)
		if errors.Is(err, kept.ErrGone) || errors.Is(err, kept.ErrNotKept) {
			lost = "; some of this nation's batches behind it are lost"
			continue
		}
		if err != nil {
			return nil, err
		}
		if d := &b.Detections[c.index]; d.Sensor != sensor && d.Sensor != e.pseudonyms.Of(sensor) {
			sensors = append(sensors, e.pseudonyms.Restore(d).Sensor)
			continue
		}
		return e.exhibit(store, c, b, public)
	}
	slices.Sort(sensors)
	if sensors = slices.Compact(sensors); len(sensors) == 0 {
		return nil, fmt.Errorf("no recording of this nation behind verdict %s is kept here%s", verdict.Short(), lost)
	}
	return nil, fmt.Errorf("verdict %s rests on these sensors of this nation: %s%s", verdict.Short(),
		plain.List(sensors), lost)
}

// citedOwn are this nation's detections behind a verdict, those that most nations cite first.
func (e exhibitor) citedOwn(verdict treaty.Hash) ([]*cited, error) {
	entry, err := finalEntry(e.ledger, verdict)
	if err != nil || !treaty.IsVerdict(entry) {
		return nil, fmt.Errorf("%s %w", verdict.Short(), errUnknownVerdict)
	}
	v, err := e.net.ParseVerdict(entry)
	if err != nil {
		return nil, err
	}
	said, err := e.observer.Attestations(v.Incident)
	if err != nil {
		return nil, err
	}
	found := map[treaty.Ref]*cited{}
	var all []*cited
	for _, a := range said {
		for ref := range a.Attestation.Assessment.Cites.All() {
			c, known := found[ref]
			if !known {
				if c, err = e.ownSeal(ref); err != nil {
					return nil, err
				}
				if found[ref] = c; c != nil {
					all = append(all, c)
				}
			}
			if c != nil && a.Nation != e.nation {
				c.by = append(c.by, a)
			}
		}
	}
	slices.SortStableFunc(all, func(a, b *cited) int { return len(b.by) - len(a.by) })
	return all, nil
}

// ownSeal finds the seal of a cited detection; nil: it is another nation's.
func (e exhibitor) ownSeal(ref treaty.Ref) (*cited, error) {
	i, _, ok := e.ledger.Find(ref.Seal)
	if !ok {
		return nil, nil
	}
	entry, err := e.ledger.Entry(i)
	if err != nil {
		return nil, err
	}
	r, err := e.net.ParseRecord(entry)
	if err != nil || r.Seal == nil || r.Nation != e.nation {
		return nil, err
	}
	return &cited{seal: r, at: i, index: ref.Index}, nil
}

func (e exhibitor) exhibit(store *kept.Store, c *cited, b *treaty.Batch, public bool) (*treaty.Exhibit, error) {
	x := &treaty.Exhibit{Seal: c.seal.Raw(), Index: c.index, Cited: [][]byte{}}
	size, note, err := store.Checkpoint(c.at)
	if errors.Is(err, kept.ErrNotKept) { // lost in a repair: a later checkpoint proves less about the time
		size, note, err = e.ledger.CosignedOver(c.at)
	}
	if err != nil {
		return nil, err
	}
	proof, err := e.ledger.ProveRecord(c.at, size)
	if err != nil {
		return nil, err
	}
	x.Proof = treaty.FormatProof(c.at, proof, note)
	for _, a := range c.by {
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
	if errors.Is(err, kept.ErrGone) || errors.Is(err, kept.ErrNotKept) {
		return x, nil
	}
	if err == nil {
		x.Message, x.MediaType = m.Bytes, m.MediaType
	}
	return x, err
}
