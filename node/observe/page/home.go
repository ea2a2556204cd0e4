package page

import (
	"errors"
	"html"
	"html/template"
	"regexp"
	"slices"
	"strings"

	"truceline/internal/words"
	"truceline/node/internal/index"
	"truceline/node/observe/report"
	"truceline/node/observe/view"
	"truceline/treaty"
)

// maxListed is the number of verdicts and of inquiries that are read for browsers without JavaScript.
const maxListed = 50

// headTags has the title and the preview that other sites show for a link.
var headTags = template.Must(template.New("head").Parse(`<title>{{.Title}}</title>
<meta name="description" content="{{.About}}">
<meta property="og:type" content="website">
<meta property="og:site_name" content="{{.Network}}">
<meta property="og:title" content="{{.Title}}">
<meta property="og:description" content="{{.About}}">
`))

var noscriptList = template.Must(template.New("list").Parse(`<noscript>
<div class="panel standing">
<p><strong>{{.Words.Text "verify.off"}}.</strong> {{.Words.Text "page.noscript"}}</p>
<p>{{range .Languages}}<a href="/?lang={{.Code}}" lang="{{.Code}}" hreflang="{{.Code}}">{{.Name}}</a> {{end}}</p>
{{with .Day}}<p><a href="/report/{{.}}?lang={{$.Words.Code}}">{{$.Words.Text "today.report"}}</a></p>{{end}}
<h2>{{.Words.Text "list.title"}}</h2>
<ul>
{{- range .Verdicts}}
<li><a href="/verdict/{{.ID}}?lang={{$.Words.Code}}">{{.Title}}</a>, {{.Where}}, {{.Time}} UTC</li>
{{- else}}
<li>{{.Words.Text "list.empty"}}</li>
{{- end}}
</ul>
{{- with .Inquiries}}
<h2>{{$.Words.Text "inquiries.title"}}</h2>
<p>{{$.Words.Text "inquiries.note"}}</p>
{{- range .}}
<h3><a href="/v1/inquiries/{{.ID}}"><bdi>{{.Question}}</bdi></a></h3>
<ul>{{range .Determinations}}<li>{{.}}</li>{{else}}<li>{{$.Words.Text "none.yet"}}</li>{{end}}</ul>
{{- end}}
{{- end}}
<p>{{.Words.Text "list.files"}} <a href="/v1/verdicts.csv?lang={{.Words.Code}}">{{.Words.Text "list.csv"}}</a>
<a href="/v1/verdicts.atom?lang={{.Words.Code}}">{{.Words.Text "list.atom"}}</a></p>
</div>
</noscript>`))

// listItem is a verdict in noscriptList.
type listItem struct{ ID, Title, Where, Time string }

// These match the parts of index.html that Home replaces.
var (
	translatedElement = regexp.MustCompile(`( data-t="([^"]+)"[^>]*>)[^<]*<`)
	todaySection      = regexp.MustCompile(`(?s)data-label="today" hidden>.*?</section>`)
	noscriptElement   = regexp.MustCompile(`(?s)<noscript>.*</noscript>`)
)

// Home returns the observers' page in a language, with the first screen already rendered. Browsers without JavaScript
// also get the latest verdicts, with links to their dossiers.
func (b *Builder) Home(lang *words.Words) ([]byte, error) {
	return b.homes.Get(b.index, lang.Code, func() ([]byte, error) { return b.renderHome(lang) })
}

func (b *Builder) renderHome(lang *words.Words) ([]byte, error) {
	verdicts, errVerdicts := b.listVerdicts(lang)
	inquiries, errInquiries := b.listInquiries(lang)
	if err := errors.Join(errVerdicts, errInquiries); err != nil {
		return nil, err
	}
	a, page := b.views.Accord(), translate(Skeleton(), lang)
	data := map[string]any{
		"Words": lang, "Languages": words.Languages(), "Network": a.Name, "Verdicts": verdicts, "Inquiries": inquiries,
		"Title": report.MarkExercise(lang, a, a.Name+" - "+lang.Text("page.title")), "About": lang.Text("list.empty"),
	}
	replacements := []string{
		`<html lang="en">`, `<html lang="` + lang.Code + `">`,
		`<h1 id="name">Truceline</h1>`, `<h1 id="name">` + html.EscapeString(a.Name) + "</h1>",
	}
	if a.Exercise {
		replacements = append(replacements, `class="exercise" hidden>`, `class="exercise">`)
	}
	switch today, err := b.Today(lang); {
	case err == nil:
		front := report.FrontView{Front: today, Words: lang, Accord: a, Places: b.views.Places, Links: true}
		rendered, err := front.HTML("front")
		if err != nil {
			return nil, err
		}
		data["About"], data["Day"] = front.Summary(), today.Day
		replacements = append(replacements,
			todaySection.FindString(page), `data-label="today">`+string(rendered)+"</section>")
	case !errors.Is(err, view.ErrNothingFinal):
		return nil, err
	}
	var head, list strings.Builder
	if err := errors.Join(headTags.Execute(&head, data), noscriptList.Execute(&list, data)); err != nil {
		return nil, err
	}
	replacements = append(replacements,
		"<title>Truceline verdicts</title>\n", head.String(), noscriptElement.FindString(page), list.String())
	return []byte(strings.NewReplacer(replacements...).Replace(page)), nil
}

// translate sets the text of each element that names a message in its data-t attribute.
func translate(page string, lang *words.Words) string {
	return translatedElement.ReplaceAllStringFunc(page, func(element string) string {
		m := translatedElement.FindStringSubmatch(element)
		return m[1] + html.EscapeString(lang.Text(m[2])) + "<"
	})
}

// listVerdicts returns the newest verdicts that are not superseded.
func (b *Builder) listVerdicts(lang *words.Words) (items []listItem, err error) {
	recent, err := b.index.Recent(0, index.End, 0, maxListed)
	if err != nil {
		return nil, err
	}
	for _, v := range slices.Backward(recent) {
		status, err := b.index.Status(v)
		if err != nil {
			return nil, err
		}
		if !status.Superseded() {
			items = append(items, listItem{
				v.ID.String(), report.Title(lang, b.views.Accord(), v.Verdict),
				report.PlaceName(lang, b.views.Places, v.Verdict.Position), lang.Time(v.Verdict.Time.Std()),
			})
		}
	}
	return items, nil
}

// inquiryItem is an open inquiry in noscriptList. It omits the reasons, since every reader downloads that list.
type inquiryItem struct {
	ID, Question   string
	Determinations []string
}

func (b *Builder) listInquiries(lang *words.Words) (items []inquiryItem, err error) {
	open, err := b.index.Inquiries(treaty.InquiryOpen, index.End, maxListed)
	for _, q := range open {
		item := inquiryItem{ID: q.ID.String(), Question: q.Opening.Request.Question}
		for _, r := range q.Determinations {
			finding := report.FindingText(lang, b.views.Accord(), r.Determination.Finding, r.Determination.Party)
			text := lang.Text("detail.said", words.Args{"nation": r.Nation, "finding": finding})
			item.Determinations = append(item.Determinations, text)
		}
		items = append(items, item)
	}
	return items, err
}
