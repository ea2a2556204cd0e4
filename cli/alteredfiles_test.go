package cli_test

import (
	"bytes"
	"crypto/sha256"
	"encoding/json"
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"truceline/internal/fullset"
	"truceline/publish/exportdir"
	"truceline/publish/offline"
	"truceline/treaty"
)

var (
	alterations    = flag.Int("alterations", 200, "the number of altered exports that TestAlteredExports plays")
	alterationSeed = flag.Uint64("alteration-seed", 0, "the seed of its first alteration")
	alteredKind    = flag.String("altered-kind", "", "alter only the exports whose kind contains this word")
)

// A tree holds the files of an export, by path.
type tree map[string][]byte

func readTree(dir string) tree {
	files := tree{}
	for _, name := range must(exportdir.List(dir)) {
		files[name] = must(os.ReadFile(filepath.Join(dir, name)))
	}
	return files
}

// A forger alters a tree at random.
type forger struct {
	*rand.Rand
	files tree
	other tree // another export, from which it takes genuine files
	log   []string
	// entries is the whole log from which a consultation was exported.
	entries []offline.Proven
}

func pick[T any](r *rand.Rand, from ...T) T { return from[r.IntN(len(from))] }

// name picks a file. It picks the folder and the ending first, so that the few unsigned files are picked often.
func (f *forger) name(files tree) string {
	groups := map[string][]string{}
	for _, name := range slices.Sorted(maps.Keys(files)) {
		group := path.Dir(name) + path.Ext(name)
		groups[group] = append(groups[group], name)
	}
	return pick(f.Rand, groups[pick(f.Rand, slices.Sorted(maps.Keys(groups))...)]...)
}

var swapParties = strings.NewReplacer("Northern", "Southern", "Southern", "Northern", " A", " B", " B", " A")

func (f *forger) change(b []byte) []byte {
	at, lines := f.IntN(len(b)+1), bytes.SplitAfter(b, []byte("\n"))
	line := f.IntN(len(lines))
	switch f.IntN(8) {
	case 0:
		return b[:at]
	case 1:
		return slices.Concat(b, []byte(pick(f.Rand, "\x00", "\nB has confessed.\n", "\n# B has confessed.\n")))
	case 2:
		return bytes.Join(slices.Delete(lines, line, line+1), nil)
	case 3:
		return bytes.Join(slices.Insert(lines, line, lines[line]), nil)
	case 4:
		return []byte(swapParties.Replace(string(b)))
	case 5:
		return f.other[f.name(f.other)]
	}
	if b = slices.Clone(b); at < len(b) {
		b[at] ^= 1 << f.IntN(8)
	}
	return b
}

// alterRange omits entries of a consultation's range, or adds genuine reports of harm that later ones have replaced.
func (f *forger) alterRange() {
	all := unbundle(f.files["range.bundle"])
	old := pick(f.Rand, slices.DeleteFunc(slices.Clone(f.entries), func(p offline.Proven) bool {
		return !isHarm(p.Entry)
	})...)
	at, action := f.IntN(len(all)), pick(f.Rand, "omit one", "omit harm", "omit the end", "begin later", "repeat", "add")
	switch f.log = append(f.log, fmt.Sprint(action, " at ", at)); action {
	case "omit one":
		all = slices.Delete(all, at, at+1)
	case "omit harm":
		all = slices.DeleteFunc(all, isHarm)
	case "omit the end":
		all = all[:at]
	case "begin later":
		for at > 0 && !treaty.IsHourlyCount(all[at]) {
			at--
		}
		beginRangeAt(f.files, f.entries, len(f.entries)-len(all)+at)
		all = all[at:]
	case "repeat":
		all = append(all, old.Entry)
	}
	if f.files["range.bundle"] = bundle(all); action == "add" || f.IntN(2) == 0 {
		addEarlier(f.files, old)
	}
}

