package term

import (
	"context"
	"errors"
	"fmt"
)

// Exit codes. The documentation of package cli defines their meaning.
const (
	ExitNo          = 1
	ExitUsage       = 2
	ExitUnreachable = 3
	ExitInterrupted = 130
)

// ExitError is an error with an exit code.
type ExitError struct {
	Code int
	Err  error
}

func (e *ExitError) Error() string { return e.Err.Error() }
func (e *ExitError) Unwrap() error { return e.Err }

// Usagef returns a formatted error with exit code 2, for a wrong command line.
func Usagef(format string, args ...any) error {
	return &ExitError{ExitUsage, fmt.Errorf(format, args...)}
}

// BadInput wraps err with exit code 2, for an unusable file or folder. It returns nil if err is nil.
func BadInput(err error) error {
	if err == nil {
		return nil
	}
	return &ExitError{ExitUsage, err}
}

// Unreachable wraps err with exit code 3, for a node that gives no usable response.
func Unreachable(err error) error { return &ExitError{ExitUnreachable, err} }

// ErrAnswerIsNo ends a command with exit code 1 and no further message, after it has printed a negative result.
var ErrAnswerIsNo = &ExitError{ExitNo, errors.New("")}

// ExitCode returns the exit code for a command that ends with err.
func ExitCode(err error) int {
	if err == nil {
		return 0
	}
	if e, ok := errors.AsType[*ExitError](err); ok {
		return e.Code
	}
	if errors.Is(err, context.Canceled) {
		return ExitInterrupted
	}
	return ExitNo
}
