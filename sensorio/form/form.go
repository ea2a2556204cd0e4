// Package form is a page on the operator's listener with which an observer reports from a phone: plain HTML without any
// script, for a source of transport form and format observer.
//
// It promises: a report is kept, synced, before the page says so; what cannot be read is not kept, and the page says
// what to mend; sending it twice keeps one; nothing but the holder of a token, on a page of this listener itself, is
// heard.
//
// It does not encrypt: phones reach the listener over a VPN, as docs/SENSORS.md says.
package form

import (
	"crypto/rand"
	_ "embed"
	"encoding/hex"
	"errors"
	"fmt"
	"html/template"
	"net/http"
	"regexp"
	"strings"

	"truceline/sensorio"
	"truceline/sensorio/observer"
	"truceline/treaty"
)

//go:embed page.html
var pageText string

// maxBody bounds a report: a text of 1,500 characters of four bytes, escaped, and short fields.
const maxBody = 32 << 10

// fields are the form's names that are columns of a report as they are.
var fields = []string{
	"observer", "lat", "lon", "date", "offset", "means", "observation", "count", "description", "direction", "distance",
	"weapon", "text",
}

// page is what the template shows.
type page struct {
	ID, Nonce, Token, Kept            string
	Invited                           string // who has a link of his own; "": he says who he is, and his token
	Far                               string // the place that is far from the line, to be confirmed
	Problems                          []string
	Cell                              map[string]string
	Means, Observations, Kinds, Winds []string
}

// handler serves the page of every source that has one.
type handler struct {
	in   *sensorio.Intake
	line func() []treaty.Position
	page *template.Template
}

// Handler serves the pages of an intake's sources; the request's path has the source's {id}.
func Handler(in *sensorio.Intake) http.Handler { return HandlerAt(in, nil) }

// HandlerAt is Handler for observers of a contact line, whose vertices line tells: it asks again about a place that is
// far from it.
func HandlerAt(in *sensorio.Intake, line func() []treaty.Position) http.Handler {
	return newHandler(in, line)
}

func newHandler(in *sensorio.Intake, line func() []treaty.Position) *handler {
	return &handler{in, line, template.Must(template.New("page").Parse(pageText))}
}

// OwnPage says whether a request comes from nowhere or from a page of the same listener: what a form of ours may send.
func OwnPage(r *http.Request) bool {
	origin, site := r.Header.Get("Origin"), r.Header.Get("Sec-Fetch-Site")
	return (origin == "" || origin == "http://"+r.Host || origin == "https://"+r.Host) &&
		(site == "" || site == "none" || site == "same-origin")
}

func (h *handler) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	head := w.Header()
	secure(head)
	id := r.PathValue("id")
	source, err := h.in.PushInput(id)
	if err == nil {
		if _, reports := source.Decoder().(observer.Decoder); !reports {
			err = errors.New("this source takes no reports")
		}
	}
	switch {
	case err != nil:
		http.Error(w, err.Error(), http.StatusNotFound)
	case !OwnPage(r):
		http.Error(w, "only this page itself may send a report", http.StatusForbidden)
	case r.Method == http.MethodGet:
		h.show(w, http.StatusOK, page{ID: id})
	case r.Method == http.MethodPost:
		h.take(w, r, id, "", source)
	default:
		head.Set("Allow", "GET, POST")
		http.Error(w, "use GET or POST", http.StatusMethodNotAllowed)
	}
}

// secure keeps other pages out, and this one out of caches.
func secure(head http.Header) {
	head.Set("Content-Security-Policy",
		"default-src 'none'; style-src 'unsafe-inline'; form-action 'self'; base-uri 'none'; frame-ancestors 'none'")
	head.Set("X-Content-Type-Options", "nosniff")
	head.Set("Referrer-Policy", "same-origin") // with less, a browser would not say that our own page sends
	head.Set("Cache-Control", "no-store")
}

// show writes the page.
func (h *handler) show(w http.ResponseWriter, code int, p page) {
	p.Means = []string{"Patrol", "Observation post", "Camera", "UAV"}
	p.Observations = []string{"Heard", "Saw", "Heard and saw", "Recorded", "Found"}
	p.Kinds = []string{
		"explosion", "outgoing round", "impact", "projectile in flight", "burst", "shot", "muzzle flash",
		"illumination flare", "vehicle", "UAV", "persons", "undetermined",
	}
	p.Winds = []string{
		"N", "NNE", "NE", "ENE", "E", "ESE", "SE", "SSE", "S", "SSW", "SW", "WSW", "W", "WNW", "NW",
		"NNW",
	}
	if p.Nonce == "" {
		var b [16]byte
		_, _ = rand.Read(b[:]) // never fails
		p.Nonce = hex.EncodeToString(b[:])
	}
	w.Header().Set("Content-Type", "text/html; charset=utf-8")
	w.WriteHeader(code)
	_ = h.page.Execute(w, p) // the client may be gone
}

// nonce is what the page numbers a report with, so that one that is sent twice is recognised.
var nonce = regexp.MustCompile(`^[0-9a-f]{32}$`)

