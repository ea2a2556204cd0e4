package inquiryfolder

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"maps"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"truceline/internal/durable"
	"truceline/internal/exit"
	"truceline/publish/exportdir"
	"truceline/publish/offline"
	"truceline/treaty"
)

// Result is the verified content of an exported inquiry's folder.
type Result struct {
	Valid       bool        `json:"valid"`
	ID          treaty.Hash `json:"id"`
	Accord      treaty.Hash `json:"accord"`
	Fingerprint string      `json:"fingerprint"` // of the verification policy, which lists the nations' keys
	*treaty.Inquiry
	// Verdicts holds the inquiry's verdict, followed by any verdicts in the folder that superseded it.
	Verdicts       []*treaty.Verdict   `json:"verdicts,omitempty"`
	Exhibits       []Exhibit           `json:"exhibits"`
	Determinations []Determination     `json:"determinations"`
	MissingFiles   []string            `json:"missing_files"`
	NotChecked     []string            `json:"not_checked"`
	PostQuantum    *offline.Protection `json:"post_quantum"`
	// History leads from the trusted accord to the inquiry's, if they differ.
	History []offline.Step `json:"history,omitempty"`
	// Page is the path of the account of this result, once it is written.
	Page string `json:"page,omitempty"`

	lastVerdict treaty.Hash
	notes       map[treaty.Nation][]treaty.ExhibitNote
}

// Exhibit is a verified exhibit. Present is true if the folder has its file.
type Exhibit struct {
	Nation treaty.Nation `json:"nation"`
	*treaty.InquiryExhibit
	Present bool `json:"present"`
	// Notes are later statements by the nation that filed the exhibit: its chain of custody, and any retraction.
	Notes []treaty.ExhibitNote `json:"notes,omitempty"`
}

// Determination is a verified determination.
type Determination struct {
	Record treaty.Hash   `json:"record"`
	Nation treaty.Nation `json:"nation"`
	*treaty.Determination
}

// A Folder is an exported inquiry that has not been verified.
type Folder struct {
	// Net is the accord that the folder names.
	Net *treaty.Network

	dir     string
	names   []string        // of all files
	sums    []byte          // nil if a release up to 1.3.0 wrote the folder
	checked exportdir.Files // the files that have been verified, under the names that an export gives them
}

// Read lists the folder of an exported inquiry, and verifies its founding document. It adds the accords in the folder
// to `accords`.
func Read(dir string, accords *offline.Lineage) (f *Folder, err error) {
	f = &Folder{dir: dir, checked: exportdir.Files{}}
	if f.names, err = exportdir.List(dir); err != nil {
		return nil, err
	}
	if f.sums, err = exportdir.ReadSums(dir); err != nil {
		return nil, err
	}
	if f.checked[Founding], err = durable.ReadFile(filepath.Join(dir, Founding), treaty.MaxFounding); err != nil {
		return nil, exit.BadInput(err)
	}
	if f.Net, err = treaty.VerifyFounding(f.checked[Founding]); err != nil || f.sums == nil {
		return f, err
	}
	lineage, err := accords.ReadFile(filepath.Join(dir, offline.LineageFile))
	if lineage != nil {
		f.checked[offline.LineageFile] = lineage
	}
	return f, err
}

// Verify checks the folder under f.Net, which the caller must trust. An exhibit's missing file is only reported in the
// result. A missing ledger entry, and an altered or unknown file, are errors.
func (f *Folder) Verify() (*Result, error) {
	dir, net := f.dir, f.Net
	entries, checkpoints, err := f.readEntries()
	if err != nil {
		return nil, err
	}
	r := &Result{Accord: net.Digest, Fingerprint: offline.Fingerprint(net.Policy()), MissingFiles: []string{}}
	r.notes = map[treaty.Nation][]treaty.ExhibitNote{}
	indexes := slices.Sorted(maps.Keys(entries))
	for _, index := range indexes {
		if err := r.add(net, entries[index]); err != nil {
			return nil, fmt.Errorf("entry %d: %w", index, err)
		}
	}
	if err := r.checkComplete(net); err != nil {
		return nil, err
	}
	if r.PostQuantum, err = protect(dir, net, checkpoints, indexes[len(indexes)-1]+1); err != nil {
		return nil, err
	}
	for i := range r.Exhibits {
		x := &r.Exhibits[i]
		x.Notes = slices.DeleteFunc(slices.Clone(r.notes[x.Nation]),
			func(n treaty.ExhibitNote) bool { return n.Exhibit != x.Cite(x.Nation).ID })
	}
	later := "whether the ledger has later entries, such as a withdrawal or a retraction, " +
		"or exhibits that nobody relied on"
	if r.State == treaty.InquiryOpen {
		later = "whether these are all determinations, and the latest: the folder does not show the inquiry's end"
	}
	r.Valid, r.NotChecked = true, []string{later}
	return r, f.checkRest(r)
}

// checkRest accounts for the files that are neither the accord nor entries.
func (f *Folder) checkRest(r *Result) error {
	var exhibits []string
	own := exportdir.SumsName
	if f.sums == nil {
		own = Summary
	}
	for _, name := range f.names {
		switch _, checked := f.checked[name]; {
		case path.Dir(name) == Files:
			exhibits = append(exhibits, name)
		case !checked && name != own && name != offline.PostQuantumFile:
			return exportdir.Unknown(name)
		}
	}
	if err := r.checkFiles(f.dir, exhibits); err != nil {
		return err
	}
	if f.sums != nil {
		return f.checked.CheckSums(f.sums)
	}
	// Most of a stored summary is the node's own account, which the entries cannot confirm.
	summary, err := durable.ReadFile(filepath.Join(f.dir, Summary), maxSummary)
	if err != nil {
		return fmt.Errorf("the folder has neither %s nor its %s, so other files may have been removed too: "+
			"export the inquiry again", exportdir.SumsName, Summary)
	}
	if !bytes.HasPrefix(exportdir.PlainText(summary), []byte("Inquiry "+r.ID.Short())) {
		return fmt.Errorf("%s is not about this inquiry: export the inquiry again", Summary)
	}
	r.NotChecked = append(r.NotChecked, Summary+" in the folder, which is unsigned and may say anything")
	return nil
}

