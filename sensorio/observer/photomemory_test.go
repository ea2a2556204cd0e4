package observer

import (
	"bytes"
	"encoding/binary"
	"image"
	"image/jpeg"
	"strings"
	"testing"
)

// The headers claim 80 megapixels. That fits as a baseline JPEG, and would take 600 MB as a progressive one.
func TestProgressivePhotoIsBounded(t *testing.T) {
	var b bytes.Buffer
	if err := jpeg.Encode(&b, image.NewYCbCr(image.Rect(0, 0, 16, 16), image.YCbCrSubsampleRatio420), nil); err != nil {
		t.Fatal(err)
	}
	photo := append(b.Bytes(), make([]byte, maxKeptPhoto)...)
	if got := bytesPerPixel(photo); got != 1.5 {
		t.Errorf("a baseline photo takes %g bytes a pixel", got)
	}
	frame := photo[bytes.Index(photo, []byte{0xff, 0xc0}):]
	frame[1] = 0xc2
	binary.BigEndian.PutUint32(frame[5:], 8000<<16|10_000)
	if _, err := KeptPhoto(photo); err == nil || !strings.Contains(err.Error(), "send a smaller one") {
		t.Error(err)
	}
}
