package report

import (
	"bytes"
	_ "embed"
	"fmt"
	"html/template"
	"slices"
	"strings"

	"truceline/internal/gazetteer"
	"truceline/internal/style"
	"truceline/internal/words"
	"truceline/treaty"
)

// Dossier is a verdict with all that is on record about it, to be read on paper.
type Dossier struct {
	ID          treaty.Hash
	Index       uint64 // in the ledger
	Verdict     *treaty.Verdict
	Net         *treaty.Network
	Uncertainty uint32 // of the place: metres that hold it with 95 % certainty; 0: not known
	// SupersededBy and Standing are what holds in its place, if anything does.
	SupersededBy, Standing treaty.Hash
	// Said is what nations attested, one each, also those after the decision.
	Said map[treaty.Nation]Said
	// Withdrawn says that SupersededBy withdraws it.
	Withdrawn bool
	// Harm is what nations say beside; nil: nothing.
	Harm *treaty.HarmCount
	// More says that there are more remarks than these.
	Remarks []Remark
	More    bool
	Replies []Reply
	Notes   []Note
	Notices []Notice
	// Size, Root and Time are of the checkpoint that all of this was read under.
	Size uint64
	Root treaty.Hash
	Time treaty.Time
	// From is the address of a node that has the proof.
	From string
	// Question and Determinations belong to the inquiry that reached the verdict, if they are known.
	Question       string
	Determinations []Determination
	// Places is nil for the built-in names.
	Places *gazetteer.List
}

// Said is a nation's attestation.
type Said struct {
	Time       treaty.Time
	Assessment treaty.Assessment
}

// Remark is what a nation says beside its attestation.
type Remark struct {
	Nation treaty.Nation
	Time   treaty.Time
	Text   string
	// Withdraws: the nation no longer stands by the verdict.
	Withdraws bool
}

// Reply is what a party replied, as these nations filed it.
type Reply struct {
	Party   treaty.Party
	Text    string
	Nations []treaty.Nation
}

// Note is a misbehaviour on record about a nation that attested.
type Note struct {
	Nation treaty.Nation
	Kind   treaty.MisbehaviourKind
}

// Notice is one behind an exception that the verdict names.
type Notice struct {
	treaty.Notice
	Nations []treaty.Nation `json:"nations,omitempty"`
	Accord  treaty.Hash     `json:"accord,omitzero"` // an earlier one under which it was filed
}

// words are what it says, in a reader's language. party is its party's name.
func (n *Notice) words(w *words.Words, party string) string {
	kind := w.Text("notice." + n.Kind.String())
	parts := []string{party}
	for _, c := range n.Classes.All() {
		parts = append(parts, w.Text("class."+c.String()))
	}
	if n.Area.RadiusM > 0 {
		parts = append(parts, fmt.Sprintf("%s ± %d m", Place(n.Area.Centre), n.Area.RadiusM))
	}
	for _, s := range append(parts, n.Zone) {
		if s != "" {
			kind += ", " + s
		}
	}
	args := words.Args{
		"kind": kind, "from": w.Time(n.From.Std()), "until": w.Time(n.Until.Std()),
		"nations": codes(n.Nations),
	}
	if n.Accord.IsZero() {
		return w.Text("detail.notice", args)
	}
	args["accord"] = n.Accord.Short()
	return w.Text("detail.notice.before", args)
}

//go:embed dossier.html
var dossierSource string

var dossierPage = template.Must(template.New("dossier").Parse(dossierSource))

// paragraph is a text of the page, and who wrote it.
type paragraph struct{ Head, Text string }

