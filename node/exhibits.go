package node

import (
	"context"

	"truceline/node/internal/exhibitstore"
	"truceline/node/peer"
)

// exhibitStore returns the store of the inquiries' files. filed may be nil.
func (c *Config) exhibitStore(filed func() ([]exhibitstore.File, error)) *exhibitstore.Store {
	return exhibitstore.New(exhibitstore.Config{
		FS: c.FS, Dir: c.Dir, CopyDir: c.EvidenceCopy, Earlier: c.earlierFolders, Filed: filed, Log: c.Log,
	})
}

func (c *Config) earlierFolders() (earlier []exhibitstore.Earlier) {
	for _, a := range c.siblings().Accords() {
		switch {
		case a.Net == nil || a.Net.Accord.Epoch >= c.Net.Accord.Epoch:
		case a.Node != nil:
			earlier = append(earlier, exhibitstore.Earlier{FS: a.Node.cfg.FS, Dir: a.Node.cfg.Dir})
		case a.Archive != nil:
			earlier = append(earlier, exhibitstore.Earlier{FS: a.Archive.cfg.FS, Dir: a.Archive.cfg.Dir, Ended: true})
		}
	}
	return earlier
}

func (n *Node) openExhibits() error {
	n.exhibits = n.cfg.exhibitStore(nil)
	n.member.Mesh().Handle(peer.MethodExhibit, n.exhibits.Serve)
	return nil
}

func (n *Node) runExhibits(ctx context.Context) error {
	n.exhibits.Run(ctx, n.member.Mesh())
	return nil
}
