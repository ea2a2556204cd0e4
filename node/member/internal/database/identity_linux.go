package database

import "syscall"

func identityOf(sys any) (p FileIdentity, ok bool) {
	st, ok := sys.(*syscall.Stat_t)
	if !ok {
		return p, false
	}
	return FileIdentity{Inode: st.Ino, Changed: st.Ctim.Nano()}, true
}
