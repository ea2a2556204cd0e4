package cli_test

import (
	"bytes"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"filippo.io/torchwood"

	"truceline/internal/fullset"
	"truceline/internal/postquantum"
	"truceline/internal/postquantum/pqtest"
	"truceline/publish/exportdir"
	"truceline/publish/inquiryfolder"
	"truceline/publish/offline"
	"truceline/publish/view"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

const demand = "--post-quantum"

func withPostQuantumKeys(terms func(*treaty.Accord)) *treatytest.Fixture {
	return treatytest.NewWith(4, func(a *treaty.Accord) { terms(a); pqtest.AddKeys(a) })
}

func download(address string) []byte {
	answer := must(http.Get(address))
	defer answer.Body.Close()
	return must(io.ReadAll(answer.Body))
}

// cosign gives the node from the last call of open a post-quantum checkpoint of its whole log.
func (c *court) cosign(node string) {
	c.Helper()
	tree := must(postquantum.PeekTree(download(node + "/checkpoint")))
	if err := c.server.Views.Notes.Add(pqtest.Note(c.Net, uint64(tree.N), treaty.Hash(tree.Hash))); err != nil {
		c.Fatal(err)
	}
}

// both runs a check with truceline and with truceline-verify.
func both(t *testing.T, want int, args ...string) string {
	t.Helper()
	out := exits(t, want, args...)
	if code, stdout, stderr := runVerifier(t, args...); code != want {
		t.Fatalf("truceline-verify %v: exit code %d, want %d\n%s%s", args, code, want, stdout, stderr)
	}
	if want == 0 && args[1] == "verify" {
		contains(t, exits(t, 0, args[1:]...), out)
	}
	return out
}

func put(t *testing.T, file string, b []byte) string {
	t.Helper()
	if err := os.MkdirAll(filepath.Dir(file), 0o700); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(file, b, 0o600); err != nil {
		t.Fatal(err)
	}
	return file
}

// exported holds, for each form of export of one breach, the command line that verifies it.
type exported struct{ packed, files, folder, ledger []string }

func (e exported) all() [][]string { return [][]string{e.packed, e.files, e.folder, e.ledger} }

// newestVerdict returns the id of the last verdict that a node shows.
func newestVerdict(node string) treaty.Hash {
	var list view.VerdictList
	_ = json.Unmarshal(download(node+"/v1/verdicts"), &list) // an empty list panics below
	return list.Verdicts[0].ID
}

// export writes the last verdict, the consultation about a party, and the whole log into dir.
func (c *court) export(node string, party treaty.Party, dir string) exported {
	id := newestVerdict(node)
	opened, _ := c.standing(party)
	in := func(name string) string { return filepath.Join(dir, name) }
	founding := put(c.T, in("founding.cbor"), c.Founding())
	exits(c.T, 0, "verdict", "export", id.String(), "--from", node, "--out", in("verdict.txt"))
	exits(c.T, 0, "verdict", "export", id.String(), "--from", node, "--dir", dir)
	exits(c.T, 0, "consultation", "export", opened.String(), "--from", node, "--out", in("case"))
	exits(c.T, 0, "ledger", "save", node, "--policy", founding, "--out", in("saved"))
	return exported{
		packed: []string{"verdict", "verify", in("verdict.txt"), founding},
		files:  []string{"verdict", "verify", in(id.String() + ".verdict"), in(id.String() + ".tlog-proof"), founding},
		folder: []string{"consultation", "verify", in("case"), "--policy", founding},
		ledger: []string{"ledger", "check", in("saved"), "--policy", founding},
	}
}

// The forger holds every nation's Ed25519 keys, and builds a whole ledger in which the other party fired.
func TestForgedLedgerIsRefused(t *testing.T) {
	fullset.InCI(t)
	for name, terms := range map[string]func(*treaty.Accord){
		"ledger": treatytest.ConsultingNewest, "public log": treatytest.Findings,
	} {
		t.Run(name, func(t *testing.T) { forgedLedgerIsRefused(t, withPostQuantumKeys(terms)) })
	}
}

func forgedLedgerIsRefused(t *testing.T, f *treatytest.Fixture) {
	history := func(guilty treaty.Party) (*court, string) {
		c := newCourt(t, f)
		c.judge(treaty.Breach, guilty, treaty.Hash{})
		c.later(70 * time.Minute)
		return c, c.open()
	}
	honest, node := history("A")
	honest.cosign(node)
	truth := honest.export(node, "A", t.TempDir())
	for _, check := range truth.all() {
		contains(t, both(t, 0, append(check, demand)...), "VERIFIED", "yes: 3 nations signed with ML-DSA-44")
		var result struct {
			PostQuantum offline.Protection `json:"post_quantum"`
		}
		_, stdout, _ := runVerifier(t, append(check, "--json")...)
		if err := json.Unmarshal([]byte(stdout), &result); err != nil || !result.PostQuantum.Protected {
			t.Errorf("%v: %+v, %v", check, result, err)
		}
	}
	id := newestVerdict(node)
	again := filepath.Join(t.TempDir(), "verdict.txt")
	exits(t, 0, "verdict", "export", id.String(), "--from", truth.ledger[2], "--out", again)
	both(t, 0, "verdict", "verify", again, truth.packed[3], demand)
	contains(t, both(t, 2, "verdict", "verify", again, demand), "name the accord")

	forger, forgedNode := history("B")
	forged := forger.export(forgedNode, "B", t.TempDir())
	for _, check := range forged.all() {
		contains(t, both(t, 0, check...), "VERIFIED", "no: ") // Ed25519 alone accepts the forgery
		contains(t, both(t, 1, append(check, demand)...), "NOT VERIFIED: no post-quantum proof")
	}

	// The forger adds the true proofs, and then proofs of the forged tree that its own ML-DSA-44 keys have signed.
	entryProof := must(os.ReadFile(truth.files[2] + offline.PostQuantumSuffix))
	treeProof := must(os.ReadFile(filepath.Join(truth.folder[2], offline.PostQuantumFile)))
	packed := must(os.ReadFile(forged.packed[2]))
	trueNote, forgedNote := offline.CheckpointOf(entryProof), ownCosignatures(f.Net, download(forgedNode+"/checkpoint"))
	path, _, _ := bytes.Cut(must(os.ReadFile(forged.files[3])), []byte("\n\n"))
	for _, with := range [][3][]byte{
		{entryProof, treeProof, trueNote},
		{
			slices.Concat(path, []byte("\n\n"), forgedNote),
			postquantum.FormatTreeProof(uint64(must(postquantum.PeekTree(forgedNote)).N), nil, forgedNote), forgedNote,
		},
	} {
		put(t, forged.packed[2], slices.Concat(packed, offline.PackPostQuantum(with[0])))
		put(t, forged.files[2]+offline.PostQuantumSuffix, with[0])
		put(t, filepath.Join(forged.folder[2], offline.PostQuantumFile), with[1])
		put(t, filepath.Join(forged.ledger[2], "v1/post-quantum/checkpoint"), with[2])
		for _, check := range forged.all() {
			contains(t, both(t, 1, append(check, demand)...), "NOT VERIFIED")
			contains(t, exits(t, 1, check...), "NOT VERIFIED")
		}
	}
}

// ownCosignatures returns a forged post-quantum checkpoint: it has the names and key ids of the true ML-DSA-44 keys,
// but signatures made with other keys.
func ownCosignatures(net *treaty.Network, checkpoint []byte) []byte {
	tree := must(postquantum.PeekTree(checkpoint))
	var cosigs []*treaty.Cosignature
	for _, k := range net.Nations() {
		// Build the message that C2SP tlog-cosignature signs.
		name, unix := net.CosignerName(k), uint64(1)
		message := fmt.Appendf(nil, "subtree/v1\n\x00%s%s", []byte{byte(len(name))}, name)
		message = append(append(binary.BigEndian.AppendUint64(message, unix), byte(len(net.Origin()))), net.Origin()...)
		message = binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint64(message, 0), uint64(tree.N))
		sig := must(must(postquantum.GenerateKey()).Sign(nil, append(message, tree.Hash[:]...), nil))
		cosigs = append(cosigs,
			&treaty.Cosignature{Nation: k, Size: uint64(tree.N), Root: treaty.Hash(tree.Hash), Unix: unix, Sig: sig})
	}
	return must(must(postquantum.NewLog(net)).Note(cosigs))
}

