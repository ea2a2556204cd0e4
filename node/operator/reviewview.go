package operator

import (
	"fmt"
	"html/template"
	"strings"

	"truceline/internal/messages"
	"truceline/node/casefile"
	"truceline/node/evidence"
	"truceline/node/inspect"
	"truceline/node/internal/pending"
	"truceline/node/judging"
	"truceline/node/operator/internal/inquirypage"
	"truceline/publish/report"
	"truceline/sensorio/recording"
	"truceline/treaty"
)

// reviewPage is the templates' data, for either the situation or one incident.
type reviewPage struct {
	inquirypage.Frame
	Head      string
	Situation *situation
	Case      *caseView
	// Named is true if the officer has a personal credential, whose name a decision gets. StatedName is otherwise the
	// name that the officer last gave.
	Named      bool
	StatedName string
}

type decidedRow struct{ ID, Query, What, Time, Officer, Why, Again string }

type caseView struct {
	ID, State, Reopened, Said, Seen, More string
	Story                                 string
	// Key names what the form decides on. Changed tells the officer that it has replaced a form with another Key.
	Key, Changed string
	// Decided holds the decisions on a case that no longer waits, and Queue says how many findings still do.
	Decided                 []decidedRow
	Queue                   string
	Presumed, HasRecordings bool
	IsCount                 bool // of an incursion
	Maps                    []template.HTML
	Means, Nations          []string
	Grounds                 []detectionView
	Facts                   []struct{ Name, Value string }
	Earlier                 []decidedRow
	Choices                 []struct{ Value, Text string } // empty unless a review is pending
	// Event is set if the form decides a whole event. PartOf is set if the form decides only one of an event's
	// findings.
	Event  *eventView
	PartOf *struct{ ID, Text string }
}

// detectionView describes a cited detection. Only this nation's detections have sounds or pictures.
type detectionView struct {
	Text     string
	Recorded []mediaView
}

type mediaView struct {
	Address string
	Sound   bool
}

// An incident's page lists at most maxDetections detections, and embeds the sounds and pictures of at most
// maxRecordings of them.
const maxDetections, maxRecordings = 60, 6

// fillCase adds the details of one incident to p.
func (s *api) fillCase(p *reviewPage, b *inspect.Briefing) {
	t := p.Words
	c := &caseView{
		ID: b.Incident.String(), State: b.Words(t), Presumed: b.Basis == treaty.BasisPresumed,
		Said: t.Text("review.said", messages.Args{"a": len(b.Nations), "of": s.Net.N}),
	}
	if b.Standing != 0 {
		c.Reopened = t.Text("review.reopened", messages.Args{"finding": t.Text("outcome." + b.Standing.String())})
	}
	for _, x := range b.Nations {
		claim := evidence.Claim{Finding: x.Finding, Party: x.Party, Clause: x.Clause}
		c.Nations = append(c.Nations, t.Text("detail.said",
			messages.Args{
				"nation":  x.Nation,
				"finding": s.formatClaim(t, claim, b.Basis),
			}))
	}
	p.Head = report.Capital(report.ClassText(t, &treaty.Verdict{Outcome: treaty.Inconclusive, Class: b.Proposed.Class}))
	if b.Own != nil {
		p.Head, c.Means = s.formatAssessment(t, b.Own), b.Means.Words(t)
		s.addFacts(t, c, b.Own)
		if !b.Signed {
			c.Seen = judging.SeenOf(b.Own).String()
			c.Key, c.Changed = c.Seen, p.Text("review.changed")
			c.IsCount = b.Own.Incursion != nil
			c.addChoices(t, t.Text("review.approve", messages.Args{"finding": p.Head}), b.Own.Finding)
			for _, d := range b.Decisions {
				c.Earlier = append(c.Earlier, s.decisionRow(p, inspect.DecidedEvent{Decision: d}))
			}
		}
	}
	s.addDetections(t, c, b)
	p.Case = c
}

// fillOutcome adds what has become of the officers' decisions on a case.
func (s *api) fillOutcome(p *reviewPage, b *inspect.Briefing) {
	c := p.Case
	if len(c.Choices) > 0 {
		return
	}
	for _, d := range b.Decisions {
		c.Decided = append(c.Decided, s.decisionRow(p, inspect.DecidedEvent{Decision: d}))
	}
	if b.Own == nil && len(b.Decisions) > 0 { // declined, so only the decision tells what this node found
		p.Head = s.formatClaim(p.Words, b.Decisions[0].Found, treaty.BasisMeasured)
		c.Reopened = p.Text("review.final")
	}
	c.Queue = p.Text("situation")
	if waiting, err := s.reviews(); err == nil && len(waiting) > 0 {
		c.Queue = p.Words.Text("review.waiting", messages.Args{"n": len(waiting)})
	}
}

