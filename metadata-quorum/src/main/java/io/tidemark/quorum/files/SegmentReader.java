package io.tidemark.quorum.files;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.function.Consumer;
import java.util.zip.CRC32C;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedInputStream;
import org.apache.ratis.thirdparty.com.google.protobuf.InvalidProtocolBufferException;

/**
 * Reads the entries of one log file in order. The format is that of Ratis, whose own reader stops at the first damage
 * and cannot say where it is. This one reports the damage and continues at the next entry whose checksum is right.
 *
 * <pre>
 * "RaftLog1"  ( varint length, LogEntryProto, CRC32C of both, 4 bytes big-endian )*  0x00*
 * </pre>
 *
 * A crash leaves a torn tail in the file that is still written to: an entry that ends early, or has a sector that still
 * holds the zeros with which Ratis fills the file. Later sectors of that write may be there. If they name the torn entry
 * as committed, the disk may as well have lost the sector, and that counts as damage.
 */
public final class SegmentReader implements Closeable {
    /** A greater length is damage: this is twice what the log accepts. */
    private static final int MAX_ENTRY_BYTES = 16 * 1024 * 1024;

    private static final byte[] HEADER = "RaftLog1".getBytes(StandardCharsets.US_ASCII);
    private static final int CHECKSUM_BYTES = 4;
    private static final int SECTOR_BYTES = 512;

    /** While searching for the next intact entry, its index may be this far ahead of the last one. */
    private static final long PLAUSIBLE_STEP = 10_000_000;

    private static final int TERM_TAG = 1 << 3;
    private static final int INDEX_TAG = 2 << 3;

    private final SegmentFile segment;
    private final Consumer<Finding> findings;
    private final FileWindow window;
    private final CRC32C checksum = new CRC32C();
    private long position;
    private long lastIndex;
    private boolean ended;
    private boolean intact = true;
    private long tear = -1;
    private TermIndex committedBehindTear;

    public SegmentReader(SegmentFile segment, Consumer<Finding> findings) throws IOException {
        this.segment = segment;
        this.findings = findings.andThen(finding -> intact = false);
        this.window = new FileWindow(segment.path());
        this.lastIndex = segment.first() - 1;
        readHeader();
    }

    private void readHeader() throws IOException {
        int at = window.locate(0, HEADER.length);
        position = HEADER.length;
        if (at < 0) {
            ended = true;
            tear = segment.isOpen() ? 0 : -1;
            findings.accept(
                    segment.isOpen()
                            ? Finding.note(segment.path(), 0, "nothing was written yet")
                            : Finding.damage(segment.path(), 0, "the file ends inside its header"));
            return;
        }
        for (int i = 0; i < HEADER.length; i++) {
            if (window.bytes()[at + i] != HEADER[i]) {
                if (segment.isOpen() && onlyZeros(i)) {
                    tear = 0;
                    findings.accept(Finding.note(segment.path(), i, "torn tail: the header was not written yet"));
                    ended = true;
                } else {
                    findings.accept(Finding.damage(segment.path(), i, "this is not the header of a log file"));
                }
                return;
            }
        }
    }

    /** The position where the last returned entry ends. */
    public long position() {
        return position;
    }

    /** Returns the position of the first finding if that looks like a torn tail, otherwise -1. */
    public long tear() {
        return tear;
    }

    /** Returns the last entry behind the {@link #tear} that the file names as committed, or null. */
    public TermIndex committedBehindTear() {
        return committedBehindTear;
    }

    /** Returns the next intact entry, or null at the end. */
    public RawEntry next() throws IOException {
        while (!ended) {
            int length = entryLength(position);
            if (length == 0) {
                end();
            } else {
                LogEntryProto entry = length < 0 ? null : soundEntry(position, length);
                if (entry != null) {
                    return taken(entry, length);
                } else if (!writtenMeanwhile()) {
                    passDamage(length < 0 ? "not an entry" : "wrong checksum");
                }
            }
        }
        return null;
    }

    private RawEntry taken(LogEntryProto entry, int length) {
        long start = position;
        position += varintBytes(length) + (long) length + CHECKSUM_BYTES;
        if (entry.getIndex() != lastIndex + 1) {
            findings.accept(Finding.damage(
                    segment.path(), start, "entry " + entry.getIndex() + " where " + (lastIndex + 1) + " is expected"));
        }
        lastIndex = entry.getIndex();
        return raw(entry, start);
    }

