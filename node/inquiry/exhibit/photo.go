package exhibit

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"maps"
	"math"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/bep/imagemeta"
)

type imageFormat struct {
	name, mediaType string
	decoder         imagemeta.ImageFormat
	offset          int
	signatures      []string
}

var imageFormats = []imageFormat{
	{"JPEG", "image/jpeg", imagemeta.JPEG, 0, []string{"\xff\xd8\xff"}},
	{"TIFF", "image/tiff", imagemeta.TIFF, 0, []string{"II*\x00", "MM\x00*"}},
	{"BigTIFF", "image/tiff", imagemeta.ImageFormatAuto, 0, []string{"II+\x00", "MM\x00+"}},
	{"HEIC", "image/heic", imagemeta.HEIF, 4, []string{"ftypheic", "ftypheix", "ftypmif1"}},
	{"PNG", "image/png", imagemeta.PNG, 0, []string{"\x89PNG\r\n"}},
	{"WebP", "image/webp", imagemeta.WebP, 8, []string{"WEBPVP8"}},
}

func imageFormatOf(head []byte) *imageFormat {
	for i, f := range imageFormats {
		for _, signature := range f.signatures {
			if strings.HasPrefix(string(head[min(f.offset, len(head)):]), signature) {
				return &imageFormats[i]
			}
		}
	}
	return nil
}

// A budgetReader fails after a limited number of bytes and seeks, so that a file whose offsets form a cycle cannot
// cause an endless loop.
type budgetReader struct {
	r    io.ReadSeeker
	left int
}

var errBudget = errors.New("it is too large or refers to itself")

func (b *budgetReader) Read(p []byte) (int, error) {
	b.left -= len(p)
	if b.left < 0 {
		return 0, errBudget
	}
	return b.r.Read(p)
}

func (b *budgetReader) Seek(offset int64, whence int) (int64, error) {
	b.left -= 64
	if b.left < 0 {
		return 0, errBudget
	}
	return b.r.Seek(offset, whence)
}

// photoTags holds a photograph's tags by name. EXIF takes precedence over XMP and IPTC.
type photoTags map[string]any

func (t photoTags) text(name string) string {
	if t[name] == nil {
		return ""
	}
	return printable(fmt.Sprint(t[name]))
}

// number returns a numeric tag, or NaN.
func (t photoTags) number(name string) float64 {
	if rational, ok := t[name].(interface{ Float64() float64 }); ok {
		return rational.Float64()
	}
	return parseNumber(t.text(name))
}

func (d *Description) readPhoto(r *io.SectionReader, format *imageFormat) {
	d.Format, d.MediaType, d.Kind = format.name, format.mediaType, "photo"
	if format.decoder == imagemeta.ImageFormatAuto { // imagemeta cannot read it
		d.disclose("unknown", "the tags of a "+format.name+" file are not listed")
		return
	}
	tags, sources := photoTags{}, imagemeta.EXIF|imagemeta.XMP|imagemeta.IPTC
	if format.decoder == imagemeta.PNG { // imagemeta would decompress IPTC without a limit
		sources = imagemeta.EXIF
		d.disclose("unknown", "a PNG file's text chunks are not listed")
	}
	var xmp []Metadata
	var errXMP error
	_, err := imagemeta.Decode(imagemeta.Options{
		R: &budgetReader{r, maxParsed}, ImageFormat: format.decoder, Sources: sources,
		ShouldHandleTag: func(imagemeta.TagInfo) bool { return true },
		HandleXMP: func(r io.Reader) error {
			packet, err := io.ReadAll(r)
			values, malformed := parseXMP(packet)
			xmp, errXMP = append(xmp, values...), cmp.Or(errXMP, malformed)
			return err
		},
		HandleTag: func(tag imagemeta.TagInfo) error {
			if strings.HasPrefix(tag.Namespace, "IFD1") {
				d.disclose("preview image", "it may show the picture before any editing")
			} else if tags[tag.Tag] == nil || tag.Source == imagemeta.EXIF {
				tags[tag.Tag] = tag.Value
			}
			return nil
		},
	})
	if err := cmp.Or(err, errXMP); err != nil {
		d.problemf("the metadata was not read completely: %v", err)
		d.disclose("unknown", "this list is incomplete, because some metadata could not be read")
	}
	all := tags.withXMP(xmp)
	d.Producer = cmp.Or(all.text("Artist"), all.text("Creator"))
	d.readCameraPosition(all)
	d.readCameraTime(all)
	d.discloseTags(tags, xmp)
	if format.decoder == imagemeta.JPEG {
		d.discloseSegments(r)
	}
}

