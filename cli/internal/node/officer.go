package node

import (
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"time"

	ucli "github.com/urfave/cli/v2"

	"truceline/cli/internal/client"
	"truceline/cli/internal/command"
	"truceline/cli/internal/nodedir"
	"truceline/cli/internal/term"
	"truceline/internal/exit"
	"truceline/node/access"
	"truceline/node/operator"
	"truceline/sensorio/textio"
)

func officerCommand() *ucli.Command {
	return &ucli.Command{
		Name: "officer", Usage: "give each officer a credential and a role",
		Description: "These commands need the role administrator, which operator.token has. With --dir they also " +
			"work while the node is stopped. An officer's commands read the token from the file that " +
			"TRUCELINE_TOKEN_FILE names (docs/operators/officers.md).",
		Subcommands: []*ucli.Command{
			{
				Name: "add", Usage: "add an officer with a new token, or with a client certificate", ArgsUsage: "NAME",
				Before: command.Both(command.Args(1, 1, "the officer's name"), command.Require("role")),
				Action: officerAdd,
				Flags: client.OperatorFlags(
					term.Text("role", "", "the `ROLE`: read, duty-officer or administrator"),
					term.Text("certificate", "", "the `FILE` of the officer's client certificate, instead of a token"),
					term.Text("out", "", "write the token to a new `FILE` instead of showing it"),
				),
			},
			{
				Name: "list", Usage: "list the officers, including revoked ones", Flags: client.OperatorFlags(),
				Action: command.Action(officerList, printOfficers),
			},
			{
				Name: "revoke", Usage: "end an officer's access at once", ArgsUsage: "NAME",
				Action: command.Action(revokeOfficer, printRevoked),
				Before: command.Args(1, 1, "the officer's name"),
				Flags:  client.OperatorFlags(),
			},
		},
	}
}

func officerAdd(c *ucli.Context) (err error) {
	request, out := operator.NewOfficer{Name: c.Args().First(), Role: c.String("role")}, c.String("out")
	if file := c.String("certificate"); file != "" {
		if out != "" {
			return exit.Usagef("an officer with --certificate gets no token: omit --out")
		}
		if request.Certificate, err = readCertificate(file); err != nil {
			return err
		}
	}
	var tokenFile *os.File
	if out != "" { // create the file first, because the node returns the token only once
		if tokenFile, err = os.OpenFile(out, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600); err != nil {
			return exit.BadInput(fmt.Errorf("--out: %w", err))
		}
		defer tokenFile.Close()
	}
	added, err := addOfficer(c, request)
	if err != nil {
		if out != "" {
			_ = os.Remove(out) // it is empty
		}
		return err
	}
	if out != "" {
		_, err := tokenFile.WriteString(added.Token + "\n")
		if err := errors.Join(err, tokenFile.Sync()); err != nil {
			return fmt.Errorf("the token is lost: %w; revoke %s, and add the officer again", err, added.Name)
		}
		added.Token = ""
	}
	return printAdded(c, added, out)
}

func addOfficer(c *ucli.Context, request operator.NewOfficer) (added operator.OfficerAdded, err error) {
	if !isStopped(c) {
		return client.Post[operator.OfficerAdded](c, "/v1/officers", request)
	}
	if _, err := nodedir.Read(c.String("dir")); err != nil {
		return added, err
	}
	err = actOnStopped(c, func(a *access.Store) (details map[string]string, err error) {
		added, err = request.AddTo(a.Officers)
		return map[string]string{
			"what": "an officer is added", "name": added.Name, "role": string(added.Role),
			"credential": added.Credential,
		}, err
	})
	return added, err
}

func printAdded(c *ucli.Context, added operator.OfficerAdded, tokenFile string) error {
	return command.Print(c, added, func() {
		term.Note(c, "%s has the role %s.\n", term.Printable(added.Name), term.Printable(string(added.Role)))
		switch {
		case tokenFile != "":
			term.Note(c, "Hand over %s. The officer sets TRUCELINE_TOKEN_FILE to its path.\n", tokenFile)
		case added.Token != "":
			term.Note(c, "The token is shown only now. The officer saves it in a private file, and sets\n"+
				"TRUCELINE_TOKEN_FILE to its path.\n")
			term.Printf(c, "%s\n", term.Printable(added.Token))
		default:
			term.Note(c, "The certificate expires on %s. It works only if it was issued by\n"+
				"client_ca of operator_tls in node.yaml.\n", added.Expires.Format(time.DateOnly))
		}
	})
}

// readCertificate returns the first certificate of a PEM or DER file, as PEM. It drops any private key in the file, so
// that the key is never sent to the node.
func readCertificate(file string) (string, error) {
	der, err := term.ReadFile(file, 1<<20)
	if err != nil {
		return "", exit.BadInput(err)
	}
	block, rest := pem.Decode(textio.Convert(der))
	for block != nil && block.Type != "CERTIFICATE" {
		block, rest = pem.Decode(rest)
	}
	if block != nil {
		der = block.Bytes
	}
	if _, err := x509.ParseCertificate(der); err != nil {
		return "", exit.Usagef("%s contains no certificate in PEM or DER: give the officer's .crt file", file)
	}
	return string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der})), nil
}

func officerList(c *ucli.Context) ([]access.Officer, error) {
	return readAccess(c, "/v1/officers", func(a *access.Store) ([]access.Officer, error) {
		return a.Officers.List(), nil
	})
}

func printOfficers(c *ucli.Context, officers []access.Officer) {
	if len(officers) == 0 {
		term.Note(c, "There are no officers yet: truceline node officer add NAME --role ROLE\n")
		return
	}
	rows := [][]string{{"NAME", "ROLE", "CREDENTIAL", "ADDED", "STATE"}}
	for _, o := range officers {
		state := "active"
		if !o.Active() {
			state = "revoked " + o.Revoked.Format(time.DateOnly)
		} else if !o.Expires.IsZero() {
			state = "expires " + o.Expires.Format(time.DateOnly)
		}
		rows = append(rows, []string{
			term.Printable(o.Name), term.Printable(string(o.Role)), term.Printable(o.Credential),
			o.Added.Format(time.DateOnly), state,
		})
	}
	term.Columns(c.App.Writer, rows)
}

func printRevoked(c *ucli.Context, revoked access.Officer) {
	term.Printf(c, "%s is revoked.\n", term.Printable(revoked.Name))
}

func revokeOfficer(c *ucli.Context) (revoked access.Officer, err error) {
	name := c.Args().First()
	if isStopped(c) {
		err = actOnStopped(c, func(a *access.Store) (details map[string]string, err error) {
			revoked, err = a.Officers.Revoke(name, time.Now())
			return map[string]string{"what": "an officer is revoked", "name": revoked.Name}, err
		})
		return revoked, err
	}
	return client.Call[access.Officer](c, http.MethodDelete, "/v1/officers/"+url.PathEscape(name))
}
