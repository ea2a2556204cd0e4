package cli_test

import (
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"

	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// Would catch an export that a reader of the other accord cannot verify, a result that hides the link, and one that
// rests on retired keys or on a link to a stranger.
func TestExportsFollowTheLink(t *testing.T) {
	x, dir := newChangeover(t, 0), t.TempDir()
	in := func(name string) string { return filepath.Join(dir, name) }
	old, next := save(t, "old.cbor", x.old.Founding()), save(t, "next.cbor", x.next.Founding())
	link := save(t, "next.link", treaty.Encode(x.old.LinkTo(x.next.Fixture)))
	forward := x.old.Net.Digest.Short() + " (trusted), then " + x.next.Net.Digest.Short() + " (confirmed)"
	back := x.next.Net.Digest.Short() + " (trusted), back to " + x.old.Net.Digest.Short()

	contains(t, exits(t, 0, "consultation", "export", x.continued.String(), "--out", in("new"), "--from", x.url,
		"--fingerprint", x.old.Net.Digest.String()), forward)
	exits(t, 0, "verdict", "export", x.newVerdict.String(), "--out", in("new.txt"), "--from", x.url)
	exits(t, 0, "verdict", "export", x.newVerdict.String(), "--dir", in("new verdict"), "--from", x.url)
	stranger := treatytest.New(5)
	for _, name := range []string{"new", "new.txt", "new verdict"} {
		for _, trust := range [][]string{{old}, {old, link}, {"--fingerprint", x.old.Net.Digest.Spoken()}} {
			contains(t, exits(t, 0, append([]string{"verify", in(name)}, trust...)...), "VERIFIED", forward)
		}
		exits(t, 1, "verify", in(name), "--fingerprint", stranger.Net.Digest.String())
	}
	contains(t, x.next.signAnswerTrusting(0, in("new"), x.old.Net), forward)
	exits(t, 0, "ledger", "save", x.url, "--policy", next, "--out", in("ledger"))
	exits(t, 1, "verify", in("ledger"), old)
	contains(t, exits(t, 0, "verify", in("ledger"), old, link), forward)

	// The old accord's page prints the short id, and the address of the node.
	exits(t, 0, "consultation", "export", x.first.Short(), "--out", in("old"), "--from", x.url)
	exits(t, 0, "verdict", "export", x.oldVerdict.String(), "--out", in("old.txt"), "--from", x.url)
	synctest.Test(t, func(t *testing.T) {
		time.Sleep(time.Until(x.next.Net.Accord.Founded.Std()) + time.Hour)
		for _, name := range []string{"old", "old.txt"} {
			contains(t, exits(t, 0, "verify", in(name), next), back)
			contains(t, exits(t, 0, "verify", in(name), "--fingerprint", x.next.Net.Digest.String()), back)
		}
		time.Sleep(treaty.LateEvidence)
		for _, name := range []string{"old", "old.txt"} {
			contains(t, exits(t, 1, "verify", in(name), next), "has ended", "--fingerprint "+x.old.Net.Digest.String())
			exits(t, 0, "verify", in(name), "--fingerprint", x.old.Net.Digest.String())
		}
	})
}
