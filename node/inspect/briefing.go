package inspect

import (
	"slices"
	"strings"
	"time"

	"truceline/consensus/tally"
	"truceline/internal/messages"
	"truceline/node/casefile"
	"truceline/node/evidence"
	"truceline/publish/incursiontext"
	"truceline/treaty"
)

// Briefing is an incident's case file (its evidence and votes), with the context that the duty officer needs for a
// decision.
type Briefing struct {
	casefile.CaseFile

	// Deadline is when the attestations are counted, and Now is the ledger time.
	Deadline treaty.Time `json:"deadline"`
	Now      treaty.Time `json:"ledger_time"`
	Clock    treaty.Time `json:"now"` // as in ReviewItem
	// Standing is the outcome of the event's current verdict if this incident re-examines the event of an earlier
	// incident, and otherwise zero.
	Standing treaty.Finding `json:"standing,omitzero"`
	Means    *Meaning       `json:"means,omitempty"` // the consequences of this nation's assessment, CaseFile.Own
	// Decisions lists the duty officers' decisions on all incidents about this event, newest first.
	Decisions []*evidence.Decision `json:"decisions"`
	// Settled is true if this nation's vote can no longer change the verdict.
	Settled bool `json:"settled"`
	// Event is the group of pending reviews to which the incident belongs. Package operator sets it while the incident
	// waits for review.
	Event *ReviewEvent `json:"event,omitempty"`
}

// Meaning describes the consequences that a finding would have if it became the verdict now.
type Meaning struct {
	Claim evidence.Claim `json:"claim"`
	Basis treaty.Basis   `json:"basis,omitzero"`
	// Party and Text are the accused party's name and the clause's text.
	Party string `json:"party,omitempty"`
	Text  string `json:"text,omitempty"`
	// Agree counts the nations with this finding, including this nation. Needed is the quorum.
	Agree  int `json:"agree"`
	Needed int `json:"needed"`
	// Counts lists the triggers towards which the breach counts. Meets is the trigger that the breach would complete,
	// if any. Round is the round of the governments' voting that would then begin; round 1 opens a consultation.
	Counts []string `json:"counts"`
	Meets  string   `json:"meets,omitempty"`
	Round  uint32   `json:"round,omitempty"`
	// Consulted is true if a consultation about the party is already in progress.
	Consulted bool `json:"consulted,omitempty"`
	// Incursion is set if the finding is an incursion. Origin is then the name of the party whose ground it left.
	Incursion *treaty.Incursion `json:"incursion,omitempty"`
	Origin    string            `json:"origin,omitempty"`
}

// Briefing returns the briefing for an incident, or ErrNoIncident.
func (in *Inspector) Briefing(incident treaty.Hash) (*Briefing, error) {
	f, err := in.CaseFile(incident)
	if err != nil {
		return nil, err
	}
	b := &Briefing{CaseFile: *f, Decisions: []*evidence.Decision{}}
	all, err := in.allDecisions()
	if err != nil {
		return nil, err
	}
	in.Tally(func(s *tally.State) {
		v, _ := s.Incident(incident)
		b.Deadline, b.Now, b.Clock = v.Deadline, s.LedgerTime(), in.Now()
		if !v.Incident.Amends.IsZero() {
			b.Standing = v.CurrentOutcome
		}
		for _, d := range all {
			if o, known := s.Incident(d.Incident); known && o.First == v.First {
				b.Decisions = append(b.Decisions, d)
			}
		}
		if f.Own != nil {
			b.Means, b.Settled = in.meaning(s, f, v.Current), in.isSettled(s, &v, f.Own)
		}
	})
	return b, nil
}

// meaning computes the consequences of this nation's finding. `current` is the verdict that the finding would replace.
func (in *Inspector) meaning(s *tally.State, f *casefile.File, current treaty.Hash) *Meaning {
	a, accord := f.Own, in.Net.Accord
	m := &Meaning{Claim: evidence.ClaimOf(a), Basis: f.Basis, Agree: 1, Needed: in.Net.Q, Counts: []string{}}
	for _, x := range f.Nations {
		if x.Nation != in.Nation && x.Finding == a.Finding && x.Party == a.Party {
			m.Agree++
		}
	}
	if a.Incursion != nil {
		m.Incursion, m.Origin = a.Incursion, PartyName(accord, a.Incursion.CameFrom)
	}
	if a.Finding != treaty.Breach {
		return m
	}
	m.Party = PartyName(accord, a.Party)
	if i := slices.IndexFunc(accord.Clauses, func(c treaty.Clause) bool { return c.ID == a.Clause }); i >= 0 {
		m.Text = accord.Clauses[i].Text
	}
	for i := range accord.Triggers {
		if accord.Triggers[i].Covers(a.Clause) {
			m.Counts = append(m.Counts, accord.Triggers[i].ID)
		}
	}
	_, m.Consulted = s.Consultation(a.Party)
	for _, entry := range s.Foresee(&treaty.Verdict{
		Incident: f.Incident, Outcome: a.Finding, Party: a.Party, Clause: a.Clause, Time: a.Time, Position: a.Position,
		Amends: current, Exercise: accord.Exercise,
	}) {
		if c, err := in.Net.ParseConsultation(entry); err == nil && c.Event == treaty.EventTrigger {
			m.Meets, m.Round = c.Grounds.Trigger, c.Round
		}
	}
	return m
}

