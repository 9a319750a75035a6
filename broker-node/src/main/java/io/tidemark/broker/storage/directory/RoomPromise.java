package io.tidemark.broker.storage.directory;

/**
 * Sets aside the disk space that one copy of a replica still needs, so that no other copy plans with it (D13). A
 * follower that catches up holds one, and so does a move between disks. Not thread-safe.
 */
public final class RoomPromise {
    private final DiskRoom room;
    private final CopyAccounts.Account account;
    /** The bytes that are promised and not written yet. */
    private long bytes;

    public RoomPromise(DiskRoom room) {
        this.room = room;
        this.account = room.account();
    }

    public DiskRoom room() {
        return room;
    }

    /** Changes the promise to that many bytes. Returns false, and holds nothing, if they would reach the reserve. */
    public boolean hold(long needed) {
        // A copy that runs may use a part of the margin, or its own index could stop it.
        return hold(needed, bytes > 0 ? room.marginBytes() / 2 : 0);
    }

    /** Like {@link #hold(long)}, but these bytes may take half of the reserve. */
    public boolean holdIntoReserve(long needed) {
        return hold(needed, room.marginBytes() + room.reserveBytes() / 2);
    }

    private boolean hold(long needed, long slack) {
        synchronized (account) {
            release();
            if (needed - slack > room.roomForCopies()) {
                return false;
            }
            bytes = needed;
            account.promised += needed;
            return true;
        }
    }

    /** Call this after each write: its bytes count as used until the disk is measured again. */
    public void wrote(long written) {
        synchronized (account) {
            long kept = Math.min(bytes, written);
            bytes -= kept;
            account.promised -= kept;
            account.written += written;
        }
    }

    public void release() {
        synchronized (account) {
            account.promised -= bytes;
            bytes = 0;
        }
    }
}
