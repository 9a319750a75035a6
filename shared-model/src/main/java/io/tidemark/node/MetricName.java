package io.tidemark.node;

import com.google.common.collect.ImmutableMap;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import javax.management.MalformedObjectNameException;
import javax.management.ObjectName;

/**
 * The name of a metric, both as Kafka's MBean name {@code group:type=T,name=N,key=value,...} and as the Prometheus name
 * derived from it (R9.15).
 *
 * @param group the domain, such as {@code kafka.server}
 * @param name a name that ends in {@code PerSec} is that of a meter
 * @param tags further keys in order
 * @param attribute true if the name is that of an attribute, and the MBean has all attributes with the same type and tags
 */
public record MetricName(String group, String type, String name, Map<String, String> tags, boolean attribute) {
    private static final String METER = "PerSec";
    private static final String SHARE = "Percent";
    private static final Pattern PLAIN = Pattern.compile("[\\w.-]*");

    public MetricName {
        // Keeps the order of the tags, so that the name is always written in the same way.
        tags = ImmutableMap.copyOf(tags);
    }

    public static MetricName of(String group, String type, String name) {
        return new MetricName(group, type, name, Map.of(), false);
    }

    /** Returns the name of an attribute of the MBean {@code group:type=T}. */
    public static MetricName attribute(String group, String type, String name) {
        return new MetricName(group, type, name, Map.of(), true);
    }

    /**
     * Mixes the bits of each tag before adding it, so that the order of tags has no effect. The hash of a map is the
     * sum of the hashes of its entries. With that sum the partitions of a few topics would share a few hundred hash
     * codes, and a broker has a hundred thousand of these names.
     */
    @Override
    public int hashCode() {
        int hash = 31 * (31 * group.hashCode() + type.hashCode()) + name.hashCode();
        for (Map.Entry<String, String> tag : tags.entrySet()) {
            int mixed = (31 * tag.getKey().hashCode() + tag.getValue().hashCode()) * 0x9E3779B1;
            hash += mixed ^ mixed >>> 15;
        }
        return hash * 0x85EBCA6B;
    }

    /** Returns this name with one more tag. */
    public MetricName with(String key, Object value) {
        Map<String, String> more = new LinkedHashMap<>(tags);
        more.put(key, String.valueOf(value));
        return new MetricName(group, type, name, more, attribute);
    }

    /** Returns the MBean name that Kafka uses. Values with characters that JMX does not allow are quoted. */
    public ObjectName objectName() {
        StringBuilder text = new StringBuilder(group).append(":type=").append(type);
        if (!attribute) {
            text.append(",name=").append(name);
        }
        tags.forEach((key, value) -> text.append(',')
                .append(key)
                .append('=')
                .append(PLAIN.matcher(value).matches() ? value : ObjectName.quote(value)));
        try {
            return new ObjectName(text.toString());
        } catch (MalformedObjectNameException e) {
            throw new IllegalArgumentException("no MBean name: " + text, e);
        }
    }

    /**
     * Returns the name according to the usual rules for Kafka's exporter: in lower case, with {@code _total} instead of
     * {@code PerSec}, and {@code _percent} instead of {@code Percent}.
     */
    public String prometheusName() {
        String ending = name.endsWith(METER) ? METER : name.endsWith(SHARE) ? SHARE : "";
        String plain = name.substring(0, name.length() - ending.length());
        String room = type.startsWith("raft-") ? type.replace("-", "") : type;
        String suffix = ending.equals(METER) ? "_total" : ending.equals(SHARE) ? "_percent" : "";
        return joined(group, room, plain) + suffix;
    }

    /** Joins the parts to a name in lower case that Prometheus accepts. */
    static String joined(String... parts) {
        return String.join("_", parts).replaceAll("[^A-Za-z0-9_]", "_").toLowerCase(Locale.ROOT);
    }
}
