package view

import (
	"cmp"
	"errors"

	"truceline/publish/index"
	"truceline/publish/standing"
	"truceline/treaty"
)

// Breach is a breach that helped to meet a consultation's trigger, with what has become of it.
type Breach struct {
	ID      treaty.Hash     `json:"id"`
	Verdict *treaty.Verdict `json:"verdict"`
	Place   *Place          `json:"place,omitempty"`
	// Accord is the earlier accord whose ledger holds the verdict. It is zero for this accord.
	Accord treaty.Hash `json:"accord,omitzero"`
	standing.Keys
	Harm *treaty.HarmCount `json:"harm,omitempty"`
}

// Result returns what has become of the breach. b.Verdict must not be nil.
func (b Breach) Result() standing.Result {
	return b.Keys.Result(standing.Entry{ID: b.ID, Verdict: b.Verdict})
}

// maxBreaches bounds the breaches in a Consultation.
const maxBreaches = 100

// addBreaches adds the breaches that triggered the consultation c. If c continues a consultation of the previous
// accord, that consultation's breaches come first.
func (r *Reader) addBreaches(c *Consultation) error {
	row, err := r.Index.Consultation(c.ID)
	if err != nil {
		return err
	}
	indexes, err := r.Index.Grounds(row, maxBreaches)
	if err != nil {
		return r.Explain(err)
	}
	if err := r.addEarlierBreaches(c); err != nil {
		return err
	}
	heldEarlier, skipped := len(c.Breaches) > 0 && !c.Undone, int(row.Grounds)-len(indexes)
	own, err := index.Load(indexes, r.breachAt)
	if err != nil {
		return err
	}
	c.Breaches, c.Undone = append(c.Breaches, own...), false
	excess := max(0, len(c.Breaches)-maxBreaches)
	c.Breaches, c.MoreBreaches = c.Breaches[excess:], c.MoreBreaches+skipped+excess
	return r.addCorrections(c, heldEarlier)
}

// addEarlierBreaches adds the breaches of the consultation that c continues, if this machine has the previous ledger.
func (r *Reader) addEarlierBreaches(c *Consultation) error {
	if c.Continues == "" || r.Previous == nil {
		return nil
	}
	if err := r.RequireList(r.Accord().Founded); err != nil {
		return err
	}
	return r.readContinued(c, func(previous *Reader, earlier *Consultation) error {
		err := previous.addBreaches(earlier)
		c.Breaches, c.MoreBreaches, c.Undone = earlier.Breaches, earlier.MoreBreaches, earlier.Undone
		for i := range c.Breaches {
			c.Breaches[i].Accord = cmp.Or(c.Breaches[i].Accord, r.Accord().Follows)
		}
		return err
	})
}

func (r *Reader) breachAt(i uint64) (Breach, error) {
	v, err := r.Index.Verdict(i)
	if err != nil {
		return Breach{}, err
	}
	result, errResult := standing.Of(r.Index, v.Entry())
	harm, errHarm := r.Index.Harm(v.Verdict.Incident)
	return Breach{
		ID: v.ID, Verdict: v.Verdict, Place: PlaceOf(r.Places, v.Verdict.Position), Keys: result.Keys(), Harm: harm,
	}, errors.Join(errResult, errHarm)
}
