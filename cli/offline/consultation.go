package offline

import (
	"bytes"
	"cmp"
	"fmt"
	"slices"
	"strings"

	"filippo.io/torchwood"
	"golang.org/x/mod/sumdb/note"
	"golang.org/x/mod/sumdb/tlog"

	"truceline/consensus/tally/consult"
	"truceline/internal/standing"
	"truceline/treaty"
)

// Proven is a ledger entry with its proof.
type Proven struct {
	Entry, Proof []byte
}

// Told is one of a consultation's ledger entries. If the entry reports that a trigger was met, Verdicts holds the
// breaches that met the trigger.
type Told struct {
	Proven
	Verdicts []Proven
}

// Dossier is the content of an exported consultation. All its inclusion proofs lead to Checkpoint. Policy lists the
// nations' keys and the quorum. Accord is the accord file, which needs no signature because the entries and the policy
// contain its digest.
type Dossier struct {
	Policy, Accord, Checkpoint []byte
	Told                       []Told   // the consultation's own entries, in the ledger's order
	Answers                    []Proven // the records that deliver the governments' answers
	// Related holds the verdicts that supersede one of the breaches, or that one of the breaches superseded. Harm holds
	// the nations' reports of the harm that the breaches did.
	Related, Harm []Proven
	// Complete proves that `Told` lacks no entry. It is nil in exports by earlier versions, and under rules 0.
	Complete *Completeness
	// Period proves the verdicts about both parties during the consultation's period. It is nil in exports from before
	// version 1.1, and is ignored if Complete is nil.
	Period *PeriodProof
	// Inquiries holds the final entry of each inquiry that produced one of the verdicts. Determinations holds the
	// records that those entries name. Other is the last entry of a consultation about the other party, or nil. Exports
	// from before version 1.2 have none of the three.
	Inquiries, Determinations []Proven
	Other                     *Proven
	// Unsourced lists the breaches that have lost their sources according to the exporting node alone. No entry proves
	// such a loss before rules 5, or if the exhibits were retracted under a later accord.
	Unsourced []treaty.Hash
	// Before is the previous accord's consultation that this one continues, or nil.
	Before *Dossier
	// PostQuantum is a consistency proof between Checkpoint and a checkpoint with ML-DSA-44 cosignatures. It may be
	// nil.
	PostQuantum []byte
	// AsExported takes the status of a breach from Related alone, as the pages of releases up to 1.3.0 do. Otherwise
	// every verdict in Period and Complete counts too, so that an exporter cannot omit a correction.
	AsExported bool
}

// Consulted holds the facts that a Dossier (an exported consultation) proves.
type Consulted struct {
	Valid    bool                     `json:"valid"`
	ID       treaty.Hash              `json:"id"`
	Party    treaty.Party             `json:"party"`
	State    treaty.ConsultationState `json:"state"` // according to the last entry
	Exercise bool                     `json:"exercise"`
	Summary  string                   `json:"summary"` // of the last entry
	Entries  int                      `json:"entries"`
	Triggers int                      `json:"triggers"` // number of times a trigger was met
	Verdicts int                      `json:"verdicts"` // number of verdicts that met the triggers
	Answers  []Answered               `json:"answers"`  // the latest of each government
	Said     []Answered               `json:"said"`     // all answers, in ledger order
	Origin   string                   `json:"origin"`
	Accord   treaty.Hash              `json:"accord"`
	Epoch    uint32                   `json:"epoch"`
	// Fingerprint is the fingerprint of the policy, which lists the nations' keys. The result can be trusted if this
	// matches a fingerprint from a trusted source.
	Fingerprint string `json:"policy_fingerprint"`
	Checkpoint  uint64 `json:"checkpoint_size"`
	Signers     int    `json:"signers"`
	Witnesses   int    `json:"witnesses"`
	Signed      string `json:"signed"`
	// NotRecounted is the reason why breaches and answers were not checked for completeness; empty if they were.
	NotRecounted string `json:"not_recounted,omitempty"`
	// Complete reports whether the export proves that no entry of the consultation is missing, up to the time Signed.
	Complete bool `json:"complete"`
	// LastEntry is the ledger time of the last entry in the dossier.
	LastEntry treaty.Time `json:"last_entry"`
	Breaches  []Breach    `json:"breaches"` // those that met a trigger or were withdrawn, each once
	// Before is the previous accord's consultation that this one continues, or nil.
	Before *Consulted `json:"before,omitempty"`
	// MayContinue reports whether nations requested the consultation under an accord that has a predecessor, as they do
	// to continue an earlier one.
	MayContinue bool `json:"-"`
	// Inquiries holds the inquiries that produced any of the exported verdicts.
	Inquiries []Decided `json:"inquiries,omitempty"`
	// Other is the latest consultation about the other party, or nil.
	Other       *OtherConsultation `json:"other_consultation,omitempty"`
	PostQuantum *Protection        `json:"post_quantum"`
	// Unsourced has a key for each breach that has lost its sources. The value is true if an entry proves that.
	Unsourced map[treaty.Hash]bool `json:"-"`
	// Grounds describes the breaches that met the most recent trigger. It is nil if no trigger was met.
	Grounds *treaty.Grounds `json:"-"`
	// Period holds both parties' verdicts during the consultation's period. It is nil unless the export proves them.
	Period *Period `json:"-"`
	// Net is the parsed accord, and Last is the consultation's last entry.
	Net  *treaty.Network      `json:"-"`
	Last *treaty.Consultation `json:"-"`

	dossier *Dossier
}

