package treaty

import (
	"cmp"
	"fmt"
	"strings"
)

// ExhibitKind is the kind of evidence in the file of an exhibit.
type ExhibitKind uint8

// The kinds.
const (
	ExhibitSatellite ExhibitKind = iota + 1
	ExhibitAerial
	ExhibitPhoto
	ExhibitWreckage
	ExhibitCrater
	ExhibitRecording
	ExhibitDocument
	ExhibitSubmission // a party's own submission, which a nation files on the party's behalf
)

var exhibitKindNames = names{
	"", "satellite", "aerial", "photo", "wreckage", "crater", "recording", "document", "submission",
}

func (k ExhibitKind) String() string               { return exhibitKindNames.text(uint8(k)) }
func (k ExhibitKind) Valid() bool                  { return exhibitKindNames.valid(uint8(k)) }
func (k ExhibitKind) MarshalText() ([]byte, error) { return []byte(k.String()), nil }
func (k *ExhibitKind) UnmarshalText(b []byte) error {
	v, err := exhibitKindNames.parse("kind of exhibit", b)
	*k = ExhibitKind(v)
	return err
}

// InquiryExhibit describes one file that a nation submits to an inquiry. The file stays outside the ledger.
type InquiryExhibit struct {
	Inquiry   Hash        `cbor:"1,keyasint" json:"inquiry"`
	File      Hash        `cbor:"2,keyasint" json:"file"` // SHA-256 of the content
	Size      int64       `cbor:"3,keyasint" json:"size"`
	MediaType string      `cbor:"4,keyasint" json:"media_type"`
	Name      string      `cbor:"5,keyasint" json:"name"` // the file's name, without a folder
	Kind      ExhibitKind `cbor:"6,keyasint" json:"kind"`
	Producer  string      `cbor:"7,keyasint" json:"producer"`
	// From is the time that the file depicts, if known. Until is set if the file covers a period.
	From      Time       `cbor:"8,keyasint,omitempty" json:"from,omitempty"`
	Until     Time       `cbor:"9,keyasint,omitempty" json:"until,omitempty"`
	Position  *Position  `cbor:"10,keyasint,omitempty" json:"position,omitempty"`
	Footprint []Position `cbor:"11,keyasint,omitempty" json:"footprint,omitempty"` // outline of the area shown
	// DerivedFrom holds the file hash of each exhibit from which this exhibit was made. A zero hash stands for a source
	// file that the filing nation has not named.
	DerivedFrom []Hash `cbor:"12,keyasint,omitempty" json:"derived_from,omitempty"`
}

// Cite returns the reference to this exhibit as filed by the given nation. The reference stays valid across a change of
// accord.
func (x *InquiryExhibit) Cite(filedBy Nation) CitedExhibit {
	id := HashOf(append([]byte(string(TypeInquiryExhibit)+string(filedBy)), Encode(x)...))
	return CitedExhibit{ID: id, File: x.File, Kind: x.Kind}
}

// Check validates an exhibit.
func (x *InquiryExhibit) Check() error {
	switch {
	case x.Inquiry.IsZero():
		return fmt.Errorf("%w: an exhibit needs an inquiry", ErrMalformed)
	case x.File.IsZero():
		return fmt.Errorf("%w: an exhibit needs the hash of a file", ErrMalformed)
	case x.Size <= 0:
		return fmt.Errorf("%w: an exhibit of %d bytes: its file must not be empty", ErrMalformed, x.Size)
	case x.MediaType == "":
		return fmt.Errorf("%w: an exhibit needs a media type", ErrMalformed)
	case x.Size > MaxExhibitFile:
		return fmt.Errorf("%w: an exhibit of %d bytes, at most 512 MB: file a larger scene as its STAC Item",
			ErrTooLarge, x.Size)
	case !x.Kind.Valid() || x.Producer == "":
		return fmt.Errorf("%w: an exhibit needs a kind and a producer", ErrMalformed)
	case strings.Trim(x.Name, ".") == "" || strings.ContainsAny(x.Name, "/\\\n"):
		return fmt.Errorf("%w: an exhibit needs a file name without a folder", ErrMalformed)
	case x.From < 0 || x.Until != 0 && (x.From == 0 || x.Until < x.From):
		return fmt.Errorf("%w: the period of an exhibit must begin after 1970, and before it ends", ErrMalformed)
	case len(x.Footprint) > MaxFootprint || len(x.DerivedFrom) > MaxCitedExhibits:
		return fmt.Errorf("%w: an exhibit has at most %d vertices and %d originals", ErrTooLarge, MaxFootprint,
			MaxCitedExhibits)
	}
	err := cmp.Or(checkText("file name", x.Name, maxLabel), checkText("media type", x.MediaType, maxLabel),
		checkText("producer", x.Producer, maxLabel))
	if x.Position != nil {
		err = cmp.Or(err, x.Position.Check())
	}
	for _, p := range x.Footprint {
		err = cmp.Or(err, p.Check())
	}
	return err
}

// CitedExhibit refers to an exhibit. It is the only part of an exhibit that reaches a public log.
type CitedExhibit struct {
	ID   Hash        `cbor:"1,keyasint" json:"id"`
	File Hash        `cbor:"2,keyasint" json:"file"`
	Kind ExhibitKind `cbor:"3,keyasint" json:"kind"`
}
