package inquirypage

import (
	"bytes"
	"html/template"
	"net/http"
	"strings"

	"truceline/internal/words"
	"truceline/treaty"
)

// A Frame is what the pages for inquiries and reviews share: header, language, sign-in, scripts and styles.
type Frame struct {
	Accord *treaty.Accord // with its names in the reader's language
	Nation treaty.Nation
	Words  *words.Words
	Query  string // keeps a chosen language in links
	// Section is the page's folder: "inquiries" or "review".
	Section string
	// Screen names what the page shows. When it changes, the script replaces the whole content, with its forms.
	Screen         string
	Title, Problem string
}

// NewFrame returns the frame for a request, in the language of its lang parameter or else of Accept-Language.
func NewFrame(r *http.Request, accord *treaty.Accord, nation treaty.Nation, section string) Frame {
	f := Frame{Nation: nation, Section: section, Words: words.For(r.Header.Get("Accept-Language"))}
	if chosen, ok := words.In(r.URL.Query().Get("lang")); ok {
		f.Words, f.Query = chosen, "?lang="+chosen.Code
	}
	f.Accord = accord.In(f.Words.Code)
	return f
}

// SignIn sends the form that asks for a token.
func (f *Frame) SignIn(w http.ResponseWriter, r *http.Request, code int) {
	f.Screen, f.Title = "token", f.Text("token.send")
	if strings.HasPrefix(r.Header.Get("Authorization"), "Bearer ") {
		f.Problem = f.Text("token.wrong")
	}
	f.Send(w, code, templates().Lookup("token.html"), f)
}

// Send sends a page with the given content, which may be nil.
func (f *Frame) Send(w http.ResponseWriter, code int, content *template.Template, data any) {
	var body, page bytes.Buffer
	var err error
	if content != nil {
		err = content.Execute(&body, data)
	}
	if err == nil {
		err = templates().ExecuteTemplate(&page, "page.html", struct {
			*Frame
			Body      template.HTML
			Languages []words.Language
		}{f, template.HTML(body.String()), words.Languages()})
	}
	if err != nil {
		http.Error(w, err.Error(), http.StatusInternalServerError)
		return
	}
	w.Header().Set("Content-Type", "text/html; charset=utf-8")
	w.WriteHeader(code)
	_, _ = w.Write(page.Bytes()) // the client may be gone
}

// InlineMap returns a drawing of package svgmap, which escapes all texts. The maps of one page need different names,
// which keep the ids of their masks apart.
func InlineMap(svg, name string) template.HTML {
	return template.HTML(strings.NewReplacer(`id="`, `id="`+name+"-", `"url(#`, `"url(#`+name+"-").Replace(svg))
}
