//go:build !linux

package database

// identityOf is implemented only on Linux.
func identityOf(any) (p FileIdentity, ok bool) { return p, false }

func inheritOwner(uintptr, any) {}