// alone returns the post-quantum proof of entry in a log that has no other entries.
func alone(f *treatytest.Fixture, entry []byte) []byte {
	return treaty.FormatProof(0, nil, pqtest.Note(f.Net, 1, treaty.LeafHash(entry)))
}

// The forger signs a link to a successor with its own ML-DSA-44 keys, under which its verdict has a valid proof.
func TestForgedSuccessorIsRefused(t *testing.T) {
	first := withPostQuantumKeys(treatytest.Consulting)
	second := treatytest.Next(first, 4, pqtest.AddKeys)
	fake := treatytest.NextOf(first, second.Net.Accord.Founded, treatytest.Names[4:8], pqtest.AddKeys)
	founding := save(t, "founding.cbor", first.Founding())
	// check returns the command that verifies a verdict of next, which follows by a link.
	check := func(next *treatytest.Fixture, link *treaty.Link, linkProof []byte) []string {
		verdict := *treatytest.NewProven(4).Verdict
		verdict.Attesters, verdict.Independent = next.Net.Nations(), next.Net.Nations()
		entry := next.Net.VerdictEntry(&verdict)
		proof, _ := next.Prove(entry, 4)
		file := save(t, "next.link", treaty.Encode(link))
		if linkProof != nil {
			put(t, file+offline.PostQuantumSuffix, linkProof)
		}
		packed := slices.Concat(offline.Pack(entry, proof, next.Net.Policy()),
			offline.PackPostQuantum(alone(next, entry)))
		return []string{"verdict", "verify", save(t, "verdict.txt", packed), founding, file}
	}
	link, forged := first.LinkTo(second), first.LinkTo(fake)
	truth := check(second, link, alone(first, link.Entry))
	contains(t, both(t, 0, append(truth, demand)...), "yes: ")
	if got := exits(t, 0, "accord", "history", founding, truth[4], demand); !strings.Contains(got, "  post-quantum\n") ||
		strings.Contains(got, "warning") {
		t.Errorf("the link is not shown as protected:\n%s", got)
	}

	for _, args := range [][]string{check(fake, forged, nil), check(fake, first.HandOver(fake, 3), nil)} {
		contains(t, both(t, 0, args...), "no: the link to accord "+fake.Net.Digest.Short())
		contains(t, both(t, 1, append(args, demand)...), "the link to accord "+fake.Net.Digest.Short())
		contains(t, exits(t, 0, "accord", "history", founding, args[4]), "Ed25519 only")
		exits(t, 1, "accord", "history", founding, args[4], demand)
		// Adding the true link and its proof must not help, because they lead to another accord.
		both(t, 1, append(args, truth[4], demand)...)
	}
	for _, proof := range [][]byte{alone(fake, forged.Entry), alone(first, link.Entry)} {
		both(t, 1, append(check(fake, forged, proof), demand)...)
	}
}

