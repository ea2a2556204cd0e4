// Package form serves the web page with which an observer reports from a phone. The page serves invited observers, who
// have a personal link, and every source in node.yaml with `transport: form` and `format: observer`. It is plain HTML
// in six languages. Its script adds the buttons "here" and "now", and keeps a report on the phone until it can be sent.
//
// A report is synced to disk before the page confirms it, and a report that is sent twice counts once. A report needs a
// token, and must come from a page of the same listener.
//
// The package does not encrypt: phones reach the listener over a VPN or through an HTTPS proxy
// (docs/integrators/README.md).
package form

import (
	_ "embed"
	"errors"
	"fmt"
	"net/http"
	"regexp"
	"strings"

	"truceline/internal/messages"
	"truceline/sensorio"
	"truceline/sensorio/observer"
	"truceline/treaty"
)

// maxBody bounds a posted report without its photo. It allows for a text of 1,500 URL-escaped characters of four bytes
// each, and for the other, short fields.
const maxBody = 32 << 10

// fields are the form fields that are copied to the report columns of the same name.
var fields = []string{
	"observer", "lat", "lon", "date", "offset", "means", "observation", "count", "description", "direction", "distance",
	"weapon", "text", "what", "fire", "source", "certainty", "position_sigma_m",
}

// handler serves the report form for each source that accepts observers' reports.
type handler struct {
	in   *sensorio.Intake
	line func() []treaty.Position
}

// HandlerAt returns a handler that serves the report forms of an intake's sources. The path value {id} selects the
// source. The observer must confirm a position that is far from the contact line, whose vertices `line` returns.
func HandlerAt(in *sensorio.Intake, line func() []treaty.Position) http.Handler {
	return newHandler(in, line)
}

func newHandler(in *sensorio.Intake, line func() []treaty.Position) *handler {
	return &handler{in, line}
}

// OwnPage reports whether a request has no origin, or comes from a page of the same listener. It guards against
// cross-site request forgery.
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
		newPage(r, source, "").get(w, r)
	case r.Method == http.MethodPost:
		h.submit(w, r, "", source)
	default:
		head.Set("Allow", "GET, POST")
		http.Error(w, "use GET or POST", http.StatusMethodNotAllowed)
	}
}

// secure sets the response headers that forbid framing, foreign content and caching.
func secure(head http.Header) {
	head.Set("Content-Security-Policy",
		"default-src 'none'; script-src 'self'; connect-src 'self'; style-src 'unsafe-inline'; form-action 'self'; base-uri 'none'; frame-ancestors 'none'")
	head.Set("X-Content-Type-Options", "nosniff")
	head.Set("Referrer-Policy", "same-origin") // under no-referrer, browsers would send Origin: null
	head.Set("Cache-Control", "no-store")
}

// metres matches a distance that was typed without a unit. Such a distance is in metres, because the page asks for
// metres.
var metres = regexp.MustCompile(`^\d{2,}(?: ?[-–] ?\d+)?$`)

// nonce matches the random id that the page gives each report, so that a resent report is recognised as a duplicate.
var nonce = regexp.MustCompile(`^[0-9a-f]{32}$`)

// submit stores one report, or responds with its problems. `invited` is the observer's name if the request came through
// an invited observer's personal URL.
func (h *handler) submit(w http.ResponseWriter, r *http.Request, invited string, source *sensorio.PushInput) {
	typed, part, err := readForm(w, r)
	if err != nil {
		http.Error(w, "the form is incomplete, or is over "+fmt.Sprint(maxBody)+" bytes", http.StatusBadRequest)
		return
	}
	p := newPage(r, source, invited)
	p.Nonce, p.Token = typed.Get("id"), typed.Get("token")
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
	if metres.MatchString(cells["distance"]) {
		cells["distance"] += " m"
	}
	refuse := func(code int, problems ...string) {
		if p.Problems = problems; part != nil && part.FileName() != "" && !fromScript(r) {
			p.Problems = append(p.Problems, p.Text("form.problem.photo_again"))
		}
		p.write(w, r, code)
	}
	r.Header.Set("Authorization", "Bearer "+p.Token)
	peer, err := source.Authenticate(r)
	if err != nil {
		p.Token = ""
		discard(part)
		refuse(http.StatusUnauthorized, p.Text("form.problem.token"))
		return
	}
	photo, err := readPhoto(w, part)
	if err != nil {
		refuse(http.StatusBadRequest, p.Text("form.problem.photo", messages.Args{"n": observer.MaxPhoto >> 20}))
		return
	}
	if !nonce.MatchString(p.Nonce) {
		p.Nonce = ""
		refuse(http.StatusBadRequest, p.Text("form.problem.again"))
		return
	}
	// Mark the position as confirmed, so that the intake does not reject it as too far from the contact line. The form
	// makes that check itself below, and asks the observer to confirm a distant position.
	raw := sensorio.Raw{
		Peer: peer, MediaType: sensorio.ConfirmedPlace(observer.MediaType),
		Bytes: observer.Message(cells),
	}
	ds, err := source.Try(raw)
	// Phones capitalize typed text. If the observer's name was refused, retry with the name as the configuration spells
	// it.
	if errors.Is(err, sensorio.ErrIdentity) || errors.Is(err, sensorio.ErrClaimed) {
		if name := configuredName(source.Sensors(peer), cells["observer"]); name != "" {
			cells["observer"] = name
			raw.Bytes = observer.Message(cells)
			ds, err = source.Try(raw)
		}
	}
	if err != nil || len(ds) != 1 {
		refuse(http.StatusBadRequest, p.explain(err)...)
		return
	}
	if place := ds[0].Pose.Position; h.line != nil && typed.Get("sure") != placeText(place) {
		if odd := sensorio.OddPlace(h.line(), place); odd != "" {
			p.Far = placeText(place)
			problems := []string{p.Text("form.problem.far")}
			if p.Code == "en" { // the hint at the likely typing error exists only in English
				problems = append(problems, odd)
			}
			refuse(http.StatusConflict, problems...)
			return
		}
	}
	if photo != nil {
		raw.Bytes = observer.WithPhoto(raw.Bytes, photo)
	}
	if err := source.Keep(r.Context(), raw); err != nil {
		w.Header().Set("Retry-After", "5")
		refuse(http.StatusServiceUnavailable, p.Text("form.problem.again"))
		return
	}
	kept, what := newPage(r, source, invited), p.Cell["description"]
	if key := "report.what." + p.Cell["what"]; p.Has(key) {
		what = p.Text(key)
	}
	kept.Token, kept.Kept = p.Token, p.Text("form.kept", messages.Args{"what": what, "time": p.Time(ds[0].Time.Value.Std())})
	// Prefill the next form with the fields that rarely change between reports.
	for _, f := range []string{"observer", "lat", "lon", "date", "offset", "means"} {
		kept.Cell[f] = p.Cell[f]
	}
	kept.write(w, r, http.StatusOK)
}

func placeText(p treaty.Position) string {
	lat, lon := p.Degrees()
	return fmt.Sprintf("%.5f, %.5f", lat, lon)
}

// configuredName finds the typed name of an observer in the given list, ignoring case, and returns the name as the list
// spells it. It returns "" if the name is not listed.
func configuredName(list []treaty.SensorID, typed string) string {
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
