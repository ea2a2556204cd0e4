// Package confined reads exhibits in a sandbox. Use it instead of exhibit.Read in any process that can reach private
// keys, because a member can submit a file with any content.
package confined

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"time"

	"truceline/node/inquiry/exhibit"
	"truceline/node/inquiry/exhibit/sandbox"
)

var parser = sandbox.Register("exhibit",
	sandbox.Limits{CPU: 10 * time.Second, Wall: time.Minute, Memory: 512 << 20, Output: 16 << 20},
	func(r *io.SectionReader) []byte {
		b, _ := json.Marshal(exhibit.Read(r, r.Size())) // an error gives empty output, which the parent process refuses
		return b
	})

// A Reading is the result of Read. Its Description also reports Failure and Unconfined as text.
type Reading struct {
	*exhibit.Description
	// Failure is the reason why the description is empty, or nil.
	Failure error
	// Unconfined names any sandbox restriction that this machine could not apply. It is normally empty.
	Unconfined string
}

// Final reports whether another attempt on the same file would give the same result.
func (r Reading) Final() bool { return !errors.Is(r.Failure, sandbox.ErrNotStarted) }

// Read describes a file like exhibit.Read. It returns an error only if reading from r fails.
func Read(r io.ReaderAt, size int64) (Reading, error) {
	result, err := parser.Run(r, size)
	if err != nil && !errors.Is(err, sandbox.ErrFailed) && !errors.Is(err, sandbox.ErrNotStarted) {
		return Reading{}, err
	}
	return readingOf(result, err), nil
}

func readingOf(result sandbox.Result, failure error) Reading {
	r := Reading{Failure: failure, Unconfined: result.Unconfined}
	if r.Failure == nil {
		r.Description, r.Failure = decode(result.Output)
	}
	if r.Failure != nil {
		r.Description = exhibit.Unparsed(r.Failure)
	}
	if r.Unconfined != "" {
		r.Problems = append(r.Problems, "on this machine "+r.Unconfined)
	}
	return r
}

// maxValues bounds the JSON values in the parser's output, because a decoded value may take far more memory than its
// text.
const maxValues = 500_000

func decode(output []byte) (*exhibit.Description, error) {
	d, err := new(exhibit.Description), errors.New("it is too large")
	if bytes.Count(output, []byte(",")) < maxValues {
		err = json.Unmarshal(output, d)
	}
	if err == nil {
		err = d.Check()
	}
	if err != nil {
		return nil, fmt.Errorf("the parser's output is invalid: %w", err)
	}
	return d, nil
}
