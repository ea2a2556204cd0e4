package form

import (
	"errors"
	"fmt"
	"io"
	"mime"
	"mime/multipart"
	"net/http"
	"net/url"
	"time"

	"truceline/sensorio/observer"
)

// photoField is the name of the form field for a photo. It comes last in the form, so that the sender can be
// authenticated before the photo is read.
const photoField = "photo"

// photoTimeout bounds the upload of a photo over a slow mobile connection.
const photoTimeout = 10 * time.Minute

var errTooMuchText = errors.New("more text than a report has")

// readForm reads the text fields of the form. It returns the photo's part unread, or nil if there is none.
func readForm(w http.ResponseWriter, r *http.Request) (typed url.Values, photo *multipart.Part, err error) {
	if media, _, _ := mime.ParseMediaType(r.Header.Get("Content-Type")); media != "multipart/form-data" {
		r.Body = http.MaxBytesReader(w, r.Body, maxBody)
		err = r.ParseForm()
		return r.PostForm, nil, err
	}
	r.Body = http.MaxBytesReader(w, r.Body, maxBody+observer.MaxPhoto)
	parts, err := r.MultipartReader()
	if err != nil {
		return nil, nil, err
	}
	typed = url.Values{}
	for left := int64(maxBody); ; {
		p, err := parts.NextPart()
		if errors.Is(err, io.EOF) {
			return typed, nil, nil
		}
		if err != nil {
			return nil, nil, err
		}
		if p.FormName() == photoField {
			return typed, p, nil
		}
		text, err := io.ReadAll(io.LimitReader(p, left+1))
		if left -= int64(len(text)); err == nil && left < 0 {
			err = errTooMuchText
		}
		if err != nil {
			return nil, nil, err
		}
		typed.Add(p.FormName(), string(text))
	}
}

// readPhoto reads an authenticated observer's photo, and shrinks it for storage. It returns nil if none was attached.
func readPhoto(w http.ResponseWriter, p *multipart.Part) ([]byte, error) {
	if p == nil {
		return nil, nil
	}
	// Extend the connection's deadlines for the upload. Errors are ignored, because a server that does not support
	// deadlines needs no extension.
	until := time.Now().Add(photoTimeout)
	c := http.NewResponseController(w)
	_, _ = c.SetReadDeadline(until), c.SetWriteDeadline(until.Add(time.Minute))
	b, err := io.ReadAll(p) // the request's body is bounded
	var tooLarge *http.MaxBytesError
	switch {
	case errors.As(err, &tooLarge):
		return nil, fmt.Errorf("the photo is over %d MB: send a smaller one", observer.MaxPhoto>>20)
	case err != nil:
		return nil, errors.New("the photo did not arrive whole: send it again")
	case len(b) == 0:
		return nil, nil
	}
	return observer.KeptPhoto(b)
}

// discard reads and drops a rejected photo, because a browser shows no response until its upload is complete.
func discard(p *multipart.Part) {
	if p != nil {
		_, _ = io.Copy(io.Discard, p)
	}
}
