package io.tidemark.common.store;

import com.fasterxml.jackson.databind.util.ByteBufferBackedInputStream;
import com.google.common.hash.HashCode;
import com.google.common.hash.HashFunction;
import com.google.common.hash.Hashing;
import com.google.common.io.ByteSource;
import com.google.common.io.ByteStreams;
import io.tidemark.common.store.StoreException.Kind;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.awscore.AwsRequestOverrideConfiguration;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.BucketVersioningStatus;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;
import software.amazon.awssdk.services.s3.model.LifecycleRule;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Response;
import software.amazon.awssdk.services.s3.model.NoSuchKeyException;
import software.amazon.awssdk.services.s3.model.S3Exception;

/**
 * A store in an S3 bucket, below a prefix. It needs only four plain requests, which also weak servers implement: no
 * multipart upload, no deletion of several keys, no condition (H2). {@link StoreRetry} bounds and repeats each of them.
 */
final class S3Store implements Store {
    private static final int BAD_REQUEST = 400;
    private static final int RANGE_BEHIND_THE_END = 416;
    private static final int NOT_IMPLEMENTED = 501;
    private static final String CONTENT_TYPE = "application/octet-stream";
    private static final int KEYS_PER_PAGE = 1_000;

    /** The deadline of a read assumes at most this size, because the size of a whole file is unknown. */
    private static final int LARGE_FILE_BYTES = 128 << 20;

    private final String bucket;
    /** Is empty, or ends with a slash. */
    private final String prefix;
    /** Names the server in messages. */
    private final String server;

    private final StoreRetry limits;
    private final S3Client client;

    /** The version of each file of {@link #putBriefly}. Deleting a version leaves neither it nor a marker behind. */
    private final Map<String, String> briefVersions = new ConcurrentHashMap<>();
    /** True once the server has refused to delete a version, for lack of a right or because of Object Lock. */
    private volatile boolean keepsVersions;
    /** True once the answer to a put has named a version. That reveals versioning without any further right. */
    private volatile boolean sawVersion;

    /** True once the server has answered the read of a range with the whole file. */
    private volatile boolean ignoredRange;

    private interface Call<T> {
        T send(AwsRequestOverrideConfiguration deadline) throws StoreException;
    }

    private S3Store(String bucket, String prefix, S3Settings settings, StoreRetry limits) throws StoreException {
        this.bucket = bucket;
        this.prefix = prefix;
        this.limits = limits;
        try {
            server = Objects.toString(settings.endpoint(), "Amazon S3");
            AwsCredentialsProvider credentials = settings.credentials();
            // A role or a program that gives no credentials must not look like an outage of S3.
            credentials.resolveCredentials();
            client = settings.client(credentials, limits.silence());
        } catch (RuntimeException e) {
            throw new StoreException(
                    Kind.INVALID,
                    "Cannot log in to S3: " + e.getMessage() + " Check the variables AWS_* and the AWS profile.",
                    e);
        }
    }

    /**
     * Asks the server once, so that a wrong setting shows at once. Some servers would create a mistyped bucket at a
     * put.
     */
    static Store open(
            String bucket, String prefix, Map<String, String> environment, Duration silence, Duration retrying)
            throws StoreException {
        StoreRetry limits = new StoreRetry(silence, retrying);
        S3Store store = new S3Store(bucket, prefix, new S3Settings(environment), limits);
        try {
            store.page("", null, 1, limits.atFirst());
            return store;
        } catch (StoreException e) {
            store.close();
            throw e;
        }
    }

    @Override
    public String location() {
        return ("s3://" + bucket + "/" + prefix).replaceFirst("/$", "");
    }

    @Override
    public void put(String name, ByteBuffer content) throws StoreException {
        write(name, content, md5(content), limits);
    }