    private RawEntry raw(LogEntryProto entry, long start) {
        RawEntry.Kind kind = entry.hasStateMachineLogEntry()
                ? RawEntry.Kind.METADATA
                : entry.hasMetadataEntry() ? RawEntry.Kind.COMMIT : RawEntry.Kind.CONFIGURATION;
        return new RawEntry(
                entry.getTerm(),
                entry.getIndex(),
                kind,
                data(entry, kind),
                kind == RawEntry.Kind.COMMIT ? entry.getMetadataEntry().getCommitIndex() : -1,
                segment.path(),
                start);
    }

    private static byte[] data(LogEntryProto entry, RawEntry.Kind kind) {
        return switch (kind) {
            case METADATA -> entry.getStateMachineLogEntry().getLogData().toByteArray();
            case CONFIGURATION -> entry.getConfigurationEntry().toByteArray();
            case COMMIT -> new byte[0];
        };
    }

    /** Handles the end of the entries: reports damage if the file must not end there. */
    private void end() throws IOException {
        long behind = firstNonZero(position);
        if (behind >= 0) {
            if (writtenMeanwhile()) {
                return;
            }
            passDamage("zeros instead of an entry, followed by more data from byte " + behind + " on");
            return;
        }
        ended = true;
        if (!segment.isOpen() && lastIndex != segment.last()) {
            findings.accept(Finding.damage(
                    segment.path(),
                    position,
                    "the file ends with entry " + lastIndex + ", but its name says " + segment.last()));
        }
    }

    /** True if an intact entry is at this position by now: the file of a running node grows while it is read. */
    private boolean writtenMeanwhile() throws IOException {
        if (!segment.isOpen()) {
            return false;
        }
        window.forget();
        int length = entryLength(position);
        return length > 0 && soundEntry(position, length) != null;
    }

    /** Reports the damage at this position and moves to the next intact entry, if there is one. */
    private void passDamage(String what) throws IOException {
        long from = position;
        long next = nextSound(from + 1);
        boolean torn = isTorn(from);
        TermIndex committed = torn ? lastCommittedFrom(next) : null;
        if (torn && intact) {
            tear = from;
            committedBehindTear = committed;
        }
        if (torn && committed == null) {
            ended = true;
            findings.accept(Finding.note(segment.path(), from, "torn tail: the last write is incomplete"));
            return;
        }
        if (next < 0) {
            ended = true;
            findings.accept(Finding.damage(
                    segment.path(),
                    from,
                    what + "; entry " + (lastIndex + 1)
                            + (segment.isOpen() ? " and all later ones" : " to " + segment.last())
                            + " cannot be read"));
            return;
        }
        LogEntryProto entry = soundEntry(next, entryLength(next));
        long lost = entry.getIndex() - lastIndex - 1;
        String which = lost <= 0
                ? "no entry is missing"
                : lost == 1
                        ? "entry " + (lastIndex + 1) + " cannot be read"
                        : "entries " + (lastIndex + 1) + " to " + (entry.getIndex() - 1) + " cannot be read";
        findings.accept(Finding.damage(segment.path(), from, what + "; " + which + "; intact again from byte " + next));
        position = next;
        lastIndex = entry.getIndex() - 1;
    }

    /** True if the bytes from there on are an entry that was not written to its end. */
    private boolean isTorn(long from) throws IOException {
        if (!segment.isOpen()) {
            return false;
        }
        int length = entryLength(from);
        // A length that is not valid has up to five bytes.
        long end = length <= 0 ? from + 5 : from + varintBytes(length) + length + CHECKSUM_BYTES;
        for (long at = from; at < end; at = nextSector(at)) {
            if (isBlank(at)) {
                return true;
            }
        }
        return length <= 0 ? onlyZeros(end) : end > window.size() || endsInItsChecksum(from, end);
    }

    /** True if the rest of that sector is zeros, or lies behind the end of the file. */
    private boolean isBlank(long from) throws IOException {
        for (long at = from; at < nextSector(from); at++) {
            if (byteAt(at) > 0) {
                return false;
            }
        }
        return true;
    }

    private static long nextSector(long at) {
        return (at / SECTOR_BYTES + 1) * SECTOR_BYTES;
    }

    /** True if only zeros follow where the stored checksum first differs from the right one. */
    private boolean endsInItsChecksum(long from, long end) throws IOException {
        int covered = Math.toIntExact(end - from) - CHECKSUM_BYTES;
        int start = window.locate(from, covered + CHECKSUM_BYTES);
        checksum.reset();
        checksum.update(window.bytes(), start, covered);
        int wrongBits =
                (int) checksum.getValue() ^ ByteBuffer.wrap(window.bytes()).getInt(start + covered);
        return onlyZeros(from + covered + Integer.numberOfLeadingZeros(wrongBits) / Byte.SIZE);
    }

