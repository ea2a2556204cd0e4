// Package recording renders a sensor's message for people: sound with its plots, a seismic trace, or a photo. It
// returns only the media types that it defines as constants, so a page can show the results safely. It does not verify
// that the message was sealed; treaty.Network.OpenExhibit does that.
package recording

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"math"
	"net/http"
	"strings"

	"truceline/sensorio/miniseed"
	"truceline/sensorio/ndjson"
	"truceline/sensorio/observer"
	"truceline/sensorio/wav"
	"truceline/sensorio/waveform"
	"truceline/treaty"
)

// The media types that a Part can have.
const (
	WAV  = "audio/wav"
	SVG  = "image/svg+xml"
	JPEG = "image/jpeg"
	PNG  = "image/png"
)

// Part is a sound or a picture.
type Part struct {
	MediaType string
	Bytes     []byte
}

// PartsOf returns the sounds and pictures that represent a message. It returns none if the message has only numbers and
// text, or cannot be parsed.
func PartsOf(mediaType string, message []byte) []Part {
	switch {
	case mediaType == wav.MediaType:
		return sound(message)
	case mediaType == waveform.MediaType:
		return seismogram(message)
	case strings.HasPrefix(mediaType, observer.MediaType):
		_, photo, err := observer.PhotoOf(message)
		if kind := http.DetectContentType(photo); err == nil && (kind == JPEG || kind == PNG) {
			return []Part{{kind, photo}}
		}
	}
	return nil
}

func sound(message []byte) []Part {
	var m struct {
		Sound []byte `json:"sound"`
	}
	if json.Unmarshal(message, &m) != nil {
		return nil
	}
	r, err := wav.NewReader(bytes.NewReader(m.Sound))
	if err != nil || r.Channels != 1 {
		return nil
	}
	var all []float64
	block := [][]float64{make([]float64, 4096)}
	for err == nil && len(all) < len(m.Sound) {
		var n int
		n, err = r.Read(block)
		all = append(all, block[0][:n]...)
	}
	if err != nil && err != io.EOF || len(all) == 0 {
		return nil
	}
	return []Part{{WAV, m.Sound}, {SVG, draw(all, float64(r.Rate), -1)}}
}

func seismogram(message []byte) []Part {
	var m struct {
		Detection json.RawMessage `json:"detection"`
		Records   [][]byte        `json:"records"`
	}
	if json.Unmarshal(message, &m) != nil {
		return nil
	}
	onset := treaty.Time(0)
	if d, err := ndjson.Decode(m.Detection); err == nil && d.Arrival != nil {
		onset = waveform.Recorded(&d)
	}
	var all []float64
	rate, mark := 0.0, -1.0
	for _, b := range m.Records {
		var s miniseed.Samples
		r, err := miniseed.Parse(b)
		if err == nil {
			err = r.Decode(&s)
		}
		if err != nil || !(r.Rate > 0) {
			return nil
		}
		rate = r.Rate
		// A message from a sensor array holds one trace per sensor. Mark the onset only in the first trace.
		if mark < 0 && onset >= r.Start && onset < r.Next() {
			mark = float64(len(all)) + onset.Sub(r.Start).Seconds()*rate
		}
		all = s.AppendFloats(all)
	}
	if len(all) == 0 {
		return nil
	}
	return []Part{{SVG, draw(all, rate, mark)}}
}

// The dimensions of a plot, in SVG units.
const (
	width, height = 640, 120
	axis          = 22 // height of the time axis below the trace
)

// draw returns an SVG plot of the samples' envelope around their mean, with a time axis. It draws a vertical line at
// the sample index `mark`, unless that index is negative. The colours suit both paper and dark screens.
func draw(samples []float64, rate, mark float64) []byte {
	mean, most := 0.0, 0.0
	for _, v := range samples {
		mean += v / float64(len(samples))
	}
	for _, v := range samples {
		most = max(most, math.Abs(v-mean))
	}
	if !(most > 0) || math.IsInf(most, 0) { // silence, NaN or infinity
		most = 1
	}
	var b bytes.Buffer
	fmt.Fprintf(&b, `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 %d %d" font-family="sans-serif" font-size="13"><rect width="%d" height="%d" fill="#fff"/><path stroke="#1f3a5f" d="`,
		width, height+axis, width, height+axis)
	for x := range width {
		from, to := x*len(samples)/width, max(x*len(samples)/width+1, (x+1)*len(samples)/width)
		low, high := math.Inf(1), math.Inf(-1)
		for _, v := range samples[from:min(to, len(samples))] {
			low, high = min(low, v-mean), max(high, v-mean)
		}
		y := func(v float64) float64 { return height/2 - v/most*(height/2-2) }
		if low <= high {
			fmt.Fprintf(&b, "M%d %.1fV%.1f", x, y(high), y(low)+0.5)
		}
	}
	b.WriteString(`"/>`)
	if mark >= 0 {
		fmt.Fprintf(&b, `<path stroke="#c2410c" d="M%.1f 0v%d"/>`, mark/float64(len(samples))*width, height)
	}
	seconds := float64(len(samples)) / rate
	step := math.Pow(10, math.Floor(math.Log10(seconds/2)))
	for t := 0.0; t < seconds*0.95; t += step {
		if seconds/step > 10 && int(math.Round(t/step))%5 != 0 {
			continue
		}
		x := t / seconds * width
		fmt.Fprintf(&b, `<path stroke="#888" d="M%.1f %dv5"/><text x="%.1f" y="%d" fill="#444">%.4g s</text>`, x, height, x+2, height+axis-5, t)
	}
	b.WriteString(`</svg>`)
	return b.Bytes()
}
