package saves

import "syscall"

// networkTypes are Linux's magic numbers of file systems that other machines can change without an
// event on this one.
var networkTypes = map[uint32]bool{
	0x6969:     true, // NFS
	0xff534d42: true, // CIFS
	0xfe534d42: true, // SMB 2
	0x01021997: true, // 9P
	0x00c36400: true, // Ceph
}

// Remote reports whether a directory is known to be on a network file system.
func Remote(dir string) bool {
	var fs syscall.Statfs_t
	return syscall.Statfs(dir, &fs) == nil && networkTypes[uint32(fs.Type)]
}
