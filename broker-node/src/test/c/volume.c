/*
 * Counts the syncs of a process, and makes its files as slow as those of a cloud volume. The benchmark compiles this
 * library and preloads it into each server. docs/internals/benchmarks.md lists what the model leaves out.
 *
 * The volume serves one queue, within a limit of writes and a limit of bytes. A direct write joins the queue at once.
 * Buffered bytes join it when their file is synced, or when they are the oldest of a full page cache. A sync waits for
 * the queue and then for SYNC_NANOS, so the same bytes cost the same time on both ways. With SYNC_NANOS=0 the library
 * only counts the syncs.
 */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <fcntl.h>
#include <pthread.h>
#include <search.h>
#include <stdatomic.h>
#include <stdint.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/queue.h>
#include <sys/stat.h>
#include <sys/uio.h>
#include <time.h>
#include <unistd.h>

#define SECOND 1000000000LL
#define NANOS_OF_A_WRITE (SECOND / 3000)
#define NANOS_OF_A_BYTE (SECOND / 125000000)
#define LARGEST_WRITE (256 << 10)
#define PAGE 4096
#define PAGE_CACHE (256 << 20)
/* A buffered write blocks while the queue is longer than this, as Linux throttles a writer that outruns its disk. */
#define LONGEST_QUEUE SECOND
#define DESCRIPTORS (1 << 20)

