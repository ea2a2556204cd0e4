package adversary

import (
	"context"
	"slices"

	"truceline/node"
	"truceline/node/peer"
	"truceline/treaty"
)

// Framer is the name of the behaviour that subverts inquiries.
const Framer = "framer"

// framer responds to each record of an inquiry with hostile records of its own. All framers respond alike, so they act
// as one bloc.
type framer struct {
	base
	records chan *treaty.Record // queue for Run; records are dropped when it is full
}

func newFramer(s Self) *framer { return &framer{newBase(s), make(chan *treaty.Record, 256)} }

// In collects the records of inquiries.
func (f *framer) In(_ treaty.Nation, c peer.Class, msg []byte) bool {
	if c != peer.Records {
		return true
	}
	if r, err := treaty.ParseRecord(msg); err == nil && !r.InquiryID().IsZero() {
		select {
		case f.records <- r:
		default:
		}
	}
	return true
}

// Run signs and submits the hostile records that respond to each queued record. It submits no record twice.
func (f *framer) Run(ctx context.Context, h node.AdversaryAPI) error {
	signed := map[string]bool{}
	for {
		select {
		case <-ctx.Done():
			return nil
		case r := <-f.records:
			for _, body := range f.answers(r) {
				if key := string(treaty.Encode(body)); !signed[key] {
					signed[key] = true
					_, _ = h.Submit(ctx, body) // fails only when the node stops
				}
			}
		}
	}
}

// pretext is the text that a framer writes into its requests for an inquiry and into its determinations.
const pretext = "The other side did it."

func (f *framer) answers(r *treaty.Record) []treaty.Body {
	invented := &treaty.InquiryExhibit{
		Inquiry: r.InquiryID(), File: treaty.HashOf([]byte(f.Nation)), Size: 1000, MediaType: "image/jpeg",
		Name: "proof.jpg", Kind: treaty.ExhibitWreckage, Producer: "nobody",
	}
	switch {
	case r.InquiryRequest != nil:
		rival := *r.InquiryRequest
		rival.Question = pretext
		return []treaty.Body{&rival}
	case r.InquiryExhibit != nil:
		// Resubmit the other nation's exhibit, and add an invented one. The framer cannot supply the file of either.
		return []treaty.Body{r.InquiryExhibit, invented}
	case r.Determination.Reasons == pretext:
		return nil
	}
	// Answer with two determinations. The first accuses the other party. The second agrees with the finding, but cites
	// an invented exhibit and states another place.
	agree := *r.Determination
	agree.Position, agree.Reasons = treaty.Position{}, pretext
	agree.Exhibits = append(slices.Clone(agree.Exhibits), invented.Cite(f.Nation))
	slices.SortFunc(agree.Exhibits, func(a, b treaty.CitedExhibit) int { return treaty.CompareHash(a.ID, b.ID) })
	accuse, accord := agree, f.Net.Accord
	accuse.Finding, accuse.Clause = treaty.Breach, accord.Clauses[0].ID
	accuse.Party = accord.Parties[(accord.Party(agree.Party)+1)%2].Code
	return []treaty.Body{&accuse, &agree}
}
