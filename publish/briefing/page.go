// Package briefing renders the briefing of an exported consultation.
//
// Releases up to 1.3.0 put the page into the folder. A verifier renders such a page again and compares the bytes, so
// the output of formats 1 to 6 must never change. The package therefore has its own template, styles, messages and
// rules for place names. It shares only the geometry, the built-in map data and the packages "events" and "attacks"
// with other pages. Its tests fail if any of them changes those formats.
//
// The format Current is written outside the folder, and may change in any release. Make each change depend on it. A
// message "KEY@N" replaces KEY from format N on.
package briefing

import (
	"bytes"
	"embed"
	"fmt"
	"html/template"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"

	"truceline/internal/messages"
	"truceline/publish/events"
	"truceline/publish/incursiontext"
	"truceline/publish/standing"
	"truceline/treaty"
)

// Format is a version of the page.
type Format int

// The page formats, oldest first.
const (
	Format1 Format = iota + 1 // release 0.3
	Format2                   // release 1.0.0: adds the summary, the map, statuses and harm
	Format3                   // states its format, the basis of a breach, and the licences of the map
	Format4                   // release 1.1.0: adds both parties' events, replies and open inquiries
	// Format5, of release 1.2.0, adds the events' sizes, the gravest event, the wording of the guarantee, the reasons
	// given in inquiries, and instructions for answering.
	Format5
	// Format6, of release 1.3.0, says "at least" before counts of rounds and blasts, because a folder cannot show that
	// all fire was judged. It leads with corrections, incursions and occupations (package incursiontext), and says
	// whose breaches began first. It shares the template of format 5.
	Format6
	// Current joins verdicts into events as the site does, and so counts the same victims.
	Current
)

var formatTag = regexp.MustCompile(`<meta name="truceline-case-format" content="(\d{1,6})">`)

// StatedFormat returns the format that a page states. Formats 1 and 2 state none.
func StatedFormat(page []byte) (f Format, ok bool) {
	m := formatTag.FindSubmatch(page)
	if m == nil {
		return 0, false
	}
	n, err := strconv.Atoi(string(m[1]))
	return Format(n), err == nil
}

// Case is an exported consultation, as its page presents it.
type Case struct {
	ID       treaty.Hash
	Net      *treaty.Network
	Last     *treaty.Consultation // the latest entry
	Breaches []Breach             // including those of the consultation that this one continues
	Answers  []Answer             // oldest first
	// Continues is the id of the previous accord's consultation that this one continues, or zero.
	Continues treaty.Hash
	// Size is the size of the checkpoint that proves the content, and Signed is the time at which it was signed.
	Size   uint64
	Signed string
	// Complete reports whether the folder proves that no entry is missing up to Signed.
	Complete bool
	// Period holds both parties' verdicts. It is nil if the export has only the breaches that met a trigger.
	Period *Period
	// Grounds describes the breaches that met the most recent trigger, or is nil.
	Grounds *treaty.Grounds
	// Other is the latest consultation about the other party, or nil.
	Other   *OtherConsultation
	Decided []Decided
	// Unsourced has a key for each breach that has lost its sources. The value is true if the folder proves that.
	Unsourced map[treaty.Hash]bool

	// Only the format Current uses the remaining fields.

	Written treaty.Time // when the page is written
	// HarmProven is false if reports of harm, their retractions or replies may be missing.
	HarmProven bool
	Earlier    EarlierRounds
	// Idle counts the verdicts that accuse nobody, and are too many to be in Period.
	Idle        int
	Predecessor *Predecessor
	// LacksPredecessor is true if this may continue a consultation that the folder does not have.
	LacksPredecessor bool
	Successor        *Successor
}

// Breach is a breach that met one of a consultation's triggers, with its current status.
type Breach struct {
	standing.Result
	Harm   *treaty.HarmCount // nil if none was reported
	Accord *treaty.Accord    // the accord under which the breach was judged if that is an earlier one, or else nil

	// NoTrigger is true for a withdrawn breach that met no trigger. Formats up to 5 list it with the others.
	NoTrigger bool
}

// Answer is a government's answer.
type Answer struct {
	Nation   treaty.Nation
	Answer   treaty.Answer
	Received treaty.Time // ledger time
	Late     bool        // received while the governments were not being asked to answer
	// Current reports whether this is the government's latest answer, and the governments have not been asked again
	// since.
	Current bool
}

