package io.tidemark.common.store;

import org.junit.jupiter.api.Tag;

/** The store of the tests behaves as the real ones do. */
@Tag("core")
class MemoryStoreTest extends StoreContract {
    @Override
    Store emptyStore() {
        return new MemoryStore();
    }
}
