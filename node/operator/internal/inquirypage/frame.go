package inquirypage

import (
	"bytes"
	"html/template"
	"net/http"
	"strings"

	"truceline/internal/messages"
	"truceline/treaty"
)

// A Frame is what the pages for inquiries and reviews share: header, language, sign-in, scripts and styles.
type Frame struct {
	Accord *treaty.Accord // with its names in the reader's language
	Nation treaty.Nation
	Words  *messages.Catalogue
	Query  string // keeps a chosen language in links
	// Section is the page's folder: "inquiries" or "review".
	Section string
	// Screen names what the page shows. When it changes, the script replaces the whole content, with its forms.
	Screen         string
	Title, Problem string
	Officer        Officer
	// Address, if set, is the lasting address of the page. Keep begins the query of the links to other languages.
	Address string
	Keep    string
}

// Officer is the reader of a page.
type Officer struct {
	Name, Role string // Name is empty if the node asks for no credential
	MayAct     bool
	InSession  bool // as opposed to a certificate, from which one cannot sign out
}

// InLanguage returns the address of the page in a language.
func (f *Frame) InLanguage(code string) string { return "?" + f.Keep + "lang=" + code }

// NewFrame returns the frame for a request, in the language of its lang parameter or else of Accept-Language.
func NewFrame(r *http.Request, accord *treaty.Accord, nation treaty.Nation, officer Officer) Frame {
	f := Frame{Nation: nation, Officer: officer, Words: messages.For(r.Header.Get("Accept-Language"))}
	if chosen, ok := messages.In(r.URL.Query().Get("lang")); ok {
		f.Words, f.Query = chosen, "?lang="+chosen.Code
	}
	f.Accord = accord.In(f.Words.Code)
	return f
}

// SignIn sends the form that asks for a token, and then leads to the page `next`.
func (f *Frame) SignIn(w http.ResponseWriter, code int, next string) {
	f.Screen, f.Title = "token", f.Text("token.send")
	f.Send(w, code, templates().Lookup("token.html"), struct {
		*Frame
		Next string
	}{f, next})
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
			Languages []messages.Language
		}{f, template.HTML(body.String()), messages.Languages()})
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
