// Package messages is the message catalogue for pages and reports, with one JSON file for each language. The pages'
// scripts read the same files.
//
// All languages have the same messages and placeholders. Arguments are not escaped, but their direction marks are
// isolated. Users' texts and the ledger's English summaries are not translated.
//
// Write each message as a whole sentence with placeholders, and add it to every language. A number n selects the CLDR
// plural form. The message "translation" states that a model translated the language; change it once a specialist has
// checked that language.
//
// In English, "[the] {party}" gets the article only if the name needs one. The scripts do not support that form.
package messages

import (
	"embed"
	"encoding/json"
	"fmt"
	"io/fs"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"
	"unicode"

	"golang.org/x/text/feature/plural"
	"golang.org/x/text/language"
	"golang.org/x/text/message"
	"golang.org/x/text/number"
)

//go:embed messages
var embedded embed.FS

// Files returns the catalogue as it is served to browsers: one file CODE.json for each language.
func Files() fs.FS {
	sub, err := fs.Sub(embedded, "messages")
	if err != nil {
		panic(err) // embedded at build time
	}
	return sub
}

// Language is a language of the catalogue, with its BCP 47 code and its native name.
type Language struct{ Code, Name string }

// Languages returns all languages of the catalogue. The first is the default.
func Languages() []Language {
	return []Language{
		{"en", "English"},
		{"uk", "Українська"},
		{"ru", "Русский"},
		{"fr", "Français"},
		{"de", "Deutsch"},
		{"pl", "Polski"},
	}
}

// Args maps a message's placeholders to their values. Integers are formatted by the rules of the language.
type Args map[string]any

// text is a message, by CLDR plural category. A message without a number has only "other".
type text map[string]string

func (t *text) UnmarshalJSON(b []byte) error {
	if b[0] == '{' {
		return json.Unmarshal(b, (*map[string]string)(t))
	}
	*t = text{"other": ""}
	var s string
	err := json.Unmarshal(b, &s)
	(*t)["other"] = s
	return err
}

// Catalogue are the messages of one language.
type Catalogue struct {
	Language
	tag     language.Tag
	numbers *message.Printer
	texts   map[string]text
}

// all returns the messages of every language. It loads them on first use, so that other commands start faster.
var all = sync.OnceValue(func() []*Catalogue { return MustLoad(embedded, "messages") })

// MustLoad reads an embedded catalogue, which has a file CODE.json in dir for each language.
func MustLoad(files embed.FS, dir string) (out []*Catalogue) {
	for _, l := range Languages() {
		w := &Catalogue{Language: l, tag: language.Make(l.Code)}
		w.numbers = message.NewPrinter(w.tag)
		b, err := files.ReadFile(dir + "/" + l.Code + ".json")
		if err == nil {
			err = json.Unmarshal(b, &w.texts)
		}
		if err != nil {
			panic(fmt.Sprintf("messages in %s: %v", l.Name, err)) // embedded at build time
		}
		out = append(out, w)
	}
	return out
}

// In returns the messages of the language with the given code, and reports whether the catalogue has it.
func In(code string) (w *Catalogue, ok bool) {
	i := slices.IndexFunc(all(), func(w *Catalogue) bool { return w.Code == code })
	if i < 0 {
		return nil, false
	}
	return all()[i], true
}

// For returns the messages of the best supported language in an Accept-Language header, or English if there is none.
func For(accept string) *Catalogue {
	tags, _, _ := language.ParseAcceptLanguage(accept) // sorted by preference; an invalid header gives no tags
	for _, t := range tags {
		base, _ := t.Base()
		if w, ok := In(base.String()); ok {
			return w
		}
	}
	return all()[0]
}

// Has reports whether there is a message of that name.
func (w *Catalogue) Has(key string) bool { return w.texts[key] != nil }