/* Evaluates to the function of libc that this library hides. */
#define REAL(name) \
    ({ \
        static __typeof__(&name) _Atomic real; \
        if (!real) real = dlsym(RTLD_NEXT, #name); \
        real; \
    })

/* A file is known by its inode, because one descriptor may sync what another has written. */
struct file {
    ino_t inode;
    dev_t device;
    int64_t dirty;
    /* The first dirty byte lies here within its page, if all writes are appends. */
    int64_t page_offset;
    TAILQ_ENTRY(file) by_age;
};

enum kind { UNKNOWN, NO_FILE, BUFFERED, DIRECT };

/* Remembers what each open descriptor is, so that a write costs no further system call. */
static struct descriptor {
    _Atomic int kind;
    int syncs_each_write;
    int wrote_directly;
    struct file *file;
} descriptors[DESCRIPTORS];

/* VolumeCounts.java reads these through /proc. */
static struct counts {
    _Atomic int64_t syncs, writes, bytes;
} *counts;

static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static void *files;
static TAILQ_HEAD(, file) dirty_files = TAILQ_HEAD_INITIALIZER(dirty_files);
static int64_t all_dirty;
static int64_t next_write_at, next_byte_at;

__attribute__((constructor)) static void publish_counts(void) {
    int memory = memfd_create("volume-counts", MFD_CLOEXEC);
    if (memory < 0 || ftruncate(memory, sizeof *counts) < 0) abort();
    counts = mmap(NULL, sizeof *counts, PROT_READ | PROT_WRITE, MAP_SHARED, memory, 0);
    if (counts == MAP_FAILED) abort();
}

static int64_t max(int64_t a, int64_t b) { return a > b ? a : b; }

static int64_t now(void) {
    struct timespec time;
    clock_gettime(CLOCK_MONOTONIC, &time);
    return time.tv_sec * SECOND + time.tv_nsec;
}

static void sleep_until(int64_t nanos) {
    struct timespec time = {nanos / SECOND, nanos % SECOND};
    while (nanos > now()) clock_nanosleep(CLOCK_MONOTONIC, TIMER_ABSTIME, &time, NULL);
}

/* Puts the bytes into the queue, and returns when they will have left it. The caller holds the lock. */
static int64_t enqueue(int64_t bytes, int64_t at) {
    int64_t writes = max(1, (bytes + LARGEST_WRITE - 1) / LARGEST_WRITE);
    counts->writes += writes;
    counts->bytes += bytes;
    next_write_at = max(next_write_at, at) + writes * NANOS_OF_A_WRITE;
    next_byte_at = max(next_byte_at, at) + bytes * NANOS_OF_A_BYTE;
    return max(next_write_at - NANOS_OF_A_WRITE, next_byte_at);
}

/* Makes so many dirty bytes clean, and returns the size of their pages. The caller holds the lock. */
static int64_t clean(struct file *file, int64_t bytes) {
    if (bytes <= 0) return 0;
    int64_t end = file->page_offset + bytes;
    file->page_offset = end % PAGE;
    file->dirty -= bytes;
    all_dirty -= bytes;
    if (file->dirty == 0) TAILQ_REMOVE(&dirty_files, file, by_age);
    return (end + PAGE - 1) / PAGE * PAGE;
}

/* Returns until when the writer must wait. The caller holds the lock. */
static int64_t add_to_cache(struct file *file, int64_t bytes, int64_t at) {
    if (file->dirty == 0) TAILQ_INSERT_TAIL(&dirty_files, file, by_age);
    file->dirty += bytes;
    all_dirty += bytes;
    int64_t written = 0;
    while (all_dirty > PAGE_CACHE) {
        struct file *oldest = TAILQ_FIRST(&dirty_files);
        int64_t room = LARGEST_WRITE - oldest->page_offset;
        written = enqueue(clean(oldest, oldest->dirty < room ? oldest->dirty : room), at);
    }
    return written - LONGEST_QUEUE;
}

static int compare(const void *left, const void *right) {
    const struct file *a = left, *b = right;
    return a->inode != b->inode ? (a->inode > b->inode ? 1 : -1) : (a->device > b->device) - (a->device < b->device);
}

static struct file *file_of(const struct stat *status) {
    struct file *fresh = malloc(sizeof *fresh);
    if (!fresh) abort();
    *fresh = (struct file){.inode = status->st_ino, .device = status->st_dev};
    pthread_mutex_lock(&lock);
    struct file *file = *(struct file **)tsearch(fresh, &files, compare);
    /* A new file can have the inode of a deleted one, whose dirty bytes are gone. */
    clean(file, file->dirty - status->st_size);
    pthread_mutex_unlock(&lock);
    if (file != fresh) free(fresh);
    return file;
}

/* Returns NULL unless the descriptor is that of a file or a folder. */
static struct descriptor *describe(int fd) {
    if (fd < 0 || fd >= DESCRIPTORS) return NULL;
    struct descriptor *known = &descriptors[fd];
    if (known->kind == UNKNOWN) {
        struct stat status;
        if (fstat(fd, &status) < 0) return NULL;
        if (S_ISREG(status.st_mode) || S_ISDIR(status.st_mode)) {
            int flags = fcntl(fd, F_GETFL);
            known->file = file_of(&status);
            known->syncs_each_write = flags & O_DSYNC;
            known->wrote_directly = 0;
            known->kind = flags & O_DIRECT ? DIRECT : BUFFERED;
        } else {
            known->kind = NO_FILE;
        }
    }
    return known->kind == NO_FILE ? NULL : known;
}

static void forget(int fd) {
    if (fd >= 0 && fd < DESCRIPTORS) descriptors[fd].kind = UNKNOWN;
}

/* Returns when the file's bytes will have left the queue. A sync without bytes counts as one write of metadata. */
static int64_t begin_sync(struct descriptor *descriptor) {
    counts->syncs++;
    if (!SYNC_NANOS) return 0;
    pthread_mutex_lock(&lock);
    int64_t bytes = clean(descriptor->file, descriptor->file->dirty);
    int64_t written = bytes || !descriptor->wrote_directly ? enqueue(bytes, now()) : 0;
    descriptor->wrote_directly = 0;
    pthread_mutex_unlock(&lock);
    return written;
}

static void end_sync(int64_t written) {
    if (SYNC_NANOS) sleep_until(max(written, now()) + SYNC_NANOS);
}

/* The real disk works while the bytes wait in the queue, so the slower of the two counts. */
static int sync_with(int (*real)(int), int fd) {
    struct descriptor *descriptor = describe(fd);
    if (!descriptor) return real(fd);
    int64_t written = begin_sync(descriptor);
    int result = real(fd);
    if (result == 0) end_sync(written);
    return result;
}

static int64_t begin_write(void) { return SYNC_NANOS ? now() : 0; }

static ssize_t end_write(int fd, int64_t begun, ssize_t bytes) {
    struct descriptor *descriptor = bytes > 0 ? describe(fd) : NULL;
    if (!descriptor) return bytes;
    if (SYNC_NANOS) {
        pthread_mutex_lock(&lock);
        descriptor->wrote_directly = descriptor->kind == DIRECT;
        int64_t until = descriptor->wrote_directly ? enqueue(bytes, begun) : add_to_cache(descriptor->file, bytes, begun);
        pthread_mutex_unlock(&lock);
        sleep_until(until);
    }
    if (descriptor->syncs_each_write) end_sync(begin_sync(descriptor));
    return bytes;
}

int fsync(int fd) { return sync_with(REAL(fsync), fd); }

int fdatasync(int fd) { return sync_with(REAL(fdatasync), fd); }

ssize_t write(int fd, const void *buffer, size_t size) {
    int64_t begun = begin_write();
    return end_write(fd, begun, REAL(write)(fd, buffer, size));
}

ssize_t writev(int fd, const struct iovec *buffers, int count) {
    int64_t begun = begin_write();
    return end_write(fd, begun, REAL(writev)(fd, buffers, count));
}

ssize_t pwrite64(int fd, const void *buffer, size_t size, off64_t position) {
    int64_t begun = begin_write();
    return end_write(fd, begun, REAL(pwrite64)(fd, buffer, size, position));
}

int close(int fd) {
    forget(fd);
    return REAL(close)(fd);
}

int dup2(int from, int to) {
    forget(to);
    return REAL(dup2)(from, to);
}
