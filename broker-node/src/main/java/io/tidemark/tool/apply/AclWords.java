package io.tidemark.tool.apply;

import com.google.common.base.CaseFormat;
import com.google.common.collect.BiMap;
import com.google.common.collect.ImmutableBiMap;
import io.tidemark.model.metadata.Acl;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Function;

/** Spells the codes of an ACL as Strimzi does: DescribeConfigs, transactionalId. Kafka's further codes get the same form. */
final class AclWords {
    static final Map<String, Byte> OPERATIONS = table(Acl.Codes.OPERATION, AclWords::operation);
    static final Map<String, Byte> TYPES = table(Acl.Codes.RESOURCE_TYPE, AclWords::type);

    /** Strimzi's names of quotas, and Kafka's. */
    static final BiMap<String, String> QUOTAS = ImmutableBiMap.of(
            "producerByteRate", "producer_byte_rate",
            "consumerByteRate", "consumer_byte_rate",
            "requestPercentage", "request_percentage",
            "controllerMutationRate", "controller_mutation_rate");

    private AclWords() {}

    static String operation(byte code) {
        return CaseFormat.UPPER_UNDERSCORE.to(CaseFormat.UPPER_CAMEL, Acl.Codes.OPERATION.nameOf(code));
    }

    static String type(byte code) {
        return CaseFormat.UPPER_UNDERSCORE.to(CaseFormat.LOWER_CAMEL, Acl.Codes.RESOURCE_TYPE.nameOf(code));
    }

    private static Map<String, Byte> table(Acl.Codes codes, Function<Byte, String> word) {
        Map<String, Byte> table = new LinkedHashMap<>();
        for (byte code = Acl.ANY + 1; codes.isSpecific(code); code++) {
            table.put(word.apply(code), code);
        }
        return table;
    }
}