// Answered is a government's answer, and the id of the record that delivered it to the ledger.
type Answered struct {
	Nation treaty.Nation `json:"nation"`
	treaty.Answer
	Record treaty.Hash `json:"record"`
	// Received is the ledger time at which the answer arrived. Late reports whether the consultation was not asking the
	// governments for answers at that time. Under rules 0 the ledger records neither fact, and Received is the time in
	// the record of the nation that delivered the answer.
	Received treaty.Time `json:"received"`
	Late     bool        `json:"late,omitempty"`
	// Current reports whether this is the government's latest answer, and the governments have not been asked again
	// since.
	Current bool `json:"current"`
	at      uint64
}

// Fingerprint returns the fingerprint of a policy (the list of the nations' keys), in a form that people can compare
// over the phone.
func Fingerprint(policy []byte) string { return treaty.HashOf(policy).Fingerprint() }

// IndexOf returns the ledger index that a proof names.
func IndexOf(proof []byte) (uint64, error) {
	index, _, _, err := splitProof(proof)
	return index, err
}

// checked is an accord, and a checkpoint whose cosignatures have been verified. Every further inclusion proof must
// contain exactly that checkpoint's text. Such a proof is then checked only for the log's own signature, so that the
// cosignatures need not be verified again.
type checked struct {
	net    *treaty.Network
	text   string
	ledger torchwood.Policy
}

// prove verifies an entry's inclusion proof and returns its index.
func (c *checked) prove(p Proven) (index uint64, err error) {
	index, _, text, err := splitProof(p.Proof)
	if err != nil {
		return 0, err
	}
	if text != c.text {
		return 0, fmt.Errorf("%w: its proof leads to another checkpoint than the dossier's", treaty.ErrMalformed)
	}
	if err := torchwood.VerifyProof(c.ledger, tlog.RecordHash(p.Entry), p.Proof); err != nil {
		return 0, fmt.Errorf("%w: %v", treaty.ErrNotFinal, err)
	}
	return index, nil
}

// proveAll checks that the consultation's entries, breaches and answers in d are all in the ledger. It returns the
// consultation's last entry.
func (c *checked) proveAll(d *Dossier) (last *treaty.Consultation, err error) {
	all := slices.Clone(d.Answers)
	for _, t := range d.Told {
		all = append(append(all, t.Verdicts...), t.Proven)
	}
	for _, p := range all {
		if _, err := c.prove(p); err != nil {
			return nil, fmt.Errorf("entry %s: %w", treaty.HashOf(p.Entry).Short(), err)
		}
	}
	return c.net.ParseConsultation(all[len(all)-1].Entry)
}

