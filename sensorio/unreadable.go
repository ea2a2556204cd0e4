package sensorio

import (
	"errors"
	"fmt"

	"truceline/treaty"
)

// MediaUnread marks what a source says of a file that cannot be cut into messages. It never decodes: a dead letter is
// where people look for what a source could not read.
const MediaUnread = "text/plain; profile=unread"

var errUnread = errors.New("the file cannot be read")

// Unread is the message that says why a file of this path cannot be read, or read on.
func Unread(path string, why error) Raw {
	return Raw{Peer: path, MediaType: MediaUnread, Bytes: fmt.Appendf(nil, "%s: %v", path, why)}
}

// errNothing is about a file that ended well, and brought no message.
var errNothing = errors.New("nothing was found in it, and it is not empty: is the format right?")

// ownWords reports whether a message is the source's own, and none that it brings.
func ownWords(mediaType string) bool { return mediaType == MediaLoss || mediaType == MediaUnread }

// unread decodes what Unread makes: to its words.
func unread(r Raw) ([]treaty.Detection, error) { return nil, fmt.Errorf("%w: %s", errUnread, r.Bytes) }
