package observer

import (
	"bytes"
	"image"
	"image/color"
	"image/jpeg"
	"image/png"
	"math/rand/v2"
	"strings"
	"testing"

	"truceline/internal/fullset"
)

// exif is an Exif segment that marks the picture as rotated by 90 degrees.
var exif = append([]byte{0xff, 0xe1, 0, 34},
	"Exif\x00\x00MM\x00*\x00\x00\x00\x08\x00\x01\x01\x12\x00\x03\x00\x00\x00\x01\x00\x06\x00\x00\x00\x00\x00\x00"...)

// camera returns a JPEG with a dark left and a light right half, enough noise to make it large, and Exif data.
func camera(t *testing.T, width, height int, rng *rand.Rand) []byte {
	p := image.NewYCbCr(image.Rect(0, 0, width, height), image.YCbCrSubsampleRatio420)
	for i := range p.Y {
		p.Y[i] = byte(40 + rng.IntN(30))
		if i%p.YStride > width/2 {
			p.Y[i] += 140
		}
	}
	for i := range p.Cb {
		p.Cb[i], p.Cr[i] = 90, 160
	}
	var b bytes.Buffer
	if err := jpeg.Encode(&b, p, &jpeg.Options{Quality: 95}); err != nil {
		t.Fatal(err)
	}
	return append(append(b.Bytes()[:2:2], exif...), b.Bytes()[2:]...)
}

// A phone's photo must fit into one message, show the same, and still say which side is up.
func TestKeptPhoto(t *testing.T) {
	fullset.InCI(t)
	rng := rand.New(rand.NewPCG(1, 2))
	for _, size := range [][2]int{{320, 240}, {3001, 2003}, {2003, 3001}} {
		photo := camera(t, size[0], size[1], rng)
		kept, err := KeptPhoto(photo)
		if err != nil || len(kept) > maxKeptPhoto || !bytes.Contains(kept, exif) {
			t.Fatalf("%v: %d bytes, %v", size, len(kept), err)
		}
		if len(photo) <= maxKeptPhoto {
			if !bytes.Equal(kept, photo) {
				t.Errorf("%v: a small photo was changed", size)
			}
			continue
		}
		p, err := jpeg.Decode(bytes.NewReader(kept))
		if err != nil {
			t.Fatal(err)
		}
		w, h := p.Bounds().Dx(), p.Bounds().Dy()
		if got, want := float64(w)/float64(h), float64(size[0])/float64(size[1]); got < 0.98*want || got > 1.02*want {
			t.Errorf("%v became %d x %d", size, w, h)
		}
		for x, want := range map[int]int{w / 4: 55, 3 * w / 4: 195} {
			c := color.YCbCrModel.Convert(p.At(x, h/2)).(color.YCbCr)
			if off := int(c.Y) - want; off < -20 || off > 20 || c.Cb < 85 || c.Cb > 95 || c.Cr < 155 || c.Cr > 165 {
				t.Errorf("%v: at %d is %v, want a light of %d", size, x, c, want)
			}
		}
	}
}

// A photo that cannot be stored must be refused with a remedy.
func TestRefusedPhotos(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 2))
	noise := image.NewGray(image.Rect(0, 0, 1200, 900))
	for i := range noise.Pix {
		noise.Pix[i] = byte(rng.IntN(256))
	}
	var screenshot bytes.Buffer
	if err := png.Encode(&screenshot, noise); err != nil {
		t.Fatal(err)
	}
	photo := camera(t, 3000, 2000, rng)
	for name, c := range map[string]struct {
		photo []byte
		want  string
	}{
		"an iPhone's own form": {[]byte("\x00\x00\x00\x24ftypheic"), "as JPEG"},
		"a large screenshot":   {screenshot.Bytes(), "send it as a JPEG"},
		"half a photo":         {photo[:len(photo)/2], "send it again"},
	} {
		if _, err := KeptPhoto(c.photo); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: %v, want %q", name, err, c.want)
		}
	}
}