    @Override
    public void put(String name, ByteSource content) throws IOException {
        RequestBody body = RequestBody.fromContentProvider(
                () -> {
                    try {
                        return content.openStream();
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                },
                content.size(),
                CONTENT_TYPE);
        write(name, body, base64(content.hash(md5())), limits);
    }

    @Override
    public void putBriefly(String name) throws StoreException {
        ByteBuffer empty = ByteBuffer.allocate(0);
        String version = write(name, empty, md5(empty), limits);
        if (version != null && !keepsVersions) {
            briefVersions.put(name, version);
        }
    }

    /** Returns the new version; null without versioning, or if an earlier attempt may have left another one. */
    private String write(String name, ByteBuffer content, String md5, StoreRetry limits) throws StoreException {
        RequestBody body = RequestBody.fromContentProvider(
                () -> new ByteBufferBackedInputStream(content.duplicate()), content.remaining(), CONTENT_TYPE);
        return write(name, body, md5, limits);
    }

    private String write(String name, RequestBody body, String md5, StoreRetry limits) throws StoreException {
        String key = prefix + FileNames.file(name);
        int bytes = Math.toIntExact(body.optionalContentLength().orElseThrow());
        AtomicInteger attempts = new AtomicInteger();
        String version = call(cannot("write", name), bytes, limits, deadline -> {
                    attempts.incrementAndGet();
                    return client.putObject(
                            put -> put.bucket(bucket).key(key).contentMD5(md5).overrideConfiguration(deadline), body);
                })
                .versionId();
        if (version == null || version.isEmpty() || version.equals("null")) {
            return null;
        }
        sawVersion = true;
        return attempts.get() == 1 ? version : null;
    }

    @SuppressWarnings("deprecation") // S3 prescribes MD5, which only has to detect damage here.
    private static HashFunction md5() {
        return Hashing.md5();
    }

    private static String md5(ByteBuffer content) {
        return base64(md5().hashBytes(content.duplicate()));
    }

    private static String base64(HashCode hash) {
        return Base64.getEncoder().encodeToString(hash.asBytes());
    }

    @Override
    public ByteBuffer get(String name, long position, int length) throws StoreException {
        return get(name, position, length, ByteBuffer::allocate);
    }

    @Override
    public ByteBuffer get(String name, long position, int length, IntFunction<ByteBuffer> buffers)
            throws StoreException {
        String key = prefix + FileNames.file(name);
        String range = position == 0 && length == Integer.MAX_VALUE
                ? null
                : "bytes=" + position + "-" + (position + length - 1);
        return call(cannot("read", name), Math.min(length, LARGE_FILE_BYTES), limits, deadline -> {
            try {
                return client.getObject(
                        get -> get.bucket(bucket).key(key).range(range).overrideConfiguration(deadline),
                        (answer, body) -> {
                            if (position > 0 && answer.contentRange() == null) {
                                ignoredRange = true;
                            }
                            return read(answer, body, position, length, buffers);
                        });
            } catch (S3Exception e) {
                if (e.statusCode() == RANGE_BEHIND_THE_END) {
                    return ByteBuffer.allocate(0);
                } else if (S3Failures.code(e).equals("NoSuchKey")) {
                    throw StoreException.noFile(this, name);
                }
                throw e;
            }
        });
    }

    private static ByteBuffer read(
            GetObjectResponse answer, InputStream body, long position, int length, IntFunction<ByteBuffer> buffers)
            throws IOException {
        // HTTP lets a server ignore the range, and send the whole file.
        long unwanted = answer.contentRange() == null ? ByteStreams.exhaust(ByteStreams.limit(body, position)) : 0;
        if (answer.contentLength() == null) {
            return ByteBuffer.wrap(body.readNBytes(length));
        }
        ByteBuffer content = buffers.apply((int) Math.min(length, answer.contentLength() - unwanted));
        ByteStreams.readFully(body, content.array(), content.arrayOffset(), content.capacity());
        return content;
    }

    @Override
    public List<Entry> list(String folder) throws StoreException {
        return list(folder, KEYS_PER_PAGE);
    }

    @Override
    public void list(String folder, Consumer<Entry> each) throws StoreException {
        list(folder, KEYS_PER_PAGE, each);
    }

    private List<Entry> list(String folder, int keysPerPage) throws StoreException {
        List<Entry> files = new ArrayList<>();
        list(folder, keysPerPage, files::add);
        return files;
    }

    private void list(String folder, int keysPerPage, Consumer<Entry> each) throws StoreException {
        String token = null;
        do {
            ListObjectsV2Response page = page(FileNames.folder(folder), token, keysPerPage, limits);
            page.contents().stream()
                    .filter(object -> object.key().startsWith(prefix + folder))
                    .map(object -> new Entry(object.key().substring(prefix.length()), object.size()))
                    .filter(file -> FileNames.isLegal(file.name()))
                    .forEach(each);
            token = page.isTruncated() ? page.nextContinuationToken() : null;
        } while (token != null);
    }

    /** Refuses a page that neither ends the listing nor continues it, since the caller would take files for missing. */
    private ListObjectsV2Response page(String folder, String token, int keys, StoreRetry limits) throws StoreException {
        ListObjectsV2Response page = call(
                cannot("list", folder),
                0,
                limits,
                deadline -> client.listObjectsV2(list -> list.bucket(bucket)
                        .prefix(prefix + folder)
                        .continuationToken(token)
                        .maxKeys(keys)
                        .overrideConfiguration(deadline)));
        String next = page.nextContinuationToken();
        if (page.isTruncated() == null || (page.isTruncated() && (next == null || next.equals(token)))) {
            throw new StoreException(
                    Kind.INVALID,
                    cannot("list", folder) + ": the answer is not a listing of ListObjectsV2. "
                            + S3Failures.CHECK_ENDPOINT);
        }
        return page;
    }

    @Override
    public void delete(String name) throws StoreException {
        String version = briefVersions.remove(name);
        if (version != null) {
            try {
                delete(name, version, once());
                return;
            } catch (StoreException e) {
                keepsVersions = e.kind() != Kind.UNAVAILABLE;
            }
        }
        delete(name, null, limits);
    }

    /** @param version null for a plain deletion */
    private void delete(String name, String version, StoreRetry limits) throws StoreException {
        String key = prefix + FileNames.file(name);
        call(cannot("delete", name), 0, limits, deadline -> {
            try {
                return client.deleteObject(delete ->
                        delete.bucket(bucket).key(key).versionId(version).overrideConfiguration(deadline));
            } catch (NoSuchKeyException e) {
                // Amazon reports success for a missing key, but not every server does.
                return null;
            }
        });
    }

    @Override
    public Versioning versioning() {
        if (!sawVersion && !hasVersioning()) {
            return Versioning.NONE;
        }
        try {
            return S3Versioning.under(call(cannot("read the rules of", ""), 0, once(), this::lifecycleRules), prefix);
        } catch (StoreException e) {
            return Versioning.RULES_UNKNOWN;
        }
    }

    /**
     * False also if the server does not tell. Suspended versioning still keeps the earlier versions, and adds markers.
     */
    private boolean hasVersioning() {
        try {
            BucketVersioningStatus status = call(
                            cannot("read the versioning of", ""),
                            0,
                            once(),
                            deadline -> client.getBucketVersioning(
                                    get -> get.bucket(bucket).overrideConfiguration(deadline)))
                    .status();
            return status == BucketVersioningStatus.ENABLED || status == BucketVersioningStatus.SUSPENDED;
        } catch (StoreException e) {
            return false;
        }
    }

    private List<LifecycleRule> lifecycleRules(AwsRequestOverrideConfiguration deadline) {
        try {
            return client.getBucketLifecycleConfiguration(
                            get -> get.bucket(bucket).overrideConfiguration(deadline))
                    .rules();
        } catch (S3Exception e) {
            if (S3Failures.code(e).equals("NoSuchLifecycleConfiguration")) {
                return List.of();
            }
            throw e;
        }
    }

    @Override
    public Optional<Bucket> bucket() {
        return Optional.of(new Questions());
    }

    private final class Questions implements Bucket {
        @Override
        public List<Entry> list(String folder, int filesPerPage) throws StoreException {
            return S3Store.this.list(folder, filesPerPage);
        }

        @Override
        public boolean refusesWrongChecksum(String name) throws StoreException {
            try {
                write(name, ByteBuffer.allocate(2), md5(ByteBuffer.allocate(1)), once());
                return false;
            } catch (StoreException e) {
                if (e.getCause() instanceof S3Exception answer && answer.statusCode() == BAD_REQUEST) {
                    return true;
                }
                throw e;
            }
        }

        @Override
        public boolean hasIgnoredRange() {
            return ignoredRange;
        }

        @Override
        public Optional<RiskyRules> riskyRules() {
            try {
                return Optional.of(S3Versioning.risky(
                        call(cannot("read the rules of", ""), 0, once(), S3Store.this::lifecycleRules), prefix));
            } catch (StoreException e) {
                // A server without lifecycle rules has none that could do harm.
                boolean hasNone = e.getCause() instanceof S3Exception answer && answer.statusCode() == NOT_IMPLEMENTED;
                return hasNone ? Optional.of(new RiskyRules(List.of(), List.of())) : Optional.empty();
            }
        }
    }

    /** Returns the limits of a request that the store can do without. */
    private StoreRetry once() {
        return new StoreRetry(limits.atFirst().silence(), Duration.ZERO);
    }

    private String cannot(String verb, String name) {
        return "Cannot " + verb + " " + location() + "/" + name + " at " + server;
    }

    private static <T> T call(String what, int bytes, StoreRetry limits, Call<T> call) throws StoreException {
        AwsRequestOverrideConfiguration deadline = AwsRequestOverrideConfiguration.builder()
                .apiCallTimeout(limits.forBytes(bytes))
                .build();
        return limits.retry(() -> {
            try {
                return call.send(deadline);
            } catch (RuntimeException e) {
                throw S3Failures.explain(what, e);
            }
        });
    }

    @Override
    public void close() {
        client.close();
    }
}