// Would catch forged entries that count as protected when appended to the true ledger: its post-quantum proof is valid,
// but covers only the true entries.
func TestEntriesAfterTheNoteAreUnprotected(t *testing.T) {
	c := newCourt(t, withPostQuantumKeys(treatytest.ConsultingNewest))
	c.judge(treaty.Breach, "A", treaty.Hash{})
	c.later(70 * time.Minute)
	node := c.open()
	id := newestVerdict(node)
	contains(t, exits(t, 0, "verdict", "export", id.String(), "--from", node, "--dir", t.TempDir()),
		"does not exist yet")
	c.cosign(node)

	c.judge(treaty.NoBreach, "", treaty.Hash{}) // the folder has it only in after.bundle
	node = c.open()
	e := c.export(node, "A", t.TempDir())
	both(t, 1, append(e.packed, demand)...)
	contains(t, both(t, 1, append(e.folder, demand)...), "newer than the ML-DSA-44 cosignatures")
	exits(t, 1, "consultation", "protect", e.folder[2], "--from", node)
	contains(t, both(t, 0, e.ledger...), "1 NO_BREACH", "except the last")
	if got := both(t, 0, append(e.ledger, demand)...); strings.Contains(got, "NO_BREACH") {
		t.Errorf("a verdict after the note is counted:\n%s", got)
	}

	c.later(time.Hour)
	node = c.open()
	c.cosign(node)
	exits(t, 0, "consultation", "protect", e.folder[2], "--from", node)
	edit(t, filepath.Join(e.folder[2], offline.PostQuantumFile), func(b []byte) []byte {
		return bytes.ReplaceAll(b, []byte("\n"), []byte("\r\n"))
	})
	both(t, 0, append(e.folder, demand)...)
}

