package sim

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"filippo.io/age"

	"truceline/internal/durable"
	officers "truceline/node/access"
	"truceline/node/operator"
	"truceline/testnet/sim/internal/access"
)

// appoint creates a machine's duty officer and analyst, and stores their tokens. The simulated people act as the duty
// officer.
func appoint(site *access.Site) (*officers.Store, error) {
	store, err := officers.Open(site.Dir)
	if err != nil {
		return nil, err
	}
	for _, o := range []operator.NewOfficer{
		{Name: access.DutyOfficer, Role: "duty-officer"}, {Name: "analyst", Role: "read"},
	} {
		added, err := o.AddTo(store.Officers)
		dir := site.DirOf(o.Name)
		if err := errors.Join(err, os.Mkdir(dir, 0o700)); err != nil {
			return nil, err
		}
		if err := os.WriteFile(filepath.Join(dir, operator.TokenFile), []byte(added.Token), 0o600); err != nil {
			return nil, err
		}
	}
	return store, nil
}

// checkOfficers revokes a machine's duty officer. It then checks that the node refuses commands of that officer and of
// the read-only analyst, and that the audit log names both.
func (h *rehearsal) checkOfficers(ctx context.Context, site *access.Site) error {
	run := func(dir string, result any, args ...string) error {
		return h.tools.Run(ctx, result, append(args, "--operator", site.Operator, "--dir", dir)...)
	}
	act := func(officer string) error { return run(site.DirOf(officer), nil, "node", "review", "stop") }
	if err := errors.Join(act(access.DutyOfficer),
		run(site.Dir, nil, "node", "officer", "revoke", access.DutyOfficer)); err != nil {
		return err
	}
	if act(access.DutyOfficer) == nil || act("analyst") == nil {
		return errors.New("a revoked officer or a reader has acted")
	}
	var log officers.Extract
	if err := run(site.Dir, &log, "node", "audit", "--refused"); err != nil {
		return err
	}
	var refusals []string
	for _, e := range log.Entries {
		refusals = append(refusals, e.Officer+" "+string(e.Reason))
	}
	for _, want := range []string{access.DutyOfficer + " revoked", "analyst insufficient-role"} {
		if !slices.Contains(refusals, want) {
			return fmt.Errorf("the audit log lacks the refusal %q: it has %q", want, refusals)
		}
	}
	return nil
}

// checkBackup takes an encrypted backup of the accord in force from a running machine, and checks it.
func (h *rehearsal) checkBackup(ctx context.Context, site *access.Site) error {
	identity, err := age.GenerateHybridIdentity()
	if err != nil {
		return err
	}
	accord, in := h.plot.InForce(h.now()), func(name string) string { return filepath.Join(site.Dir, name) }
	// The machine's disk is simulated, so the commands cannot read it. Give them a real folder with a matching
	// configuration, and lock the folder as a running node would.
	err = os.Mkdir(in("data"), 0o700)
	for name, content := range map[string]string{
		"identity": identity.String(), "founding.cbor": string(accord.Founding()),
		"running.json": fmt.Sprintf(`{"accord": "%s", "operator": %q}`, accord.Net.Digest, site.Operator),
		"node.yaml": strings.Join([]string{
			"nation: " + string(site.Nation), "accord: " + accord.Net.Digest.String(), "founding: founding.cbor",
			"keys: keys", "data: data", "listen: [/ip4/127.0.0.1/tcp/1]",
			"backup: {recipients: [" + identity.Recipient().String() + "]}",
		}, "\n"),
	} {
		err = errors.Join(err, os.WriteFile(in(name), []byte(content), 0o600))
	}
	if err != nil {
		return err
	}
	for _, dir := range []string{site.Dir, in("data")} {
		lock, err := durable.LockDir(dir)
		if err != nil {
			return err
		}
		defer func() { _ = lock.Unlock() }()
	}
	if err := h.tools.Run(ctx, nil, "node", "backup", "--dir", site.Dir, in("backup.age")); err != nil {
		return err
	}
	if h.tools.Run(ctx, nil, "node", "restore", "--check", in("backup.age")) == nil {
		return errors.New("the backup can be read without its identity")
	}
	return h.tools.Run(ctx, nil, "node", "restore", "--check", "--identity", in("identity"), in("backup.age"))
}
