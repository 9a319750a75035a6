package io.tidemark.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.io.MoreFiles;
import io.tidemark.broker.TestSoftware;
import io.tidemark.server.ProcessCluster.Run;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;

/**
 * Six machines that only ssh reaches, 10.99.0.1 to 10.99.0.6, and one for operators: network namespaces with an sshd of
 * their own. A test is skipped where there is no sshd or no namespace can be made.
 */
final class SshLab {
    private final String name = "tm" + ProcessHandle.current().pid();

    /** Not in the temporary directory: the path of a socket has to be short. */
    private final Path connections = Path.of("/tmp", name);

    private final Path directory;
    private boolean started;

    SshLab(Path directory) {
        this.directory = directory;
    }

    void start() throws Exception {
        TestSoftware.require(TestSoftware.HOSTS, TestSoftware.SSHD);
        started = true;
        script("up", directory.resolve("keys").toString(), name);
    }

    /** Also ends all processes on the machines. */
    void stop() throws Exception {
        if (started) {
            script("down", directory.resolve("keys").toString(), name);
        }
        if (Files.exists(connections)) {
            MoreFiles.deleteRecursively(connections);
        }
    }

    void unplug(int machine) throws Exception {
        script("unplug", name, "" + machine);
    }

    void plug(int machine) throws Exception {
        script("plug", name, "" + machine);
    }

    /** Returns the lines of an inventory for the machines. They share one file system, so each needs folders of its own. */
    List<String> hostLines() {
        List<String> lines = new ArrayList<>(List.of(
                "host all user=root port=2222 java_home=" + System.getProperty("java.home"),
                "host all identity=" + directory.resolve("keys/operator") + " known_hosts="
                        + directory.resolve("keys/known_hosts")));
        for (int n = 1; n <= 6; n++) {
            lines.add("host 10.99.0." + n + " install=" + data(n).resolveSibling("install") + " data=" + data(n));
        }
        return lines;
    }

    Path data(int machine) {
        return directory.resolve("machine-" + machine + "/data");
    }

    /** Builds a package of the classes under test. */
    Path tarball() throws Exception {
        Path tarball = directory.resolve("tidemark.tar.gz");
        succeeds(
                List.of("../scripts/dist.sh", "--out", tarball.toString()),
                Map.of("TIDEMARK_CLASSPATH", deployedClassPath()));
        return tarball;
    }

    /** Runs a command on the operators' machine. */
    Run run(List<String> command, Map<String, String> variables) throws Exception {
        List<String> words = new ArrayList<>(List.of("ip", "netns", "exec", name + "-0"));
        words.addAll(command);
        Map<String, String> environment = new HashMap<>(variables);
        environment.put("TIDEMARK_SSH_OPTS", "-F none");
        environment.put("TIDEMARK_SSH_CONTROL_DIR", connections.toString());
        return ProcessCluster.run(words, environment, directory, 600);
    }

    private void script(String... arguments) throws Exception {
        List<String> command = new ArrayList<>(List.of("src/test/resources/six-hosts.sh"));
        command.addAll(List.of(arguments));
        succeeds(command, Map.of());
    }

    private void succeeds(List<String> command, Map<String, String> environment) throws Exception {
        List<String> words = new ArrayList<>(command);
        words.set(0, Path.of(command.get(0)).toAbsolutePath().normalize().toString());
        Run run = ProcessCluster.run(words, environment, directory, 180);
        assertThat(run.status()).as(run.output()).isZero();
    }

    /** What runs a node, as jars and folders, with the native library of this machine's kind only. */
    private String deployedClassPath() throws IOException {
        List<String> entries = new ArrayList<>();
        for (String entry : System.getProperty("java.class.path").split(File.pathSeparator)) {
            if (NodeClasses.OF_TESTS.stream().noneMatch(entry::contains)) {
                entries.add(entry.contains("rocksdbjni") ? slim(Path.of(entry)).toString() : entry);
            }
        }
        return String.join(File.pathSeparator, entries);
    }

    private Path slim(Path jar) throws IOException {
        String wanted = System.getProperty("os.arch").equals("amd64") ? "linux64" : System.getProperty("os.arch");
        Path slim = directory.resolve(jar.getFileName());
        try (ZipFile all = new ZipFile(jar.toFile());
                OutputStream file = Files.newOutputStream(slim);
                ZipOutputStream some = new ZipOutputStream(file)) {
            some.setLevel(1);
            for (ZipEntry entry : Collections.list(all.entries())) {
                if (!entry.getName().startsWith("librocksdbjni")
                        || entry.getName().contains(wanted)) {
                    some.putNextEntry(new ZipEntry(entry.getName()));
                    try (InputStream content = all.getInputStream(entry)) {
                        content.transferTo(some);
                    }
                }
            }
        }
        return slim;
    }
}
