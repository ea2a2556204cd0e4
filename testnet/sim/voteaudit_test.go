package sim

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"truceline/node"
	"truceline/node/member"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// auditScript signs statements with the audited keys of nations A, B and C, and returns the violations. The fourth
// nation is unwatched. A statement names its signers, a verb, a round and an argument:
//
//	AB prepare 0 x    the argument of a prepare, commit or cosign is the checkpoint
//	A round change 1 0        that of a round change is the round of its lock, or "-"
func auditScript(t *testing.T, script string) []string {
	f := treatytest.New(4)
	audit, configs := newVoteAudit(f.Net), map[rune]node.Config{}
	for i, k := range f.Net.Nations()[:3] {
		cfg := node.Config{Settings: member.Settings{Nation: k, Keys: node.Keys{Treaty: f.Keys[k].Treaty, Cosign: f.Keys[k].Cosign}}}
		audit.watch(&cfg, func() bool { return false })
		configs['A'+rune(i)] = cfg
	}
	for statement := range strings.SplitSeq(script, ";") {
		var signers, verb, arg string
		var round uint64
		if _, err := fmt.Sscan(statement, &signers, &verb, &round, &arg); err != nil {
			t.Fatalf("%q: %v", statement, err)
		}
		checkpoint := treaty.Checkpoint{Size: 1, Root: treaty.HashOf([]byte(arg))}
		for _, name := range signers {
			cfg := configs[name]
			signer := must(treaty.NewSigner(f.Net, cfg.Nation, cfg.Keys.Treaty))
			switch verb {
			case "cosign":
				must(f.Net.Ledger().Cosign(cfg.Nation, cfg.Keys.Cosign, checkpoint, 1))
			case "wish":
				w := treaty.RoundChange{Height: 1, Round: round}
				if lock, err := strconv.ParseUint(arg, 10, 64); err == nil {
					w.Prepared = &treaty.Certificate{Height: 1, Round: lock, Step: treaty.StepPrepare}
				}
				must(signer.Sign(treaty.TypeRoundChange, treaty.Encode(w)))
			default:
				step := map[string]treaty.Step{"prepare": treaty.StepPrepare, "commit": treaty.StepCommit}[verb]
				v := treaty.Vote{Height: 1, Round: round, Step: step, Checkpoint: checkpoint}
				must(signer.Sign(treaty.TypeVote, treaty.Encode(v)))
			}
		}
	}
	return audit.takeViolations()
}

// Would catch an audit that misses a broken rule, or that rejects a statement that the rules allow.
func TestVoteAuditRules(t *testing.T) {
	t.Parallel()
	const locked = "AB prepare 0 x; A commit 0 x;"
	for _, c := range []struct{ name, script, want string }{
		{"one round", "AB prepare 0 x; AB commit 0 x; C cosign 0 x", ""},
		{"a vote is repeated after a wish", locked + "A wish 1 0; A prepare 0 x; A commit 0 x", ""},
		{"a stored commit is sent after a wish", "AB prepare 0 x; A wish 1 0; A commit 0 x", ""},
		{"a quorum without the lock", locked + "A wish 1 0; BC wish 1 -; A prepare 1 y", ""},
		{"the lock is prepared again", locked + "A wish 1 0; B wish 1 -; C prepare 1 x", ""},
		{"two prepares", "A prepare 0 x; A prepare 0 y", "R1"},
		{"two commits", locked + "A commit 0 y", "R1"},
		{"too few prepares", "A prepare 0 x; B prepare 0 y; A commit 0 x", "R2"},
		{"prepares of another round", locked + "BC wish 1 -; B commit 1 x", "R2"},
		{"a prepare after a wish", "A wish 1 -; A prepare 0 x", "R3"},
		{"a commit after a wish", "AB prepare 0 x; A wish 1 -; A commit 0 x", "R3"},
		{"a wish without its lock", locked + "A wish 1 -", "R3"},
		{"a wish with an old lock", locked + "BC wish 1 -; BC prepare 1 y; A commit 1 y; A wish 2 0", "R3"},
		{"too few wishes", "A wish 1 -; B wish 2 -; A prepare 1 x", "R4"},
		{"the lock is ignored", locked + "A wish 1 0; B wish 1 -; C prepare 1 y", "R4"},
		{"too few commits", locked + "A cosign 0 x", "R5"},
		{"commits of two rounds", locked + "BC wish 1 -; BC prepare 1 x; B commit 1 x; B cosign 0 x", "R5"},
		{"another checkpoint is cosigned", locked + "B commit 0 x; A cosign 0 y", "R5"},
	} {
		got := auditScript(t, c.script)
		if c.want == "" && len(got) > 0 || c.want != "" && (len(got) != 1 || !strings.Contains(got[0], c.want+":")) {
			t.Errorf("%s: got %q, want %q", c.name, got, c.want)
		}
	}
}

// errorLog collects the errors that a World reports, instead of failing the test.
type errorLog struct {
	testing.TB
	errors []string
}

func (l *errorLog) Errorf(format string, args ...any) {
	l.errors = append(l.errors, fmt.Sprintf(format, args...))
}

// All nations are restored from old disk images without --from-backup, so no peer remembers the later votes and they
// vote again. Would catch an audit that does not observe real nodes, forgets their votes with their disks, or fails no
// test.
func TestVoteAuditOutlastsDisks(t *testing.T) {
	t.Parallel()
	forEachSeed(t, func(t *testing.T, seed uint64) {
		log := &errorLog{TB: t}
		w := New(log, Options{Seed: seed})
		w.StartAll()
		w.Ready()
		w.Stop(all(4)...)
		var images []*vfs.MemFS
		for _, s := range w.seats {
			images = append(images, s.disk.mem.CrashClone(vfs.CrashCloneCfg{}))
		}
		w.StartAll()
		for range 3 {
			w.SubmitFinal(0, "after the backup", time.Minute)
		}
		if found := w.votes.takeViolations(); len(found) > 0 {
			t.Errorf("before the restore: %q", found)
		}
		for i, image := range images {
			w.restore(i, image)
		}
		w.StartAll()
		for range 3 {
			w.SubmitFinal(1, "after the restore", time.Minute)
		}
		w.Close()
		if !slices.ContainsFunc(log.errors, func(e string) bool { return strings.Contains(e, errSecondVote.Error()) }) {
			t.Errorf("the second votes are not reported: %q", log.errors)
		}
		if n := w.votes.checked; n.votes == 0 || n.cosignatures == 0 {
			t.Errorf("the audit has checked %+v", n)
		}
	})
}
