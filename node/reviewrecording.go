package node

import (
	"fmt"
	"net/http"
	"strconv"

	"truceline/node/casefile"
	"truceline/node/kept"
	"truceline/sensorio/recording"
	"truceline/treaty"
)

// maxRecordings is how many of a case's recordings its page brings with it.
const maxRecordings = 6

// groundView is a detection as the duty officer's page tells of it, with what its sensor recorded if that is this
// nation's.
type groundView struct {
	Text     string
	Recorded []recordedView
}

type recordedView struct {
	Address string
	Sound   bool
}

// recorded are the sounds and pictures of a cited detection, and where this listener has them.
func (n *Node) recorded(incident treaty.Hash, d *casefile.CitedDetection) (out []recordedView) {
	for i, part := range n.recordingOf(treaty.Ref{Seal: d.Seal, Index: d.Index}) {
		out = append(out, recordedView{
			fmt.Sprintf("/review/%s/recording/%s/%d/%d", incident, d.Seal, d.Index, i),
			part.MediaType == recording.WAV,
		})
	}
	return out
}

// recordingOf is what can be heard and seen of this nation's own detection, as far as it is kept.
func (n *Node) recordingOf(ref treaty.Ref) []recording.Part {
	c, err := n.exhibitor().ownSeal(ref)
	if err != nil || c == nil {
		return nil
	}
	m, err := kept.Open(n.member.DB()).Message(c.seal.Seal, ref.Index)
	if err != nil {
		return nil
	}
	return recording.PartsOf(m.MediaType, m.Bytes)
}

// getRecorded answers with one sound or picture.
func (n *Node) getRecorded(w http.ResponseWriter, r *http.Request) {
	seal, err := treaty.ParseHash(r.PathValue("seal"))
	index, err2 := strconv.ParseUint(r.PathValue("index"), 10, 32)
	part, err3 := strconv.ParseUint(r.PathValue("part"), 10, 8)
	if err != nil || err2 != nil || err3 != nil {
		http.Error(w, "no such recording", http.StatusNotFound)
		return
	}
	parts := n.recordingOf(treaty.Ref{Seal: seal, Index: uint32(index)})
	if part >= uint64(len(parts)) {
		http.Error(w, "no such recording is kept here", http.StatusNotFound)
		return
	}
	w.Header().Set("Content-Type", parts[part].MediaType)
	_, _ = w.Write(parts[part].Bytes) // the client may be gone
}