const maxSummary = 64 << 20

// protect checks the folder's post-quantum proof against each of the given checkpoints. The proof must cover all ledger
// entries whose index is less than `end`.
func protect(dir string, net *treaty.Network, checkpoints []string, end uint64) (p *offline.Protection, err error) {
	proof, err := offline.ReadPostQuantum(filepath.Join(dir, offline.PostQuantumFile))
	for _, checkpoint := range checkpoints { // an unmodified export has only one checkpoint
		if err == nil && (p == nil || p.Protected) {
			p, err = offline.ProtectTree(net, []byte(checkpoint), end, proof)
		}
	}
	return p, err
}

// readEntries returns the entries by their proven indexes, and the distinct checkpoints of their proofs.
func (f *Folder) readEntries() (entries map[uint64][]byte, checkpoints []string, err error) {
	entries, policy := map[uint64][]byte{}, f.Net.Ledger().Policy()
	for _, file := range f.names {
		name, isEntry := strings.CutSuffix(file, EntrySuffix)
		if !isEntry || path.Dir(name) != Entries {
			continue
		}
		entry, entryErr := durable.ReadFile(filepath.Join(f.dir, file), treaty.MaxRecord)
		proof, proofErr := durable.ReadFile(filepath.Join(f.dir, name+ProofSuffix), treaty.MaxProof)
		proof = offline.Restore(proof)
		_, index, err := treaty.VerifyEntry(entry, proof, policy)
		if err := cmp.Or(entryErr, proofErr, err); err != nil {
			return nil, nil, fmt.Errorf("%s: %w", file, err)
		}
		AddEntry(f.checked, index, entry, proof)
		entries[index] = entry
		if checkpoint := string(offline.CheckpointOf(proof)); !slices.Contains(checkpoints, checkpoint) {
			checkpoints = append(checkpoints, checkpoint)
		}
	}
	return entries, checkpoints, nil
}

// add parses an entry and adds it to r. Entries must be added in ledger order.
func (r *Result) add(net *treaty.Network, entry []byte) error {
	switch {
	case treaty.IsInquiry(entry):
		q, err := net.ParseInquiry(entry)
		if err != nil {
			return err
		}
		r.Inquiry = q
		return r.checkID(q.Request.ID())
	case treaty.IsVerdict(entry):
		v, err := net.ParseVerdict(entry)
		if err != nil {
			return err
		}
		if len(r.Verdicts) > 0 && v.Amends != r.lastVerdict {
			return errors.New("this verdict does not supersede the one before it")
		}
		r.Verdicts, r.lastVerdict = append(r.Verdicts, v), treaty.HashOf(entry)
		return nil
	}
	rec, err := net.ParseRecord(entry)
	if err != nil {
		return err
	}
	switch note, isNote := treaty.ReadExhibitNote(rec.Remark); {
	case isNote:
		r.notes[rec.Nation] = append(r.notes[rec.Nation], note)
		return net.Verify(rec.Signed)
	case rec.InquiryExhibit != nil:
		r.Exhibits = append(r.Exhibits, Exhibit{Nation: rec.Nation, InquiryExhibit: rec.InquiryExhibit})
	case rec.Determination != nil:
		r.Determinations = append(r.Determinations, Determination{rec.ID, rec.Nation, rec.Determination})
	default:
		return errors.New("this record is neither an exhibit nor a determination")
	}
	return cmp.Or(net.Verify(rec.Signed), r.checkID(rec.InquiryID()))
}

func (r *Result) checkID(id treaty.Hash) error {
	r.ID = cmp.Or(r.ID, id)
	if id != r.ID {
		return fmt.Errorf("it belongs to inquiry %s, not to %s", id.Short(), r.ID.Short())
	}
	return nil
}

// checkComplete checks that the folder holds the verdict and every determination that the inquiry's last ledger entry
// names.
func (r *Result) checkComplete(net *treaty.Network) error {
	if r.Inquiry == nil {
		return errors.New("the entry that opened the inquiry is missing")
	}
	var verdict treaty.Hash
	if len(r.Verdicts) > 0 {
		verdict = treaty.HashOf(net.VerdictEntry(r.Verdicts[0]))
	}
	if verdict != r.Verdict {
		return errors.New("the inquiry's verdict, or the entry that names it, is missing")
	}
	for _, v := range r.Votes {
		if !slices.ContainsFunc(r.Determinations, func(d Determination) bool { return d.Record == v.Record }) {
			return fmt.Errorf("the determination of %s is missing", v.Nation)
		}
	}
	if r.State != treaty.InquiryOpen && len(r.Determinations) > len(r.Votes) {
		return errors.New("the folder has a determination that did not count")
	}
	described := map[treaty.CitedExhibit]bool{}
	for _, x := range r.Exhibits {
		described[x.Cite(x.Nation)] = true
	}
	for _, d := range r.Determinations {
		for _, x := range d.Exhibits {
			if !described[x] {
				return fmt.Errorf("the entry of exhibit %s, on which %s relies, is missing", x.ID.Short(), d.Nation)
			}
		}
	}
	return nil
}