// HTML writes the dossier as one page, which needs no other file. With links it also leads to other languages, and to
// the observers' page of a node.
func (d *Dossier) HTML(w *words.Words, links bool) ([]byte, error) {
	v, a := d.Verdict, d.Net.Accord
	data := map[string]any{
		"Dossier": d, "Words": w, "Style": template.CSS(style.Sheet), "Title": d.title(w), "Plain": d.plain(w),
		"Facts": d.facts(w),
		"Map":   template.HTML(d.drawing(w)), "Clauses": d.clauses(w), "Who": d.who(w),
		"Fingerprint": d.Net.Digest.Fingerprint(),
		"Basis":       w.Text("report.basis", words.Args{"size": d.Size, "root": d.Root, "time": w.Time(d.Time.Std())}),
	}
	var why, notes, notices []string
	for _, r := range v.Reasons {
		why = append(why, w.Text("reason."+r.String()))
	}
	for _, n := range d.Notes {
		notes = append(notes, w.Text("detail.said",
			words.Args{"nation": d.nation(n.Nation), "finding": w.Text("misbehaviour." + n.Kind.String())}))
	}
	for _, n := range d.Notices {
		notices = append(notices, n.words(w, d.party(w, n.Party)))
	}
	var replies, remarks []paragraph
	for _, r := range d.Replies {
		replies = append(replies, paragraph{w.Text("consultation.reply",
			words.Args{"party": d.party(w, r.Party), "nations": codes(r.Nations)}), r.Text})
	}
	for _, r := range d.Remarks {
		head := d.nation(r.Nation)
		if r.Withdraws {
			head += " " + w.Text("remark.withdraws")
		}
		remarks = append(remarks, paragraph{head + ", " + w.Time(r.Time.Std()), r.Text})
	}
	data["Why"], data["Notes"], data["Notices"], data["Replies"], data["Remarks"] = why, notes, notices, replies,
		remarks
	data["Determinations"] = d.determinations(w)
	data["Exercise"], data["Network"] = a.Exercise, a.Name
	if d.Harm != nil {
		data["Harm"], data["HarmNote"] = harmRows(w, d.Harm), harmNote(w, d.Harm)
	}
	if links {
		data["Languages"] = words.Languages()
	}
	var b bytes.Buffer
	err := dossierPage.Execute(&b, data)
	return b.Bytes(), err
}

// NoVerdict is the page under an id that names no verdict.
func NoVerdict(w *words.Words, id string) ([]byte, error) {
	var b bytes.Buffer
	err := dossierPage.ExecuteTemplate(&b, "none", map[string]any{
		"Words": w, "Style": template.CSS(style.Sheet), "Why": w.Text("verdict.none.why", words.Args{"id": id}),
	})
	return b.Bytes(), err
}

func (d *Dossier) party(w *words.Words, p treaty.Party) string {
	return d.Net.Accord.PartyName(w.Code, p)
}

func (d *Dossier) nation(k treaty.Nation) string {
	for _, m := range d.Net.Members() {
		if m.Nation == k {
			return fmt.Sprintf("%s (%s)", m.Name, k)
		}
	}
	return string(k)
}

func codes(ks []treaty.Nation) string {
	out := make([]string, len(ks))
	for i, k := range ks {
		out[i] = string(k)
	}
	return strings.Join(out, ", ")
}

func (d *Dossier) finding(w *words.Words, f treaty.Finding, p treaty.Party) string {
	return FindingText(w, d.Net.Accord, f, p)
}

func (d *Dossier) title(w *words.Words) string { return Title(w, d.Net.Accord, d.Verdict) }

// plain is the finding in a sentence.
func (d *Dossier) plain(w *words.Words) string {
	v, says := d.Verdict, d.Verdict.Word()
	if v.Basis == treaty.BasisPresumed {
		says = v.Basis.String()
	}
	return w.Text("verdict.says."+says,
		words.Args{"a": len(v.Attesters), "of": d.Net.N, "party": d.party(w, v.Party), "clause": v.Clause})
}

// what a verdict is about: of an INCONCLUSIVE, only possibly so.
func what(w *words.Words, v *treaty.Verdict) string {
	switch c := w.Text("class." + v.Class.String()); {
	case v.Class == treaty.ClassUndetermined:
		return w.Text("detail.class.unknown")
	case v.Outcome == treaty.Inconclusive:
		return w.Text("list.possible", words.Args{"what": c})
	default:
		return c
	}
}

// groundFact says on whose ground the event was. Before rules 3 only the attestations have that.
func (d *Dossier) groundFact(w *words.Words) [][2]string {
	a, holder := d.Net.Accord, d.Verdict.Ground
	if !a.Policy.NamesGround() && d.Verdict.Outcome == treaty.Inconclusive {
		votes := map[treaty.Party]int{}
		for _, said := range d.Said {
			votes[a.Holder(said.Assessment.Control)]++
		}
		for _, p := range a.Parties {
			if votes[p.Code] >= d.Net.Q {
				holder = p.Code
			}
		}
	}
	if holder == "" {
		return nil
	}
	return [][2]string{{w.Text("detail.ground"), w.Text("flight.from.party", words.Args{"party": d.party(w, holder)})}}
}