// VerifyConsultation verifies an exported consultation offline. It checks that the nations signed the checkpoint, and
// that the checkpoint covers all entries in d. The entries must form one consultation in which no round of answers is
// missing. The breaches must be exactly those that met the consultation's triggers. If d has a proof of completeness,
// VerifyConsultation also checks that no entry is missing.
func VerifyConsultation(d *Dossier) (*Consulted, error) {
	if len(d.Told) == 0 {
		return nil, fmt.Errorf("%w: there is no entry of a consultation", treaty.ErrMalformed)
	}
	first := d.Told[0].Proven
	size, _, err := treaty.VerifyEntry(first.Entry, first.Proof, d.Policy)
	if err != nil {
		return nil, err
	}
	began, accord, epoch, err := treaty.PeekConsultation(first.Entry)
	if err != nil {
		return nil, err
	}
	pol, err := readPolicy(d.Policy)
	if err != nil {
		return nil, err
	}
	if err := pol.checkCanonical(d.Policy, accord, epoch); err != nil {
		return nil, err
	}
	out := &Consulted{
		Valid: true, ID: treaty.HashOf(first.Entry), Party: began.Party, Exercise: began.Exercise, Entries: len(d.Told),
		Answers: []Answered{}, Said: []Answered{},
		Origin: pol.origin, Accord: accord, Epoch: epoch, Fingerprint: Fingerprint(d.Policy), Checkpoint: size,
		Witnesses: len(pol.witnesses), dossier: d,
	}
	if out.Signers, out.Signed, err = signers(first.Proof, pol); err != nil {
		return nil, err
	}
	if began.Exercise != strings.HasPrefix(pol.origin, "EXERCISE") {
		return nil, fmt.Errorf("%w: the consultation and the name of its ledger (%s) do not agree on whether this is an exercise", treaty.ErrMalformed, pol.origin)
	}
	log, err := note.NewVerifier(pol.log)
	if err != nil {
		return nil, fmt.Errorf("%w: policy: log: %v", treaty.ErrMalformed, err)
	}
	net, err := ParseAccord(d.Accord)
	if err != nil {
		return nil, err
	}
	if net.Digest != accord {
		return nil, fmt.Errorf("%w: the accord file is accord %s, the consultation is under accord %s",
			treaty.ErrWrongAccord, net.Digest.Short(), accord.Short())
	}
	if !bytes.Equal(d.Policy, net.LogOf(d.Checkpoint).Policy()) {
		return nil, fmt.Errorf("%w: the policy does not have the keys of accord %s", treaty.ErrWrongAccord, accord.Short())
	}
	out.MayContinue = began.Event == treaty.EventAsked && !net.Accord.Follows.IsZero()
	under := &checked{
		net, string(d.Checkpoint),
		torchwood.ThresholdPolicy(2, torchwood.OriginPolicy(pol.origin), torchwood.SingleVerifierPolicy(log)),
	}
	var last *treaty.Consultation
	if unknown := net.Accord.CheckRules(); unknown != nil {
		out.NotRecounted = unknown.Error()
		last, err = under.proveAll(d)
	} else {
		last, err = out.checkEntries(d, under)
	}
	if err != nil {
		return nil, err
	}
	out.State, out.Summary, out.LastEntry, out.Net, out.Last = last.State, last.Summary, last.LedgerTime, net, last
	if d.Before != nil {
		if out.Before, err = verifyPredecessor(*d.Before, d.AsExported, net, began); err != nil {
			return nil, fmt.Errorf("the consultation under the previous accord: %w", err)
		}
	}
	if d.Complete != nil {
		if err := under.complete(d, size); err != nil {
			return nil, err
		}
		out.Complete = true
	}
	if out.Complete && d.Period != nil {
		out.Period, err = under.period(d, began)
		if err != nil {
			return nil, fmt.Errorf("both parties' verdicts of the period: %w", err)
		}
	}
	if out.Breaches, err = under.breaches(d, out.Before); err != nil {
		return nil, err
	}
	if out.Inquiries, err = under.decided(d); err != nil {
		return nil, err
	}
	if out.Other, err = under.other(d, out.Party); err != nil {
		return nil, err
	}
	if err := out.markUnsourced(d); err != nil {
		return nil, err
	}
	if out.PostQuantum, err = d.protect(net, out.Before); err != nil {
		return nil, err
	}
	return out, nil
}