var (
	//go:embed assets/*.html assets/*.json
	assets embed.FS
	//go:embed assets/format1.css
	styleFormat1 string
	//go:embed assets/format2.css
	styleFormat2 string
	//go:embed assets/format4.css
	styleFormat4 string
	//go:embed assets/format5.css
	styleFormat5 string
	//go:embed assets/format6.css
	styleFormat6 string

	catalogue = sync.OnceValue(func() []*messages.Catalogue { return messages.MustLoad(assets, "assets") })
	layout    = template.Must(template.ParseFS(assets, "assets/*.html"))
)

// page is a Case in one format and language. The HTML template reads its exported fields and methods.
type page struct {
	*Case
	Format     Format
	Language   string
	Title      string
	Style      template.CSS
	Summary    *summary
	Sections   []section
	Comparison *comparison
	Briefing   *briefing

	words   *messages.Catalogue
	events  []events.Event         // the events of the consultation's period, the gravest first; set from format 5 on
	symbols []incursiontext.Symbol // set from format 6 on
	// otherWithdrawn counts the breaches that format 6 omits, because they met no trigger.
	otherWithdrawn int
}

// HTML renders the case as one self-contained page.
func (c *Case) HTML(format Format, language string) ([]byte, error) {
	i := slices.IndexFunc(catalogue(), func(w *messages.Catalogue) bool { return w.Code == language })
	if i < 0 || format < Format1 || format > Current {
		return nil, fmt.Errorf("there is no case page of format %d in language %q", format, language)
	}
	p := &page{Case: c, Format: format, Language: language, words: catalogue()[i]}
	if format >= Format6 {
		p.keepTriggering()
	}
	p.Title = p.Text("consultation.about", "party", p.party(c.Last.Party)) + ": " + p.state()
	if format >= Format5 {
		p.brief()
	}
	if format == Format1 {
		p.Style, p.Sections = template.CSS(styleFormat1), p.sectionsFormat1()
	} else {
		p.Style, p.Summary, p.Sections = template.CSS(styleFormat1+styleFormat2), p.summary(), p.sections()
		if n := p.Withdrawn(); n > 0 {
			p.Title += ". " + p.Text("case.withdrawn", "n", n, "of", len(p.Breaches))
		}
	}
	name := "page.html"
	if format >= Format5 {
		name, p.Style = "format5.html", template.CSS(styleFormat4+styleFormat5)
	} else if format == Format4 {
		name, p.Style = "format4.html", template.CSS(styleFormat4)
		if c.Period != nil {
			p.Comparison = p.compare()
		}
	}
	if format >= Format6 {
		p.Style += template.CSS(styleFormat6)
	}
	if format >= Current { // a cell that cannot wrap widens its table, and a browser then shrinks the printed page
		p.Style += ".rows td:nth-child(3), .rows td:last-child, blockquote { min-width: 7em; overflow-wrap: anywhere; }\n"
	}
	var b bytes.Buffer
	err := layout.ExecuteTemplate(&b, name, p)
	if format >= Current {
		return []byte(forScreenReaders.Replace(b.String())), err
	}
	return b.Bytes(), err
}

// forScreenReaders adds a landmark and the cards' true level of heading to the template that released formats share.
// Users' text is escaped, and so has no such tags.
var forScreenReaders = strings.NewReplacer(`<p class="exercise">`, `<p class="exercise" role="status">`,
	"<h4>", `<h4 aria-level="3">`)

// Withdrawn counts the breaches that were withdrawn or overturned.
func (c *Case) Withdrawn() (n int) {
	for _, b := range c.Breaches {
		if b.Change.Annuls() {
			n++
		}
	}
	return n
}

// Text returns a message, with its placeholders given as pairs of name and value.
func (p *page) Text(key string, pairs ...any) string {
	args := messages.Args{}
	for pair := range slices.Chunk(pairs, 2) {
		args[pair[0].(string)] = pair[1]
	}
	for f := p.Format; f > 0; f-- {
		if versioned := fmt.Sprintf("%s@%d", key, f); p.words.Has(versioned) {
			return p.words.Text(versioned, args)
		}
	}
	return p.words.Text(key, args)
}

func (p *page) texts(keys ...string) (texts []string) {
	for _, key := range keys {
		texts = append(texts, p.Text(key))
	}
	return texts
}

func (p *page) party(code treaty.Party) string { return p.Net.Accord.PartyName(p.Language, code) }

func (p *page) state() string { return p.Text("state." + p.Last.State.String()) }

func (p *page) minute(t treaty.Time) string { return p.words.Day(t.Std()) + t.Std().Format(" 15:04") }

func (p *page) second(t treaty.Time) string { return p.minute(t) + t.Std().Format(":05") }