// An accord without ML-DSA-44 keys gets its protection from the anchor in a successor that has them.
func TestAnchorProtectsAnEarlierAccord(t *testing.T) {
	old := newCourt(t, treatytest.NewWith(4, treatytest.Consulting))
	old.judge(treaty.Breach, "A", treaty.Hash{})
	breach, _ := old.lastVerdict()
	oldNode := old.open()
	tree := must(postquantum.PeekTree(download(oldNode + "/checkpoint")))
	next := newCourt(t, treatytest.Next(old.Fixture, 4, func(a *treaty.Accord) {
		a.Policy.Rules = 2
		pqtest.AddKeys(a)
	}))
	next.at = next.Net.Accord.Founded
	for _, k := range next.Net.Nations()[:next.Net.Q] {
		next.say(k, &treaty.Anchor{
			Earlier: treaty.EarlierAccord{Digest: old.Net.Digest, Epoch: old.Net.Accord.Epoch},
			Size:    uint64(tree.N), Root: treaty.Hash(tree.Hash),
		})
	}
	nextNode, prefix, routes := next.open(), "/accords/"+old.Net.Digest.String(), http.NewServeMux()
	routes.Handle(prefix+"/", http.StripPrefix(prefix, httputil.NewSingleHostReverseProxy(must(url.Parse(oldNode)))))
	routes.Handle("/", httputil.NewSingleHostReverseProxy(must(url.Parse(nextNode))))
	machine := httptest.NewServer(routes)
	defer machine.Close()

	dir, newest := t.TempDir(), save(t, "newest.cbor", next.Founding())
	export := []string{"verdict", "export", breach.String(), "--from", machine.URL + prefix}
	name := filepath.Join(dir, breach.String())
	check := []string{"verdict", "verify", name + ".verdict", name + ".anchor", newest, demand}
	contains(t, exits(t, 0, append(export, "--dir", dir)...), "The anchor has no post-quantum proof")
	both(t, 1, check...)
	next.cosign(nextNode)
	exits(t, 0, append(export, "--dir", dir)...)
	both(t, 0, check...)
	exits(t, 0, append(export, "--out", name)...)
	both(t, 0, "verdict", "verify", name, newest, demand)
	contains(t, both(t, 1, "verdict", "verify", name, save(t, "old.cbor", old.Founding()), demand),
		"too few ML-DSA-44 keys")
}

func TestInquiryWithPostQuantumProof(t *testing.T) {
	c := newCourt(t, withInquiries(func(a *treaty.Accord) { treatytest.Consulting(a); pqtest.AddKeys(a) }))
	c.judge(treaty.Breach, "A", treaty.Hash{})
	_, verdict := c.lastVerdict()
	for _, k := range c.Net.Nations()[:2] {
		c.say(k, &treaty.InquiryRequest{Verdict: c.Net.VerdictEntry(verdict), Question: "Whose gun was it?"})
	}
	node, dir := c.open(), t.TempDir()
	tree := must(postquantum.PeekTree(download(node + "/checkpoint")))
	var opening []byte
	for bundle := download(fmt.Sprintf("%s/tile/entries/000.p/%d", node, tree.N)); !treaty.IsInquiry(opening); {
		opening, bundle, _ = torchwood.ReadTileEntry(bundle)
		if opening == nil {
			t.Fatal("the ledger has no inquiry")
		}
	}
	proof, _ := c.Prove(opening, c.Net.Q)
	files := exportdir.Files{inquiryfolder.Founding: c.Founding()}
	inquiryfolder.AddEntry(files, 0, opening, proof)
	must(0, files.Write(t.Context(), dir, 0o600))
	check := []string{"inquiry", "verify", dir, "--fingerprint", c.Net.Digest.String(), demand}
	contains(t, both(t, 1, check...), "no post-quantum proof")
	for code, entry := range [][]byte{opening, []byte("another entry")} {
		note := pqtest.Note(c.Net, 1, treaty.LeafHash(entry))
		put(t, filepath.Join(dir, offline.PostQuantumFile), postquantum.FormatTreeProof(1, nil, note))
		both(t, code, check...)
	}
}

func TestCoverageWithPostQuantumProof(t *testing.T) {
	f := withPostQuantumKeys(treatytest.Consulting)
	entries := f.Coverage(map[treaty.Nation]uint8{"AUT": 23, "BEL": 22, "CZE": 22})
	checkpoint, paths := f.Ledger(entries)
	day := treaty.CoverageRecords{Day: treatytest.CoverageDay.Date(), Exercise: true, Checkpoint: string(checkpoint)}
	for i, e := range entries {
		day.Records = append(day.Records, view.NewProvenRecord(uint64(i), e, paths[i]))
	}
	file, tree := save(t, "day.coverage", must(json.Marshal(day))), must(postquantum.PeekTree(checkpoint))
	check := []string{"coverage", "verify", file, "--policy", save(t, "founding.cbor", f.Founding()), demand}
	both(t, 1, check...)
	note := pqtest.Note(f.Net, uint64(tree.N), treaty.Hash(tree.Hash))
	put(t, file+offline.PostQuantumSuffix, postquantum.FormatTreeProof(uint64(tree.N), nil, note))
	both(t, 0, check...)
}