// step makes one alteration. A move or a removal takes a file alone, with its proof, or with its whole subfolder.
func (f *forger) step() {
	name := f.name(f.files)
	prefix := pick(f.Rand, name, strings.TrimSuffix(name, path.Ext(name))+".", path.Dir(name)+"/", strings.Split(name, "/")[0])
	to := path.Join(path.Dir(f.name(f.files)), pick(f.Rand, "0009-answer.", "x", ".", "briefing.", "before/", "events/"))
	if f.IntN(3) == 0 {
		to = path.Dir(f.name(f.files)) + "/" + path.Base(prefix)
	}
	action := pick(f.Rand, "change", "change", "change", "remove", "remove", "move", "copy", "swap", "add", "import")
	f.log = append(f.log, fmt.Sprint(action, " ", name, " (", prefix, ", ", to, ")"))
	switch action {
	case "change":
		f.files[name] = f.change(f.files[name])
	case "swap":
		other := f.name(f.files)
		f.files[name], f.files[other] = f.files[other], f.files[name]
	case "add":
		name = pick(f.Rand, "briefing.html", "briefing.htm", "case.html", "README.txt", "summary.txt", "unsourced.txt",
			".briefing.html", "files/note.txt", "period/README.txt", "index.html", ".DS_Store", "._briefing.html")
		f.files[name] = []byte(pick(f.Rand, "<h1>B has confessed.</h1>", strings.Repeat("ab", 32)))
	case "import":
		name = f.name(f.other)
		for other, b := range f.other {
			if strings.HasPrefix(other, strings.TrimSuffix(name, path.Ext(name))) {
				f.files[other] = b
			}
		}
	default:
		for _, name := range slices.Sorted(maps.Keys(f.files)) {
			rest, ok := strings.CutPrefix(name, prefix)
			b := f.files[name]
			if ok && action != "copy" {
				delete(f.files, name)
			}
			if ok && action != "remove" {
				f.files[path.Clean(to+rest)] = b
			}
		}
	}
}

// uncounted matches the files that no signed count covers. Whoever rewrites the list of files can omit them, and the
// result says so. The forger therefore leaves their lines alone.
var uncounted = regexp.MustCompile(
	`  ((before/)?((period/)?(harm|replies)/|other/)|before/(0001-\w+|opening)\.entry|entries/)`)

// rewriteSums makes the list of files fit the alterations.
func (f *forger) rewriteSums(honest tree) {
	lines := map[string]string{}
	for name, b := range f.files {
		if name != exportdir.SumsName && path.Ext(name) != offline.PostQuantumSuffix && path.Dir(name) != "files" {
			lines[name] = fmt.Sprintf("%x  %s\n", sha256.Sum256(b), name)
		}
	}
	for line := range strings.Lines(string(honest[exportdir.SumsName])) {
		if name := strings.Fields(line)[1]; uncounted.MatchString(line) {
			lines[name] = line
		}
	}
	var sums []byte
	for _, name := range slices.Sorted(maps.Keys(lines)) {
		sums = append(sums, lines[name]...)
	}
	f.files[exportdir.SumsName], f.log = sums, append(f.log, "rewrite the list of files")
}

// reading verifies a tree as the export x, and returns all that the reader is shown. `accepted` is false after a
// refusal. An export need not have its post-quantum proof or an exhibit's file, and then says so; those lines are omitted.
func (x export) reading(t *testing.T, files tree) (shown string, accepted bool) {
	dir := filepath.Join(must(os.MkdirTemp("", "altered")), "export")
	defer os.RemoveAll(filepath.Dir(dir))
	for _, name := range slices.Sorted(maps.Keys(files)) { // a name may clash with a folder's
		_ = os.MkdirAll(filepath.Dir(filepath.Join(dir, name)), 0o755)
		_ = os.WriteFile(filepath.Join(dir, name), files[name], 0o644)
	}
	args := append([]string{"verify", "--json"}, x.trust...)
	for _, subject := range x.subjects {
		args = append(args, filepath.Join(dir, subject))
	}
	code, out, _ := run(t, args...)
	var result map[string]any
	if err := json.Unmarshal([]byte(out), &result); code != 0 {
		if result["valid"] == true {
			t.Errorf("%s: valid, with exit code %d", x.kind, code)
		}
		return "", false
	} else if err != nil {
		t.Fatal(err)
	}
	page, _ := os.ReadFile(dir + ".briefing.html")
	page = pageAge.ReplaceAll(page, nil)
	return string(must(json.MarshalIndent(withoutOptional(result), "", " "))) + string(page), true
}

