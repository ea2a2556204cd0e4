// Package sac reads evenly sampled seismograms in the SAC (Seismic Analysis Code) format, versions 6 and 7, in either
// byte order. Memory is bounded by the file's length. The package does not read spectra, nor the seismic events and
// arrival times that a header can describe.
package sac

import (
	"encoding/binary"
	"fmt"
	"math"
	"strings"
	"time"

	"truceline/sensorio/miniseed"
	"truceline/treaty"
)

// A Trace is the time series in a SAC file.
type Trace struct {
	Channel miniseed.SourceID
	Start   treaty.Time
	Rate    float64 // samples per second
	Samples []float32
}

// The header consists of 70 floats, 40 integers and 192 characters of strings. The value -12345 means undefined.
const (
	headerBytes = 632
	integersAt  = 280 // the byte offset of the integers
	stringsAt   = 440
	unknown     = "-12345"
)

// byteOrder returns the byte order in which the header's version field reads as 6 or 7, or nil if b is not a SAC
// header.
func byteOrder(b []byte) binary.ByteOrder {
	if len(b) < headerBytes {
		return nil
	}
	for _, o := range []binary.ByteOrder{binary.LittleEndian, binary.BigEndian} {
		if v := o.Uint32(b[integersAt+4*6:]); v == 6 || v == 7 {
			return o
		}
	}
	return nil
}

// Begins reports whether a file that begins with head is SAC.
func Begins(head []byte) bool { return byteOrder(head) != nil }

// Decode parses a whole SAC file.
func Decode(b []byte) (t Trace, err error) {
	o := byteOrder(b)
	if o == nil {
		return t, fmt.Errorf("%w: SAC: no header of version 6 or 7", treaty.ErrMalformed)
	}
	float := func(i int) float64 { return float64(math.Float32frombits(o.Uint32(b[4*i:]))) }
	integer := func(i int) int { return int(int32(o.Uint32(b[integersAt+4*i:]))) }
	word := func(at int) string {
		w := strings.Trim(string(b[at:at+8]), " \x00")
		if w == unknown {
			return ""
		}
		return w
	}
	step, n := float(0), integer(9)
	if !(step > 0 && step <= 3600) || integer(15) != 1 || integer(35) != 1 {
		return t, fmt.Errorf("%w: SAC: no evenly sampled series in time", treaty.ErrMalformed)
	}
	if n < 1 || n > (len(b)-headerBytes)/4 {
		return t, fmt.Errorf("%w: SAC: the header says %d samples, and there is room for %d", treaty.ErrMalformed, n,
			(len(b)-headerBytes)/4)
	}
	begin, known := float(5), math.Abs(float(5)) < 1e7
	for i, within := range [][2]int{{1970, 2200}, {1, 366}, {0, 23}, {0, 59}, {0, 60}, {0, 999}} {
		known = known && integer(i) >= within[0] && integer(i) <= within[1]
	}
	if !known {
		return t, fmt.Errorf("%w: SAC: the start time is missing: set NZYEAR to NZMSEC, and B",
			treaty.ErrMalformed)
	}
	t.Channel, err = miniseed.SEED(word(stringsAt+8*21), word(stringsAt), word(stringsAt+8*3), word(stringsAt+8*20))
	if err != nil {
		return t, fmt.Errorf("SAC: KNETWK, KSTNM, KHOLE and KCMPNM do not name a channel: %w", err)
	}
	zero := time.Date(integer(0), 1, integer(1), integer(2), integer(3), integer(4), integer(5)*1e6, time.UTC)
	t.Start = treaty.TimeOf(zero).Add(time.Duration(math.Round(begin*1e6)) * time.Microsecond)
	t.Rate = math.Round(1e4/step) / 1e4 // round, because an interval such as 0.01 s is inexact as a float32
	t.Samples = make([]float32, n)
	for i := range t.Samples {
		t.Samples[i] = math.Float32frombits(o.Uint32(b[headerBytes+4*i:]))
	}
	return t, nil
}
