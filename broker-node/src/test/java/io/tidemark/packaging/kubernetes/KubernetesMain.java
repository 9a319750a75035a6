package io.tidemark.packaging.kubernetes;

import com.google.common.io.MoreFiles;
import io.tidemark.broker.TestSoftware;
import io.tidemark.node.ProcessStart;
import io.tidemark.packaging.Packages;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import org.awaitility.Awaitility;
import org.opentest4j.TestAbortedException;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * Runs {@code scripts/dev/kubernetes.sh}. It builds the image, and then starts itself again in new namespaces, where it
 * runs {@link Kubernetes} and the {@link Steps}. The end of that second process ends everything in the namespaces.
 */
@Command(name = "kubernetes.sh")
public final class KubernetesMain implements Callable<Integer> {
    @Option(names = "--bare")
    private boolean bare;

    @Option(names = "--combined")
    private boolean combined;

    @Option(names = "--limits")
    private boolean limits;

    @Option(names = "--image")
    private Path image;

    /** The folder of the run; given only to the process in the namespaces. */
    @Option(names = "--inside", hidden = true)
    private Path folder;

    @Parameters(paramLabel = "STEP")
    private List<Steps.Step> steps = List.of(Steps.Step.values());

    @Spec
    private CommandSpec spec;

    public static void main(String[] arguments) {
        ProcessStart.begin();
        System.exit(new CommandLine(new KubernetesMain())
                .setCaseInsensitiveEnumValuesAllowed(true)
                .execute(arguments));
    }

    @Override
    public Integer call() throws Exception {
        if (folder == null) {
            return launch(Files.createTempDirectory(Path.of("target").toAbsolutePath(), "kubernetes-"));
        }
        Awaitility.setDefaultTimeout(Duration.ofMinutes(4));
        Awaitility.setDefaultPollInterval(Duration.ofMillis(500));
        try {
            Kubernetes kubernetes = new Kubernetes(folder, limits);
            if (bare) {
                System.out.printf(
                        "READY until Ctrl-C. The machine is %s, and has the image %s.%n%s COMMAND runs helm, kubectl, bash or a client there.%n",
                        Kubernetes.MACHINE, kubernetes.image, folder.resolve("enter"));
                new CountDownLatch(1).await();
            }
            new Steps(kubernetes, combined).run(steps);
            return 0;
        } catch (AssertionError e) {
            // An error would pass the call of exit, and the clients' threads would keep the namespaces alive.
            throw new IllegalStateException(e);
        }
    }

    private static boolean allowsCgroups() throws Exception {
        try {
            TestSoftware.require(TestSoftware.CGROUPS);
            return true;
        } catch (TestAbortedException e) {
            System.out.println("LEFT OUT: the limits, because this machine allows no new cgroup of version 1");
            return false;
        }
    }

    private int launch(Path run) throws Exception {
        System.out.println("the logs are in " + run.resolve("log"));
        Path data = Files.createDirectory(run.resolve("data"));
        Files.createSymbolicLink(
                run.resolve("image.tar"),
                image == null ? Packages.image() : Path.of(System.getenv("PWD")).resolve(image));
        PodCgroups cgroups = limits && allowsCgroups() ? new PodCgroups() : null;
        List<String> command = new ArrayList<>(cgroups == null ? List.of() : cgroups.launcher());
        command.addAll(List.of(
                "setpriv --pdeathsig KILL unshare --mount --net --pid --uts --ipc --fork --kill-child --mount-proc"
                        .split(" ")));
        // The first process must collect orphans, which bash does and Java does not.
        command.addAll(List.of("bash", "-c", "\"$@\"; exit", "-", System.getProperty("java.home") + "/bin/java"));
        command.addAll(ManagementFactory.getRuntimeMXBean().getInputArguments());
        command.addAll(
                List.of("-cp", System.getProperty("java.class.path"), getClass().getName(), "--inside=" + run));
        command.addAll(spec.commandLine().getParseResult().originalArgs());
        if (cgroups == null) {
            command.remove("--limits");
        }
        ProcessBuilder builder = new ProcessBuilder(command).inheritIO();
        String path = TestSoftware.CACHE.resolve("kubernetes/bin") + ":" + TestSoftware.CACHE.resolve("helm/bin") + ":"
                + System.getenv("PATH");
        builder.environment().clear();
        builder.environment()
                .putAll(Map.of(
                        "PATH", path, "HOME", data.toString(), "TMPDIR", "/run", "KUBECONFIG", run + "/kubeconfig"));
        Process inside = builder.start();
        Kubernetes.writeProgram(
                run.resolve("enter"),
                "nsenter --net=/proc/%d/ns/net env 'PATH=%s' 'KUBECONFIG=%s/kubeconfig' 'KUBECACHEDIR=%s'"
                        .formatted(inside.pid(), path, run, data));
        Runtime.getRuntime().addShutdownHook(new Thread(() -> {
            // "unshare" ends when the namespace of its child is empty.
            inside.children().forEach(ProcessHandle::destroyForcibly);
            inside.onExit().join();
            try {
                Files.delete(run.resolve("enter"));
                MoreFiles.deleteRecursively(data);
                if (cgroups != null) {
                    cgroups.delete();
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }));
        return inside.waitFor();
    }
}
