package cli_test

import (
	"cmp"
	"crypto/ed25519"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/http/httptest"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"truceline/internal/postquantum"
	"truceline/internal/postquantum/pqtest"
	"truceline/publish/exportdir"
	"truceline/publish/inquiryfolder"
	"truceline/treaty"
	"truceline/treaty/accordfile"
	"truceline/treaty/treatytest"
)

// placeholders maps words of the manual to their values. newWorld adds URL and the ids. A placeholder that is not
// listed, such as D or FILE, serves as the name of a file.
var placeholders = map[string]string{
	"/var/lib/truceline": "service",
	"$$":                 "1",
	"2026-12-20":         treatytest.CoverageDay.Date(),
	"CARD":               "*.card.yaml",
	"CARD...":            "*.card.yaml",
	"FOUNDING":           "founding.cbor",
	"GROUP":              "weapons",
	"HOST:PORT":          "node.example:4701",
	"KEYS":               "keys",
	"N":                  "3",
	"NAME":               "patrol-7",
	"SIGNATURE...":       "*.accord-sig",
	"TEMPLATE":           "accord-template.yaml",
	"TIME":               "2199-01-31T00:00:00Z",
	"YYYY-MM-DD":         "2199-01-31",
	"--handover FILE":    "--handover AUT.handover --handover BEL.handover --handover POL.handover",
	"--scenario NAME":    "--scenario night",
}

