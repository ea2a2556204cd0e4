package site

import (
	"bytes"
	"encoding/binary"
	"hash/crc32"
	"image"
	"image/color"
	"image/draw"
	"image/png"
	"slices"
	"strings"

	"golang.org/x/image/font"
	"golang.org/x/image/font/gofont/gomedium"
	"golang.org/x/image/font/opentype"
	"golang.org/x/image/math/fixed"

	"truceline/publish/report"
)

// Messengers and social networks expect this size, and do not accept SVG.
const cardWidth, cardHeight, cardMargin = 1200, 630, 60

var (
	ink, grey, yellow = color.Gray{0x1d}, color.Gray{0x61}, color.NRGBA{0xff, 0xd5, 0x4a, 0xff}
	partyColours      = [2]color.NRGBA{{0x5a, 0x4a, 0x9f, 0xff}, {0xb4, 0x57, 0x0b, 0xff}}
)

// card is a link preview image, to which text is added from top to bottom.
type card struct {
	*image.RGBA
	y    int
	text strings.Builder // the words that fit on the card
}

// Preview returns the PNG image that messengers show beside a link. It depicts the event, day or month that the query
// names, or else today.
func (b *Builder) Preview(r *Request) ([]byte, error) {
	c, l := &card{RGBA: image.NewRGBA(image.Rect(0, 0, cardWidth, cardHeight)), y: 8}, b.in(r.Lang)
	c.fill(c.Rect, color.White)
	if l.accord.Exercise {
		c.fill(image.Rect(0, 0, cardWidth, 68), yellow)
	}
	c.write(30, ink, report.MarkExercise(r.Lang, l.accord, "Truceline · "+l.accord.Name))
	c.y += 36
	if r.Query.Has("event") {
		id, err := b.eventInQuery(r)
		if err != nil {
			return nil, err
		}
		e, err := b.views.EventOf(id)
		if err != nil {
			return nil, err
		}
		c.event(l, report.LatestOf(r.Lang, l.accord, b.Places, &e))
	} else {
		p, err := b.periodOf(r)
		if err != nil {
			return nil, err
		}
		c.period(p)
	}
	var out bytes.Buffer
	err := (&png.Encoder{CompressionLevel: png.BestSpeed}).Encode(&out, c.RGBA)
	return withDescription(out.Bytes(), c.text.String()), err
}

// withDescription adds a text to a PNG file, for readers who cannot see the picture (PNG, section 11.3.3.4).
func withDescription(file []byte, text string) []byte {
	const headerEnd = 33
	chunk, be := []byte("iTXtDescription\x00\x00\x00\x00\x00"+text), binary.BigEndian
	return slices.Concat(file[:headerEnd], be.AppendUint32(nil, uint32(len(chunk)-len("iTXt"))), chunk,
		be.AppendUint32(nil, crc32.ChecksumIEEE(chunk)), file[headerEnd:])
}

func (c *card) event(l *locale, e report.Latest) {
	c.write(28, grey, l.date("long", e.Time)+", "+e.Time.Std().Format("15:04")+" UTC")
	c.write(48, ink, e.Title)
	c.write(48, ink, e.SizeText)
	c.y += 6
	// The count of agreeing nations goes under the title, because they agreed on the finding and not on the description
	// below.
	c.write(28, grey, e.Agreement)
	if e.Corrected != "" {
		c.write(30, ink, l.describe(e))
		return
	}
	c.y += 40
	c.write(38, ink, l.describe(e))
}

func (c *card) period(p *period) {
	c.write(28, grey, p.Dateline())
	c.write(48, ink, p.Lead())
	c.y += 10
	for i, party := range p.PartyTotals() {
		c.write(32, partyColours[i], report.PartyTotal(p.l.Catalogue, p.l.accord, party))
	}
	c.write(24, ink, p.briefCorrections()+" "+p.Earlier()+" "+p.Reservations())
	const bottom, percent = cardHeight - 60, (cardWidth - 2*cardMargin) / 100.0
	if !p.HasChart() || c.y > bottom-40 {
		return
	}
	y := func(inChart int) int { return c.y + inChart*(bottom-c.y)/chartBottom }
	for _, bar := range p.Bars() {
		left, right := cardMargin+int(bar.X*percent), cardMargin+int((bar.X+0.8*bar.Width)*percent)
		c.fill(image.Rect(left, bottom, right, bottom+2), ink)
		c.fill(image.Rect(left, y(chartBottom-bar.Unwatched), right, bottom), color.Gray{0xdd})
		for _, part := range bar.Parts {
			colour := partyColours[part.Party]
			if part.Presumed {
				colour.A = 0x70
			}
			c.fill(image.Rect(left, y(part.Y), right, y(part.Y+part.Height)), colour)
		}
	}
	c.y = bottom + 4
	c.write(24, grey, p.l.Text("front.days.size")+", "+p.l.date("short", p.ChartStart())+" – "+p.l.date("short", p.ChartEnd()))
}

func (c *card) fill(area image.Rectangle, colour color.Color) {
	draw.Draw(c.RGBA, area, image.NewUniform(colour), image.Point{}, draw.Over)
}

// write adds a paragraph.
func (c *card) write(size int, colour color.Color, text string) {
	face := must(opentype.NewFace(must(opentype.Parse(gomedium.TTF)), &opentype.FaceOptions{Size: float64(size), DPI: 72}))
	d := font.Drawer{Dst: c.RGBA, Src: image.NewUniform(colour), Face: face, Dot: fixed.P(cardWidth, 0)}
	for word := range strings.FieldsSeq(strings.ReplaceAll(text, "ʼ", "’")) { // the font lacks the Ukrainian apostrophe
		if d.Dot.X+d.MeasureString(word) > fixed.I(cardWidth-cardMargin) {
			c.y += size * 13 / 10
			d.Dot = fixed.P(cardMargin, c.y)
		}
		if d.DrawString(word + " "); c.y < cardHeight {
			c.text.WriteString(word + " ")
		}
	}
}
