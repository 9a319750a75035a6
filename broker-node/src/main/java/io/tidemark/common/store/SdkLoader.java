package io.tidemark.common.store;

import com.google.common.base.Throwables;
import java.io.File;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.net.MalformedURLException;
import java.net.URISyntaxException;
import java.net.URL;
import java.net.URLClassLoader;
import java.time.Duration;
import java.util.Map;

/**
 * Loads the AWS SDK from the folder {@code lib/s3} when the first bucket is opened. On the class path, its jars would
 * cost every node open files and time at its start. This loader prefers them to the class path, where a plug-in may
 * have another version of the SDK.
 *
 * <p>A class sees only what its own loader finds, so this one also loads the classes of this package again. It shares
 * {@link Store} and {@link StoreException} with the callers, and the copies can use only the public members of these.
 */
final class SdkLoader extends URLClassLoader {
    private static final String PACKAGE = "io.tidemark.common.store.";
    private static final ClassLoader LOADER = find();

    private SdkLoader(File[] jars) throws MalformedURLException {
        super("s3", new URL[] {origin(Store.class)}, Store.class.getClassLoader());
        for (File jar : jars) {
            addURL(jar.toURI().toURL());
        }
    }

    /**
     * Guava's jar is in {@code lib} both in an installation and in a build. Without the folder, the class path serves.
     */
    private static ClassLoader find() {
        try {
            File lib = new File(origin(Throwables.class).toURI()).getParentFile();
            File[] jars = new File(lib, "s3").listFiles((folder, name) -> name.endsWith(".jar"));
            return jars == null ? Store.class.getClassLoader() : new SdkLoader(jars);
        } catch (URISyntaxException | MalformedURLException | IllegalArgumentException notInAFolder) {
            return Store.class.getClassLoader();
        }
    }

    private static URL origin(Class<?> type) {
        return type.getProtectionDomain().getCodeSource().getLocation();
    }

    /** Calls {@link S3Store#open}. */
    static Store open(String bucket, String prefix, Map<String, String> environment, StoreRetry limits)
            throws StoreException {
        Thread thread = Thread.currentThread();
        ClassLoader usual = thread.getContextClassLoader();
        // The SDK seeks the HTTP client for roles through the thread's loader.
        thread.setContextClassLoader(LOADER);
        try {
            Method open = LOADER.loadClass(PACKAGE + "S3Store")
                    .getDeclaredMethod("open", String.class, String.class, Map.class, Duration.class, Duration.class);
            open.setAccessible(true);
            return (Store) open.invoke(null, bucket, prefix, environment, limits.silence(), limits.retrying());
        } catch (ReflectiveOperationException | LinkageError e) {
            if (e instanceof InvocationTargetException && !(e.getCause() instanceof LinkageError)) {
                Throwables.throwIfInstanceOf(e.getCause(), StoreException.class);
                Throwables.throwIfUnchecked(e.getCause());
            }
            throw new StoreException(
                    StoreException.Kind.INVALID,
                    "S3 needs the jars of the folder lib/s3. Restore that folder, or add them to the class path, and start again.",
                    e);
        } finally {
            thread.setContextClassLoader(usual);
        }
    }

    /** True for {@link Store}, {@link StoreException} and the classes inside them. */
    private static boolean isShared(String name) {
        int inner = name.indexOf('$');
        String outer = inner < 0 ? name : name.substring(0, inner);
        return outer.equals(Store.class.getName()) || outer.equals(StoreException.class.getName());
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        boolean shared = name.startsWith(PACKAGE) ? isShared(name) : name.startsWith("io.tidemark.");
        synchronized (getClassLoadingLock(name)) {
            return shared || findLoadedClass(name) != null || findResource(name.replace('.', '/') + ".class") == null
                    ? super.loadClass(name, resolve)
                    : findClass(name);
        }
    }
}
