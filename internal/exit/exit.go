// Package exit classifies errors by the exit code with which they end a command.
package exit

import (
	"context"
	"errors"
	"fmt"
)

// Exit codes. The documentation of package cli defines their meaning.
const (
	No          = 1
	Usage       = 2
	NoAnswer    = 3
	Interrupted = 130
)

// Error is an error with an exit code.
type Error struct {
	Code int
	Err  error
}

func (e *Error) Error() string { return e.Err.Error() }
func (e *Error) Unwrap() error { return e.Err }

// Usagef returns a formatted error with exit code 2, for a wrong command line.
func Usagef(format string, args ...any) error {
	return &Error{Usage, fmt.Errorf(format, args...)}
}

// BadInput wraps err with exit code 2, for an unusable file or folder. It returns nil if err is nil.
func BadInput(err error) error {
	if err == nil {
		return nil
	}
	return &Error{Usage, err}
}

// Unreachable wraps err with exit code 3, for a node that gives no usable response.
func Unreachable(err error) error { return &Error{NoAnswer, err} }

// ErrAnswerIsNo ends a command with exit code 1 and no further message, after it has printed a negative result.
var ErrAnswerIsNo = &Error{No, errors.New("")}

// Code returns the exit code for a command that ends with err.
func Code(err error) int {
	if err == nil {
		return 0
	}
	if e, ok := errors.AsType[*Error](err); ok {
		return e.Code
	}
	if errors.Is(err, context.Canceled) {
		return Interrupted
	}
	return No
}
