package node

import (
	"truceline/node/inquiry/exhibitstore"
	"truceline/node/peer"
)

// earlierFolders returns the data folders of the machine's earlier accords, which may hold exhibits.
func (c *Config) earlierFolders() (earlier []exhibitstore.Earlier) {
	for _, a := range c.earlierSiblings() {
		switch {
		case a.Node != nil:
			earlier = append(earlier, exhibitstore.Earlier{FS: a.Node.cfg.FS, Dir: a.Node.cfg.Dir})
		case a.Archive != nil:
			earlier = append(earlier, exhibitstore.Earlier{FS: a.Archive.cfg.FS, Dir: a.Archive.cfg.Dir, Ended: true})
		}
	}
	return earlier
}

func (n *Node) openExhibits() error {
	cfg := &n.cfg
	n.exhibits = exhibitstore.New(exhibitstore.Config{
		FS: cfg.FS, Dir: cfg.Dir, CopyDir: cfg.EvidenceCopy, Earlier: cfg.earlierFolders, Log: n.log,
		Filed: func() ([]exhibitstore.File, error) {
			return exhibitstore.FiledBy(n.member.DB(), cfg.Net, cfg.Nation, n.member.Ledger().Entry)
		},
	})
	n.member.Mesh().Handle(peer.MethodExhibit, n.exhibits.Serve)
	return nil
}
