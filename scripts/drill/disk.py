#!/usr/bin/env python3
"""A slow disk: shows a directory at another place, where each write and sync takes longer than it has to.

usage: disk.py DIRECTORY PLACE DELAY_FILE

DELAY_FILE holds the delay in milliseconds, 0 for none, and may change at any time. With the word "fail" in it every
call ends with an I/O error, with "hang" no sync of a file returns, except for segments, and with "freeze" no write or sync.
With "sync 300" or "read 300" only syncs or reads are delayed.
Ends when PLACE is unmounted, or with SIGTERM.
Linux only; needs root and Python 3 with fusepy (on Debian: apt-get install -y python3-fusepy).
"""
import contextlib
import errno
import os
import sys
import time

try:
    import fusepy as fuse
except ImportError:
    import fuse

WRITING = ("write", "fsync", "fsyncdir")


class SlowDisk(fuse.Operations):
    # Otherwise the kernel asks for the file's capabilities before each write, which doubles the calls.
    getxattr = None

    def __init__(self, root, delay_file):
        self.root, self.delay_file = root, delay_file

    def __call__(self, operation, *arguments):
        state = self._state()
        # FUSE locks a file during its sync, so the hanging sync of a segment would be a hanging write too.
        while (state == "hang" and operation == "fsync" and not arguments[0].endswith(".log")) or (
                state == "freeze" and operation in WRITING):
            time.sleep(0.05)
            state = self._state()
        if state == "fail" and operation not in ("release", "releasedir", "destroy"):
            raise fuse.FuseOSError(errno.EIO)
        if operation in WRITING and state.isdigit() and int(state):
            time.sleep(int(state) / 1000)
        kind, _, delay = state.partition(" ") if operation in ("read", "fsync") else ("", "", "")
        if delay and operation.endswith(kind):
            time.sleep(int(delay) / 1000)
        return super().__call__(operation, *arguments)

    def _state(self):
        with open(self.delay_file) as file:
            return file.read().strip()

    def _real(self, path):
        return self.root + path

    def write(self, path, data, offset, fh):
        return os.pwrite(fh, data, offset)

    def fsync(self, path, datasync, fh):
        (os.fdatasync if datasync else os.fsync)(fh)

    def fsyncdir(self, path, datasync, fh):
        directory = os.open(self._real(path), os.O_RDONLY)
        try:
            os.fsync(directory)
        finally:
            os.close(directory)

    def read(self, path, size, offset, fh):
        return os.pread(fh, size, offset)

    def open(self, path, flags):
        # A direct read needs an aligned buffer, which Python does not have. It still passes the cache of the mount.
        return os.open(self._real(path), flags & ~os.O_DIRECT)

    def create(self, path, mode, fi=None):
        return os.open(self._real(path), os.O_RDWR | os.O_CREAT, mode)

    def release(self, path, fh):
        os.close(fh)

    def flush(self, path, fh):
        return 0

    def truncate(self, path, length, fh=None):
        os.truncate(self._real(path) if fh is None else fh, length)

    def getattr(self, path, fh=None):
        found = os.fstat(fh) if fh else os.lstat(self._real(path))
        names = ("st_atime", "st_ctime", "st_gid", "st_mode", "st_mtime", "st_nlink", "st_size", "st_uid", "st_blocks")
        return {name: getattr(found, name) for name in names}

    def statfs(self, path):
        found = os.statvfs(self._real(path))
        names = ("f_bavail", "f_bfree", "f_blocks", "f_bsize", "f_favail", "f_ffree", "f_files", "f_flag", "f_frsize", "f_namemax")
        return {name: getattr(found, name) for name in names}

    def access(self, path, mode):
        if not os.access(self._real(path), mode):
            raise fuse.FuseOSError(errno.EACCES)

    def readdir(self, path, fh):
        return [".", "..", *os.listdir(self._real(path))]

    def mkdir(self, path, mode):
        os.mkdir(self._real(path), mode)

    def rmdir(self, path):
        os.rmdir(self._real(path))

    def unlink(self, path):
        os.unlink(self._real(path))

    def rename(self, old, new):
        os.rename(self._real(old), self._real(new))

    def link(self, target, source):
        os.link(self._real(source), self._real(target))

    def symlink(self, target, source):
        os.symlink(source, self._real(target))

    def readlink(self, path):
        return os.readlink(self._real(path))

    def chmod(self, path, mode):
        os.chmod(self._real(path), mode)

    def chown(self, path, uid, gid):
        os.chown(self._real(path), uid, gid)

    def utimens(self, path, times=None):
        os.utime(self._real(path), times)


def main():
    if len(sys.argv) != 4:
        sys.exit(__doc__)
    root, place, delay_file = (os.path.abspath(word) for word in sys.argv[1:])
    # Linux shares the processor between sessions. In that of the drill's clients, a busy machine would add to the delay.
    with contextlib.suppress(PermissionError):
        os.setsid()
    # Several threads, or one slow write would hold up all other requests.
    fuse.FUSE(
        SlowDisk(root, delay_file), place, foreground=True, nothreads=False, big_writes=True, fsname="tidemark-drill")


if __name__ == "__main__":
    main()
