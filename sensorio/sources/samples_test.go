package sources_test

import (
	"bytes"
	"cmp"
	"crypto/ed25519"
	"crypto/x509"
	"encoding/binary"
	"encoding/hex"
	"encoding/pem"
	"log/slog"
	"math"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/veraison/go-cose"

	"truceline/sensorio/asterix"
	"truceline/sensorio/gmti"
	"truceline/sensorio/miniseed"
	"truceline/sensorio/sources"
	"truceline/treaty"
)

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

// sampleMessages returns a message in each format from the sensor of that format's sample. It writes the files that
// the samples name into dir.
func sampleMessages(t *testing.T, dir string) map[string]string {
	key := ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize))
	inPEM := func(kind string, der []byte) string {
		return string(pem.EncodeToMemory(&pem.Block{Type: kind, Bytes: der}))
	}
	own := &x509.Certificate{NotAfter: time.Now().Add(time.Hour), IsCA: true, BasicConstraintsValid: true}
	certificate := inPEM("CERTIFICATE", must(x509.CreateCertificate(rand.NewChaCha8([32]byte{}), own, own, key.Public(), key)))
	token := strings.Repeat("ab", 32)
	must(0, os.Mkdir(filepath.Join(dir, "keys"), 0o700))
	for name, text := range map[string]string{
		"ca.pem": certificate, "node.pem": certificate, "node.key": inPEM("PRIVATE KEY", must(x509.MarshalPKCS8PrivateKey(key))),
		"keys/east-7.pub":    inPEM("PUBLIC KEY", must(x509.MarshalPKIXPublicKey(key.Public()))),
		"keys/array-7.token": token, "keys/patrol-7.token": token, "keys/mill.token": token,
	} {
		write(t, dir, name, text)
	}

	begin := treaty.TimeOf(time.Date(2020, 1, 1, 12, 0, 0, 0, time.UTC))
	channel := miniseed.SourceID{Network: "UA", Station: "AAA", Band: "H", Source: "H", Subsource: "Z"}
	inventoryFile(t, dir, begin, channel)
	rng, ground := rand.New(rand.NewPCG(1, 1)), make([]int32, 3000)
	for i := range ground {
		ground[i] = int32(100 * rng.NormFloat64())
		if d := float64(i)/100 - 20; d >= 0 {
			ground[i] += int32(4000 * math.Exp(-d*2) * math.Sin(2*math.Pi*10*d))
		}
	}
	d := detection(0)
	d.Sensor = "east:7"
	ndjson := bytes.Replace(line(t, 0), []byte("acoustic:1"), []byte(d.Sensor), 1)
	framed := func(b []byte) string { return string(append(binary.BigEndian.AppendUint32(nil, uint32(len(b))), b...)) }
	headers := cose.Headers{Protected: cose.ProtectedHeader{cose.HeaderLabelAlgorithm: cose.AlgorithmEdDSA}}
	return map[string]string{
		"ndjson": string(ndjson) + "\n", "cbor": framed(treaty.Encode(&d)),
		"signed": framed(must(cose.Sign1(nil, must(cose.NewSigner(cose.AlgorithmEdDSA, key)), headers, ndjson, nil))),
		"firms": "latitude,longitude,bright_ti4,scan,track,acq_date,acq_time,satellite,instrument,confidence,version," +
			"bright_ti5,frp,daynight\n48.01,37.8,330,0.4,0.4,2020-01-01,2210,N,VIIRS,n,2.0NRT,290,5,N\n",
		"observer": "observer,lat,lon,date,time,observation\npatrol-7,48,38,2018-09-07,10:25,saw\n",
		"cot": `<event version="2.0" uid="t" type="a-u-A-M-H-Q" how="m-r" time="2020-01-01T05:00:08Z" ` +
			`start="2020-01-01T05:00:08Z" stale="2020-01-01T05:01:00Z"><point lat="48.1" lon="37.9" hae="0" ce="9" le="9"/>` +
			`<detail><link uid="DRONE-WATCH-1" relation="p-p" type="a-f-G"/></detail></event>`,
		"sapient": string(must(hex.DecodeString(strings.TrimSpace(string(must(os.ReadFile("../sapient/testdata/golden.hex"))))))),
		"asterix": string(must(asterix.Encode(48, []asterix.Value{
			{Name: "010/SAC", Number: 25},
			{Name: "010/SIC", Number: 201},
			{Name: "140", Number: 128 * (time.Now().Unix() % 86_400)},
			{Name: "020/TYP", Number: 1},
			{Name: "040/RHO", Number: 256},
			{Name: "040/THETA"},
		}))),
		"waveform": records(t, &miniseed.Header{
			Source: channel, Quality: 'D', Start: begin, Rate: 100, Encoding: miniseed.Steim2, TimingQuality: miniseed.NoQuality,
		}, ground),
		"wav": string(recording()), "pcm": string(bytes.Repeat(samples(), 6)),
		"gmti": flight(t, gmti.OperationReal), "klv": frame(1),
		"remoteid": `{"receiver":"rid-3","received":"2020-01-01T22:20:34.6Z",` +
			`"messages":"12202d3e0420bd5c25401c190d9b08c10834084a5339300100"}`,
		"metcm":        "METCM3 480378 " + time.Now().UTC().Format("0215") + "08 021989\n00260006 28670989\n",
		"sensorthings": `{"phenomenonTime":"2020-01-01T22:10:00Z","result":3,"Datastream":{"@iot.id":7}}`,
	}
}

