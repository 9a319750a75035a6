package io.tidemark.broker.sim;

import io.tidemark.model.PartitionId;
import java.util.ArrayList;
import java.util.List;

/** Runs the {@link LossPlot}s of one cluster, one after the other, and passes each {@link TellingMoment} on to them. */
final class LossPlots {
    private final Simulation sim;
    private final List<LossPlot> plots = new ArrayList<>();

    /** The index of the plot that runs, or that will run next. */
    private int current;

    LossPlots(Simulation sim) {
        this.sim = sim;
    }

    void start(Step step) {
        plots.add(new LossPlot(sim, step, this::next));
        if (current == plots.size() - 1) {
            plots.get(current).begin();
        }
    }

    private void next() {
        current++;
        if (runs() && sim.faultsGoOn()) {
            plots.get(current).begin();
        }
    }

    private boolean runs() {
        return current < plots.size();
    }

    /**
     * Reports a moment, also within a broker's turn.
     *
     * @param offset a loss from this offset on would contradict what has just happened
     */
    void passes(TellingMoment moment, PartitionId id, long offset) {
        if (runs()) {
            plots.get(current).passes(moment, id, offset);
        }
    }

    /** True from a loss until the cluster knows of it. */
    boolean underWay() {
        return runs() && plots.get(current).hasStruck();
    }

    /** Starts the brokers that a plot has kept down. */
    void heal() {
        if (runs()) {
            plots.get(current).end();
        }
    }

    /** Notes the situations of the plots that have taken records. The run must be over. */
    void noteSituations() {
        plots.forEach(plot -> sim.checks().care.seen.addAll(plot.situations()));
    }
}
