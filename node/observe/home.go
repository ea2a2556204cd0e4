package observe

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"html"
	"html/template"
	"net/http"
	"regexp"
	"strings"
	"sync"

	"truceline/internal/words"
	"truceline/node/observe/report"
)

// The observers' page as a node sends it: its first sentences stand in it, in the reader's language, before any script
// runs, and where none does the latest verdicts follow, each with a page of its own.

// maxListed is how many verdicts a page without scripts lists.
const maxListed = 50

// headTags are what other sites show of a link.
var headTags = template.Must(template.New("head").Parse(`<title>{{.Title}}</title>
<meta name="description" content="{{.About}}">
<meta property="og:type" content="website">
<meta property="og:site_name" content="{{.Network}}">
<meta property="og:title" content="{{.Title}}">
<meta property="og:description" content="{{.About}}">
`))

var withoutScripts = template.Must(template.New("list").Parse(`<noscript>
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
<p>{{.Words.Text "list.files"}} <a href="/v1/verdicts.csv?lang={{.Words.Code}}">{{.Words.Text "list.csv"}}</a> <a href="/v1/verdicts.atom?lang={{.Words.Code}}">{{.Words.Text "list.atom"}}</a></p>
</div>
</noscript>`))

// listed is a verdict in the list of a page without scripts.
type listed struct{ ID, Title, Where, Time string }

var (
	worded     = regexp.MustCompile(`( data-t="([^"]+)"[^>]*>)[^<]*<`)
	slots      = regexp.MustCompile(`(?s)data-label="today" hidden>.*?</section>`)
	scriptless = regexp.MustCompile(`(?s)<noscript>.*</noscript>`)
)

// indexFile is the page as it is without a node.
var indexFile = sync.OnceValue(func() string {
	b, err := files.ReadFile("web/index.html")
	if err != nil {
		panic(err) // embedded at build time
	}
	return string(b)
})

// home answers with the page.
func (s *Server) home(w http.ResponseWriter, r *http.Request) {
	in, err := languageOf(r, r.URL.Query())
	if err != nil {
		in = words.For(r.Header.Get("Accept-Language"))
	}
	w.Header().Set("Vary", "Accept-Language")
	if unchanged(w, r, fmt.Sprintf("%.12x-%d-%s", sha256.Sum256(Page()), s.revision(), in.Code)) {
		return
	}
	b, err := s.homeIn(in)
	if err != nil {
		s.internal(w, err)
		return
	}
	s.plain(w, "text/html; charset=utf-8", b)
}

// homeCache keeps the page in each language for one size of the index, so that many observers cost as much as one.
type homeCache struct {
	mu    sync.Mutex
	size  uint64
	pages map[string][]byte
}

// homeIn is the page in a language.
func (s *Server) homeIn(in *words.Words) ([]byte, error) {
	c := &s.homes
	c.mu.Lock()
	defer c.mu.Unlock()
	if size := s.revision(); c.pages == nil || c.size != size {
		c.size, c.pages = size, map[string][]byte{}
	}
	b, err := c.pages[in.Code], error(nil)
	if b == nil {
		if b, err = s.makeHome(in); err == nil {
			c.pages[in.Code] = b
		}
	}
	return b, err
}

func (s *Server) makeHome(in *words.Words) ([]byte, error) {
	f, err := s.today(in)
	if err != nil {
		return nil, err
	}
	a := s.cfg.Net.Accord
	data := map[string]any{
		"Words": in, "Languages": words.Languages(), "Network": a.Name,
		"Title": marked(in, a, a.Name+" - "+in.Text("page.title")), "About": in.Text("list.empty"),
	}
	var front template.HTML
	if f != nil {
		view := report.FrontView{Front: f, Words: in, Accord: a, Places: s.cfg.Places, Links: true}
		data["About"], data["Day"] = view.Summary(), f.Day
		if front, err = view.HTML("front"); err != nil {
			return nil, err
		}
	}
	if data["Verdicts"], err = s.listWithoutScripts(in); err != nil {
		return nil, err
	}
	made := map[*template.Template]string{}
	for _, t := range []*template.Template{headTags, withoutScripts} {
		var b bytes.Buffer
		if err := t.Execute(&b, data); err != nil {
			return nil, err
		}
		made[t] = b.String()
	}
	page := worded.ReplaceAllStringFunc(indexFile(), func(found string) string {
		m := worded.FindStringSubmatch(found)
		return m[1] + html.EscapeString(in.Text(m[2])) + "<"
	})
	page = scriptless.ReplaceAllLiteralString(page, made[withoutScripts])
	changes := []string{
		`<html lang="en">`, `<html lang="` + in.Code + `">`, "<title>Truceline verdicts</title>\n", made[headTags],
		`<h1 id="name">Truceline</h1>`, `<h1 id="name">` + html.EscapeString(a.Name) + "</h1>",
	}
	if a.Exercise {
		changes = append(changes, `class="exercise" hidden>`, `class="exercise">`)
	}
	if f != nil {
		changes = append(changes, slots.FindString(page), `data-label="today">`+string(front)+"</section>")
	}
	return []byte(strings.NewReplacer(changes...).Replace(page)), nil
}

// listWithoutScripts are the newest verdicts that stand.
func (s *Server) listWithoutScripts(in *words.Words) (out []listed, err error) {
	a := s.cfg.Net.Accord
	indexes, err := s.before(kindVerdict, s.indexed.Load(), maxListed)
	if err != nil {
		return nil, err
	}
	for _, i := range indexes {
		id, v, err := s.verdictAt(i)
		if err != nil {
			return nil, err
		}
		by, err := s.SupersededBy(id)
		if err != nil {
			return nil, err
		}
		if by.IsZero() {
			out = append(out, listed{
				id.String(), verdictWords(in, a, v), report.PlaceName(in, s.cfg.Places, v.Position),
				in.Time(v.Time.Std()),
			})
		}
	}
	return out, nil
}