func (d *Description) readCameraPosition(tags photoTags) {
	if direction := tags.number("GPSImgDirection"); direction >= 0 && direction <= 360 {
		d.DirectionDeg = &direction
		if tags.text("GPSImgDirectionRef") == "M" {
			d.problemf("the direction of view refers to magnetic north")
		}
	}
	if tags["GPSLatitude"] == nil && tags["GPSLongitude"] == nil {
		return
	}
	lat, lon := tags.number("GPSLatitude"), tags.number("GPSLongitude")
	if tags.text("GPSLatitudeRef") == "S" {
		lat = -math.Abs(lat)
	}
	if tags.text("GPSLongitudeRef") == "W" {
		lon = -math.Abs(lon)
	}
	p, err := positionOf(lat, lon)
	if err != nil || lat == 0 && lon == 0 {
		d.problemf("the GPS position is empty or invalid")
		return
	}
	d.disclose("the photographer's position", p.String())
	if tags.text("GPSStatus") == "V" {
		d.problemf("the camera had no GPS fix, so its position was not used")
		return
	}
	d.Position = &p
}

// clockTolerance allows for the drift of a camera's clock and the age of its last GPS fix.
const clockTolerance = 5 * time.Minute

func (d *Description) readCameraTime(tags photoTags) {
	gpsText := tags.text("GPSDateStamp") + " " + tags.text("GPSTimeStamp") + "Z"
	gps, err := parseTimestamp(gpsText)
	hasGPS := err == nil && !gps.dayOnly
	if hasGPS {
		d.addTime(gps)
	}
	text := cmp.Or(tags.text("DateTimeOriginal"), tags.text("CreateDate"))
	if text == "" {
		return
	}
	camera, err := parseTimestamp(text + cmp.Or(tags.text("OffsetTimeOriginal"), tags.text("OffsetTimeDigitized")))
	if err != nil { // cameras write an unknown offset as blanks around a colon
		camera, err = parseTimestamp(text)
	}
	switch ahead := camera.clock.Sub(gps.clock); {
	case err != nil:
		d.problemf("the camera's clock: %v", err)
	case !hasGPS, camera.zoned && ahead.Abs() <= clockTolerance:
		d.From, d.Until = 0, 0
		d.addTime(camera)
	case !camera.zoned && ahead.Abs() <= maxAheadUTC && (ahead-ahead.Round(30*time.Minute)).Abs() <= clockTolerance:
		d.TimeUncertain = "the camera's clock has no time zone, so this is the time of the last GPS fix"
	default:
		d.addTime(camera)
		zone := ""
		if !camera.zoned {
			zone = ", no time zone"
		}
		d.TimeUncertain = fmt.Sprintf("the camera's clock (%s%s) disagrees with the GPS time (%s)",
			text, zone, gps.clock.Std().Format(time.RFC3339))
	}
}

// revealingTag matches the tags that can identify a person, a device or a place.
var revealingTag = regexp.MustCompile(`(?i)^(make|model|software|hostcomputer|datetimeoriginal|gpsaltitude)$|` +
	`artist|author|creator|owner|copyright|by-?line|contact|serial|uniqueid|comment|description|caption|` +
	`title|keywords|person|city|location|country|province|^state$|address|e-?mail|phone|credit|rights|licensor|` +
	`headline|subject$|instructions|writer|people|filename|filepath|documentname|areainformation|gpsdestl|` +
	`region.*name$`)

// positionProperty matches the XMP properties that give a place, such as a drone's home point or its laser's target.
var positionProperty = regexp.MustCompile(`(?i:latitude|longt?itude|altitude|coordinates)$|(Lat|Lon|Lng)$`)

// discloseTags lists the revealing tags and XMP properties, and counts the others.
func (d *Description) discloseTags(tags photoTags, xmp []Metadata) {
	others := 0
	for _, name := range slices.Sorted(maps.Keys(tags)) {
		_, isRational := tags[name].(interface{ Float64() float64 })
		switch {
		case !revealingTag.MatchString(name):
			others++
		case isRational:
			d.disclose(name, fmt.Sprintf("%.1f", tags.number(name)))
		default:
			d.disclose(name, tags.text(name))
		}
	}
	// The items of a list share a line while they fit, so that keywords do not crowd out an address.
	var lines []Metadata
	for _, v := range xmp {
		switch last := len(lines) - 1; {
		case !revealingTag.MatchString(v.Name) && !positionProperty.MatchString(v.Name):
			others++
		case last >= 0 && lines[last].Name == v.Name && len(lines[last].Value+v.Value)+2 <= maxText:
			lines[last].Value += ", " + v.Value
		default:
			lines = append(lines, v)
		}
	}
	for _, line := range lines {
		d.disclose(line.Name, line.Value)
	}
	if others > 0 {
		d.disclose("other tags",
			fmt.Sprint(others, notListed, "; a manufacturer's private tags may include a serial number"))
	}
}
