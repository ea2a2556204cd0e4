package observer

import (
	"bytes"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"image"
	"image/jpeg"
	_ "image/png" // for image.DecodeConfig
	"iter"
	"slices"
	"sync"

	"truceline/treaty"
)

// A report with a photo is stored as one message that holds both, so that the detection's hash of the raw message
// covers the photo too.

// photographed is the JSON form of a report with a photo.
type photographed struct {
	Report string `json:"report"`
	Photo  []byte `json:"photo"`
}

// photographedBegins is the prefix that distinguishes a report with a photo from a table or GeoJSON.
var photographedBegins = []byte(`{"report":`)

// WithPhoto returns one message that holds both a report and a photo. The report must have been encoded by [Message].
func WithPhoto(report, photo []byte) []byte {
	b, _ := json.Marshal(photographed{string(report), photo}) // cannot fail for a string and bytes
	return b
}

// PhotoOf splits a message into its report and its photo, which is nil if there is none.
func PhotoOf(message []byte) (report, photo []byte, err error) {
	if !bytes.HasPrefix(message, photographedBegins) {
		return message, nil, nil
	}
	var m photographed
	if err := json.Unmarshal(message, &m); err != nil {
		return nil, nil, fmt.Errorf("%w: a report with a photo: %w", treaty.ErrMalformed, err)
	}
	return []byte(m.Report), m.Photo, nil
}

const (
	// MaxPhoto bounds an uploaded photo, in bytes. Phones produce 2 to 12 MB.
	MaxPhoto = 24 << 20
	// maxKeptPhoto bounds a stored photo, so that it fits into one message in base64.
	maxKeptPhoto = 700 << 10
	// maxDecoded bounds the memory for decoding a photo: enough for 110 megapixels from a phone's camera.
	maxDecoded = 165e6
)

// shrinking serializes the shrinking of photos, each of which may take 165 MB of memory.
var shrinking sync.Mutex

// KeptPhoto returns the photo to store: b itself if it is small enough, and otherwise a smaller JPEG with the same Exif
// data (time, position, orientation).
func KeptPhoto(b []byte) ([]byte, error) {
	c, kind, err := image.DecodeConfig(bytes.NewReader(b))
	switch {
	case err != nil:
		return nil, errors.New("the photo is neither JPEG nor PNG: let the phone save it as JPEG")
	case len(b) <= maxKeptPhoto:
		return b, nil
	case kind != "jpeg":
		return nil, fmt.Errorf("the picture has %d KB: send it as a JPEG, which is made smaller here, "+
			"or one of at most %d KB", len(b)>>10, maxKeptPhoto>>10)
	case float64(c.Width)*float64(c.Height)*bytesPerPixel(b) > maxDecoded:
		return nil, fmt.Errorf("the photo has %d x %d pixels: send a smaller one", c.Width, c.Height)
	}
	shrinking.Lock()
	defer shrinking.Unlock()
	full, err := jpeg.Decode(bytes.NewReader(b))
	if err != nil {
		return nil, errors.New("the photo did not arrive whole: send it again")
	}
	photo, ok := full.(*image.YCbCr)
	if !ok {
		return nil, fmt.Errorf("the photo has an unusual colour model, and %d KB: send one of at most %d KB",
			len(b)>>10, maxKeptPhoto>>10)
	}
	notes := exifSegment(b)
	for k := max(1, max(c.Width, c.Height)/2400); ; k++ {
		var out bytes.Buffer
		if err := jpeg.Encode(&out, shrink(photo, k), &jpeg.Options{Quality: 85}); err != nil {
			return nil, fmt.Errorf("make the photo smaller: %w", err)
		}
		if small := out.Bytes(); len(small)+len(notes) <= maxKeptPhoto {
			return append(append(append([]byte(nil), small[:2]...), notes...), small[2:]...), nil
		}
	}
}

// shrink returns p scaled down by the factor k. Each pixel is the mean of k x k pixels of p.
func shrink(p *image.YCbCr, k int) *image.YCbCr {
	w, h := p.Rect.Dx(), p.Rect.Dy()
	out := image.NewYCbCr(image.Rect(0, 0, max(1, w/k), max(1, h/k)), p.SubsampleRatio)
	shrinkPlane(out.Y, out.YStride, p.Y, p.YStride, k)
	shrinkPlane(out.Cb, out.CStride, p.Cb, p.CStride, k)
	shrinkPlane(out.Cr, out.CStride, p.Cr, p.CStride, k)
	return out
}

func shrinkPlane(to []byte, toStride int, from []byte, fromStride, k int) {
	rows := len(from) / fromStride
	for i := range to {
		x, y, sum, n := i%toStride*k, i/toStride*k, 0, 0
		for dy := range k {
			for dx := range k {
				if x+dx < fromStride && y+dy < rows {
					sum += int(from[(y+dy)*fromStride+x+dx])
					n++
				}
			}
		}
		if n > 0 {
			to[i] = byte(sum / n)
		}
	}
}

// segments yields a JPEG's segments, each with its marker, up to the start of the image data.
func segments(b []byte) iter.Seq[[]byte] {
	return func(yield func([]byte) bool) {
		for at := 2; at+4 <= len(b) && b[at] == 0xff && b[at+1] != 0xda; {
			end := at + 2 + int(binary.BigEndian.Uint16(b[at+2:]))
			if end > len(b) || end < at+4 || !yield(b[at:end]) {
				return
			}
			at = end
		}
	}
}

// exifSegment returns a JPEG's Exif segment, or nil if it has none.
func exifSegment(b []byte) []byte {
	for s := range segments(b) {
		if s[1] == 0xe1 && bytes.HasPrefix(s[4:], []byte("Exif\x00\x00")) {
			return s
		}
	}
	return nil
}

// bytesPerPixel returns the memory per pixel that decoding the JPEG b takes. Each colour sample takes one byte, and in
// a progressive JPEG four more for its coefficient. Without a readable frame header, it assumes the worst case.
func bytesPerPixel(b []byte) float64 {
	const baseline, progressive, firstComponent = 0xc0, 0xc2, 10
	for s := range segments(b) {
		if s[1] < baseline || s[1] > progressive || len(s) < firstComponent+3 {
			continue
		}
		all, most := 0.0, 1.0
		for component := range slices.Chunk(s[firstComponent:], 3) {
			if len(component) == 3 {
				samples := float64(component[1]>>4) * float64(component[1]&15)
				all, most = all+samples, max(most, samples)
			}
		}
		if s[1] == progressive {
			all *= 5
		}
		return all / most
	}
	return 4 * 5
}
