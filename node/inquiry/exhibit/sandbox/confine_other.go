//go:build !linux || !(amd64 || arm64)

package sandbox

import "errors"

func checkPlatform() error { return errors.New("only Linux on amd64 and arm64 is supported") }

func confine(Limits) error { return checkPlatform() }
