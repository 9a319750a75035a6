package io.tidemark.drill.run;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.ListMultimap;
import io.tidemark.common.store.Store;
import io.tidemark.common.store.StoreException;
import io.tidemark.drill.DrillException;
import io.tidemark.drill.soak.Curve;
import io.tidemark.drill.soak.Gauge;
import io.tidemark.drill.soak.Storms;
import java.io.File;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Takes the samples of all gauges of a soak. One thread calls it. */
final class Gauges implements AutoCloseable {
    /** These files have fixed sizes, and are far larger than the logs. */
    private static final Set<String> PADDING = Set.of(Disks.FILLER, "disk.reserve");

    private final SoakSite site;
    private final Storms storms;
    private final long lengthMs;
    private final List<ProcessGauges> witnesses;
    private final Store bucket;
    private final ListMultimap<Gauge, Curve.Point> points = ArrayListMultimap.create();

    Gauges(SoakSite site, Storms storms, long lengthMs) {
        this.site = site;
        this.storms = storms;
        this.lengthMs = lengthMs;
        witnesses = Stream.of(storms.witnessBroker(), storms.witnessController())
                .map(node -> new ProcessGauges(site, node, site.work().resolve("cluster/logs/gauges")))
                .toList();
        try {
            bucket = Store.openBucket(DrillStore.URL, site.store().pastTheGate());
        } catch (StoreException e) {
            throw new DrillException(e.getMessage(), e);
        }
    }

    /** @param atMs from the start of the load */
    void sample(long atMs) {
        try {
            for (ProcessGauges witness : witnesses) {
                witness.sample("part-" + Curve.partAt(atMs, lengthMs), (gauge, value) -> add(gauge, atMs, value));
            }
            List<Store.Entry> objects = bucket.list("");
            add(Gauge.STORE_FILES, atMs, objects.size());
            add(
                    Gauge.STORE_SIZE,
                    atMs,
                    objects.stream().mapToLong(Store.Entry::size).sum() / 1e6);
        } catch (StoreException e) {
            throw new DrillException("cannot take a sample: " + e.getMessage(), e);
        }
        List<File> onDisks = new ArrayList<>();
        site.cluster()
                .brokers()
                .forEach(broker -> site.realDisks(broker).forEach(disk -> onDisks.addAll(Disks.below(disk))));
        add(Gauge.DISK_FILES, atMs, onDisks.size());
        // A journal shrinks and grows by more than the slack of the other files, and would hide their leaks.
        Map<Boolean, List<File>> ofJournals = onDisks.stream()
                .collect(Collectors.partitioningBy(file -> file.getName().endsWith(TornFrame.SUFFIX)));
        add(Gauge.DISK_SIZE, atMs, megabytes(ofJournals.get(false)));
        add(Gauge.JOURNAL_SIZE, atMs, megabytes(ofJournals.get(true)));
        add(
                Gauge.BACKUP_SIZE,
                atMs,
                megabytes(Disks.below(Path.of(site.backups().location()))));
        List<File> metadata = Disks.below(site.cluster().directory(storms.witnessController()));
        add(Gauge.METADATA_LOG, atMs, megabytes(metadata));
        metadata.stream()
                .filter(file -> file.getName().matches("snapshot\\.\\d+_\\d+"))
                .max(Comparator.comparingLong(
                        file -> Long.parseLong(file.getName().replaceAll(".*_", ""))))
                .ifPresent(newest -> add(Gauge.METADATA_IMAGE, atMs, newest.length() / 1e3));
    }

    private void add(Gauge gauge, long atMs, double value) {
        points.put(gauge, new Curve.Point(atMs, value));
    }

    private static double megabytes(List<File> files) {
        return files.stream()
                        .filter(file -> file.isFile() && !PADDING.contains(file.getName()))
                        .mapToLong(File::length)
                        .sum()
                / 1e6;
    }

    /** @param ranMs less than the planned length if the soak was abandoned */
    List<Curve> curves(long ranMs) {
        return Stream.of(Gauge.values())
                .map(gauge -> new Curve(gauge, points.get(gauge), ranMs))
                .toList();
    }

    @Override
    public void close() {
        bucket.close();
    }
}
