package io.tidemark.broker.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.google.common.reflect.Reflection;
import io.tidemark.broker.security.access.Rights;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.InitProducerIdRequest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("core")
class AccessRulesTest {
    @Test
    void manualNamesEveryApiThatHasARule() throws IOException {
        String page = Files.readString(Path.of("../docs/reference/access.md"));
        assertThat(ApiKeys.values())
                .filteredOn(api -> catchThrowable(() -> AccessRules.of(api)) == null)
                .isNotEmpty()
                .allSatisfy(api -> assertThat(page).containsPattern("(?m)^\\| [^|]*\\b" + api.name + "\\b"));
    }

    /** The field of this row of U3.5 exists only in a version that Kafka marks as unstable. */
    @Test
    void twoPhaseCommitNeedsItsOwnRightBesideWrite() {
        assertThat(refusal(AclOperation.WRITE)).isEqualTo(Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED);
        assertThat(refusal(AclOperation.TWO_PHASE_COMMIT)).isEqualTo(Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED);
        assertThat(refusal(AclOperation.WRITE, AclOperation.TWO_PHASE_COMMIT)).isEqualTo(Errors.NONE);
    }

    private static Errors refusal(AclOperation... allowed) {
        Rights rights = Reflection.newProxy(
                Rights.class, (proxy, method, arguments) -> List.of(allowed).contains((AclOperation) arguments[0]));
        InitProducerIdRequestData data = new InitProducerIdRequestData()
                .setTransactionalId("id")
                .setTransactionTimeoutMs(1)
                .setEnable2Pc(true);
        return AccessRules.of(ApiKeys.INIT_PRODUCER_ID)
                .refusal(rights, new InitProducerIdRequest.Builder(data).build((short) 6));
    }
}
