// Package signed reads detections that sensors sign themselves. A message is a COSE_Sign1 structure (RFC 9052) whose
// payload is one detection, as a JSON line (package ndjson) or in canonical CBOR. docs/integrators/formats.md says when
// a signature counts.
//
// Keys come only from the nation's configuration. The raw log keeps the signed bytes, so the signature can be verified
// again later.
package signed

import (
	"crypto"
	"crypto/ecdsa"
	"crypto/ed25519"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"

	"github.com/veraison/go-cose"

	"truceline/sensorio"
	"truceline/sensorio/ndjson"
	"truceline/treaty"
)

// MediaType is that of COSE_Sign1 (RFC 9052, section 11.3.1).
const MediaType = `application/cose; cose-type="cose-sign1"`

// MaxMessage bounds a message in bytes: the longest detection in JSON, plus 4 KiB for the signature and its headers.
const MaxMessage = ndjson.MaxLine + 4096

// A Decoder decodes messages that each hold one COSE_Sign1 structure.
type Decoder struct {
	// Keys holds the sensors' public keys: Ed25519, or ECDSA on P-256, P-384 or P-521.
	Keys map[treaty.SensorID]crypto.PublicKey
	// Trust says how well the transport authenticates senders. A detection from a sensor without a key gets at most
	// this trust level.
	Trust treaty.Trust
}

// Name returns the decoder's name and version.
func (Decoder) Name() string { return "signed/1" }

// Decode decodes one message, and verifies its signature if the sensor has a key.
func (c Decoder) Decode(r sensorio.Raw) ([]treaty.Detection, error) {
	if len(r.Bytes) > MaxMessage {
		return nil, fmt.Errorf("%w: signed detection of %d bytes, at most %d", treaty.ErrTooLarge, len(r.Bytes),
			MaxMessage)
	}
	var m cose.Sign1Message
	if err := m.UnmarshalCBOR(r.Bytes); err != nil {
		return nil, fmt.Errorf("%w: COSE_Sign1: %w", treaty.ErrMalformed, err)
	}
	d, err := payload(m.Payload)
	if err != nil {
		return nil, err
	}
	// Until the signature is verified, the detection gets the least trusted of three levels: its own, the transport's
	// and TrustChannel. A higher value means lower trust, hence the use of `max`.
	d.Trust, d.Raw = max(d.Trust, c.Trust, treaty.TrustChannel), treaty.HashOf(r.Bytes)
	if key := c.Keys[d.Sensor]; key != nil {
		if err := verify(&m, key); err != nil {
			return nil, fmt.Errorf("sensor %q: %w: %w", d.Sensor, sensorio.ErrSignature, err)
		}
		d.Trust = treaty.TrustSensorSigned
	}
	return []treaty.Detection{d}, nil
}

func payload(b []byte) (d treaty.Detection, err error) {
	if len(b) > 0 && b[0] == '{' {
		return ndjson.Decode(b)
	}
	if err := treaty.Decode(b, treaty.MaxDetection, &d); err != nil {
		return d, err
	}
	return d, d.Check()
}

// verify checks m's signature with the algorithm in its protected header. It fails if that algorithm does not suit the
// key.
func verify(m *cose.Sign1Message, key crypto.PublicKey) error {
	alg, err := m.Headers.Protected.Algorithm()
	if err != nil {
		return err
	}
	v, err := cose.NewVerifier(alg, key)
	if err != nil {
		return err
	}
	return m.Verify(nil, v)
}

// ParseKey reads a public key in PEM (openssl pkey -pubout).
func ParseKey(text []byte) (crypto.PublicKey, error) {
	block, _ := pem.Decode(text)
	if block == nil || block.Type != "PUBLIC KEY" {
		return nil, errors.New("not a PUBLIC KEY in PEM: openssl pkey -in key.pem -pubout writes one")
	}
	key, err := x509.ParsePKIXPublicKey(block.Bytes)
	if err != nil {
		return nil, err
	}
	switch key.(type) {
	case ed25519.PublicKey, *ecdsa.PublicKey:
		return key, nil
	}
	return nil, fmt.Errorf("a key of type %T: use Ed25519, or ECDSA", key)
}
