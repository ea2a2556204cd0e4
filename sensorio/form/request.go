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

// photoField comes last in the form, so that it is known by then who sends it.
const photoField = "photo"

// photoPatience is how long a photo may take on a phone's line.
const photoPatience = 10 * time.Minute

var errTooMuchText = errors.New("more text than a report has")

// readForm reads what was typed. A photo is yet to be read.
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

// readPhoto reads the photo of somebody who may report, as it is to be kept; nil if he chose none.
func readPhoto(w http.ResponseWriter, p *multipart.Part) ([]byte, error) {
	if p == nil {
		return nil, nil
	}
	until := time.Now().Add(photoPatience) // a server that has no such deadlines needs none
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

// discard reads a photo that nobody takes: a browser shows no answer before it has sent all.
func discard(p *multipart.Part) {
	if p != nil {
		_, _ = io.Copy(io.Discard, p)
	}
}
