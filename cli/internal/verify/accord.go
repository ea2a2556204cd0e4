package verify

import (
	ucli "github.com/urfave/cli/v2"

	"truceline/cli/internal/command"
	"truceline/cli/internal/document"
	"truceline/cli/internal/term"
	"truceline/internal/exit"
	"truceline/treaty"
)

// Accord returns the command "accord verify".
func Accord() *ucli.Command {
	return &ucli.Command{
		Name: "verify", Usage: "verify a founding document, and list missing signatures", ArgsUsage: "FOUNDING",
		Before: command.Args(1, 1, "one founding document"),
		Action: verifyAccord, Flags: []ucli.Flag{FingerprintFlag(), term.JSONFlag()},
	}
}

func verifyAccord(c *ucli.Context) error {
	file := c.Args().First()
	b, err := term.ReadFile(file, max(treaty.MaxAccordFile, treaty.MaxFounding))
	if err != nil {
		return err
	}
	if document.Of(b) == document.Draft {
		return exit.Usagef("%s is the accord's text, which nobody has signed: the signatures are in the founding document (founding.cbor, or "+
			"/v1/founding of any nation's node). truceline accord show %s has its fingerprint", file, file)
	}
	f, err := treaty.DecodeFounding(b)
	var net *treaty.Network
	var missing []treaty.Nation
	if err == nil {
		net, missing, err = f.Open()
	}
	if err == nil {
		err = CheckFingerprint(c, net)
	}
	if err != nil {
		return command.Fail(c, map[string]any{"complete": false, "problem": err.Error()},
			document.Explain(err, file, b, document.Founding))
	}
	return command.PrintCheck(c, SignersOf(net, missing), len(missing) == 0, func() {
		if len(missing) == 0 {
			term.Printf(c, "%s: accord %s, signed by all %d nations; quorum %d, %d may lie%s\n%s\n", file,
				term.Printable(net.Accord.Name), net.N, net.Q, net.F,
				term.ExerciseMark(net.Accord.Exercise), term.Indent("  ", net.Digest.Fingerprint()))
		} else {
			term.Printf(c, "%s: accord %s, signed by %d of %d nations; missing: %s\n", file,
				term.Printable(net.Accord.Name), net.N-len(missing), net.N, term.Join(missing))
			term.Note(c, "Ask those for their signature files, then: truceline accord merge --out %s FILE...\n", file)
		}
	})
}

// Signers lists the nations that have signed an accord.
type Signers struct {
	Accord   treaty.Hash     `json:"accord"`
	Complete bool            `json:"complete"`
	Signed   []treaty.Nation `json:"signed"`
	Missing  []treaty.Nation `json:"missing"`
	Quorum   int             `json:"quorum"`
	Exercise bool            `json:"exercise"`
}

// SignersOf returns the signers of an accord, given the nations whose signatures are missing.
func SignersOf(net *treaty.Network, missing []treaty.Nation) Signers {
	if missing == nil {
		missing = []treaty.Nation{}
	}
	return Signers{net.Digest, len(missing) == 0, net.Missing(missing), missing, net.Q, net.Accord.Exercise}
}