func (s *api) addDetections(t *messages.Catalogue, c *caseView, b *inspect.Briefing) {
	recordings := 0
	for i := range b.Cited {
		if i == maxDetections {
			c.More = t.Text("review.grounds.more",
				messages.Args{"n": fmt.Sprintf("truceline node review show %s", b.Incident)})
			break
		}
		d := &b.Cited[i]
		text := t.Text("review.grounds.hidden")
		if d.Detection != nil {
			text = casefile.Brief(d.Detection)
		}
		if d.Late {
			text = t.Text("review.grounds.late") + " " + text
		}
		ground := detectionView{Text: string(d.Nation) + ": " + text}
		if recordings < maxRecordings && d.Nation == s.Nation {
			ground.Recorded = s.mediaLinks(b.Incident, d)
			if ground.Recorded != nil {
				recordings, c.HasRecordings = recordings+1, true
			}
		}
		c.Grounds = append(c.Grounds, ground)
	}
}

// mediaLinks returns links to the sounds and pictures of a cited detection.
func (s *api) mediaLinks(incident treaty.Hash, d *casefile.CitedDetection) (out []mediaView) {
	for i, part := range s.Recordings.Media(treaty.Ref{Seal: d.Seal, Index: d.Index}) {
		out = append(out, mediaView{
			fmt.Sprintf("/review/%s/recording/%s/%d/%d", incident, d.Seal, d.Index, i),
			part.MediaType == recording.WAV,
		})
	}
	return out
}

// addChoices sets the form's choices: approve, change the finding, or decline. `found` is the present finding, or zero.
// That finding is not offered as a change.
func (c *caseView) addChoices(t *messages.Catalogue, approve string, found treaty.Finding) {
	c.Choices = nil
	add := func(value, text string) { c.Choices = append(c.Choices, struct{ Value, Text string }{value, text}) }
	add("approve", approve)
	for _, f := range []treaty.Finding{treaty.Inconclusive, treaty.NoBreach} {
		if f != found && !c.IsCount { // only an inquiry can clear an incursion
			add("change:"+f.String(), t.Text("review.change", messages.Args{"finding": t.Text("outcome." + f.String())}))
		}
	}
	add("decline", t.Text("review.decline"))
}

func (s *api) addFacts(t *messages.Catalogue, c *caseView, a *treaty.Assessment) {
	add := func(name, value string) { c.Facts = append(c.Facts, struct{ Name, Value string }{t.Text(name), value}) }
	v := pending.AsVerdict(s.Net.Accord, a)
	class := report.ClassText(t, v)
	if shown := casefile.ShownClass(a); shown == treaty.ClassExplosion && shown != a.Class {
		class = t.Text("review.blast", messages.Args{"class": t.Text("class." + a.Class.String())})
	}
	add("detail.class", class)
	add("detail.when", formatTime(t, a.Time))
	add("detail.where", inquirypage.Place(t, s.Places, a.Position))
	if a.Finding == treaty.Breach {
		add("basis", report.BasisText(t, v))
	}
	if report.ShowsLikelihood(v) {
		add("detail.likelihood", report.LikelihoodText(t, a.Finding, a.Likelihood))
	}
	add("detail.confidence", t.Text("confidence."+a.Confidence.String()))
	by := make([]string, len(a.Contributors))
	for i, k := range a.Contributors {
		by[i] = string(k)
	}
	add("review.heard", strings.Join(by, ", "))
	for _, r := range a.Reasons {
		add("detail.why", t.Text("reason."+r.String()))
	}
}

func (s *api) decisionRow(p *reviewPage, d inspect.DecidedEvent) decidedRow {
	row := decidedRow{
		ID: d.Incident.String(), Query: p.Query, Time: formatTime(p.Words, d.At), Officer: d.Officer, Why: d.Why,
	}
	// A stored decision has no basis, so its row states none.
	found := s.formatClaim(p.Words, d.Found, treaty.BasisMeasured)
	switch {
	case d.Signed == nil:
		row.What = p.Words.Text("review.decided.declined", messages.Args{"found": found})
	case *d.Signed == d.Found:
		row.What = p.Words.Text("review.decided.approved", messages.Args{"finding": found})
	default:
		row.What = p.Words.Text("review.decided.changed",
			messages.Args{"finding": s.formatClaim(p.Words, *d.Signed, treaty.BasisMeasured), "found": found})
	}
	if d.Others > 0 {
		row.Again = p.Words.Text("review.decided.others", messages.Args{"n": d.Others})
	}
	return row
}

// formatAssessment is like formatClaim, but does not call an incursion merely inconclusive.
func (s *api) formatAssessment(t *messages.Catalogue, a *treaty.Assessment) string {
	if a.Incursion != nil {
		return casefile.Incursion(t, a)
	}
	return s.formatClaim(t, evidence.ClaimOf(a), s.Net.Accord.Policy.BasisOf(a.Finding, a.Flight))
}

// formatClaim describes a finding, with the party, basis and clause of a breach.
func (s *api) formatClaim(t *messages.Catalogue, c evidence.Claim, basis treaty.Basis) string {
	if c.Finding != treaty.Breach {
		return t.Text("outcome." + c.Finding.String())
	}
	by := report.Title(t, s.Net.Accord, &treaty.Verdict{Outcome: c.Finding, Party: c.Party, Basis: basis})
	return t.Text("review.claim", messages.Args{"finding": by, "id": c.Clause})
}

func formatTime(t *messages.Catalogue, at treaty.Time) string {
	return t.Day(at.Std().UTC()) + at.Std().UTC().Format(" 15:04:05 UTC")
}