// verifyPredecessor verifies d, a consultation under the previous accord. `next` is the trusted accord that followed.
// `began` is the first entry of the consultation that continues d under `next`. No link is needed, because `next`
// contains its predecessor's digest.
func verifyPredecessor(d Dossier, asExported bool, next *treaty.Network, began *treaty.Consultation) (*Consulted, error) {
	net, err := ParseAccord(d.Accord)
	if err != nil {
		return nil, err
	}
	if net.Digest != next.Accord.Follows {
		return nil, fmt.Errorf("%w: accord %s does not follow accord %s", treaty.ErrWrongAccord, next.Digest.Short(),
			net.Digest.Short())
	}
	d.AsExported = asExported
	out, err := VerifyConsultation(&d)
	if err == nil && (out.Party != began.Party || began.Event != treaty.EventAsked) {
		return nil, fmt.Errorf("%w: it is not the one that this consultation continues", treaty.ErrMalformed)
	}
	return out, err
}

// checkEntries checks that the consultation's entries in d are proven, in order and without gaps. It returns the last
// entry.
func (out *Consulted) checkEntries(d *Dossier, under *checked) (last *treaty.Consultation, err error) {
	before, round := uint64(0), uint32(0)
	answered, received := treaty.RunningCount{}, map[treaty.Hash]*treaty.Consultation{}
	for i, t := range d.Told {
		at, err := under.prove(t.Proven)
		if err != nil {
			return nil, fmt.Errorf("entry %d of the consultation: %w", i+1, err)
		}
		c, err := under.net.ParseConsultation(t.Entry)
		if err != nil {
			return nil, fmt.Errorf("entry %d of the consultation: %w", i+1, err)
		}
		begins := c.Event == treaty.EventTrigger || c.Event == treaty.EventAsked
		if begins {
			round++
		}
		switch {
		case c.Party != out.Party || c.Name(treaty.HashOf(t.Entry)) != out.ID || i > 0 && at <= before:
			return nil, fmt.Errorf("%w: entry %d belongs to another consultation, or comes out of order",
				treaty.ErrMalformed, i+1)
		case c.Round != round:
			return nil, fmt.Errorf("%w: entry %d is of round %d of answers, and the entry that began that round is missing", treaty.ErrMalformed, i+1, c.Round)
		}
		if c.Event == treaty.EventAnswer {
			answered, received[c.Answer] = answered.Add(c.Answer), c
		}
		if c.Answered != answered {
			return nil, fmt.Errorf("%w: the governments had given %d answers by entry %d, but the entries record %d: some are missing, or were exchanged",
				treaty.ErrMalformed, c.Answered.Count, i+1, answered.Count)
		}
		if err := out.checkGrounds(c, at, t.Verdicts, under); err != nil {
			return nil, fmt.Errorf("entry %d, %s: %w", i+1, c.Event, err)
		}
		before, last = at, c
	}
	return last, out.checkAnswers(d.Answers, last, before, received, under)
}