// preparations supplies what a page presupposes, and does the work of the other nations. Each step is done before every
// command line that matches its pattern.
var preparations = []struct {
	pattern string
	step    func(*reader)
}{
	// Founding an accord.
	{`^keys government --nation POL`, func(r *reader) { r.Chdir(r.TempDir()) }},
	{`^accord init `, func(*reader) { _, _ = os.Remove("accord-template.yaml"), os.Remove("line.geojson") }},
	{`^accord draft `, func(r *reader) {
		r.others("keys new --nation XXX --dir XXX", "keys government --nation XXX --dir gov-XXX",
			"accord card --nation XXX --name XXX --keys XXX --government gov-XXX/public.yaml")
	}},
	{`^accord sign accord.yaml`, func(r *reader) { r.readFingerprint("accord.yaml") }},
	{`^accord merge SIG`, func(r *reader) {
		r.others(`accord sign accord.yaml --nation XXX --keys XXX --fingerprint "16 WORDS"`)
	}},
	{`^accord ask accord.yaml`, func(r *reader) { r.write("accord.yaml", accordfile.Format(r.Net.Accord)) }},
	{`^accord line `, func(r *reader) { r.write("MAP.geojson", []byte(heldLand)) }},

	// Changing it.
	{`^node change .*--new-keys|^keys post-quantum `, (*reader).newFolder},
	{`^node change .*successor.yaml`, func(r *reader) { r.readFingerprint("successor.yaml") }},
	{`^accord merge --accord successor.yaml`, func(r *reader) {
		r.others(`accord sign successor.yaml --nation XXX --keys XXX --fingerprint "16 WORDS"`)
		r.do(`accord sign successor.yaml --nation POL --keys D/next-keys --fingerprint "16 WORDS"`)
	}},
	{`^accord history founding.cbor successor.link`, func(r *reader) {
		next := r.successor()
		entry := next.Net.VerdictEntry(r.verdict)
		proof, _ := next.Prove(entry, next.Net.Q)
		r.write("successor.link", treaty.Encode(r.LinkTo(next)))
		r.write(r.fill("ID.verdict"), entry)
		r.write(r.fill("ID.tlog-proof"), proof)
	}},
	{`^accord handover `, func(r *reader) {
		r.newFolder()
		r.write("successor.cbor", r.successor().Founding())
		r.write("FILE", download(r.fill("URL/checkpoint")))
		r.others("accord handover successor.cbor --before founding.cbor --checkpoint FILE --keys XXX")
	}},

	// Operating a node.
	{`^node init .*/var/lib/truceline`, func(r *reader) {
		r.writeKeys("service/keys", "POL")
		r.write("accord.peers.yaml", []byte("peers: {AUT: [/dns/node.example/tcp/4701]}\n"))
	}},
	{`^node (backup|fsck) `, (*reader).runNodeOnce},
	{`^node backup --dir D --keep`, func(r *reader) {
		must(0, os.Mkdir("disk", 0o700))
		r.configure("second_disk: ../disk")
	}},
	{`^node restore --check `, func(r *reader) { must(0, r.shell("mv disk/*.age FILE; cp -a D/keys COPY")) }},
	{`^node restore --dir D`, func(*reader) { must(0, os.RemoveAll("D")) }},
	{`^ledger check .*COPY/DIGEST`, func(r *reader) {
		r.do("ledger save URL --policy founding.cbor --out COPY/DIGEST")
	}},
	{`--certificate piotr.crt`, func(r *reader) {
		server := httptest.NewTLSServer(nil)
		defer server.Close()
		r.write("piotr.crt", server.Certificate().Raw)
	}},
	{`^node alert `, func(r *reader) { r.configure("alerts: {command: [cat]}") }},

	// Verdicts, consultations and inquiries.
	{`^verdict match `, func(r *reader) {
		r.write("allegations.csv", []byte("date,time,lat,lon\n2000-01-01,12:00,48.015,37.9\n"))
	}},
	{`--verdict ID.verdict`, func(r *reader) { r.do("verdict export ID --from URL") }},
	{`net/founding.cbor`, func(r *reader) { r.write("net/founding.cbor", r.Founding()) }},
	{`^consultation (show|export|reply) ID`, func(r *reader) { r.values["ID"] = r.consultation.String() }},
	{`^consultation protect FOLDER`, func(r *reader) {
		r.do(fmt.Sprintf("consultation export %s --out FOLDER --from URL", r.consultation))
	}},
	{`^ledger save .*--out FOLDER`, func(*reader) { must(0, os.RemoveAll("FOLDER")) }},
	{`^consultation file answer`, func(r *reader) {
		must(0, errors.Join(os.RemoveAll("question"), os.RemoveAll("answer")))
		r.do(fmt.Sprintf("consultation export %s --out question --from URL", r.consultation))
		r.do("consultation answer question --stance not-yet --mandate pending --keys AUT " +
			"--founding founding.cbor --out answer")
	}},
	{`^consultation answer `, func(*reader) { _ = os.Remove("answer") }},
	{`letter.txt`, func(r *reader) { r.write("letter.txt", []byte("We did not fire.\n")) }},
	{`^inquiry add `, func(r *reader) {
		r.write("fin.jpg", []byte("\xff\xd8\xff\xd9"))
		r.write("scene.json", []byte("{}"))
		r.write("marks.kml", []byte(`<kml xmlns="http://www.opengis.net/kml/2.2"/>`))
	}},
	{`^inquiry verify case`, func(r *reader) { // only a running node can export it
		proof, _ := r.Prove(r.inquiry, r.Net.Q)
		files := exportdir.Files{inquiryfolder.Founding: r.Founding()}
		inquiryfolder.AddEntry(files, 0, r.inquiry, proof)
		must(0, files.Write(r.Context(), "case", 0o600))
	}},

	// Sensors.
	{`^sensor \w+ (FILE|RECORDING)( |$)`, func(r *reader) {
		r.write("FILE", []byte(detection))
		r.write("RECORDING", []byte(detection))
	}},
	{`FILE.csv`, func(r *reader) { r.write("FILE.csv", []byte(fires)) }},
	{`FILE.wav`, func(r *reader) { r.write("FILE.wav", silence()) }},
	{`^sensor lint (net/XAL|node.yaml|FOLDER)`, func(r *reader) {
		r.newFolder()
		must(0, r.shell("mkdir net; cp -a D net/XAL; cp -a D FOLDER; cp -a D/. ."))
	}},
	{`^sensor inventory `, func(r *reader) {
		r.write("D/sensors.yaml", []byte(`sensors: [{sensor: "acoustic:17", modality: acoustic, lat: 48, lon: 37, `+
			"pose_sigma_m: 2}]\n"))
		r.configure("inventory: sensors.yaml")
	}},
	{`^sensor (letters|redrive) `, (*reader).runNodeOnce},
}

