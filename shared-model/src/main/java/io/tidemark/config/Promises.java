package io.tidemark.config;

/** Refuses a file whose plug-in for quotas would keep clients from something that Tidemark would let through. */
final class Promises {
    private static final String QUOTAS = "client.quota.callback.class";

    private Promises() {}

    static void refuse(ConfigReader reader) {
        if (!reader.peek(QUOTAS).isEmpty()) {
            reader.problem(QUOTAS + ": there are no plug-ins for quotas: remove the key, and set quotas for users,"
                    + " client ids and addresses with kafka-configs");
        }
    }
}
