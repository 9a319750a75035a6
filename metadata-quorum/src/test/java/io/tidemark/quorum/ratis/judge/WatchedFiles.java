package io.tidemark.quorum.ratis.judge;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.net.URI;
import java.nio.channels.FileChannel;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.AccessMode;
import java.nio.file.CopyOption;
import java.nio.file.DirectoryStream;
import java.nio.file.FileStore;
import java.nio.file.FileSystem;
import java.nio.file.LinkOption;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.PathMatcher;
import java.nio.file.WatchService;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.FileAttributeView;
import java.nio.file.attribute.UserPrincipalLookupService;
import java.nio.file.spi.FileSystemProvider;
import java.util.Iterator;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/**
 * Stands in for the JVM's default file system, and passes every change of a file through its {@link ModelDisk}. Ratis
 * has no interface for its files, so nothing else sees its writes and syncs. The JVM needs {@link #OPTION}.
 */
public final class WatchedFiles extends FileSystemProvider {
    static final String OPTION = "-Djava.nio.file.spi.DefaultFileSystemProvider=" + WatchedFiles.class.getName();

    private final FileSystemProvider real;
    private final FileSystem system;

    public WatchedFiles(FileSystemProvider real) {
        this.real = real;
        this.system = new WatchedSystem(real.getFileSystem(URI.create("file:///")));
    }

    private Path wrap(Path path) {
        return (Path) Proxy.newProxyInstance(
                WatchedFiles.class.getClassLoader(), new Class<?>[] {Path.class}, new WatchedPath(path));
    }

    private static Path unwrap(Path path) {
        return Proxy.isProxyClass(path.getClass()) ? ((WatchedPath) Proxy.getInvocationHandler(path)).path : path;
    }

    private Stream<Path> wrapAll(Iterable<Path> paths) {
        return StreamSupport.stream(paths.spliterator(), false).map(this::wrap);
    }

    @Override
    public FileChannel newFileChannel(Path path, Set<? extends OpenOption> options, FileAttribute<?>... attributes)
            throws IOException {
        ModelDisk disk = ModelDisk.of(path);
        return disk == null
                ? real.newFileChannel(unwrap(path), options, attributes)
                : disk.open(path, options, () -> real.newFileChannel(unwrap(path), options, attributes));
    }

    @Override
    public SeekableByteChannel newByteChannel(
            Path path, Set<? extends OpenOption> options, FileAttribute<?>... attributes) throws IOException {
        return newFileChannel(path, options, attributes);
    }

    @Override
    public InputStream newInputStream(Path path, OpenOption... options) throws IOException {
        return real.newInputStream(unwrap(path), options);
    }

    @Override
    public void createDirectory(Path path, FileAttribute<?>... attributes) throws IOException {
        ModelDisk.change("creates", null, path, () -> real.createDirectory(unwrap(path), attributes));
    }

    @Override
    public void delete(Path path) throws IOException {
        ModelDisk.change("deletes", path, null, () -> real.delete(unwrap(path)));
    }

    @Override
    public void move(Path from, Path to, CopyOption... options) throws IOException {
        ModelDisk.change("renames", from, to, () -> real.move(unwrap(from), unwrap(to), options));
    }

    @Override
    public void createLink(Path link, Path existing) throws IOException {
        ModelDisk.change("links", existing, link, () -> real.createLink(unwrap(link), unwrap(existing)));
    }

    @Override
    public void copy(Path from, Path to, CopyOption... options) throws IOException {
        ModelDisk.change("links", from, to, () -> real.copy(unwrap(from), unwrap(to), options));
    }

    @Override
    public DirectoryStream<Path> newDirectoryStream(Path folder, DirectoryStream.Filter<? super Path> filter)
            throws IOException {
        DirectoryStream<Path> entries = real.newDirectoryStream(unwrap(folder), entry -> filter.accept(wrap(entry)));
        return new DirectoryStream<>() {
            @Override
            public Iterator<Path> iterator() {
                return wrapAll(entries).iterator();
            }

            @Override
            public void close() throws IOException {
                entries.close();
            }
        };
    }

