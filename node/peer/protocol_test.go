package peer

import (
	"slices"
	"testing"
	"time"
)

// Would catch a peer that never counts as serving an optional method, because the list of protocols that it sent while
// starting has overwritten its complete list.
func TestStaleProtocolsAreReplaced(t *testing.T) {
	serve := func(_ int, m *member) { m.mesh.Handle(MethodExhibit, m.mesh.serve[MethodPing]) }
	bubble(t, 4, serve, func(_ *wire, ms []*member) {
		if err := ms[0].host.Peerstore().SetProtocols(ms[1].host.ID()); err != nil {
			t.Fatal(err)
		}
		if slices.Contains(ms[0].mesh.Serving(MethodExhibit), ms[1].nation) {
			t.Fatal("the peer's protocols are still known")
		}
		time.Sleep(2 * pingEvery)
		if got := ms[0].mesh.Serving(MethodExhibit); len(got) != 3 {
			t.Errorf("only %v serve exhibits", got)
		}
	})
}
