package exhibit

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"io"
	"slices"
	"strings"
)

var (
	// plainSegments begin the segments of a JPEG file that only say how to display it.
	plainSegments = []string{"JFIF\x00", "ICC_PROFILE\x00", "Adobe"}
	// taggedSegments begin those with EXIF and XMP. The library imagemeta reads only the first of each.
	taggedSegments = []string{"Exif\x00", "http://ns.adobe.com/xap/1.0/\x00"}
)

// discloseSegments lists a JPEG file's comments, and names the parts that may hold further metadata, such as extended
// XMP, content credentials or the video of a motion photo.
func (d *Description) discloseSegments(r *io.SectionReader) {
	const app0, app15, comment, scan, maxSegments = 0xe0, 0xef, 0xfe, 0xda, 2000
	read := func(at, size int64) []byte {
		b, _ := io.ReadAll(io.NewSectionReader(r, at, max(0, size))) // a short result ends the search
		return b
	}
	var unread []string
	at, tagged := int64(2), slices.Clone(taggedSegments)
	for range maxSegments {
		head := read(at, 4)
		if len(head) < 4 || head[0] != 0xff {
			break
		}
		marker, size := head[1], int64(binary.BigEndian.Uint16(head[2:]))
		if marker == scan {
			if tail := read(max(0, r.Size()-64), 64); !bytes.Contains(tail, []byte{0xff, 0xd9}) {
				unread = append(unread, "any data after the image")
			}
			break
		}
		content := string(read(at+4, min(size-2, 4*maxText)))
		begins := func(prefix string) bool { return strings.HasPrefix(content, prefix) }
		switch {
		case marker == comment:
			d.disclose("Comment", content)
		case marker < app0 || marker > app15 || slices.ContainsFunc(plainSegments, begins):
		case slices.ContainsFunc(tagged, begins):
			tagged = slices.DeleteFunc(tagged, begins)
		default:
			unread = append(unread, fmt.Sprintf("segment APP%d", marker-app0))
		}
		at += 2 + size
	}
	if slices.Sort(unread); len(unread) > 0 {
		d.disclose("unknown", "this list is incomplete: it does not cover "+strings.Join(slices.Compact(unread), ", "))
	}
}
