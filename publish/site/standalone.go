package site

import (
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"html/template"
	"strings"
	"sync"

	"truceline/internal/messages"
	"truceline/treaty"
)

// bundle holds the inlined files of the single-file page (see Standalone), and the Content-Security-Policy that allows
// only those files.
type bundle struct {
	Styles, Scripts template.HTML
	Policy          string
}

// Standalone returns the verifying page as a single file. Opened from disk, it queries any node that the reader names.
// Its bytes depend only on the program, so that readers can compare their SHA-256.
var Standalone = sync.OnceValue(func() []byte {
	styles, styleHashes := inline("style", "vendor/leaflet.css", "page.css")
	scripts, scriptHashes := inline("script", "vendor/leaflet.js", "vendor/protomaps-leaflet.js", "page.js")
	for _, l := range messages.Languages() {
		name := "words/" + l.Code + ".json"
		messages := strings.ReplaceAll(string(must(File(name))), "<", `\u003c`)
		scripts = fmt.Sprintf(`<script type="application/json" id="/web/%s">%s</script>`, name, messages) + scripts
	}
	policy := "default-src 'none'; connect-src http: https:; base-uri 'none'; form-action 'none'; " +
		"style-src" + styleHashes + "; script-src" + scriptHashes
	site, r := &Site{Net: &treaty.Network{Accord: &treaty.Accord{}}}, &Request{Lang: messages.For("en"), File: true}
	return must(site.in(r.Lang).execute("layout", layout{
		Page: must(site.Verifier(r)), Request: r,
		Saved: &bundle{template.HTML(styles), template.HTML(scripts), policy},
	}))
})

// Digest returns the SHA-256 of Standalone.
var Digest = sync.OnceValue(func() treaty.Hash { return treaty.HashOf(Standalone()) })

// inline wraps each named file in an HTML element with the given tag. It also returns the files' hashes for a
// Content-Security-Policy.
func inline(tag string, names ...string) (elements, hashes string) {
	for _, name := range names {
		// A browser converts CRLF to LF before it computes the hash.
		text := strings.ReplaceAll(string(must(File(name))), "\r\n", "\n")
		if strings.Contains(strings.ToLower(text), "</"+tag) || strings.Contains(text, "<!--") {
			panic(name + " cannot be inlined in HTML")
		}
		sum := sha256.Sum256([]byte(text))
		elements += "<" + tag + ">" + text + "</" + tag + ">\n"
		hashes += " 'sha256-" + base64.StdEncoding.EncodeToString(sum[:]) + "'"
	}
	return elements, hashes
}
