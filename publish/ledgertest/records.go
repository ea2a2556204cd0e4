package ledgertest

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"truceline/treaty"
)

// Advance lets time pass, and has every nation sign a record so that ledger time follows.
func (w *World) Advance(d time.Duration) {
	w.T.Helper()
	w.Window += treaty.Window(d / w.Net.Accord.Policy.Window())
	w.Now = w.Window.End(w.Net.Accord.Policy.Window())
	for _, k := range w.Net.Nations() {
		w.Submit(k, &treaty.Remark{Text: "here"})
	}
}

// Watch is like Advance, but the ledger advances in every hour, as it does while the nodes run.
func (w *World) Watch(d time.Duration) {
	w.T.Helper()
	for ; d > 0; d -= time.Hour {
		w.Advance(min(d, time.Hour))
	}
}

// Answer delivers a government's answer.
func (w *World) Answer(k treaty.Nation, a treaty.Answer) *treaty.Record {
	w.T.Helper()
	a.Time, a.Mandate = w.Now, max(a.Mandate, treaty.MandateNotNeeded)
	raw, err := treaty.SignAnswer(w.Net, k, w.Fixture.Keys[k].Government, &a)
	if err != nil {
		w.T.Fatal(err)
	}
	return w.Submit("AUT", &treaty.Delivery{Answer: raw})
}

// Cover has all nations report coverage of artillery on the given number of pieces (10 km sections) at the start of the
// line. The first nation reports the given hours, and each further nation one hour less. It returns the day's date.
func (w *World) Cover(day treaty.Time, hours uint8, pieces int) string {
	w.T.Helper()
	c := treaty.Coverage{Day: day, Class: treaty.ClassArtillery}
	w.Now = max(w.Now, c.Due())
	for _, k := range w.Net.Nations() {
		c.Hours = make([]uint8, w.Net.Accord.CoveragePieces(day))
		for i := range pieces {
			c.Hours[i] = hours
		}
		w.Submit(k, c.Remark())
		hours--
	}
	return day.Date()
}

// Misbehave files a valid proof that a nation contradicted itself.
func (w *World) Misbehave(k treaty.Nation, term uint64) *treaty.Record {
	w.T.Helper()
	return w.Accuse(k, k, term)
}

// Accuse files a proof of misbehaviour against `accused`. The contradictory messages are signed by `signer`, so the
// proof is valid only if the two are the same nation.
func (w *World) Accuse(accused, signer treaty.Nation, term uint64) *treaty.Record {
	w.T.Helper()
	head := func(chain string) []byte {
		raw, err := w.Fixture.Signers[signer].SignHead(treaty.Head{
			Term: term, Start: treaty.HashOf([]byte("run")), Index: 5, Chain: treaty.HashOf([]byte(chain)),
		})
		if err != nil {
			w.T.Fatal(err)
		}
		return raw
	}
	m, err := treaty.NewMisbehaviour(accused, treaty.TwoHeads, head("one"), head("two"))
	if err != nil {
		w.T.Fatal(err)
	}
	return w.Submit("AUT", m)
}

// Submit signs a nation's record, and orders it.
func (w *World) Submit(k treaty.Nation, body treaty.Body) *treaty.Record {
	w.T.Helper()
	w.Seq[k]++
	r, err := w.Fixture.Signers[k].SignRecord(w.Seq[k], w.Now, body)
	if err != nil {
		w.T.Fatal(err)
	}
	w.index++
	w.Ledger.Apply(w.index, 1, []*treaty.Record{r})
	return r
}

// Seal has every nation seal the next window with one detection, and returns citations of them all.
func (w *World) Seal() treaty.Cites { return w.SealEvents(1)[0] }

