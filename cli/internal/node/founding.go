package node

import (
	"errors"
	"fmt"
	"slices"

	"truceline/cli/internal/document"
	"truceline/cli/internal/nodedir"
	"truceline/cli/internal/term"
	"truceline/internal/exit"
	"truceline/treaty"
)

// founding is an accord that a node is about to join, read from its founding document or from a link that leads to it.
type founding struct {
	*treaty.Network
	document []byte
	// link is the encoded link if the governments named this accord by signed handovers, because the predecessor's
	// network could no longer finalize. Otherwise it is nil.
	link   []byte
	linked *treaty.Link
}

func readFounding(file string) (f founding, err error) {
	b, err := term.ReadFile(file, treaty.MaxLink)
	if err != nil {
		return f, err
	}
	f.document = b
	if l, err := treaty.DecodeLink(b); err == nil && len(l.Founding) > 0 {
		if f.document = l.Founding; len(l.Handovers) > 0 {
			f.link, f.linked = b, l
		}
	}
	f.Network, err = treaty.VerifyFounding(f.document)
	return f, exit.BadInput(document.Explain(err, file, b, document.Founding))
}

// predecessor returns the accord in the node's folder that f succeeds. If f came with a link that the governments
// signed (a handover), it verifies that link with the predecessor's keys.
func (f *founding) predecessor(dir string, accords []nodedir.Accord) (*nodedir.Accord, error) {
	i := slices.IndexFunc(accords, func(a nodedir.Accord) bool { return a.Net.Digest == f.Accord.Follows })
	if i < 0 {
		return nil, exit.BadInput(fmt.Errorf("accord %s follows none of the accords in %s: is it the right document?",
			f.Digest.Short(), dir))
	}
	err := errors.Join(f.Accord.CheckRules(), f.Accord.CheckFollows(accords[i].Net.Accord))
	if err == nil && f.link != nil {
		_, err = accords[i].Net.HandedOver(f.linked)
	}
	return &accords[i], exit.BadInput(err)
}
