package sources_test

import (
	"bytes"
	"crypto/ed25519"
	"crypto/x509"
	"encoding/binary"
	"encoding/pem"
	"strings"
	"testing"

	"github.com/veraison/go-cose"

	"truceline/sensorio"
	"truceline/sensorio/sources"
	"truceline/treaty"
)

// Would catch a configured key that is not used for verification, and a source whose unverified detections count as
// signed.
func TestSigned(t *testing.T) {
	dir := t.TempDir()
	key := ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize))
	der, err := x509.MarshalPKIXPublicKey(key.Public())
	if err != nil {
		t.Fatal(err)
	}
	write(t, dir, "1.pub", string(pem.EncodeToMemory(&pem.Block{Type: "PUBLIC KEY", Bytes: der})))
	signer, err := cose.NewSigner(cose.AlgorithmEdDSA, key)
	if err != nil {
		t.Fatal(err)
	}
	m, err := cose.Sign1(nil, signer,
		cose.Headers{Protected: cose.ProtectedHeader{cose.HeaderLabelAlgorithm: cose.AlgorithmEdDSA}}, line(t, 1), nil)
	if err != nil {
		t.Fatal(err)
	}
	write(t, dir, "a.cose", string(append(binary.BigEndian.AppendUint32(nil, uint32(len(m))), m...)))
	got, err := sources.Builtin().Build(specs(t, `
- {id: a, format: {type: signed, keys: {"acoustic:1": 1.pub}}, transport: {type: file, path: a.cose}, identity: {trust: network}}
- {id: b, format: ndjson, transport: {type: file, path: x}}
`), sources.Env{Dir: dir})
	if err != nil {
		t.Fatal(err)
	}
	if got[0].Trust != 0 || got[1].Trust != treaty.TrustChannel {
		t.Errorf("trust is cut to %s and %s", got[0].Trust, got[1].Trust)
	}
	raws := drain(t, got[0].Source)
	if len(raws) != 1 || raws[0] != string(m) {
		t.Fatalf("%d messages, or they are not as they were signed", len(raws))
	}
	ds, err := got[0].Decoder.Decode(sensorio.Raw{Bytes: []byte(raws[0])})
	if err != nil || len(ds) != 1 || ds[0].Trust != treaty.TrustSensorSigned {
		t.Errorf("%+v, %v", ds, err)
	}
	m[bytes.Index(m, []byte("0.5"))+2]++
	if ds, err := got[0].Decoder.Decode(sensorio.Raw{Bytes: m}); err == nil {
		t.Errorf("changed: %+v", ds)
	}
	for text, want := range map[string]string{
		`format: ndjson, identity: {trust: sensor-signed}`:    "only format signed",
		`format: {type: signed, keys: {x: ""}}`:               "the file of its public key",
		`format: {type: signed, keys: {x: none}}`:             "no such file",
		`format: {type: signed, keys: {x: a.cose}}`:           "not a PUBLIC KEY",
		`format: {type: signed, keys: {"acoustic:1": 1.pub}}`: "",
		`format: signed, identity: {trust: sensor-signed}`:    "",
	} {
		_, err := sources.Builtin().Build(specs(t, "[{id: a, transport: {type: file, path: x}, "+text+"}]"),
			sources.Env{Dir: dir})
		if (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %q", text, err, want)
		}
	}
}
