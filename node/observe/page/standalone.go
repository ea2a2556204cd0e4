package page

import (
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"html"
	"io/fs"
	"path"
	"regexp"
	"strings"
	"sync"

	"truceline/internal/words"
	"truceline/treaty"
)

// resourceTag matches a line of index.html that loads a script, a stylesheet or the icon.
var resourceTag = regexp.MustCompile(`(?m)^<(?:script src|link rel="(?:icon|stylesheet)" href)="/web/([^"]+)".*\n`)

// Standalone returns the observers' page as a single file. Opened from disk, it queries any node that the reader names,
// and verifies the answers itself. Its bytes depend only on the program, so that readers can compare their SHA-256.
var Standalone = sync.OnceValue(func() []byte {
	b := bundle{inlined: map[string]bool{"index.html": true, "vendor": true}}
	for _, m := range resourceTag.FindAllStringSubmatch(Skeleton(), -1) {
		b.addResource(m[1])
	}
	b.addData(Web(), "/web/")
	b.addData(words.Files(), "/web/words/")
	const charset = "<meta charset=\"utf-8\">\n"
	page := resourceTag.ReplaceAllString(Skeleton(), "")
	page = strings.Replace(page, "<html ", "<html data-saved ", 1)
	page = strings.Replace(page, charset, charset+b.policy(), 1)
	page = strings.Replace(page, "</head>", b.head.String()+"</head>", 1)
	page = strings.Replace(page, "</body>", b.data.String()+b.scripts.String()+"</body>", 1)
	return []byte(page)
})

// Digest returns the SHA-256 of Standalone, which changes with any file of the page.
var Digest = sync.OnceValue(func() treaty.Hash { return treaty.HashOf(Standalone()) })

// bundle collects the inlined parts of the standalone page.
type bundle struct {
	head, data, scripts       strings.Builder
	scriptHashes, styleHashes []string
	inlined                   map[string]bool // by file name
}

func (b *bundle) addResource(name string) {
	// A browser converts CRLF to LF before it computes the hash.
	text := strings.ReplaceAll(string(must(File(name))), "\r\n", "\n")
	sum := sha256.Sum256([]byte(text))
	hash := "'sha256-" + base64.StdEncoding.EncodeToString(sum[:]) + "'"
	b.inlined[name] = true
	switch path.Ext(name) {
	case ".js":
		if strings.Contains(strings.ToLower(text), "</script") || strings.Contains(text, "<!--") {
			panic(name + " cannot be inlined in HTML")
		}
		b.scriptHashes = append(b.scriptHashes, hash)
		fmt.Fprintf(&b.scripts, "<script>%s</script>\n", text)
	case ".css":
		b.styleHashes = append(b.styleHashes, hash)
		fmt.Fprintf(&b.head, "<style>%s</style>\n", text)
	case ".svg":
		fmt.Fprintf(&b.head, "<link rel=\"icon\" href=\"data:image/svg+xml;base64,%s\">\n",
			base64.StdEncoding.EncodeToString([]byte(text)))
	}
}

// addData inlines the JSON files that scripts would fetch, with their paths as ids.
func (b *bundle) addData(files fs.FS, dir string) {
	for _, name := range must(fs.Glob(files, "*")) {
		if b.inlined[name] {
			continue
		}
		text := strings.ReplaceAll(string(must(fs.ReadFile(files, name))), "<", `\u003c`)
		id := html.EscapeString(dir + name)
		fmt.Fprintf(&b.data, "<script type=\"application/json\" id=\"%s\">%s</script>\n", id, text)
	}
}

// policy allows only the inlined scripts and styles, whatever a node answers.
func (b *bundle) policy() string {
	return fmt.Sprintf(`<meta http-equiv="Content-Security-Policy" content="default-src 'none'; `+
		`connect-src http: https:; img-src data:; style-src %s; script-src %s; `+
		`base-uri 'none'; form-action 'none'">`+"\n",
		strings.Join(b.styleHashes, " "), strings.Join(b.scriptHashes, " "))
}
