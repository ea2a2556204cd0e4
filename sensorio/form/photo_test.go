package form

import (
	"bytes"
	"image"
	"image/jpeg"
	"mime/multipart"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"testing"
	"testing/synctest"

	"truceline/sensorio/observer"
	"truceline/treaty"
)

// send posts the form as a browser does, with a photo or without.
func (d *desk) send(t *testing.T, typed url.Values, name string, photo []byte) (int, string) {
	t.Helper()
	var b bytes.Buffer
	m := multipart.NewWriter(&b)
	for k, vs := range typed {
		for _, v := range vs {
			if err := m.WriteField(k, v); err != nil {
				t.Fatal(err)
			}
		}
	}
	f, err := m.CreateFormFile(photoField, name)
	if err == nil {
		_, err = f.Write(photo)
	}
	if err != nil || m.Close() != nil {
		t.Fatal(err)
	}
	r := httptest.NewRequest(http.MethodPost, "http://192.0.2.1:7001"+page7, &b)
	r.Header.Set("Content-Type", m.FormDataContentType())
	w := httptest.NewRecorder()
	d.h.ServeHTTP(w, r)
	synctest.Wait()
	return w.Code, w.Body.String()
}

// A photo must be stored with its report, and the detection's hash must cover both. Unauthorized senders and files that
// are not photos are refused. The photo is optional.
func TestPhoto(t *testing.T) {
	var photo bytes.Buffer
	if err := jpeg.Encode(&photo, image.NewRGBA(image.Rect(0, 0, 64, 48)), nil); err != nil {
		t.Fatal(err)
	}
	synctest.Test(t, func(t *testing.T) {
		d := newDesk(t)
		defer d.stop()
		for name, c := range map[string]struct {
			typed url.Values
			photo []byte
			code  int
			want  string
		}{
			"a stranger": {values("token", "sesame"), photo.Bytes(), http.StatusUnauthorized, "choose the photo again"},
			"no photo":   {values(), []byte("%PDF-1.7"), http.StatusBadRequest, "Send a JPEG or PNG"},
			"too large":  {values(), make([]byte, observer.MaxPhoto+maxBody), http.StatusBadRequest, "at most 24 MB"},
			"much text":  {values("text", strings.Repeat("x", maxBody)), photo.Bytes(), http.StatusBadRequest, "over"},
		} {
			if code, body := d.send(t, c.typed, "IMG_1.JPG", c.photo); code != c.code || !strings.Contains(body, c.want) {
				t.Errorf("%s: %d, want %d with %q\n%s", name, code, c.code, c.want, body)
			}
		}
		if code, body := d.send(t, values(), "IMG_1.JPG", photo.Bytes()); code != http.StatusOK || !strings.Contains(body, "Received: ") {
			t.Fatalf("%d\n%s", code, body)
		}
		if code, body := d.send(t, values("id", strings.Repeat("cd", 16)), "", nil); code != http.StatusOK {
			t.Fatalf("without a photo: %d\n%s", code, body)
		}
		r := d.log.Reader(0)
		defer r.Close()
		for i, want := range [][]byte{photo.Bytes(), nil} {
			e, err := r.Next()
			if err != nil {
				t.Fatal(err)
			}
			if _, got, err := observer.PhotoOf(e.Raw.Bytes); err != nil || !bytes.Equal(got, want) {
				t.Errorf("report %d has a photo of %d bytes, want %d: %v", i, len(got), len(want), err)
			}
			if len(d.got) != 2 || d.got[i].Raw != treaty.HashOf(e.Raw.Bytes) {
				t.Errorf("report %d: %+v", i, d.got)
			}
		}
	})
}
