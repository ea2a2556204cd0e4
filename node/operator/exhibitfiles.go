package operator

import (
	"errors"
	"io"
	"net/http"
	"strconv"
	"time"

	"truceline/node/inquiry/exhibit"
	"truceline/node/inquiry/exhibitstore"
	"truceline/treaty"
)

// exhibitFilesPath is exempt from the limits on request bodies, because its handler streams to disk.
const exhibitFilesPath = "/v1/exhibit-files"

// An UploadedFile is the response to an upload.
type UploadedFile struct {
	Hash        treaty.Hash          `json:"sha256"`
	Size        int64                `json:"size"`
	Description *exhibit.Description `json:"description"`
	Lines       []string             `json:"lines"` // the description as text
}

func writeFileError(w http.ResponseWriter, err error) {
	code := http.StatusInternalServerError
	switch {
	case errors.Is(err, treaty.ErrTooLarge):
		code = http.StatusRequestEntityTooLarge
	case errors.Is(err, treaty.ErrMalformed), errors.Is(err, io.ErrUnexpectedEOF):
		code = http.StatusBadRequest
	case errors.Is(err, exhibitstore.ErrMissing):
		code = http.StatusNotFound
	case errors.Is(err, exhibitstore.ErrDiskFull):
		code = http.StatusInsufficientStorage
	}
	writeError(w, code, err)
}

func (s *api) postExhibitFile(w http.ResponseWriter, r *http.Request) {
	hash, size, err := s.Exhibits.Put(streamReader{r.Body, http.NewResponseController(w)}, r.ContentLength)
	var description *exhibit.Description
	if err == nil {
		description, err = s.Exhibits.Describe(hash)
	}
	if err != nil {
		writeFileError(w, err)
		return
	}
	trailOf(r).details = map[string]string{"what": "a file is uploaded", "sha256": hash.String()}
	writeJSON(w, http.StatusOK, UploadedFile{hash, size, description, description.Lines()})
}

// getExhibitFile sends a file as an untyped download (application/octet-stream), so that a browser never runs another
// nation's HTML or SVG.
func (s *api) getExhibitFile(w http.ResponseWriter, r *http.Request) {
	hash, err := treaty.ParseHash(r.PathValue("sha256"))
	if err != nil {
		writeError(w, http.StatusBadRequest, err)
		return
	}
	f, size, err := s.Exhibits.Open(hash)
	if err != nil {
		writeFileError(w, err)
		return
	}
	defer f.Close()
	head := w.Header()
	head.Set("Content-Type", "application/octet-stream")
	head.Set("Content-Disposition", "attachment")
	head.Set("Content-Security-Policy", "default-src 'none'; sandbox")
	head.Set("X-Content-Type-Options", "nosniff")
	head.Set("Cache-Control", "no-store")
	head.Set("Content-Length", strconv.FormatInt(size, 10))
	_, _ = io.Copy(&streamWriter{w: w}, f) // the client detects an interruption by Content-Length
}

// streamReader renews the connection's read and write deadlines before each read, so that a long upload does not time
// out.
type streamReader struct {
	body io.Reader
	conn *http.ResponseController
}

func (s streamReader) Read(b []byte) (int, error) {
	_ = s.conn.SetReadDeadline(time.Now().Add(time.Minute)) // fails only if there is no connection, which is harmless
	_ = s.conn.SetWriteDeadline(time.Now().Add(2 * time.Minute))
	return s.body.Read(b)
}