const (
	detection = `{"sensor":"acoustic:17","native_id":"1","modality":"acoustic","mode":"EXERCISE",` +
		`"time":"2026-11-22T22:10:00.12Z","time_sigma_s":0.001,"time_source":"GNSS","lat":48.01,"lon":37.76,` +
		`"hae_m":142,"pose_sigma_m":1.5,"class":"SHOT","confidence":0.8,"trust":"channel",` +
		`"arrival":{"phase":"muzzle_blast"}}` + "\n"
	fires = "latitude,longitude,bright_ti4,scan,track,acq_date,acq_time,satellite,instrument,confidence,version," +
		"bright_ti5,frp,daynight\n48.01,37.8,330,0.4,0.4,2026-11-22,2210,N,VIIRS,n,2.0NRT,290,5,N\n"
	heldLand = `{"type":"Polygon","coordinates":` +
		`[[[37.9,49.95],[37.5,48],[32.1,46.55],[34,44.5],[40,47],[40,49.9],[37.9,49.95]]]}`
)

// silence returns a WAV file of one second.
func silence() []byte {
	const size = 2 * 8000
	file := binary.LittleEndian.AppendUint32([]byte("RIFF"), 36+size)
	file = append(file, "WAVEfmt \x10\x00\x00\x00\x01\x00\x01\x00"+ // PCM, one channel
		"\x40\x1f\x00\x00\x80\x3e\x00\x00\x02\x00\x10\x00data"...) // 8 kHz, 16 bits
	return append(binary.LittleEndian.AppendUint32(file, size), make([]byte, size)...)
}

// world is the ceasefire of all pages. Its ledger has a breach, a consultation, an inquiry and a day's coverage, and
// the real public API serves it. The reader's nation is POL.
type world struct {
	*treatytest.Fixture
	values       map[string]string
	verdict      *treaty.Verdict
	consultation treaty.Hash
	inquiry      []byte // the entry that opens it
}

func newWorld(t *testing.T) *world {
	keys := treatytest.New(4).Keys
	keys["POL"] = keys["DNK"]
	c := newCourt(t, fixtureOf(keys, treatytest.Accord(4, func(a *treaty.Accord) {
		treatytest.Inquiring(a)
		treatytest.ConsultingNewest(a)
		pqtest.AddKeys(a)
		a.Members[3].Nation = "POL"
	})))
	c.at = treatytest.CoverageDay.Add(22 * time.Hour)
	c.judge(treaty.Breach, "B", treaty.Hash{})
	id, verdict := c.lastVerdict()
	coverage := treaty.Coverage{Day: treatytest.CoverageDay, Class: treaty.ClassArtillery}
	coverage.Hours = slices.Repeat([]uint8{24}, c.Net.Accord.CoveragePieces(coverage.Day))
	c.later(coverage.Due().Sub(c.at))
	for _, k := range c.Net.Nations() {
		c.say(k, coverage.Remark())
		c.say(k, &treaty.InquiryRequest{Verdict: c.Net.VerdictEntry(verdict), Question: "Whose gun was it?"})
	}
	url := c.open()
	c.cosign(url)
	w := &world{Fixture: c.Fixture, verdict: verdict}
	w.consultation, _ = c.standing("B")
	for i := c.ledger.CosignedSize() - 1; !treaty.IsInquiry(w.inquiry); i-- {
		w.inquiry = must(c.ledger.Entry(i))
	}
	w.values = map[string]string{
		"URL": url, "$URL": url, "ID": id.String(), "$ID": id.String(), "VERDICT": id.String(), "INQUIRY": id.String(),
	}
	maps.Copy(w.values, placeholders)
	return w
}

func fixtureOf(keys map[treaty.Nation]treatytest.Keys, a *treaty.Accord) *treatytest.Fixture {
	f := &treatytest.Fixture{Net: must(treaty.NewNetwork(a)), Keys: keys, Signers: map[treaty.Nation]*treaty.Signer{}}
	for _, k := range f.Net.Nations() {
		f.Signers[k] = must(treaty.NewSigner(f.Net, k, keys[k].Treaty))
	}
	return f
}

// successor returns the next accord, with the same members and keys.
func (w *world) successor() *treatytest.Fixture {
	a := w.Net.Accord.Successor(treatytest.Founded.Add(30 * 24 * time.Hour))
	a.Members = w.Net.Accord.Members
	return fixtureOf(w.Keys, a)
}