// checkGrounds checks that the given verdicts are exactly the breaches that met a trigger, according to the
// consultation's entry c. `at` is that entry's ledger index.
func (out *Consulted) checkGrounds(c *treaty.Consultation, at uint64, verdicts []Proven, under *checked) error {
	g := c.Grounds
	if g == nil {
		if len(verdicts) > 0 {
			return fmt.Errorf("%w: no breach triggered it, but the folder has %d verdicts", treaty.ErrMalformed,
				len(verdicts))
		}
		return nil
	}
	k := slices.IndexFunc(under.net.Accord.Triggers, func(t treaty.Trigger) bool { return t.ID == g.Trigger })
	if k < 0 {
		return fmt.Errorf("%w: the accord has no trigger %q", treaty.ErrMalformed, g.Trigger)
	}
	ids := make([]treaty.Hash, 0, len(verdicts))
	for _, p := range verdicts {
		id := treaty.HashOf(p.Entry)
		i, err := under.prove(p)
		if err != nil {
			return fmt.Errorf("verdict %s: %w", id.Short(), err)
		}
		v, err := under.net.ParseVerdict(p.Entry)
		if err != nil {
			return fmt.Errorf("verdict %s: %w", id.Short(), err)
		}
		if i >= at || !standing.MeetsTrigger(v, c, &under.net.Accord.Triggers[k]) {
			return fmt.Errorf("%w: verdict %s is not a breach by %s from %s to %s that trigger %s counts and that was known then",
				treaty.ErrMalformed, id.Short(), c.Party, g.From, g.Until, g.Trigger)
		}
		ids = append(ids, id)
	}
	if len(ids) != int(g.Count) || consult.Digest(ids) != g.Verdicts {
		return fmt.Errorf("%w: trigger %s was met by %d verdicts, but the %d in the folder differ: "+
			"some were removed, added or replaced", treaty.ErrMalformed, g.Trigger, g.Count, len(ids))
	}
	out.Triggers, out.Verdicts, out.Grounds = out.Triggers+1, out.Verdicts+len(ids), g
	return nil
}

// checkAnswers verifies the governments' signatures on the answers. It also checks that every answer that the
// consultation's last entry names is present. `told` is that entry's ledger index. `received` maps the id of an
// answer's record to the consultation's entry that reports the answer.
func (out *Consulted) checkAnswers(
	records []Proven, last *treaty.Consultation, told uint64, received map[treaty.Hash]*treaty.Consultation,
	under *checked,
) error {
	have, latest := map[treaty.Hash]bool{}, map[treaty.Nation]Answered{}
	for _, p := range records {
		id := treaty.EntryID(p.Entry)
		at, err := under.prove(p)
		var r *treaty.Record
		if err == nil {
			r, err = under.net.ReadRecord(p.Entry)
		}
		if err == nil && r.Delivery == nil {
			err = fmt.Errorf("%w: the record is not a government's answer", treaty.ErrMalformed)
		}
		if err != nil {
			return fmt.Errorf("answer %s: %w", id.Short(), err)
		}
		a, nation, err := under.net.OpenAnswer(r.Delivery.Answer)
		if err != nil {
			return fmt.Errorf("answer %s: %w", id.Short(), err)
		}
		if a.Consultation != out.ID || last.State == treaty.ConsultationClosed && at > told {
			return fmt.Errorf("%w: answer %s is to another consultation, or came after this one was closed",
				treaty.ErrMalformed, id.Short())
		}
		have[id] = true
		said := Answered{Nation: nation, Answer: *a, Record: id, Received: r.Time, at: at}
		if e := received[id]; e != nil {
			said.Received = e.LedgerTime
			said.Late = slices.ContainsFunc(e.Answers, func(g treaty.GovernmentStance) bool {
				return g.Record == id && g.Late
			})
		} else if under.net.Accord.Policy.RoundsBind() {
			return fmt.Errorf("%w: no entry of the consultation records answer %s", treaty.ErrMalformed, id.Short())
		}
		out.Said = append(out.Said, said)
		if a.Number > latest[nation].Number {
			latest[nation] = said
		}
	}
	slices.SortFunc(out.Said, func(a, b Answered) int { return cmp.Compare(a.at, b.at) })
	for id, e := range received {
		if !have[id] {
			return fmt.Errorf("%w: the answer that came at %s is missing, record %s", treaty.ErrMalformed, e.LedgerTime,
				id.Short())
		}
	}
	for _, a := range last.Answers {
		if !have[a.Record] {
			return fmt.Errorf("%w: the answer of %s is missing, record %s", treaty.ErrMalformed, a.Nation,
				a.Record.Short())
		}
	}
	for _, n := range under.net.Nations() {
		a, ok := latest[n]
		if !ok {
			continue
		}
		a.Current = a.at > told || !slices.Contains(last.Silent, n)
		out.Said[slices.IndexFunc(out.Said, func(x Answered) bool { return x.Record == a.Record })] = a
		out.Answers = append(out.Answers, a)
	}
	return nil
}
