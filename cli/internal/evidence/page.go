package evidence

import (
	_ "embed"
	"encoding/base64"
	"html/template"
	"strings"

	"truceline/publish/style"
	"truceline/sensorio/recording"
	"truceline/treaty"
)

//go:embed page.html
var pageText string

var pageTemplate = template.Must(template.New("page").Parse(pageText))

// page is the data of a self-contained, printable HTML page that plays or shows a recording.
type page struct {
	Accord   string
	Exercise bool
	*treaty.Exhibited
	Facts [][]string
	Parts []pagePart
}

// Style returns the stylesheet for the template.
func (page) Style() template.CSS { return template.CSS(style.Sheet) }

type pagePart struct {
	Sound bool
	Data  template.URL
}

func pageOf(x *treaty.Exhibited, net *treaty.Network) (string, error) {
	p := page{Accord: net.Accord.Name, Exercise: net.Accord.Exercise, Exhibited: x, Facts: facts(x)}
	for _, part := range recording.PartsOf(x.MediaType, x.Message) {
		data := "data:" + part.MediaType + ";base64," + base64.StdEncoding.EncodeToString(part.Bytes)
		// The URL is safe: it holds a known media type, and base64.
		p.Parts = append(p.Parts, pagePart{part.MediaType == recording.WAV, template.URL(data)})
	}
	var b strings.Builder
	err := pageTemplate.Execute(&b, p)
	return b.String(), err
}
