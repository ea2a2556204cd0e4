package verify

import (
	"path/filepath"
	"slices"
	"strings"

	ucli "github.com/urfave/cli/v2"

	"truceline/cli/internal/command"
	"truceline/cli/internal/document"
	"truceline/cli/internal/examples"
	"truceline/cli/internal/term"
	"truceline/internal/exit"
)

// Any returns the command "verify". It checks nothing itself: it runs the program's command for the kind of export.
func Any() *ucli.Command {
	return &ucli.Command{
		Name: "verify", Usage: "verify any exported file or folder, offline", ArgsUsage: "PATH [FOUNDING] [FILE...]",
		Before: command.Args(1, -1, "an exported file or folder, and the founding document"),
		Action: verifyAny,
		Description: "PATH is a verdict, the case folder of a consultation or an inquiry, a saved ledger, a day's " +
			"coverage, a disclosed recording, a proof of misbehaviour, a link between accords or a founding " +
			"document. The output and the exit code are those of its own command, such as verdict verify.\n" +
			"FOUNDING is the accord's founding document, from a source that you trust; --fingerprint can take its " +
			"place. Further files are proofs and links. The order does not matter.\n" +
			"The exit code is 0 only if every file of the export was checked against that accord.",
		Flags: []ucli.Flag{
			PolicyFlag(), FingerprintFlag(), languageFlag(), PostQuantumFlag(), term.JSONFlag(),
		},
	}
}

// A check is the command that verifies one kind of export.
type check struct {
	command string
	// trustFlag takes the founding document. If it is empty, the document and any proofs are arguments.
	trustFlag string
}

var checks = map[document.Kind]check{
	packedVerdict:         {command: "verdict verify"},
	document.Verdict:      {command: "verdict verify"},
	verdictFolder:         {command: "verdict verify"},
	document.Misbehaviour: {command: "misbehaviour verify"},
	consultationFolder:    {command: "consultation verify", trustFlag: "policy"},
	inquiryFolder:         {command: "inquiry verify", trustFlag: "policy"},
	savedLedger:           {command: "ledger check", trustFlag: "policy"},
	coverageFile:          {command: "coverage verify", trustFlag: "policy"},
	recording:             {command: "evidence verify", trustFlag: "founding"},
}

// A request holds the arguments of "verify" by their roles.
type request struct {
	subject, trust input
	proofs         []input
}

func verifyAny(c *ucli.Context) error {
	r := request{trust: input{path: c.String("policy")}}
	for _, path := range c.Args().Slice() {
		in, err := recognize(path)
		if err == nil {
			err = r.add(in)
		}
		if err != nil {
			return err
		}
	}
	k, err := r.choose()
	if err != nil {
		return err
	}
	args, err := r.commandLine(c, k)
	if err != nil {
		return err
	}
	return c.App.RunContext(c.Context, append([]string{c.App.Name}, args...))
}

func (r *request) add(in input) error {
	_, isSubject := checks[in.kind]
	isTrust := in.kind == document.Founding || in.kind == document.Policy
	switch {
	case isSubject && r.subject.path != "":
		return exit.Usagef("%s and %s are two exports: verify one at a time", r.subject.path, in.path)
	case isSubject:
		r.subject = in
	case isTrust && r.trust.path != "":
		return exit.Usagef("%s and %s both say whose keys count: give only the one that you trust",
			r.trust.path, in.path)
	case isTrust:
		r.trust = in
	case slices.Contains([]document.Kind{document.Proof, document.Link, anchorFile, postQuantumFile}, in.kind):
		r.proofs = append(r.proofs, in)
	default:
		return in.errUnverifiable()
	}
	return nil
}

func (r *request) has(kind document.Kind) bool {
	return slices.ContainsFunc(r.proofs, func(in input) bool { return in.kind == kind })
}

// choose returns the check for the request. Without an export, the founding document itself becomes the subject.
func (r *request) choose() (check, error) {
	switch {
	case r.subject.kind == document.Verdict:
		return checks[document.Verdict], r.completeVerdict()
	case r.subject.path != "":
		return checks[r.subject.kind], nil
	case r.has(document.Link) && r.trust.path == "":
		return check{}, exit.Usagef("links start from an accord: add the founding document that you trust")
	case r.has(document.Link):
		r.subject, r.trust = input{r.trust.path, document.Link}, input{}
		return check{command: "accord history"}, nil
	case len(r.proofs) > 0:
		return check{}, r.proofs[0].errUnverifiable()
	case r.trust.kind != document.Founding:
		return check{}, r.trust.errUnverifiable()
	}
	r.subject, r.trust = r.trust, input{}
	return check{command: "accord verify"}, nil
}

// completeVerdict adds the files that "verdict export" writes beside a verdict's entry, unless they were given.
func (r *request) completeVerdict() error {
	stem := strings.TrimSuffix(r.subject.path, filepath.Ext(r.subject.path))
	for _, in := range []input{{stem + ".tlog-proof", document.Proof}, {stem + ".anchor", anchorFile}} {
		if !r.has(in.kind) && exists(in.path) {
			r.proofs = append(r.proofs, in)
		}
	}
	if !r.has(document.Proof) && !r.has(anchorFile) {
		return exit.Usagef("%s is a verdict without its proof: add the file that ends in .tlog-proof", r.subject.path)
	}
	return nil
}

// commandLine returns the arguments that run a check. It refuses a flag that the check lacks, because a reader would
// otherwise rely on a test that was never made.
func (r *request) commandLine(c *ucli.Context, k check) ([]string, error) {
	args := strings.Fields(k.command)
	target, rest := examples.Find(c.App.Commands, args)
	if len(rest) > 0 {
		return nil, exit.Usagef("%s cannot check %s: use truceline verify", c.App.Name, r.subject.kind)
	}
	for _, name := range []string{"fingerprint", "lang", postQuantum, "json"} {
		if !c.IsSet(name) {
			continue
		}
		if !slices.ContainsFunc(target.Flags, func(f ucli.Flag) bool { return slices.Contains(f.Names(), name) }) {
			return nil, exit.Usagef("--%s does not apply to %s (try: %s %s --help)",
				name, r.subject.kind, c.App.Name, k.command)
		}
		args = append(args, "--"+name+"="+c.String(name))
	}
	files := []string{"--", r.subject.path}
	_, isExport := checks[r.subject.kind]
	switch {
	case r.trust.path == "" && isExport && !c.IsSet("fingerprint"):
		return nil, exit.Usagef("NOT VERIFIED: %s is %s: add the founding document that you trust, or its "+
			"--fingerprint, as in: %s %[1]s founding.cbor", r.subject.path, r.subject.kind, term.Path(c))
	case r.trust.path == "":
	case k.trustFlag != "":
		args = append(args, "--"+k.trustFlag+"="+r.trust.path)
	default:
		files = append(files, r.trust.path)
	}
	for _, in := range r.proofs {
		files = append(files, in.path)
	}
	return append(args, files...), nil
}
