package sources

import (
	"crypto"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"

	"truceline/internal/durable"
	"truceline/sensorio"
	"truceline/sensorio/signed"
	"truceline/treaty"
)

// signedOptions name the keys of sensors that sign.
type signedOptions struct {
	// The PEM file of each sensor's public key.
	Keys map[treaty.SensorID]string `yaml:"keys"`
}

// maxPublicKey bounds the size of a public key's file. The largest supported key, on the curve P-521, takes 268 bytes.
const maxPublicKey = 4096

// Validate reports all problems that can be found without reading the key files.
func (o *signedOptions) Validate() error {
	var errs []error
	for _, s := range slices.Sorted(maps.Keys(o.Keys)) {
		if s == "" || o.Keys[s] == "" {
			errs = append(errs, fmt.Errorf("keys: %q: name the sensor and the file of its public key", s))
		}
	}
	return errors.Join(errs...)
}

func newSigned(o Options, p Params) (OpenFormat, error) {
	d := signed.Decoder{Keys: map[treaty.SensorID]crypto.PublicKey{}, Trust: p.Trust}
	files := o.(*signedOptions).Keys
	var errs []error
	for _, s := range slices.Sorted(maps.Keys(files)) {
		b, err := durable.ReadFile(resolvePath(p.Dir, files[s]), maxPublicKey)
		if err == nil {
			d.Keys[s], err = signed.ParseKey(b)
		}
		if err != nil {
			errs = append(errs, fmt.Errorf("key of sensor %q: %w", s, err))
		}
	}
	return OpenFormat{
		Decoder: d, MediaType: signed.MediaType,
		Cut: func(r io.Reader) sensorio.Splitter { return &cborSplitter{r: r, most: signed.MaxMessage} },
	}, errors.Join(errs...)
}
