package observer_test

import (
	"bytes"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"testing"
	"time"

	ucli "github.com/urfave/cli/v2"

	"truceline/cli/internal/verdict"
	"truceline/internal/liar"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// Would catch a verified list that stays on a replaced ledger, that cannot reach the earlier one, or that follows a node
// to an accord without a link.
func TestListFollowsTheLink(t *testing.T) {
	t.Chdir(t.TempDir())
	old := newLog(treatytest.New(4))
	next := newLog(treatytest.NextOf(old.Fixture, treaty.TimeOf(time.Now().Add(-time.Hour)), old.Net.Nations(), nil))
	earlier, later := old.judge("A", nil).String(), next.judge("B", nil).String()
	unlinked := newMachine(t, old, next)
	old.name(next)
	both := newMachine(t, old, next)
	denying := &liar.Proxy{Node: both}
	denying.Tell(liar.Known["the accord has no successor"])
	for name, b := range map[string][]byte{"old.cbor": old.Founding(), "old.txt": old.Net.Policy(), "next.cbor": next.Founding()} {
		if err := os.WriteFile(name, b, 0o644); err != nil {
			t.Fatal(err)
		}
	}
	const followed = "Signed records link it"
	atOld, atNext := "/accords/"+old.Net.Digest.String(), "/accords/"+next.Net.Digest.String()
	for i, x := range []struct {
		node               http.Handler
		below, flag, value string
		id, says           string
	}{
		{both, "", "--policy", "old.cbor", later, followed},
		{both, "", "--policy", "old.txt", later, followed},
		{both, "", "--fingerprint", old.Net.Digest.Fingerprint(), later, followed},
		{denying, "", "--policy", "old.cbor", later, followed},
		{both, "", "--fingerprint", next.Net.Digest.Spoken(), later, "The earlier accord"},
		{both, atOld, "--policy", "next.cbor", earlier, "takes over at"},
		{both, atOld, "--fingerprint", next.Net.Digest.String(), earlier, followed},
		{newMachine(t, old), "", "--policy", "old.cbor", "", "add " + atOld + " to --from"},
		{newMachine(t, next), "", "--policy", "old.cbor", "", "lacks the ledger of yours"},
		{unlinked, "", "--policy", "old.cbor", earlier, "VERIFIED: all 1 verdicts"},
		{unlinked, atNext, "--policy", "old.cbor", "", "no verified link leads"},
	} {
		var out, notes bytes.Buffer
		server := httptest.NewServer(x.node)
		app := &ucli.App{
			Commands: []*ucli.Command{verdict.Command()}, Writer: &out, ErrWriter: &notes,
			ExitErrHandler: func(*ucli.Context, error) {},
		}
		err := app.RunContext(t.Context(), []string{
			"truceline", "verdict", "list", "--from", server.URL + x.below, x.flag, x.value, "--checkpoint", t.TempDir() + "/seen",
		})
		server.Close()
		if err != nil {
			notes.WriteString(err.Error())
		}
		said := strings.Join(strings.Fields(notes.String()), " ")
		if (err == nil) != (x.id != "") || !strings.Contains(out.String(), x.id) || !strings.Contains(said, x.says) {
			t.Errorf("case %d:\n%s%s", i, &out, &notes)
		}
	}
}
