package ledger

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strconv"
	"strings"

	"filippo.io/torchwood"
	ucli "github.com/urfave/cli/v2"
	"golang.org/x/mod/sumdb/note"

	"truceline/cli/internal/client"
	"truceline/cli/internal/command"
	"truceline/cli/internal/outfile"
	"truceline/cli/internal/term"
	"truceline/cli/internal/verify"
	"truceline/internal/exit"
	"truceline/publish/archive"
	"truceline/treaty"
)

// maxWitnessResponse bounds a witness's response: a few signature lines, or a tree size.
const maxWitnessResponse = 16 << 10

// ledgerWitness has an external witness cosign a node's checkpoint, using the c2sp.org/tlog-witness protocol.
func ledgerWitness(c *ucli.Context) error {
	key, err := torchwood.NewCosignatureVerifier(c.String("key"))
	if err != nil {
		return exit.Usagef("--key: want the witness's key as it publishes it, such as witness.example/w1+a1b2c3d4+BASE64: %v", err)
	}
	cl, err := client.New(c.Args().First())
	if err != nil {
		return err
	}
	if err := verify.IfSuperseded(c, cl.File, cl.Base.String()); err != nil {
		return err
	}
	net, err := verify.TrustedAccord(c, func() ([]byte, error) {
		return cl.Get(c.Context, "/"+archive.FoundingPath, treaty.MaxFounding)
	})
	if err != nil {
		return exit.BadInput(err)
	}
	checkpoint, err := cl.Get(c.Context, "/"+archive.CheckpointPath, treaty.MaxProof)
	if err != nil {
		return err
	}
	signed, err := archive.Checkpoint(net, checkpoint)
	if err != nil {
		return fmt.Errorf("NOT VERIFIED: %w", err)
	}
	outside, err := client.New(c.String("witness"))
	if err != nil {
		return err
	}
	lines, err := askWitness(c.Context, cl, outside, checkpoint, signed)
	if err != nil {
		return err
	}
	whole := append(bytes.Clone(checkpoint), lines...)
	if _, err := note.Open(whole, note.VerifierList(key)); err != nil {
		return fmt.Errorf("NOT VERIFIED: the witness has answered, and not with a signature of this key: %w", err)
	}
	file := c.String("out")
	if err := outfile.Write(c.Context, file, whole, 0o644); err != nil {
		return exit.BadInput(err)
	}
	return command.Print(c, map[string]any{"size": signed, "witness": key.Name(), "file": file}, func() {
		term.Printf(c, "%s: %d entries, cosigned by %s too\n", file, signed, key.Name())
	})
}

// askWitness sends a checkpoint to an external C2SP witness, and returns the witness's signature lines. The request
// includes a consistency proof from the last ledger size that the witness has seen. If askWitness guessed that size
// wrongly, the witness returns the right size, and askWitness retries.
func askWitness(ctx context.Context, cl, outside *client.Client, checkpoint []byte, size int64) ([]byte, error) {
	seen := int64(0)
	for range 3 {
		proof, err := consistencyProof(ctx, cl, seen, size)
		if err != nil {
			return nil, err
		}
		resp, err := outside.Send(ctx, http.MethodPost, "/add-checkpoint", "text/plain",
			fmt.Appendf(nil, "old %d\n%s\n%s", seen, proof, checkpoint))
		if err != nil {
			return nil, err
		}
		b, err := io.ReadAll(io.LimitReader(resp.Body, maxWitnessResponse))
		_ = resp.Body.Close()
		if err != nil {
			return nil, exit.Unreachable(err)
		}
		said := strings.TrimSpace(string(b))
		switch {
		case resp.StatusCode == http.StatusOK:
			return b, nil
		case resp.StatusCode == http.StatusConflict:
			if seen, err = strconv.ParseInt(said, 10, 64); err != nil || seen < 0 {
				return nil, exit.Unreachable(fmt.Errorf("the witness did not report its ledger size: %q",
					term.Printable(said)))
			}
			if seen > size {
				return nil, fmt.Errorf("the witness has seen %d entries, and this node shows %d: ask another node; if that is so there too, look for a fork (truceline prove-fork)", seen, size)
			}
		case resp.StatusCode == http.StatusNotFound:
			return nil, errors.New("the witness does not know this ledger: " +
				"ask its operator to add the ledger's name and key, from the log line of truceline accord policy")
		case resp.StatusCode == http.StatusUnprocessableEntity:
			return nil, errors.New("NOT VERIFIED: the witness has seen another ledger of this name: keep this checkpoint, and compare with other nodes (truceline prove-fork)")
		default:
			return nil, exit.Unreachable(fmt.Errorf("the witness answers %d: %s", resp.StatusCode,
				term.Printable(said)))
		}
	}
	return nil, exit.Unreachable(errors.New("the witness reports a different size each time: try again later"))
}

// consistencyProof fetches the proof that the ledger of size `newer` extends the ledger of size `older`, as lines of
// base64.
func consistencyProof(ctx context.Context, cl *client.Client, older, newer int64) (string, error) {
	if older == 0 || older == newer {
		return "", nil
	}
	b, err := cl.Get(ctx, fmt.Sprintf("/v1/consistency/%d/%d", older, newer), treaty.MaxProof)
	_, proof, _ := strings.Cut(string(b), "\n") // drop the first line, which is a root hash and not part of the proof
	return proof, err
}
