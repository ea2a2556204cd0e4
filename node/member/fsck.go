package member

import "truceline/node/member/internal/fsck"

// FsckConfig selects the stopped node that Fsck checks.
type FsckConfig = fsck.Config

// FsckReport lists the damage that a check has found, and the results of a repair.
type FsckReport fsck.Report

// Mended reports whether the node was intact or has been fully repaired.
func (r *FsckReport) Mended() bool { return (*fsck.Report)(r).Mended() }

// Fsck checks a stopped node, and repairs it if cfg.Repair is set. An error means that the check itself failed.
func Fsck(cfg FsckConfig) (*FsckReport, error) {
	r, err := fsck.Run(cfg)
	return (*FsckReport)(r), err
}
