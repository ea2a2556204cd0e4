package inspect

import (
	"errors"

	"truceline/node/citedevidence"
	"truceline/treaty"
)

// CitingVerdict is a FINAL verdict whose incident cites a given sensor, with the number of that sensor's cited
// detections.
type CitingVerdict struct {
	ID         treaty.Hash    `json:"id"`
	Outcome    treaty.Finding `json:"outcome"`
	Summary    string         `json:"summary"`
	Detections int            `json:"detections"`
}

// verdictPage is the number of verdicts that are read at a time.
const verdictPage = 1000

// VerdictsCiting returns the FINAL verdicts whose incidents cite one of this nation's sensors, oldest first.
func (rs *Recordings) VerdictsCiting(sensor treaty.SensorID) ([]CitingVerdict, error) {
	out := []CitingVerdict{}
	cites := citationCounter{
		Recordings: rs, sensor: sensor, pseudonym: rs.Pseudonyms.Of(sensor), store: citedevidence.Open(rs.DB),
		seals: map[treaty.Hash]map[uint32]bool{},
	}
	for to := rs.Index.Indexed(); ; {
		page, err := rs.Index.Recent(0, to, 0, verdictPage)
		if err != nil {
			return nil, err
		}
		var found []CitingVerdict
		for _, v := range page {
			count, err := cites.count(v.Verdict.Incident)
			if err != nil {
				return nil, err
			}
			if count > 0 {
				found = append(found, CitingVerdict{v.ID, v.Verdict.Outcome, v.Verdict.Summary, count})
			}
		}
		out = append(found, out...)
		if len(page) < verdictPage {
			return out, nil
		}
		to = page[0].Index
	}
}

// A citationCounter counts how many detections of one sensor an incident cites. It skips batches that are lost.
type citationCounter struct {
	*Recordings
	sensor, pseudonym treaty.SensorID // older releases sealed the real name, not the pseudonym
	store             *citedevidence.Store
	seals             map[treaty.Hash]map[uint32]bool // the indexes of the sensor's detections, by seal
}

func (c *citationCounter) count(incident treaty.Hash) (count int, err error) {
	r, err := c.record(incident)
	if err != nil || r == nil || r.Incident == nil {
		return 0, err
	}
	for _, cite := range r.Incident.Cites {
		fromSensor, known := c.seals[cite.Seal]
		if !known {
			if fromSensor, err = c.inSeal(cite.Seal); err != nil {
				return 0, err
			}
			c.seals[cite.Seal] = fromSensor
		}
		for _, i := range cite.Indexes {
			if fromSensor[i] {
				count++
			}
		}
	}
	return count, nil
}

func (c *citationCounter) inSeal(id treaty.Hash) (map[uint32]bool, error) {
	r, err := c.record(id)
	if err != nil || r == nil || r.Seal == nil || r.Nation != c.Nation {
		return nil, err
	}
	b, err := c.store.Batch(r.Seal)
	if errors.Is(err, citedevidence.ErrNotKept) || errors.Is(err, citedevidence.ErrGone) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	out := map[uint32]bool{}
	for i := range b.Detections {
		if s := b.Detections[i].Sensor; s == c.sensor || s == c.pseudonym {
			out[uint32(i)] = true
		}
	}
	return out, nil
}

// record returns the FINAL record with the given id, or nil.
func (c *citationCounter) record(id treaty.Hash) (*treaty.Record, error) {
	e, err := c.Ledger.FinalEntry(id)
	if err != nil || e == nil || treaty.IsDerived(e) {
		return nil, err
	}
	return c.Net.ParseRecord(e)
}
