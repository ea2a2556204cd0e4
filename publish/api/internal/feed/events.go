package feed

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"math"
	"slices"
	"strings"

	"truceline/internal/messages"
	"truceline/publish/events"
	"truceline/publish/report"
	"truceline/publish/view"
	"truceline/treaty"
)

// An EventEncoder is like an Encoder, for events.
type EventEncoder interface {
	ContentType() string
	Begin(*bytes.Buffer)
	Add(*bytes.Buffer, *events.Event) error
	End(*bytes.Buffer)
}

// NewEventEncoder is like NewEncoder, for events. Only GeoJSON has a place for corrections beside its events.
func NewEventEncoder(name string, views *view.Reader, lang *messages.Catalogue, corrections []events.Correction) EventEncoder {
	if strings.HasSuffix(name, ".csv") {
		columns := eventColumns
		if views.Accord().Policy.JudgesGround() {
			columns = slices.Concat(columns, groundColumns)
		}
		return &eventCSV{csvEncoder{views.Accord(), lang}, views, columns}
	}
	return &eventGeoJSON{geoJSONEncoder{lang: lang}, views, corrections}
}

// eventColumns name the columns of the CSV and the properties of the GeoJSON. The names are not translated. Users'
// scripts address columns by position, so a new column goes last.
var eventColumns = strings.Fields(`time last exercise status party basis origin class clause title text
	place latitude longitude
	from_place from_latitude from_longitude from_link hit_place hit_latitude hit_longitude hit_link
	killed_confirmed killed_reported hurt_confirmed hurt_reported buildings_confirmed buildings_reported harm_link
	verdicts breach_verdicts agreement event lead_verdict
	rounds strikes blasts other_acts likelihood likelihood_percent confidence
	uncertainty_m from_uncertainty_m hit_uncertainty_m`)

// groundColumns follow eventColumns, if the accord's rules define attacks on the ground.
var groundColumns = strings.Fields(`act vehicles armoured people depth_m major area_m2 ended_at`)

// eventValues returns an event's values by column. An unknown value is absent.
func eventValues(views *view.Reader, lang *messages.Catalogue, e *events.Event) map[string]any {
	lead, shown := e.LeadVerdict(), views.Describe(lang, e)
	values := map[string]any{
		"time": e.Time, "last": e.Last, "exercise": shown.Exercise, "status": e.Status, "party": e.Party,
		"origin": e.Origin, "class": e.Class, "title": shown.Title, "text": shown.Text,
		"verdicts": len(e.Members), "breach_verdicts": e.Breaches(), "agreement": report.Agreement(lang, lead),
		"event": e.ID, "lead_verdict": e.Lead,
	}
	if e.Status != events.Withdrawn {
		values["basis"], values["confidence"] = e.Basis, lead.Confidence
		values["rounds"], values["strikes"] = e.Size.Rounds, e.Size.Strikes
		values["blasts"], values["other_acts"] = e.Size.Blasts, e.Size.Other
	}
	if report.ShowsLikelihood(lead) {
		values["likelihood"] = treaty.Likelihood(lead.Likelihood)
		values["likelihood_percent"] = percent(lead.Likelihood/1000) / 10
	}
	if lead.Clause != "" {
		values["clause"] = lead.Clause
	}
	addGround(values, e)
	addPlace := func(prefix string, at treaty.Position, uncertaintyM uint32) {
		if uncertaintyM > 0 {
			values[prefix+"uncertainty_m"] = uncertaintyM
		}
		values[prefix+"place"] = report.FullPlaceName(lang, views.Places, at)
		values[prefix+"latitude"], values[prefix+"longitude"] = at.Degrees()
	}
	addPlace("", e.Position, e.Member(e.Lead).UncertaintyM)
	if at, parted := e.PartedHit(); parted {
		addPlace("hit_", at, 0)
		values["hit_link"] = linkName(true)
	}
	for prefix, end := range map[string]*events.End{"from_": e.From, "hit_": e.Hit} {
		if end != nil {
			addPlace(prefix, end.Position, e.Member(end.Verdict).UncertaintyM)
			values[prefix+"link"] = linkName(end.Likely)
		}
	}
	if h := e.Harm; h != nil {
		for suffix, n := range map[string]events.Toll{"_confirmed": h.Confirmed, "_reported": h.Reported} {
			values["killed"+suffix], values["hurt"+suffix], values["buildings"+suffix] = n.Killed, n.Hurt, n.Buildings
		}
		values["harm_link"] = linkName(h.Likely)
	}
	return values
}

