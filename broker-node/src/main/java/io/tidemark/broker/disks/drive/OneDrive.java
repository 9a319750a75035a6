package io.tidemark.broker.disks.drive;

import io.tidemark.broker.disks.drive.DriveLifecycle.Use;
import io.tidemark.broker.storage.directory.CopyAccounts;
import io.tidemark.broker.storage.log.LogName;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;

/**
 * The {@link DataDrives} of a broker with one data directory. Its failure ends the process, so that other brokers take
 * over (R7.23). So the drive never goes offline and nothing watches it: work runs on the caller's thread, and throws there.
 */
public final class OneDrive extends DataDrives {
    private final DataDrive only;

    public OneDrive(DrivePorts ports, DataDrive.Pools pools) {
        super(ports, List.of(new Essential(ports, ports.config().directories().get(0), pools)));
        this.only = all().get(0);
    }

    @Override
    void onEach(Function<DataDrive, Use<OpenDirectory>> step) throws IOException {
        step.apply(only).of(only.open());
    }

    @Override
    public void writeToAll(FileWork write) throws IOException {
        write.in(only.path());
    }

    @Override
    public void lastWrite(String purpose, Use<OpenDirectory> work) throws IOException {
        if (only.serving() != null) {
            work.of(only.open());
        }
    }

    /** A drive without which the broker cannot run. */
    private static final class Essential extends DataDrive {
        Essential(DrivePorts ports, Path path, Pools pools) {
            super(ports, path, pools, new CopyAccounts(), () -> new OpenDirectory(ports, path));
        }

        @Override
        protected void failed(OpenDirectory use, LogName log, Throwable cause) {
            if (!ports.stopping().getAsBoolean()) {
                String detail = log == null ? ": " + cause.getMessage() : ", first noticed in " + log + ": " + cause;
                ports.fatal().accept("the data directory " + path() + " failed" + detail);
            }
        }

        @Override
        public void close() {
            open().close();
        }
    }
}
