package node

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net/http"

	"truceline/consensus/tally"
	"truceline/treaty"
)

// What people put into the ledger about consultations goes over the operator's listener: a government's answer, which
// it has signed elsewhere, this nation's request for a consultation, and a party's reply. What could have no effect is
// refused before anything is signed.

// errNoConsultations is why an accord takes none of it.
var errNoConsultations = errors.New("this accord has no consultations: it lacks the setting answers, " +
	"the governments' deadlines; only a new accord can add it (truceline accord show)")

// Delivered is what became of a government's answer.
type Delivered struct {
	Record       treaty.Hash   `json:"record"`
	Consultation treaty.Hash   `json:"consultation"`
	Nation       treaty.Nation `json:"nation"`
	Stance       treaty.Stance `json:"stance"`
}

// checkAnswer opens a government's answer, and says why it would have no effect.
func (n *Node) checkAnswer(raw []byte) (*treaty.Answer, treaty.Nation, error) {
	if n.cfg.Net.Accord.Answers == nil {
		return nil, "", errNoConsultations
	}
	a, nation, err := n.cfg.Net.OpenAnswer(raw)
	switch {
	case errors.Is(err, treaty.ErrBadSignature), errors.Is(err, treaty.ErrUnknownNation):
		return nil, "", fmt.Errorf("%w: it must be signed with the key or the spare key that the accord lists for that government", err)
	case errors.Is(err, treaty.ErrWrongAccord):
		return nil, "", fmt.Errorf("%w, this node belongs to accord %s: make the answer with this network's founding document", err, n.cfg.Net.Digest.Short())
	case err != nil:
		return nil, "", fmt.Errorf("%w: send the file of truceline consultation answer as it was written", err)
	}
	var last uint64
	var stands bool
	var why string
	n.member.Tally(func(s *tally.State) {
		last, stands = s.LastAnswer(a.Consultation, nation)
		why = s.RefusesAnswer(nation, a, n.cfg.Net.BySpareKey(raw))
	})
	switch {
	case !stands:
		return nil, "", n.noConsultation(a.Consultation)
	case why == tally.RejectedVoidKey:
		return nil, "", fmt.Errorf("%s has answered with its spare key, so its first key is void: sign with the spare key", nation)
	case why == tally.RejectedNumberAhead:
		return nil, "", fmt.Errorf("the answer's number, %d, belongs to a future day: "+
			"set the clock of the machine that signs, and make a new answer", a.Number)
	case a.Number == last:
		return nil, "", fmt.Errorf("answer %d of %s is in the ledger already: there is nothing to do, or make a new answer", last, nation)
	case a.Number < last:
		return nil, "", fmt.Errorf("%s has given a later answer, number %d, and this one is number %d: make a new one, with --after %d if the clock there is behind", nation, last, a.Number, last)
	}
	return a, nation, nil
}

// noConsultation says why no consultation of that name stands.
func (n *Node) noConsultation(id treaty.Hash) error {
	c, err := n.toldOf(id)
	switch {
	case err != nil:
		return err
	case c == nil:
		return fmt.Errorf("no consultation %s is known here: compare the id with truceline consultation list, or wait until this node has read the whole ledger", id.Short())
	case !c.Opened.IsZero():
		return fmt.Errorf("%s is a later entry about consultation %s: name the consultation by that id", id.Short(),
			c.Opened)
	}
	return fmt.Errorf("consultation %s is closed and takes no more answers: "+
		"truceline consultation list shows the present state", id.Short())
}

// toldOf is the consultation's entry with an id; nil: there is none.
func (n *Node) toldOf(id treaty.Hash) (*treaty.Consultation, error) {
	i, final, found := n.member.Ledger().Find(id)
	if !found || !final {
		return nil, nil
	}
	entry, err := n.member.Ledger().Entry(i)
	if err != nil || !treaty.IsConsultation(entry) {
		return nil, err
	}
	return n.cfg.Net.ParseConsultation(entry)
}

// postAnswer takes the file of a government's answer as it is.
func (n *Node) postAnswer(w http.ResponseWriter, r *http.Request) {
	raw, err := io.ReadAll(http.MaxBytesReader(w, r.Body, treaty.MaxAnswer))
	if err != nil {
		refuse(w, http.StatusBadRequest,
			fmt.Errorf("an answer has at most %d bytes: send the file of truceline consultation answer alone: %w",
				treaty.MaxAnswer, err))
		return
	}
	a, nation, err := n.checkAnswer(raw)
	var rec *treaty.Record
	if err == nil {
		rec, err = n.member.Submit(r.Context(), &treaty.Delivery{Answer: raw})
	}
	if err != nil {
		refuse(w, http.StatusBadRequest, err)
		return
	}
	n.logSpoken(r, "a government's answer is filed", slog.String("record", rec.ID.String()),
		slog.String("nation", string(nation)), slog.String("stance", a.Stance.String()))
	reply(w, http.StatusOK, Delivered{rec.ID, a.Consultation, nation, a.Stance})
}

// knownParty says why nothing can be said about or by a party.
func (n *Node) knownParty(p treaty.Party) error {
	switch {
	case n.cfg.Net.Accord.Answers == nil:
		return errNoConsultations
	case n.cfg.Net.Accord.Party(p) < 0:
		return fmt.Errorf("the accord has no party %q: truceline accord show lists them", p)
	}
	return nil
}

func (n *Node) postRequest(w http.ResponseWriter, r *http.Request) {
	var q treaty.Request
	n.postWords(w, r, &q, func() error { return n.knownParty(q.Party) }, "a request for a consultation is signed")
}

func (n *Node) postReply(w http.ResponseWriter, r *http.Request) {
	var q treaty.Reply
	n.postWords(w, r, &q, func() error {
		if err := n.knownParty(q.Party); err != nil {
			return err
		}
		return n.canReplyTo(q.About)
	}, "a party's reply is signed")
}

// canReplyTo says why there can be no reply about something: only those to verdicts, incidents and consultations are
// shown.
func (n *Node) canReplyTo(id treaty.Hash) error {
	c, err := n.toldOf(id)
	if err != nil {
		return err
	}
	if c != nil {
		if !c.Opened.IsZero() {
			return n.noConsultation(id)
		}
		return nil
	}
	return n.knownEvent(id)
}

// knownEvent says why an id is of no event that people can speak of.
func (n *Node) knownEvent(id treaty.Hash) error {
	if i, final, found := n.member.Ledger().Find(id); found && final {
		entry, err := n.member.Ledger().Entry(i)
		if err != nil || treaty.IsVerdict(entry) || treaty.PeekType(entry) == treaty.TypeIncident {
			return err
		}
	}
	return fmt.Errorf("%s is not a verdict or incident that is FINAL here: copy the id from truceline verdict list",
		id.Short())
}

// postWords reads a body of JSON, checks it and signs it in the nation's name.
func (n *Node) postWords(w http.ResponseWriter, r *http.Request, body treaty.Body, check func() error, done string) {
	dec := json.NewDecoder(http.MaxBytesReader(w, r.Body, 16<<10))
	dec.DisallowUnknownFields()
	err := dec.Decode(body)
	if err == nil {
		err = body.Check()
	}
	if err == nil {
		err = check()
	}
	var rec *treaty.Record
	if err == nil {
		rec, err = n.member.Submit(r.Context(), body)
	}
	if err != nil {
		refuse(w, http.StatusBadRequest, err)
		return
	}
	n.logSpoken(r, done, slog.String("record", rec.ID.String()))
	reply(w, http.StatusOK, map[string]string{"record": rec.ID.String()})
}
