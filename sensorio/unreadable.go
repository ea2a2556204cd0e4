package sensorio

import (
	"errors"
	"fmt"

	"truceline/treaty"
)

// MediaUnread is the media type of the message with which a source reports that a file cannot be parsed into sensors'
// messages. Such a report always becomes a dead letter, because operators look for unreadable input among the dead
// letters.
const MediaUnread = "text/plain; profile=unread"

var errUnread = errors.New("the file cannot be read")

// Unread returns a message that reports that the file at the given path, or the rest of it, cannot be read.
func Unread(path string, why error) Raw {
	return Raw{Peer: path, MediaType: MediaUnread, Bytes: fmt.Appendf(nil, "%s: %v", path, why)}
}

// errNoMessages reports a non-empty file that was read to its end without yielding a message.
var errNoMessages = errors.New("nothing was found in it, and it is not empty: is the format right?")

// isSourceNotice reports whether a media type marks a message that the source created itself, about lost or unreadable
// input, rather than a sensor's message.
func isSourceNotice(mediaType string) bool { return mediaType == MediaLoss || mediaType == MediaUnread }

// decodeUnread is the decoder for the messages with which a source reports an unreadable file (see [Unread]). It always
// fails with the message's text, so that the message becomes a dead letter.
func decodeUnread(r Raw) ([]treaty.Detection, error) {
	return nil, fmt.Errorf("%w: %s", errUnread, r.Bytes)
}
