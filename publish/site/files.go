package site

import (
	"embed"
	"io/fs"
	"strings"
	"sync"

	"truceline/internal/licences"
	"truceline/internal/memo"
	"truceline/internal/messages"
	"truceline/publish/style"
	"truceline/treaty"
)

//go:embed web templates
var embedded embed.FS

// Web returns the page's scripts and icon.
func Web() fs.FS { return must(fs.Sub(embedded, "web")) }

// must panics on an error, which embedded files can only cause through a bug.
func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

// File returns a file that the page loads, by its path below /web/.
func File(name string) ([]byte, error) {
	if name == "page.css" {
		return []byte(style.Sheet), nil
	}
	if name == "page.js" {
		return script(), nil
	}
	if name == "NOTICE.txt" {
		return []byte(licences.Truceline), nil
	}
	if language, ok := strings.CutPrefix(name, "words/"); ok {
		return fs.ReadFile(messages.Files(), language)
	}
	return embedded.ReadFile("web/" + name)
}

// script joins the page's own scripts into one file, since each extra request costs time on a slow connection.
var script = sync.OnceValue(func() []byte {
	all := tables()
	for name := range strings.FieldsSeq(`dom words basemap land map live verify-cbor verify-terms verify verify-node
		verify-settings verify-ledger verify-accords verify-reading verify-filter verify-row verify-list verify-panel
		verify-compare verify-page start`) {
		all = append(all, must(embedded.ReadFile("web/"+name+".js"))...)
	}
	return all
})

// Version returns a digest of a file that the page loads. The page names it in the file's address, so that caches can
// keep the file for good, and an update of the node still reaches readers at once.
func Version(name string) string {
	return versions.Get(name, func(v string) bool { return v != "" }, func() string {
		return treaty.HashOf(must(File(name))).Short()
	})
}

var versions memo.Table[string, string]

func versioned(path string) string { return path + "?v=" + Version(strings.TrimPrefix(path, "web/")) }