// SealEvents is like Seal with one detection for each of n events, and returns each event's citations.
func (w *World) SealEvents(n int) []treaty.Cites {
	w.T.Helper()
	w.Window++
	w.Now = w.Window.End(w.Net.Accord.Policy.Window())
	refs := make([][]treaty.Ref, n)
	for _, k := range w.Net.Nations() {
		seal := &treaty.Seal{
			Window: w.Window, Count: uint32(n), Digest: treaty.HashOf(fmt.Appendf(nil, "%s %d", k, w.Window)),
			Prev: w.LastSeal[k],
		}
		if w.Net.Accord.Policy.SealsHaveRoots() {
			seal.Root = seal.Digest
		}
		r := w.Submit(k, seal)
		w.LastSeal[k] = r.ID
		for i := range refs {
			refs[i] = append(refs[i], treaty.Ref{Seal: r.ID, Index: uint32(i)})
		}
	}
	cites := make([]treaty.Cites, n)
	for i := range cites {
		cites[i] = treaty.NewCites(refs[i])
	}
	return cites
}

// Judge submits an incident and every nation's attestation to it. It returns the incident.
func (w *World) Judge(
	finding treaty.Finding, party treaty.Party, at treaty.Position, amends treaty.Hash,
) *treaty.Record {
	w.T.Helper()
	cites := w.Seal()
	// an incident that amends another cites the earlier one's evidence too
	if before := w.cited[amends]; before != nil {
		cites = treaty.NewCites(slices.AppendSeq(slices.Collect(cites.All()), before.All()))
	}
	inc := w.JudgeIncident(finding, party, &treaty.Incident{Time: w.Now, Position: at, Cites: cites, Amends: amends})
	w.cited[inc.ID] = cites
	return inc
}

// JudgeIncident is like Judge, for an incident whose evidence is sealed already. It sets the incident's class.
func (w *World) JudgeIncident(finding treaty.Finding, party treaty.Party, incident *treaty.Incident) *treaty.Record {
	w.T.Helper()
	incident.Class = cmp.Or(w.Class, treaty.ClassArtillery)
	inc := w.Submit("AUT", incident)
	for i, k := range w.Net.Nations() {
		a := treaty.Assessment{
			Finding: finding, Party: party, Class: incident.Class, Time: incident.Time, Position: incident.Position,
			Covariance: treaty.Covariance{EE: 1e8, NN: 1e8},
			Likelihood: 987_654, Confidence: treaty.ConfidenceModerate, Control: treaty.PartyOdds{A: treaty.Certain},
			Contributors: w.Net.Nations(),
			Modalities:   []treaty.Modality{treaty.ModalitySeismic, treaty.ModalityAcoustic}, Resilience: uint32(w.Net.F),
			Cites: incident.Cites, Method: "test",
		}
		switch finding {
		case treaty.Breach:
			a.Clause = "1.2"
			if i == 3 { // one nation doubts
				a.Finding, a.Party, a.Clause, a.Reasons = treaty.Inconclusive, "", "",
					[]treaty.Reason{treaty.ReasonPoorFit}
			}
		case treaty.Inconclusive:
			a.Likelihood, a.Reasons = 612_000, []treaty.Reason{treaty.ReasonCloseToLine, treaty.ReasonMirrorSolution}
		default:
			a.Class, a.Reasons = treaty.ClassExplosion, []treaty.Reason{treaty.ReasonNotFire}
			if w.Exception != 0 {
				a.Reasons[0] = w.Exception
			}
		}
		w.Submit(k, &treaty.Attestation{Incident: inc.ID, Assessment: a})
	}
	return inc
}

// Place converts degrees to a position.
func Place(lat, lon float64) treaty.Position {
	return treaty.Position{LatE7: int64(lat * 1e7), LonE7: int64(lon * 1e7)}
}

// Night produces five verdicts: an INCONCLUSIVE, a breach by B, a NO_BREACH, a breach by A that supersedes the first
// verdict, and another INCONCLUSIVE.
func (w *World) Night() {
	first := w.Judge(treaty.Inconclusive, "", Place(48.012, 37.9), treaty.Hash{})
	w.Judge(treaty.Breach, "B", Place(47.97, 38.05), treaty.Hash{})
	w.Judge(treaty.NoBreach, "", Place(48.05, 38.12), treaty.Hash{})
	w.Judge(treaty.Breach, "A", Place(48.015, 37.902), first.ID)
	w.Judge(treaty.Inconclusive, "", Place(47.999, 37.8), treaty.Hash{})
}
