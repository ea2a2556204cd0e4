package offline

import (
	"bytes"
	"fmt"
	"slices"
	"strings"

	"filippo.io/torchwood"
	"golang.org/x/mod/sumdb/note"
	"golang.org/x/mod/sumdb/tlog"

	"truceline/treaty"
)

// Proven is a ledger entry with its proof.
type Proven struct {
	Entry, Proof []byte

	// An entry that is `placed` is proven already, as part of an Excerpt, and has a position instead of a proof.
	isPlaced bool
	position uint64
}

// ConsultationEntry is one of a consultation's ledger entries. If the entry reports that a trigger was met, Verdicts
// holds the breaches that met the trigger.
type ConsultationEntry struct {
	Proven
	Verdicts []Proven

	isEarlier bool // it precedes an Excerpt's period, so its breaches or its answer are absent
}

// Dossier is the content of an exported consultation. All its inclusion proofs lead to Checkpoint. Policy lists the
// nations' keys and the quorum. Accord is the accord file, which needs no signature because the entries and the policy
// contain its digest.
type Dossier struct {
	Policy, Accord, Checkpoint []byte
	// Excerpt is nil in exports of versions up to 1.4.0, whose exporter selected the entries in the fields from Entries
	// to Other. Otherwise those fields are empty, and VerifyConsultation selects the entries.
	Excerpt *Excerpt

	Entries []ConsultationEntry // the consultation's own entries, in the ledger's order
	Answers []Proven            // the records that deliver the governments' answers
	// Related holds the verdicts that supersede one of the breaches, or that one of the breaches superseded. Harm holds
	// the nations' reports of the harm that the breaches did.
	Related, Harm []Proven
	// Complete proves that `Entries` lacks no entry. It is nil in exports by earlier versions, and under rules 0.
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

	round *round // set if the entries were selected from Excerpt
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
	// Earlier counts the rounds of answers before the period, whose breaches and replaced answers are absent.
	Earlier EarlierRounds `json:"earlier_rounds,omitzero"`
	// Successor is the accord that replaces this one, if the export or the reader's files prove that there is one.
	Successor *Successor `json:"successor,omitempty"`
	// HasAllRecords reports whether no report of harm, retraction or reply of this ledger's period can be missing.
	HasAllRecords bool `json:"-"`
	// Idle counts the verdicts that accuse nobody, and are too many to be in Period.
	Idle int `json:"-"`
	// LedgerTime is the latest ledger time that the export proves.
	LedgerTime treaty.Time `json:"-"`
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

// Successor names the accord that takes over, and the time at which it does.
type Successor struct {
	Accord treaty.Hash `json:"accord"`
	From   treaty.Time `json:"from"`
}

// Replaced reports whether a successor has taken over by `now`, so that answers to this consultation have no effect.
func (v *Consulted) Replaced(now treaty.Time) bool {
	return v.Successor != nil && v.Successor.From <= max(now, v.LedgerTime) // an exercise's clock may run ahead
}

// IsExcerpt reports whether the verifier has selected the entries (see Excerpt).
func (v *Consulted) IsExcerpt() bool { return v.dossier.round != nil }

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
	// caseOf maps the ids of a verdict that yields to an earlier one, and of its incident, to the event's first
	// incident.
	caseOf map[treaty.Hash]treaty.Hash
}

// prove verifies an entry's inclusion proof and returns its index.
func (c *checked) prove(p Proven) (index uint64, err error) {
	if p.isPlaced {
		return p.position, nil
	}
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
	for _, t := range d.Entries {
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
	var first Proven
	switch {
	case d.Excerpt != nil:
		first = d.Excerpt.Opening
	case len(d.Entries) > 0:
		first = d.Entries[0].Proven
	default:
		return nil, fmt.Errorf("%w: there is no entry of a consultation", treaty.ErrMalformed)
	}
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
		Valid: true, ID: treaty.HashOf(first.Entry), Party: began.Party, Exercise: began.Exercise,
		Answers: []Answered{}, Said: []Answered{},
		Origin: pol.origin, Accord: accord, Epoch: epoch, Fingerprint: Fingerprint(d.Policy), Checkpoint: size,
		Witnesses: len(pol.witnesses),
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
		net: net, text: string(d.Checkpoint),
		ledger: torchwood.ThresholdPolicy(2, torchwood.OriginPolicy(pol.origin), torchwood.SingleVerifierPolicy(log)),
	}
	if d.Excerpt != nil {
		if _, err = under.prove(first); err == nil {
			d, err = under.expand(*d, size)
		}
		if err != nil {
			return nil, err
		}
		r := d.round
		out.MayContinue, out.HasAllRecords, out.Idle, out.LedgerTime = r.mayContinue, r.whole, r.idle, r.counted
		if r.earlier.Rounds > 0 {
			out.Earlier = r.earlier
		}
	}
	out.Entries, out.dossier = len(d.Entries), d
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
	out.LedgerTime = max(out.LedgerTime, last.LedgerTime)
	if d.Before != nil {
		if out.Before, err = verifyPredecessor(*d.Before, d.AsExported, net, began); err != nil {
			return nil, fmt.Errorf("the consultation under the previous accord: %w", err)
		}
	}
	if out.Complete = d.Complete != nil; out.Complete && d.round == nil {
		if err := under.complete(d, size); err != nil {
			return nil, err
		}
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
	out.Successor = under.successor(d)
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
	if err == nil && (out.Party != began.Party || began.Event != treaty.EventAsked ||
		d.Excerpt != nil && ClosedBefore(next.Accord, out.State, out.LastEntry)) {
		return nil, fmt.Errorf("%w: it is not the one that this consultation continues", treaty.ErrMalformed)
	}
	return out, err
}
