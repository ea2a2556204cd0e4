package verify

import (
	"bytes"
	"cmp"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"truceline/cli/internal/document"
	"truceline/cli/internal/term"
	"truceline/internal/exit"
	"truceline/publish/archive"
	"truceline/publish/casefolder"
	"truceline/publish/inquiryfolder"
	"truceline/publish/offline"
	"truceline/treaty"
)

// The kinds of export that package document does not recognize.
const (
	packedVerdict      document.Kind = "a verdict"
	verdictFolder      document.Kind = "a verdict's folder"
	consultationFolder document.Kind = "a consultation's case folder"
	inquiryFolder      document.Kind = "an inquiry's case folder"
	savedLedger        document.Kind = "a saved ledger"
	coverageFile       document.Kind = "a day's coverage"
	recording          document.Kind = "a disclosed recording"
	anchorFile         document.Kind = "a verdict's anchor"
	lineageFile        document.Kind = "an export's list of accords"
	postQuantumFile    document.Kind = "a post-quantum proof"
)

// kindByEnding recognizes a file that is too damaged for its content to tell, so that its own check can report that.
var kindByEnding = map[string]document.Kind{
	".verdict": document.Verdict, ".tlog-proof": document.Proof, ".cbor": document.Founding, ".link": document.Link,
	".misbehaviour": document.Misbehaviour, ".coverage": coverageFile, ".exhibit": recording, ".anchor": anchorFile,
}

const verifiable = "give an exported verdict, case folder, saved ledger, day's coverage, recording, " +
	"proof of misbehaviour or founding document"

// An input is a file or folder with its kind. The kind only selects a check, and proves nothing.
type input struct {
	path string
	kind document.Kind
}

func exists(path ...string) bool {
	_, err := os.Stat(filepath.Join(path...))
	return err == nil
}

// recognize returns the kind of a path.
func recognize(path string) (input, error) {
	switch info, err := os.Stat(path); {
	case err != nil && strings.Contains(path, "://"):
		return input{}, exit.Usagef("%s is an address, and this command uses no network: "+
			"save the verdict with truceline verdict export, or use truceline ledger check", path)
	case err == nil && info.IsDir():
		return recognizeFolder(path)
	}
	b, err := term.ReadFile(path, max(maxProofFile, treaty.MaxLink, treaty.MaxExhibit, offline.MaxCoverage))
	if err != nil {
		return input{}, err
	}
	kind := cmp.Or(kindOf(b), kindByEnding[filepath.Ext(path)])
	if strings.HasSuffix(path, offline.PostQuantumSuffix) {
		kind = postQuantumFile
	}
	return input{path, kind}, nil
}

func kindOf(b []byte) document.Kind {
	// A recording comes first, because a sensor's message in it may contain any text.
	var x treaty.Exhibit
	if treaty.Decode(b, treaty.MaxExhibit, &x) == nil && len(x.Seal) > 0 {
		return recording
	}
	restored := offline.Restore(b)
	switch parts, err := offline.Unpack(b); {
	case bytes.HasPrefix(b, []byte(offline.LineageHeader)):
		return lineageFile
	case parts != nil || err != nil:
		return packedVerdict
	case offline.UnpackAnchor(b) != nil:
		return anchorFile
	case offline.IsPostQuantum(restored):
		return postQuantumFile
	case bytes.HasPrefix(bytes.TrimSpace(b), []byte("{")) && bytes.Contains(b, []byte(`"day"`)) &&
		bytes.Contains(b, []byte(`"checkpoint"`)):
		return coverageFile
	}
	return document.Of(restored)
}

func recognizeFolder(dir string) (input, error) {
	entries, err := os.ReadDir(dir)
	if err != nil {
		return input{}, exit.BadInput(err)
	}
	ending := func(suffix string) []os.DirEntry {
		return slices.DeleteFunc(slices.Clone(entries), func(e os.DirEntry) bool {
			return !strings.HasSuffix(e.Name(), suffix) || strings.HasPrefix(e.Name(), ".")
		})
	}
	switch verdicts := ending(".verdict"); {
	case isNodeFolder(dir):
		return input{}, exit.Usagef("%s is a node's folder, not an export: use truceline ledger check", dir)
	// A folder with a minister's page must get the check of that page, whatever else has been put into it.
	case exists(dir, casefolder.StoredBriefing) || exists(dir, casefolder.StoredPage) || len(ending(".entry")) > 0:
		return input{dir, consultationFolder}, nil
	case exists(dir, inquiryfolder.Entries) || exists(dir, inquiryfolder.Summary) && len(verdicts) == 0:
		return input{dir, inquiryFolder}, nil
	case exists(dir, archive.FoundingPath) || exists(dir, "tile"):
		return input{dir, savedLedger}, nil
	case len(verdicts) == 1:
		return input{dir, verdictFolder}, nil
	case len(verdicts) > 1:
		return input{}, exit.Usagef("%s holds %d verdicts: name one, such as %s", dir, len(verdicts),
			filepath.Join(dir, verdicts[0].Name()))
	}
	return input{}, exit.Usagef("%s: this folder is not an export of Truceline: %s", dir, verifiable)
}

// errUnverifiable returns the error for a file that no check takes on its own.
func (in input) errUnverifiable() error {
	folder, _ := recognizeFolder(filepath.Dir(in.path))
	switch {
	case folder.kind != "" && folder.kind != verdictFolder:
		return exit.Usagef("%s is in %s, which is verified as a whole: give %s", in.path, folder.kind, folder.path)
	case in.kind == "":
		return exit.Usagef("%s was not recognized: %s", in.path, verifiable)
	case in.kind == document.ZIP:
		return exit.Usagef("%s is %s: if it holds an export, unpack it and give the folder", in.path, in.kind)
	}
	return exit.Usagef("%s is %s, which cannot be verified on its own: %s", in.path, in.kind, verifiable)
}