    @Override
    public String getScheme() {
        return real.getScheme();
    }

    @Override
    public FileSystem newFileSystem(URI uri, Map<String, ?> environment) throws IOException {
        return real.newFileSystem(uri, environment);
    }

    @Override
    public FileSystem getFileSystem(URI uri) {
        return system;
    }

    @Override
    public Path getPath(URI uri) {
        return wrap(real.getPath(uri));
    }

    @Override
    public boolean isSameFile(Path one, Path other) throws IOException {
        return real.isSameFile(unwrap(one), unwrap(other));
    }

    @Override
    public boolean isHidden(Path path) throws IOException {
        return real.isHidden(unwrap(path));
    }

    @Override
    public FileStore getFileStore(Path path) throws IOException {
        return real.getFileStore(unwrap(path));
    }

    @Override
    public void checkAccess(Path path, AccessMode... modes) throws IOException {
        real.checkAccess(unwrap(path), modes);
    }

    @Override
    public <V extends FileAttributeView> V getFileAttributeView(Path path, Class<V> type, LinkOption... options) {
        return real.getFileAttributeView(unwrap(path), type, options);
    }

    @Override
    public <A extends BasicFileAttributes> A readAttributes(Path path, Class<A> type, LinkOption... options)
            throws IOException {
        return real.readAttributes(unwrap(path), type, options);
    }

    @Override
    public Map<String, Object> readAttributes(Path path, String names, LinkOption... options) throws IOException {
        return real.readAttributes(unwrap(path), names, options);
    }

    @Override
    public void setAttribute(Path path, String name, Object value, LinkOption... options) throws IOException {
        real.setAttribute(unwrap(path), name, value, options);
    }

    /** A path must name this provider's file system, or the JDK would call the real provider with it. */
    private final class WatchedPath implements InvocationHandler {
        private final Path path;

        WatchedPath(Path path) {
            this.path = path;
        }

        @Override
        public Object invoke(Object proxy, Method method, Object[] arguments) throws Throwable {
            for (int i = 0; arguments != null && i < arguments.length; i++) {
                arguments[i] = arguments[i] instanceof Path other ? unwrap(other) : arguments[i];
            }
            try {
                return switch (method.getName()) {
                    case "getFileSystem" -> system;
                    case "toFile" -> new File(path.toString());
                    case "iterator" -> wrapAll(path).iterator();
                    default -> {
                        Object result = method.invoke(path, arguments);
                        yield result instanceof Path other ? wrap(other) : result;
                    }
                };
            } catch (InvocationTargetException e) {
                throw e.getCause();
            }
        }
    }

    private final class WatchedSystem extends FileSystem {
        private final FileSystem inner;

        WatchedSystem(FileSystem inner) {
            this.inner = inner;
        }

        @Override
        public FileSystemProvider provider() {
            return WatchedFiles.this;
        }

        @Override
        public Path getPath(String first, String... more) {
            return wrap(inner.getPath(first, more));
        }

        @Override
        public PathMatcher getPathMatcher(String pattern) {
            PathMatcher matcher = inner.getPathMatcher(pattern);
            return path -> matcher.matches(unwrap(path));
        }

        @Override
        public Iterable<Path> getRootDirectories() {
            return wrapAll(inner.getRootDirectories()).toList();
        }

        @Override
        public void close() throws IOException {
            inner.close();
        }

        @Override
        public boolean isOpen() {
            return true;
        }

        @Override
        public boolean isReadOnly() {
            return false;
        }

        @Override
        public String getSeparator() {
            return inner.getSeparator();
        }

        @Override
        public Iterable<FileStore> getFileStores() {
            return inner.getFileStores();
        }

        @Override
        public Set<String> supportedFileAttributeViews() {
            return inner.supportedFileAttributeViews();
        }

        @Override
        public UserPrincipalLookupService getUserPrincipalLookupService() {
            return inner.getUserPrincipalLookupService();
        }

        @Override
        public WatchService newWatchService() throws IOException {
            return inner.newWatchService();
        }
    }
}