    /**
     * Returns the last entry behind {@link #lastIndex} that an intact entry from that position on names as committed, or
     * null. All entries of a file have one term.
     */
    private TermIndex lastCommittedFrom(long from) throws IOException {
        TermIndex committed = null;
        for (long at = from; at >= 0; at = nextSound(at + entryLength(at))) {
            LogEntryProto entry = soundEntry(at, entryLength(at));
            if (entry.hasMetadataEntry() && entry.getMetadataEntry().getCommitIndex() > lastIndex) {
                committed = TermIndex.valueOf(
                        entry.getTerm(), entry.getMetadataEntry().getCommitIndex());
            }
        }
        return committed;
    }

    private long nextSound(long from) throws IOException {
        long size = window.size();
        for (long at = from; at < size; at++) {
            int length = entryLength(at);
            if (length > 0 && plausible(at + varintBytes(length)) && soundEntry(at, length) != null) {
                return at;
            }
        }
        return -1;
    }

    /** True if a plausible term and index follow there. This cheap check saves computing most checksums in vain. */
    private boolean plausible(long at) throws IOException {
        if (byteAt(at) != TERM_TAG) {
            return false;
        }
        int term = varintLength(at + 1);
        if (term <= 0 || byteAt(at + 1 + term) != INDEX_TAG) {
            return false;
        }
        long index = varint(at + 2 + term);
        return index > lastIndex && index - lastIndex <= PLAUSIBLE_STEP && index <= segment.last();
    }

    /**
     * Returns the length of the entry at that position; 0 at the end of the entries, -1 if the length is not valid or
     * incomplete.
     */
    private int entryLength(long at) throws IOException {
        int first = byteAt(at);
        if (first <= 0) {
            return 0;
        }
        long length = varint(at);
        return length <= 0 || length > MAX_ENTRY_BYTES ? -1 : (int) length;
    }

    /** Returns the entry, or null if it is incomplete, its checksum is wrong or it cannot be parsed. */
    private LogEntryProto soundEntry(long at, int length) throws IOException {
        int prefix = varintBytes(length);
        int start = window.locate(at, prefix + length + CHECKSUM_BYTES);
        if (start < 0) {
            return null;
        }
        byte[] bytes = window.bytes();
        checksum.reset();
        checksum.update(bytes, start, prefix + length);
        int stored = start + prefix + length;
        int expected = bytes[stored] << 24
                | (bytes[stored + 1] & 0xff) << 16
                | (bytes[stored + 2] & 0xff) << 8
                | bytes[stored + 3] & 0xff;
        if ((int) checksum.getValue() != expected) {
            return null;
        }
        try {
            return LogEntryProto.parseFrom(CodedInputStream.newInstance(bytes, start + prefix, length));
        } catch (InvalidProtocolBufferException e) {
            return null;
        } catch (IOException e) {
            throw new IllegalStateException("an array cannot fail", e);
        }
    }

    /** Returns the byte, or -1 at the end of the file. */
    private int byteAt(long at) throws IOException {
        int where = window.locate(at, 1);
        return where < 0 ? -1 : window.bytes()[where] & 0xff;
    }

    /** Returns the number of bytes of the varint at that position, -1 if there is none. */
    private int varintLength(long at) throws IOException {
        for (int i = 0; i < 10; i++) {
            int next = byteAt(at + i);
            if (next < 0) {
                return -1;
            }
            if (next < 0x80) {
                return i + 1;
            }
        }
        return -1;
    }

    /** Returns the varint at that position, -1 if there is none. */
    private long varint(long at) throws IOException {
        int bytes = varintLength(at);
        long value = 0;
        for (int i = 0; i < bytes; i++) {
            value |= (long) (byteAt(at + i) & 0x7f) << (7 * i);
        }
        return bytes < 0 ? -1 : value;
    }

    /** Returns the number of bytes that a length takes. Ratis writes it in as few as possible. */
    private static int varintBytes(int length) {
        return Math.max(1, (38 - Integer.numberOfLeadingZeros(length)) / 7);
    }

    private boolean onlyZeros(long from) throws IOException {
        return firstNonZero(from) < 0;
    }

    private long firstNonZero(long from) throws IOException {
        for (long at = from; ; at++) {
            int next = byteAt(at);
            if (next < 0) {
                return -1;
            }
            if (next != 0) {
                return at;
            }
        }
    }

    @Override
    public void close() throws IOException {
        window.close();
    }
}