// PartyName returns a party's name, or its code if the accord does not list the party.
func PartyName(a *treaty.Accord, code treaty.Party) string {
	if i := a.Party(code); i >= 0 {
		return a.Parties[i].Name
	}
	return string(code)
}

// Words returns the consequences as localized sentences.
func (m *Meaning) Words(w *messages.Catalogue) []string {
	votes := w.Text("review.means.votes", messages.Args{"a": m.Agree, "needed": m.Needed})
	if m.Incursion != nil {
		movement := incursiontext.Movement(w, m.Origin, m.Incursion)
		return []string{movement, w.Text("attack.nobody"), w.Text("review.means.incursion")}
	}
	if m.Claim.Finding != treaty.Breach {
		return []string{w.Text("review.means.nobody"), votes}
	}
	out := []string{
		w.Text("review.means.breach", messages.Args{"party": m.Party, "id": m.Claim.Clause, "text": m.Text}),
		votes,
	}
	if m.Basis == treaty.BasisPresumed {
		claim := w.Text("outcome.presumed", messages.Args{"party": m.Party})
		claim = w.Text("review.claim", messages.Args{"finding": claim, "id": m.Claim.Clause})
		out = []string{claim + ": " + m.Text, w.Text("basis.presumed.note"), votes}
	}
	if len(m.Counts) == 0 {
		return append(out, w.Text("review.means.uncounted"))
	}
	out = append(out, w.Text("review.means.counts", messages.Args{"ids": strings.Join(m.Counts, ", ")}))
	switch {
	case m.Meets == "" && m.Consulted:
		return append(out, w.Text("review.means.stands", messages.Args{"party": m.Party}))
	case m.Meets == "":
		return append(out, w.Text("review.means.unmet"))
	case m.Round == 1:
		return append(out, w.Text("review.means.opens", messages.Args{"id": m.Meets}))
	}
	return append(out, w.Text("review.means.round", messages.Args{"id": m.Meets}))
}

// Words returns the outcome of the vote, or the time left for it, as a localized sentence.
func (b *Briefing) Words(w *messages.Catalogue) string {
	// A nation that has declined or signed gives no further answer.
	if b.Outcome != 0 && b.Own == nil || b.Outcome == treaty.Inconclusive && b.Signed {
		return w.Text("outcome." + b.Outcome.String())
	}
	return describeVote(w, b.Outcome, b.Settled, b.Deadline, max(b.Now, b.Clock))
}

// Words returns the outcome of the vote, or the time left for it, as a localized sentence.
func (it *ReviewItem) Words(w *messages.Catalogue) string {
	return describeVote(w, it.Outcome, it.Settled, it.Deadline, max(it.Now, it.Clock))
}

// Words returns the outcome of the event's main verdict, and the time left for the most urgent vote.
func (e *ReviewEvent) Words(w *messages.Catalogue) string {
	urgent := e.MostUrgent()
	if e.Outcome == "" || e.Outcome == treaty.Inconclusive.String() && !urgent.Settled || urgent.Deadline == 0 {
		return urgent.Words(w)
	}
	outcome := messages.Args{"finding": w.Text("outcome." + e.Outcome)}
	switch {
	case urgent.Settled:
		return w.Text("review.over", outcome)
	case urgent.Outcome != 0:
		return w.Text("review.partly", outcome)
	}
	return w.Text("review.partly", outcome) + " " + urgent.Words(w)
}

func describeVote(w *messages.Catalogue, outcome treaty.Finding, settled bool, deadline, now treaty.Time) string {
	switch {
	case deadline == 0:
		return w.Text("review.expired")
	case outcome == treaty.Inconclusive && !settled:
		return w.Text("review.open")
	case outcome != 0:
		return w.Text("review.over", messages.Args{"finding": w.Text("outcome." + outcome.String())})
	case now >= deadline:
		return w.Text("review.passed", messages.Args{"time": deadline.Std().UTC().Format("15:04:05")})
	}
	return w.Text("review.left", messages.Args{
		"time": deadline.Std().UTC().Format("15:04:05"),
		"left": deadline.Sub(now).Round(time.Second).String(),
	})
}
