package io.tidemark.drill.bench;

/**
 * What one call of an {@link InterfaceRow} has taken.
 *
 * @param cpuSeconds of the command's processes; 0 for a call that needs none
 * @param megabytes the most resident memory of one of these processes
 * @param serverCpuSeconds of all nodes meanwhile, which includes their idle work
 * @param requests those that the brokers have received from clients
 * @param failure null if the call has worked
 */
record Cost(
        double seconds, double cpuSeconds, double megabytes, double serverCpuSeconds, long requests, String failure) {
    Cost withRequests(long count) {
        return new Cost(seconds, cpuSeconds, megabytes, serverCpuSeconds, count, failure);
    }
}
