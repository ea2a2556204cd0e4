package node

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"

	"truceline/node/member"
	"truceline/treaty"
	"truceline/treaty/treatytest"
)

// Would catch a node that is not reopened after backup mode, a FromBackup that applies again and so keeps it in that
// mode, and a node that is reopened after a failure.
func TestSuperviseReopens(t *testing.T) {
	f := treatytest.New(4)
	ks := f.Keys["AUT"]
	cfg := Config{
		Settings: member.Settings{
			Dir: "/data", FS: vfs.NewMem(), Net: f.Net, Nation: "AUT",
			Keys:   Keys{Treaty: ks.Treaty, Cosign: ks.Cosign, Node: ks.Node},
			Listen: []string{"/ip4/127.0.0.1/tcp/0"}, Peers: map[treaty.Nation][]string{}, FromBackup: true,
			Log: slog.New(slog.DiscardHandler),
		},
	}
	ended, cancel := context.WithCancel(t.Context())
	cancel()
	failed := errors.New("the disk is gone")
	results := []error{fmt.Errorf("%w: in", member.ErrAgain), fmt.Errorf("%w: out", member.ErrAgain), failed, nil}
	var fromBackup []bool
	err := Supervise(cfg, func(n *Node) error {
		fromBackup = append(fromBackup, n.cfg.FromBackup)
		if err := n.Run(ended); err != nil {
			t.Fatal(err)
		}
		return results[len(fromBackup)-1]
	})
	if !errors.Is(err, failed) || !slices.Equal(fromBackup, []bool{true, false, false}) {
		t.Errorf("got %v after %d runs, with FromBackup %v", err, len(fromBackup), fromBackup)
	}
	cfg.Nation = "XXX"
	if err := Supervise(cfg, func(*Node) error { return nil }); err == nil {
		t.Error("a node of an unknown nation was opened")
	}
}
