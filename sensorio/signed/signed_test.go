package signed

import (
	"bytes"
	"crypto"
	"crypto/ecdsa"
	"crypto/ed25519"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"testing"

	"github.com/veraison/go-cose"

	"truceline/sensorio"
	"truceline/sensorio/ndjson"
	"truceline/treaty"
)

func detection(sensor treaty.SensorID) *treaty.Detection {
	return &treaty.Detection{
		Sensor: sensor, NativeID: "1", Modality: treaty.ModalityAcoustic, Mode: treaty.ModeTest,
		Time: treaty.TimeQuantity{Value: 1e18, SigmaNs: 1000}, TimeSource: treaty.TimeGNSS,
		Pose:  treaty.Pose{Position: treaty.Position{LatE7: 48e7, LonE7: 37e7}, SigmaMm: 1000},
		Class: treaty.ClassShot, Confidence: 500_000, Trust: treaty.TrustSensorSigned,
		Arrival:   &treaty.Arrival{Phase: treaty.PhaseUnknown},
		Originals: []treaty.Original{{Field: "hae_m", Value: "400 ft", Datum: "EGM96"}},
	}
}

func sign(t testing.TB, alg cose.Algorithm, key crypto.Signer, payload []byte) []byte {
	t.Helper()
	s, err := cose.NewSigner(alg, key)
	if err != nil {
		t.Fatal(err)
	}
	b, err := cose.Sign1(rand.Reader, s, cose.Headers{Protected: cose.ProtectedHeader{cose.HeaderLabelAlgorithm: alg}},
		payload, nil)
	if err != nil {
		t.Fatal(err)
	}
	return b
}

// Would catch a detection that counts as signed by its sensor although it only claims so, has another signer, or was
// altered. Would also catch a detection whose digest is not that of the signed bytes.
func TestSignatures(t *testing.T) {
	_, ed, err := ed25519.GenerateKey(rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	ec, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	c := Decoder{
		Keys:  map[treaty.SensorID]crypto.PublicKey{"ed": ed.Public(), "ec": ec.Public()},
		Trust: treaty.TrustNetwork,
	}
	line, err := ndjson.Encode(detection("ed"))
	if err != nil {
		t.Fatal(err)
	}
	good := sign(t, cose.AlgorithmEdDSA, ed, line)
	changed := bytes.Replace(good, []byte("0.5"), []byte("0.9"), 1)
	for name, x := range map[string]struct {
		b     []byte
		trust treaty.Trust
		err   error
	}{
		"a line, Ed25519": {good, treaty.TrustSensorSigned, nil},
		"CBOR, P-256": {
			sign(t, cose.AlgorithmES256, ec, treaty.Encode(detection("ec"))),
			treaty.TrustSensorSigned, nil,
		},
		"no key here": {
			sign(t, cose.AlgorithmEdDSA, ed, treaty.Encode(detection("other"))),
			treaty.TrustNetwork, nil,
		},
		"another sensor's": {
			sign(t, cose.AlgorithmEdDSA, ed, treaty.Encode(detection("ec"))), 0,
			sensorio.ErrSignature,
		},
		"changed on the way":  {changed, 0, sensorio.ErrSignature},
		"no detection":        {sign(t, cose.AlgorithmEdDSA, ed, []byte("{}")), 0, treaty.ErrMalformed},
		"nothing signed":      {line, 0, treaty.ErrMalformed},
		"longer than allowed": {make([]byte, MaxMessage+1), 0, treaty.ErrTooLarge},
	} {
		ds, err := c.Decode(sensorio.Raw{Bytes: x.b})
		if !errors.Is(err, x.err) || (err == nil) != (x.err == nil) {
			t.Errorf("%s: %v, want %v", name, err, x.err)
		}
		if err == nil && (len(ds) != 1 || len(ds[0].Originals) != 1 || ds[0].Trust != x.trust ||
			ds[0].Raw != treaty.HashOf(x.b)) {
			t.Errorf("%s: %+v, want trust %s", name, ds, x.trust)
		}
	}
}

// Would catch a private key, or a key of an unsupported type, that is accepted as a sensor's public key.
func TestParseKey(t *testing.T) {
	_, ed, err := ed25519.GenerateKey(rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	der, err := x509.MarshalPKIXPublicKey(ed.Public())
	if err != nil {
		t.Fatal(err)
	}
	if k, err := ParseKey(pem.EncodeToMemory(&pem.Block{Type: "PUBLIC KEY", Bytes: der})); err != nil || !ed.Public().(ed25519.PublicKey).Equal(k) {
		t.Error(k, err)
	}
	for _, b := range [][]byte{
		nil, pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: der}),
		pem.EncodeToMemory(&pem.Block{Type: "PUBLIC KEY", Bytes: der[1:]}),
	} {
		if k, err := ParseKey(b); err == nil {
			t.Errorf("%q is %v", b, k)
		}
	}
}

// Would catch a message that makes the decoder panic, or gives what is not a detection.
func FuzzDecode(f *testing.F) {
	_, ed, err := ed25519.GenerateKey(rand.Reader)
	if err != nil {
		f.Fatal(err)
	}
	f.Add(sign(f, cose.AlgorithmEdDSA, ed, treaty.Encode(detection("ed"))))
	c := Decoder{Keys: map[treaty.SensorID]crypto.PublicKey{"ed": ed.Public()}}
	f.Fuzz(func(t *testing.T, b []byte) {
		ds, err := c.Decode(sensorio.Raw{Bytes: b})
		if err == nil && (len(ds) != 1 || ds[0].Check() != nil ||
			ds[0].Trust == treaty.TrustSensorSigned && ds[0].Sensor != "ed") {
			t.Fatalf("%+v", ds)
		}
	})
}

func BenchmarkDecode(b *testing.B) {
	_, ed, err := ed25519.GenerateKey(rand.Reader)
	if err != nil {
		b.Fatal(err)
	}
	m := sensorio.Raw{Bytes: sign(b, cose.AlgorithmEdDSA, ed, treaty.Encode(detection("ed")))}
	c := Decoder{Keys: map[treaty.SensorID]crypto.PublicKey{"ed": ed.Public()}}
	for b.Loop() {
		if _, err := c.Decode(m); err != nil {
			b.Fatal(err)
		}
	}
	b.ReportMetric(float64(b.N)/b.Elapsed().Seconds(), "detections/s")
}