// Text returns a message with its placeholders filled. The placeholder "n" selects the plural form. If there is no such
// message, Text returns the key.
func (w *Catalogue) Text(key string, args ...Args) string {
	t, ok := w.texts[key]
	if !ok {
		return key
	}
	form := "other"
	if len(args) == 0 {
		return t[form]
	}
	var pairs []string
	for _, a := range args {
		for name, v := range a {
			s := isolate(fmt.Sprint(v))
			if n, is := whole(v); is {
				s = w.Number(n)
				if name == "n" {
					form = w.form(n)
				}
			}
			hole := "{" + name + "}"
			if pairs = append(pairs, hole, s); strings.Contains(t["other"], "] "+hole) {
				pairs = append(pairs, "[the] "+hole, withArticle("the", s), "[The] "+hole, withArticle("The", s))
			}
		}
	}
	s, ok := t[form]
	if !ok {
		s = t["other"]
	}
	return strings.NewReplacer(pairs...).Replace(s)
}

// List joins items as in "a, b and c".
func (w *Catalogue) List(items []string) string {
	last := len(items) - 1
	if last < 1 {
		return strings.Join(items, "")
	}
	return w.Text("attack.and", Args{"a": strings.Join(items[:last], ", "), "b": items[last]})
}

// withArticle puts the English article before a name that ends in a common noun, such as "Northern side".
func withArticle(article, name string) string {
	parts := strings.Fields(strings.ToLower(name))
	nouns := []string{"side", "party", "forces", "federation", "republic", "kingdom", "states"}
	if len(parts) > 1 && parts[0] != "the" && slices.Contains(nouns, parts[len(parts)-1]) {
		return article + " " + name
	}
	return name
}

func whole(v any) (int64, bool) {
	switch n := v.(type) {
	case int:
		return int64(n), true
	case uint64:
		return int64(n), true
	}
	return 0, false
}

// form returns the CLDR plural category of an integer.
func (w *Catalogue) form(n int64) string {
	return forms[plural.Cardinal.MatchPlural(w.tag, int(n%10_000_000), 0, 0, 0, 0)]
}

var forms = map[plural.Form]string{
	plural.Zero: "zero", plural.One: "one", plural.Two: "two", plural.Few: "few", plural.Many: "many",
	plural.Other: "other",
}

// isolate keeps the direction marks in a text from reordering the text around it. dom.js does the same.
func isolate(s string) string {
	if !strings.ContainsFunc(s, func(r rune) bool { return unicode.Is(unicode.Bidi_Control, r) }) {
		return s
	}
	const firstStrong, pop = "\u2068", "\u2069"
	open := 1
	s = strings.Map(func(r rune) rune {
		switch {
		case r >= '\u2066' && r <= '\u2068':
			open++
		case r == '\u2069' && open == 1:
			// Drop this unmatched closing mark, because it would end the isolation that this function puts around the
			// text.
			return -1
		case r == '\u2069':
			open--
		case r == '\n' || r == '\r' || r == '\u2029' || r == '\u0085':
			return ' ' // a paragraph break would also end the isolation around the text
		}
		return r
	}, s)
	return firstStrong + s + strings.Repeat(pop, open)
}

// Number formats an integer with the language's digit grouping.
func (w *Catalogue) Number(n int64) string {
	if n > -10_000 && n < 10_000 {
		return strconv.FormatInt(n, 10) // four digits need no grouping, and some languages forbid it
	}
	return w.numbers.Sprint(number.Decimal(n))
}

// Day formats a date in the language's order.
func (w *Catalogue) Day(t time.Time) string {
	return w.Text("date", Args{"y": t.Format("2006"), "m": t.Format("01"), "d": t.Format("02")})
}

// Time formats a date and a time of day in UTC, to the minute.
func (w *Catalogue) Time(t time.Time) string { return w.Day(t.UTC()) + " " + t.UTC().Format("15:04") }

// Moment is like Time, but spells out the month for use in a sentence, if the catalogue has a format for that.
func (w *Catalogue) Moment(t time.Time) string {
	if !w.Has("date.moment") {
		return w.Time(t)
	}
	year, month, day := t.UTC().Date()
	date := w.Text("date.long", Args{"d": day, "month": strings.Split(w.Text("months"), ",")[month-1], "y": year})
	return w.Text("date.moment", Args{"day": date, "time": t.UTC().Format("15:04")})
}
