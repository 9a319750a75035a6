package io.tidemark.broker;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;

/**
 * The software that some tests need besides a JDK, Maven and bash. The class that starts it requires it, and the
 * test is skipped if it is missing. The build ends with a line that names what was missing and how to install it.
 * {@code scripts/dev/test-software.sh} checks and installs the software.
 */
public enum TestSoftware {
    KCAT("kcat"),
    KAFKA_PYTHON("kafka-python"),
    CONFLUENT_KAFKA("confluent-kafka"),
    KAFKAJS("kafkajs"),
    /** Go, and its client of that name. */
    SARAMA("sarama"),
    /** The loopback address of IPv6. */
    IPV6("ipv6"),
    /** XFS on loop devices. */
    XFS("xfs"),
    /** A container that boots systemd, and ssh. */
    SYSTEMD("systemd"),
    /** Kafka's Java client in version 3. */
    JAVA_3("java-3"),
    /** Network namespaces, which stand for hosts. */
    HOSTS("hosts"),
    SSHD("sshd"),
    SSLSCAN("sslscan"),
    PRLIMIT("prlimit"),
    GCC("gcc"),
    /** A FUSE file system that can delay writes. */
    SLOW_DISKS("slow-disks"),
    /** Small disks in memory, which can be filled quickly. */
    SMALL_DISKS("small-disks"),
    /** ext4 on loop devices, which can fail a sync and be mounted again. */
    LOOP_DEVICES("loop-devices"),
    /** Loop devices, and xfs_io, which shuts a file system down without a flush. */
    POWER_CUTS("power-cuts"),
    FAKETIME("faketime"),
    /** debootstrap, and namespaces for mounts, networks and processes. */
    CONTAINERS("containers"),
    /** Buildah, containerd, runc and docker-compose. */
    IMAGES("images"),
    /** A new cgroup below that of the test, with a limit of memory. */
    CGROUPS("cgroups"),
    /** zsh and fish. */
    SHELLS("shells"),
    BROWSER("browser"),
    BROWSER_DRIVER("browser-driver"),
    /** A complete S3 server. */
    SEAWEEDFS("seaweedfs"),
    /** An S3 server that lacks many features. */
    S3PROXY("s3proxy"),
    /** The npm package of that name, with Node.js. */
    OIDC_PROVIDER("oidc-provider"),
    HELM("helm"),
    PROMETHEUS("prometheus");

    /** Has folders for Helm, Kubernetes and the S3 servers, which are not on the PATH. */
    public static final Path CACHE = Path.of(System.getProperty("user.home"), ".cache/tidemark");

    private static final Path SCRIPT =
            Path.of("..", "scripts", "dev", "test-software.sh").toAbsolutePath().normalize();
    /**
     * Contains a file for each kind of software that was missing; the end of the build and {@code .ci/run} read their
     * names.
     */
    private static final Path LEFT_OUT = Path.of("target", "left-out");

    private static final int MISSING = 1;
    private static final int NOT_ALLOWED = 2;

    private final String name;

    TestSoftware(String name) {
        this.name = name;
    }

    /** Skips the calling test unless all of this software is available. */
    public static void require(TestSoftware... needed) throws IOException, InterruptedException {
        for (TestSoftware each : needed) {
            each.require();
        }
    }

    private void require() throws IOException, InterruptedException {
        int status = new ProcessBuilder(SCRIPT.toString(), "check", name)
                .inheritIO()
                .start()
                .waitFor();
        if (status != 0) {
            assertThat(status).as("whether %s is there", name).isIn(MISSING, NOT_ALLOWED);
            leaveOut(status == MISSING ? name : name + " (not allowed here)");
        }
    }

    /** Skips the calling test, and adds the missing thing to the last line of the build. */
    public static void leaveOut(String missing) throws IOException {
        Files.createDirectories(LEFT_OUT);
        Files.write(LEFT_OUT.resolve(missing), new byte[0]);
        Assumptions.abort(missing + " is missing");
    }

    /** Returns the path of Chromium, or skips the calling test. */
    public static String browser() throws IOException, InterruptedException {
        return BROWSER.program("chromium", "chromium-browser", "google-chrome");
    }

    /** Returns the path of a program of this software under any of these names, or skips the calling test. */
    public String program(String... names) throws IOException, InterruptedException {
        require();
        return Stream.of(System.getenv("PATH").split(":"))
                .flatMap(folder -> Stream.of(names).map(name -> Path.of(folder, name)))
                .filter(Files::isExecutable)
                .findFirst()
                .map(Path::toString)
                .orElseThrow(() -> new AssertionError(names[0] + " is gone"));
    }
}