// Would catch a sample that cannot be built as it is printed, or whose source refuses its own sensor. The message comes
// from a file, except where the sample reads a folder: the network's transports have tests of their own.
func TestSamplesAcceptAMessage(t *testing.T) {
	r, all := sources.Builtin(), map[string]string{}
	for i := range r.Formats {
		if f := &r.Formats[i]; !f.Folder {
			all["format "+f.Name] = r.SampleOfFormat(f)
		}
	}
	for i := range r.Transports {
		all["transport "+r.Transports[i].Name] = r.SampleOfTransport(&r.Transports[i])
	}
	for name, sample := range all {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			dir := t.TempDir()
			messages := sampleMessages(t, dir)
			env := sources.Env{Dir: dir, State: dir, Log: slog.New(slog.DiscardHandler), Stdin: os.Stdin}
			pasted := specs(t, regexp.MustCompile(`path: /\w+`).ReplaceAllString(sample, "path: ."))
			built, err := r.Build(pasted, env)
			if err != nil {
				t.Fatal(err)
			}
			if refused := pasted[0].Refused(&built[0]); len(refused) > 0 {
				t.Fatalf("it refuses its own sensors %v", refused)
			}
			s, file := &pasted[0], "message"
			if match := regexp.MustCompile(`path: /var(\S+), match: "\*(.\w+)"`).FindStringSubmatch(sample); match != nil {
				must(0, os.MkdirAll(dir+match[1], 0o700))
				file = match[1] + "/20200101_120000" + match[2]
				pasted = specs(t, regexp.MustCompile(`path: /var(.*)}`).ReplaceAllString(sample, "path: .$1, renamed: true}"))
			} else {
				transport := cmp.Or(map[string]string{"waveform": "mseed"}[s.Format.Type], "file")
				s.ID, s.Transport = "a", must(sources.ParsePart("{type: "+transport+", path: message}"))
				for _, sensors := range s.Identity.Peers {
					s.Identity = sources.Identity{Sensors: sensors}
				}
			}
			write(t, dir, file, messages[s.Format.Type])
			stats := takeIn(t, must(r.Build(pasted, env)), func(d *treaty.Detection) bool { return d.Gap == nil })
			if stats.DeadLetters > 0 {
				t.Errorf("%+v", stats)
			}
		})
	}
}

// Would catch silence about a configured sensor whose every message would become a dead letter.
func TestRefusedSensors(t *testing.T) {
	for identity, want := range map[string]int{
		`{sensors: ["east:*"]}`: 1, `{sensors: ["met:*"]}`: 0, `{peers: {a: ["met:east"]}}`: 0, `{}`: 0,
	} {
		s := specs(t, `[{id: a, format: {type: metcm, sensor: "met:east"}, transport: stdin, mode: REAL, identity: `+identity+`}]`)
		built := must(sources.Builtin().Build(s, sources.Env{Stdin: os.Stdin}))
		if got := s[0].Refused(&built[0]); len(got) != want {
			t.Errorf("identity %s refuses %v", identity, got)
		}
	}
}