func (d *Dossier) facts(w *words.Words) [][2]string {
	v := d.Verdict
	place := Place(v.Position)
	if d.Uncertainty > 0 {
		place = w.Text("verdict.within", words.Args{"place": place, "m": int(d.Uncertainty)})
	}
	return slices.Concat([][2]string{{w.Text("detail.class"), what(w, v)}}, d.flightFacts(w), d.groundFact(w), [][2]string{
		{w.Text("verdict.time"), second(w, v.Time)},
		{w.Text("detail.where"), onLine(w, d.Net.Accord, v, FullPlaceName(w, d.Places, v.Position))},
		{w.Text("detail.position"), place},
	}, d.basisFacts(w), [][2]string{
		{w.Text("detail.confidence"), w.Text("confidence." + v.Confidence.String())},
		{w.Text("verdict.decided"), second(w, v.LedgerTime)},
	})
}

// second is a time of day to the second.
func second(w *words.Words, t treaty.Time) string {
	return w.Day(t.Std()) + " " + t.Std().Format("15:04:05")
}

// likelihood is in words and cut off to tenths of a percent, as in the summary that the nations sign. An INCONCLUSIVE
// has none: what was computed may be of a breach or of none.
func likelihood(w *words.Words, f treaty.Finding, p treaty.PPM) string {
	if f == treaty.Inconclusive {
		return ""
	}
	return w.Text("likelihood."+treaty.Likelihood(p)) + " (" + percent(w, p) + ")"
}

// Place writes a position as people do, alike in all languages, for maps to take. It is cut off, as in the summary that
// the nations sign.
func Place(p treaty.Position) string {
	half := func(e7 int64, plus, minus string) string {
		if e7 < 0 {
			e7, plus = -e7, minus
		}
		return fmt.Sprintf("%d.%05d %s", e7/1e7, e7/100%1e5, plus)
	}
	return half(p.LatE7, "N", "S") + " " + half(p.LonE7, "E", "W")
}

// clauses are the broken clause and those that it refines, the widest first: the narrow one alone says too little.
func (d *Dossier) clauses(w *words.Words) (out []paragraph) {
	for id := d.Verdict.Clause; id != ""; id = id.Parent() {
		text := w.Text("detail.clause.unknown")
		if i := slices.IndexFunc(d.Net.Accord.Clauses, func(c treaty.Clause) bool { return c.ID == id }); i >= 0 {
			text = d.Net.Accord.In(w.Code).Clauses[i].Text
		}
		out = append(out, paragraph{w.Text("detail.clause", words.Args{"id": id}), text})
	}
	slices.Reverse(out)
	return out
}

// who lists what each nation found, in the order of the accord.
func (d *Dossier) who(w *words.Words) (out [][4]string) {
	v := d.Verdict
	for _, k := range d.Net.Nations() {
		row := [4]string{d.nation(k), w.Text("verdict.silent"), "", ""}
		said, spoke := d.Said[k]
		if spoke {
			row[1] = d.finding(w, said.Assessment.Finding, said.Assessment.Party)
			row[2], row[3] = likelihood(w, said.Assessment.Finding, said.Assessment.Likelihood), second(w, said.Time)
		}
		if i := slices.IndexFunc(v.Dissents, func(x treaty.Dissent) bool { return x.Nation == k }); i >= 0 {
			row[1] = d.finding(w, v.Dissents[i].Finding, v.Dissents[i].Party)
		}
		if slices.Contains(v.Attesters, k) {
			row[1] = d.title(w)
			if v.Withdrawn { // its attestation no longer counts
				row[2], row[3] = "", ""
			}
		}
		if i := slices.IndexFunc(d.Determinations, func(x Determination) bool { return x.Nation == k }); i >= 0 {
			row[3] = second(w, d.Determinations[i].Signed)
		}
		if spoke && slices.Contains(v.Missing, k) {
			row[1] = w.Text("verdict.late", words.Args{"finding": row[1]})
		}
		out = append(out, row)
	}
	return out
}
