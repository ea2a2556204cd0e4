package operator

import (
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"regexp"
	"strings"
	"time"

	"truceline/internal/httplimit"
	"truceline/node/access"
	"truceline/sensorio"
	"truceline/sensorio/form"
)

// NewServer returns a server with limits on connections, header size and time.
func NewServer(h http.Handler, log *slog.Logger) *http.Server {
	srv := &http.Server{
		Handler: httplimit.Paced(h), ReadHeaderTimeout: 5 * time.Second, ReadTimeout: httplimit.BodyWithin,
		WriteTimeout: time.Minute, IdleTimeout: time.Minute,
		MaxHeaderBytes: 16 << 10, ErrorLog: slog.NewLogLogger(log.Handler(), slog.LevelDebug),
	}
	httplimit.New(nil).Protect(srv)
	return srv
}

// maxBody limits a request. A form with a larger photo, up to maxForm, reaches its handler, which explains the limit
// in a page.
const maxBody, maxForm = 8 << 20, 64 << 20

// guard limits the size of request bodies and rejects cross-origin requests.
func guard(m http.Handler) http.Handler {
	busy := http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Retry-After", "5")
		writeError(w, http.StatusServiceUnavailable,
			errors.New("too many clients are sending large requests; nothing was kept, send it again"))
	})
	unlimited := rejectCrossOrigin(m)
	limited := httplimit.NewBodies().Handler(http.MaxBytesHandler(unlimited, maxBody), busy)
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == exhibitFilesPath {
			unlimited.ServeHTTP(w, r)
			return
		}
		isForm := strings.HasPrefix(r.Header.Get("Content-Type"), "multipart/form-data")
		if r.ContentLength > maxForm || r.ContentLength > maxBody && !isForm {
			writeError(w, http.StatusRequestEntityTooLarge,
				fmt.Errorf("a body of %d bytes is too large: send several of at most %d",
					r.ContentLength, sensorio.MaxBody))
			return
		}
		limited.ServeHTTP(w, r)
	})
}

// pagePath matches the listener's pages, and the routes that they call.
var pagePath = regexp.MustCompile(
	`^/$|^/v1/sources/[^/]*/report$|^/(review|report|inquiries|v1/inquiries|v1/exhibit-files)(/|$)`)

// rejectCrossOrigin protects against cross-site request forgery from the operator's browser. It rejects a request whose
// Origin or Sec-Fetch-Site header shows that a web page sent it. The exception is a request from the listener's own
// pages to a path that pagePath matches. To prevent DNS rebinding, the Host header must be an IP address or localhost,
// unless the browser has verified the name by TLS.
func rejectCrossOrigin(h http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		host := r.Host
		if bare, _, err := net.SplitHostPort(host); err == nil {
			host = bare
		}
		site := r.Header.Get("Sec-Fetch-Site")
		foreign := r.Header.Get("Origin") != "" || site != "" && site != "none"
		if pagePath.MatchString(r.URL.Path) {
			foreign = !form.OwnPage(r)
		}
		if foreign || r.TLS == nil && host != "localhost" && net.ParseIP(strings.Trim(host, "[]")) == nil {
			trailOf(r).refuse(access.CrossOrigin, http.StatusForbidden, nil)
			writeError(w, http.StatusForbidden,
				errors.New("this listener refuses cross-origin requests: use the truceline command, "+
					"or type the address of the page yourself"))
			return
		}
		h.ServeHTTP(w, r)
	})
}
