package treaty

import "errors"

// Sentinel errors for invalid outside input and failed signing. Callers wrap them with context, and users see the whole
// wrapped message.
var (
	// ErrMalformed means that input is not the canonical encoding of a valid value. Refuse it; never repair it.
	ErrMalformed = errors.New("malformed")
	// ErrTooLarge means that input exceeds a limit of limits.go. Refuse it before parsing more.
	ErrTooLarge = errors.New("too large")
	// ErrWrongAccord means that a message is signed under another accord or epoch, and so belongs to another network.
	ErrWrongAccord = errors.New("wrong accord")
	// ErrUnknownNation means that the signer is not a member of the accord.
	ErrUnknownNation = errors.New("not in the roster")
	// ErrBadSignature means that a signature does not verify under the signer's key.
	ErrBadSignature = errors.New("bad signature")
	// ErrNotFinal means that a proof does not lead to a checkpoint with the cosignatures that the C2SP policy file
	// requires.
	ErrNotFinal = errors.New("not proven final")
	// ErrNoQuorum means that there are fewer valid signatures than the accord's quorum.
	ErrNoQuorum = errors.New("no quorum")
	// ErrNotSigned means that signing failed, which can happen with a key in a hardware token or behind an agent. The
	// caller may retry.
	ErrNotSigned = errors.New("not signed")
	// ErrNoConflict means that an honest nation could have signed both statements, so they prove no misbehaviour.
	ErrNoConflict = errors.New("no contradiction")
)
