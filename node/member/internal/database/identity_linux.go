package database

import "syscall"

func identityOf(sys any) (p FileIdentity, ok bool) {
	st, ok := sys.(*syscall.Stat_t)
	if !ok {
		return p, false
	}
	return FileIdentity{Inode: st.Ino, Changed: st.Ctim.Nano()}, true
}

// inheritOwner gives root's new file to the owner of its folder. If the service did that later, the file's identity
// would change. A failure only causes backup mode then.
func inheritOwner(file uintptr, folder any) {
	if st, ok := folder.(*syscall.Stat_t); ok && syscall.Geteuid() == 0 {
		_ = syscall.Fchown(int(file), int(st.Uid), int(st.Gid))
	}
}