// reader follows one page.
type reader struct {
	*testing.T
	*world
	values    map[string]string // the page's placeholders, as far as they differ from the world's
	variables string            // the assignments of shell variables so far
}

// prepare does the preparations for a command line.
func (r *reader) prepare(line string) {
	if r.values == nil {
		r.values = map[string]string{}
		r.newFolder()
	}
	for _, p := range preparations {
		if regexp.MustCompile(p.pattern).MatchString(line) {
			p.step(r)
		}
	}
}

// fill replaces the placeholders in a line.
func (r *reader) fill(line string) string {
	values := maps.Clone(r.world.values)
	maps.Copy(values, r.values)
	var patterns []string
	for _, name := range slices.Sorted(maps.Keys(values)) {
		patterns = append(patterns, regexp.QuoteMeta(name))
	}
	word := regexp.MustCompile(strings.Join(patterns, "|") + `|\w+`) // the last alternative protects longer words
	word.Longest()
	return word.ReplaceAllStringFunc(line, func(s string) string { return cmp.Or(values[s], s) })
}

// newFolder enters a new folder with founding.cbor, the keys and gov of POL, its stopped node D, and the other nations'
// keys in folders named after them.
func (r *reader) newFolder() {
	r.Chdir(r.TempDir())
	r.write("founding.cbor", r.Founding())
	for dir, k := range map[string]treaty.Nation{
		"keys": "POL", "gov": "POL", "D/keys": "POL", "AUT": "AUT", "BEL": "BEL", "CZE": "CZE",
	} {
		r.writeKeys(dir, k)
	}
	r.do("node init --dir D --nation POL --founding founding.cbor --keys D/keys " +
		"--listen /ip4/127.0.0.1/tcp/0 --observe 127.0.0.1:0 --operator 127.0.0.1:0")
}

func (r *reader) write(name string, b []byte) { put(r.T, name, b) }

// configure adds a setting to the node D.
func (r *reader) configure(setting string) {
	edit(r.T, "D/node.yaml", func(b []byte) []byte { return fmt.Appendln(b, setting) })
}

func (r *reader) writeKeys(dir string, nation treaty.Nation) {
	k := r.Keys[nation]
	for role, private := range map[treaty.KeyRole]ed25519.PrivateKey{
		treaty.RoleTreaty: k.Treaty, treaty.RoleCosign: k.Cosign, treaty.RoleNode: k.Node,
		treaty.RoleGovernment: k.Government,
	} {
		r.write(dir+"/"+role.String()+".key", (&treaty.KeyFile{Nation: nation, Role: role, Private: private}).Encode())
	}
	r.write(dir+"/"+postquantum.KeyFileName, postquantum.EncodeKey(nation, pqtest.Key(r.Net, nation)))
}

// do runs a command of truceline that must succeed, and returns its output.
func (r *reader) do(line string) string {
	r.Helper()
	return exits(r.T, 0, shellWords(r.fill(line))...)
}

// others runs commands for each of the other nations, whose code replaces XXX.
func (r *reader) others(lines ...string) {
	r.Helper()
	for _, k := range []string{"AUT", "BEL", "CZE"} {
		for _, line := range lines {
			r.do(strings.ReplaceAll(line, "XXX", k))
		}
	}
}

func (r *reader) readFingerprint(draft string) {
	var shown struct{ Spoken string }
	must(0, json.NewDecoder(strings.NewReader(r.do("accord show --json "+draft))).Decode(&shown))
	r.values["16 WORDS"] = shown.Spoken
}

// runNodeOnce starts and stops the node D, unless it already has data.
func (r *reader) runNodeOnce() {
	if _, err := os.Stat("D/data/store"); err == nil {
		return
	}
	node, log := exec.CommandContext(r.Context(), "truceline", "node", "run", "--dir", "D"), new(strings.Builder)
	node.Stderr = log
	must(0, node.Start())
	for end := time.Now().Add(time.Minute); time.Now().Before(end); time.Sleep(10 * time.Millisecond) {
		if _, err := os.Stat("D/running.json"); err == nil {
			break
		}
	}
	if err := errors.Join(node.Process.Signal(syscall.SIGTERM), node.Wait()); err != nil {
		r.Fatalf("node run: %v\n%s", err, log)
	}
}