// addGround adds the values of an incursion, an occupation or interference.
func addGround(values map[string]any, e *events.Event) {
	v := e.LeadVerdict()
	if role := e.GroundRole(); role != "" {
		values["act"] = role
	}
	if in := v.Incursion; in != nil {
		values["vehicles"], values["armoured"], values["people"] = in.Vehicles, in.Armoured, in.People
		values["depth_m"], values["major"] = in.DepthM, in.Major
	}
	if v.Occupation != nil {
		values["area_m2"] = v.Occupation.AreaM2
	}
	if v.EndedAt != 0 {
		values["ended_at"] = v.EndedAt
	}
}

// percent is a percentage with one decimal, truncated as in the summary that the nations sign.
type percent float64

func linkName(likely bool) string {
	if likely {
		return "likely"
	}
	return "signed"
}

type eventCSV struct {
	csvEncoder
	views   *view.Reader
	columns []string
}

func (c *eventCSV) Begin(b *bytes.Buffer) {
	b.WriteString("\ufeff")
	_ = c.writeRow(b, c.columns) // writing to a buffer cannot fail
}

func (c *eventCSV) Add(b *bytes.Buffer, e *events.Event) error {
	values, row := eventValues(c.views, c.lang, e), make([]string, len(c.columns))
	for i, column := range c.columns {
		switch value := values[column].(type) {
		case nil:
		case treaty.Time:
			row[i] = timeCell(value)
		case float64:
			row[i] = c.decimal(int64(math.Round(value*1e7))/100, 5)
		case percent:
			row[i] = c.decimal(int64(math.Round(float64(value)*10)), 1)
		case treaty.ClauseID: // spreadsheets would read a bare 1.2 as a date
			row[i] = c.lang.Text("detail.clause", messages.Args{"id": value})
		default:
			row[i] = report.Cell(fmt.Sprint(value))
		}
	}
	return c.writeRow(b, row)
}

// eventGeoJSON writes one point for each event, so that a count of features is a count of events.
type eventGeoJSON struct {
	geoJSONEncoder
	views       *view.Reader
	corrections []events.Correction
}

func (g *eventGeoJSON) End(b *bytes.Buffer) {
	b.WriteString("\n]")
	if g.corrections != nil {
		list, _ := json.Marshal(g.corrections) // its types always encode
		fmt.Fprintf(b, `, "corrections": %s`, list)
	}
	b.WriteString("}\n")
}

func (g *eventGeoJSON) Add(b *bytes.Buffer, e *events.Event) error {
	point := geometry{"Point", coordinates(e.Position)}
	return g.write(b, &feature{"Feature", e.ID.String(), point, eventValues(g.views, g.lang, e)})
}

// Events returns a page of the events that match f. An event counts as updated when it gains a verdict or a
// correction.
func (a Atom) Events(ctx context.Context, f *view.Filter, p view.Paging) ([]byte, error) {
	list, err := a.Views.EventFeed(ctx, a.Lang, f, p)
	if err != nil {
		return nil, err
	}
	feed, newest := a.filteredFeed("events ", "nav.events", list.Next), a.Views.Accord().Founded
	for _, e := range list.Events {
		var updated treaty.Time
		for _, m := range e.Members {
			updated = max(updated, m.Verdict.LedgerTime)
		}
		for _, c := range e.Corrections {
			updated = max(updated, c.At)
		}
		newest = max(newest, updated)
		place, title := report.PlaceName(a.Lang, a.Views.Places, e.Position), e.Title
		if e.Status != events.Withdrawn && e.Size.Acts() > 1 {
			title = report.WithSize(a.Lang, title, e.Size)
		}
		if e.Corrections != nil {
			title = a.Lang.Text("corrected.title", messages.Args{"what": title})
		}
		feed.Entries = append(feed.Entries, atomEntry{
			// Hash the event's id again, so that the feed entry's id differs from that of the event's first verdict.
			ID:      uuidOf(treaty.HashOf(e.ID[:])),
			Title:   fmt.Sprintf("%s, %s, %s UTC", title, place, a.Lang.Time(e.Time.Std())),
			Summary: a.withGrounds(e.Text, e.LeadVerdict()),
			Updated: updated.String(), Published: e.Time.String(),
			Links: []atomLink{a.pageLink("/event/"+e.Lead.String(), "")},
		})
	}
	feed.Updated = newest.String()
	return feed.encode()
}