// pageAge matches the parts of a briefing that depend on the clock.
var pageAge = regexp.MustCompile(`data-written="\d+"|written: \d+`)

func withoutOptional(v any) any {
	switch v := v.(type) {
	case map[string]any:
		for _, key := range []string{"page", "post_quantum", "present", "missing_files"} {
			delete(v, key)
		}
		for _, inner := range v {
			withoutOptional(inner)
		}
	case []any:
		for _, inner := range v {
			withoutOptional(inner)
		}
	}
	return v
}

// foreignFile returns a file of an accepted folder that says something else than any file of the honest one, or "".
func foreignFile(honest, accepted tree) string {
	words := func(b []byte) string { return strings.Join(strings.Fields(string(offline.Restore(b))), " ") }
	known := map[string]bool{}
	for _, b := range honest {
		known[words(b)] = true
	}
	for _, name := range slices.Sorted(maps.Keys(accepted)) {
		// The result names a stored summary as unsigned. An accord is checked by its terms, whatever its layout.
		excused := name == "summary.txt" && honest[name] != nil ||
			path.Base(name) == "accord.yaml" && !bytes.Contains(accepted[name], []byte("#")) ||
			slices.ContainsFunc(strings.Split(name, "/"), exportdir.IsSystemFile)
		// A list that has only lost lines says nothing new.
		shorter := name == exportdir.SumsName && !slices.ContainsFunc(strings.Fields(string(accepted[name])),
			func(word string) bool { return !bytes.Contains(honest[name], []byte(word)) })
		if !excused && !shorter && !known[words(accepted[name])] {
			return name
		}
	}
	return ""
}

// Would catch any alteration of an export after which verify succeeds, and yet shows the reader something else or
// leaves a foreign file in the folder. That includes an exporter who omits entries, or adds outdated ones.
// Play more with -alterations 2000 -alteration-seed N.
func TestAlteredExports(t *testing.T) {
	fullset.InCI(t)
	exports := slices.DeleteFunc(exportsOfEveryKind(t), func(x export) bool {
		return !strings.Contains(x.kind, *alteredKind)
	})
	honest, truth := make([]tree, len(exports)), make([]string, len(exports))
	for i, x := range exports {
		var accepted bool
		honest[i] = readTree(x.dir)
		if truth[i], accepted = x.reading(t, honest[i]); !accepted {
			t.Fatalf("the honest %s is refused", x.kind)
		}
	}
	refused := 0
	for n := range uint64(*alterations) {
		seed := *alterationSeed + n
		r, i := rand.New(rand.NewPCG(seed, 1)), int(seed%uint64(len(exports)))
		f := &forger{Rand: r, files: maps.Clone(honest[i]), other: pick(r, honest[i], pick(r, honest...))}
		f.entries = exports[i].log
		altersRange := f.entries != nil && r.IntN(3) > 0
		if altersRange {
			f.alterRange()
		}
		for steps := pick(r, 1, 1, 1, 2, 3); len(f.files) > 0 && !altersRange; steps-- {
			if steps <= 0 && !maps.EqualFunc(f.files, honest[i], bytes.Equal) {
				break
			}
			f.step()
		}
		if honest[i][exportdir.SumsName] != nil && (altersRange || r.IntN(2) == 0) {
			f.rewriteSums(honest[i])
		}
		shown, accepted := exports[i].reading(t, f.files)
		switch foreign := foreignFile(honest[i], f.files); {
		case !accepted:
			refused++
		case shown != truth[i]:
			t.Errorf("seed %d, %s: another result after %q:\n%s", seed, exports[i].kind, f.log,
				firstDifference(truth[i], shown))
		case exports[i].subjects[0] == "." && foreign != "" && !altersRange: // a range may begin at any early count
			t.Errorf("seed %d, %s: %s is accepted after %q", seed, exports[i].kind, foreign, f.log)
		}
	}
	t.Logf("%d of %d altered exports were refused", refused, *alterations)
}

func firstDifference(want, got string) string {
	at := 0
	for at < min(len(want), len(got)) && want[at] == got[at] {
		at++
	}
	at = max(0, at-80)
	return fmt.Sprintf("want %.300q\n got %.300q", want[at:], got[at:])
}