// take keeps one report, or says what is wrong with it. invited is who has a link of his own.
func (h *handler) take(w http.ResponseWriter, r *http.Request, id, invited string, source *sensorio.PushInput) {
	typed, part, err := readForm(w, r)
	if err != nil {
		http.Error(w, "the form did not arrive whole, or is over "+fmt.Sprint(maxBody)+" bytes", http.StatusBadRequest)
		return
	}
	p := page{ID: id, Nonce: typed.Get("id"), Token: typed.Get("token"), Invited: invited, Cell: map[string]string{}}
	if invited != "" {
		p.Token = r.PathValue("token")
		typed.Set("observer", invited)
	}
	cells := map[string]string{"id": p.Nonce}
	for _, f := range fields {
		p.Cell[f] = strings.TrimSpace(typed.Get(f))
		cells[f] = p.Cell[f]
	}
	p.Cell["from"], p.Cell["until"] = typed.Get("from"), typed.Get("until")
	cells["time"] = p.Cell["from"]
	if p.Cell["until"] != "" {
		cells["time"] += "-" + p.Cell["until"]
	}
	refuse := func(code int, problems ...string) {
		if p.Problems = problems; part != nil && part.FileName() != "" {
			p.Problems = append(p.Problems, "Then choose the photo again.")
		}
		h.show(w, code, p)
	}
	r.Header.Set("Authorization", "Bearer "+p.Token)
	peer, err := source.Authenticate(r)
	if err != nil {
		p.Token = ""
		discard(part)
		refuse(http.StatusUnauthorized, "the token is not one of this source's")
		return
	}
	photo, err := readPhoto(w, part)
	if err != nil {
		refuse(http.StatusBadRequest, err.Error())
		return
	}
	if !nonce.MatchString(p.Nonce) {
		p.Nonce = ""
		refuse(http.StatusBadRequest, "the page was not whole: send it once more")
		return
	}
	// Whoever reports here is asked about his place below.
	raw := sensorio.Raw{
		Peer: peer, MediaType: sensorio.ConfirmedPlace(observer.MediaType),
		Bytes: observer.Message(cells),
	}
	ds, err := source.Try(raw)
	// a phone begins each text with a capital
	if errors.Is(err, sensorio.ErrIdentity) || errors.Is(err, sensorio.ErrClaimed) {
		if name := spelled(source.Sensors(peer), cells["observer"]); name != "" {
			cells["observer"] = name
			raw.Bytes = observer.Message(cells)
			ds, err = source.Try(raw)
		}
	}
	if err != nil || len(ds) != 1 {
		refuse(http.StatusBadRequest, plain(err)...)
		return
	}
	if place := ds[0].Pose.Position; h.line != nil && typed.Get("sure") != placeText(place) {
		if odd := sensorio.OddPlace(h.line(), place); odd != "" {
			p.Far = placeText(place)
			refuse(http.StatusConflict, odd+" Mend the place, or say below that it is right.")
			return
		}
	}
	if photo != nil {
		raw.Bytes = observer.WithPhoto(raw.Bytes, photo)
	}
	if err := source.Keep(r.Context(), raw); err != nil {
		w.Header().Set("Retry-After", "5")
		refuse(http.StatusServiceUnavailable, err.Error())
		return
	}
	kept := page{
		ID: id, Token: p.Token, Invited: invited,
		Kept: fmt.Sprintf("%s, %s, at %s", ds[0].Sensor, p.Cell["description"], ds[0].Time.Value),
		Cell: map[string]string{},
	}
	// the next report is of the same people
	for _, f := range []string{"observer", "lat", "lon", "date", "offset", "means"} {
		kept.Cell[f] = p.Cell[f]
	}
	h.show(w, http.StatusOK, kept)
}

func placeText(p treaty.Position) string {
	lat, lon := p.Degrees()
	return fmt.Sprintf("latitude %.5f, longitude %.5f", lat, lon)
}

// spelled is an observer's name as the list of sensors spells it, "" for none of them: letter case does not count.
func spelled(list []treaty.SensorID, typed string) string {
	const kind = "observer:"
	typed = strings.TrimPrefix(strings.Join(strings.Fields(typed), " "), kind)
	for _, s := range list {
		name, ok := strings.CutPrefix(string(s), kind)
		if !ok {
			continue
		}
		begin, many := strings.CutSuffix(name, "*")
		if !many && strings.EqualFold(name, typed) {
			return name
		}
		if many && len(typed) >= len(begin) && strings.EqualFold(typed[:len(begin)], begin) {
			return begin + typed[len(begin):]
		}
	}
	return ""
}

// plain are a decoder's problems without what only programs need.
func plain(err error) []string {
	if err == nil {
		return []string{"nothing was read"}
	}
	var out []string
	for l := range strings.SplitSeq(err.Error(), "\n") {
		l = strings.TrimPrefix(strings.TrimPrefix(l, treaty.ErrMalformed.Error()+": "), "report 1: ")
		out = append(out, l)
	}
	return out
}
