package io.tidemark.config;

import com.google.common.base.Splitter;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Refuses the unknown keys that ask for protection (U4.13): misspelt keys, and those of other products and images. No
 * list can have them all, so the words of the key and the form of its value decide.
 */
record UnreadSafeguards(ConfigReader reader, OwnPorts ports) {
    /** Keys of ZooKeeper, and of the clients and servers inside plug-ins. None is about a port of this node. */
    private static final Pattern ELSEWHERE = words("zookeeper|zk|reporter|exporter|telemetry|license|cruise\\.control"
            + "|producer|consumer|connect|bootstrap|schema\\.registry|rest|ui|http\\.server|rsm|rlmm|remote\\.log|tier"
            + "|password\\.encoder|create\\.topics|jmx|jolokia|(daemon|run|os)\\.user");

    private static final Pattern TLS =
            words("m?tls|ssl|x509|certs?|certificates?|(key|trust)\\.?stores?|encrypt(ion|ed)?");
    private static final Pattern ACLS = words("acls?|rbac|authz|authori[sz](er|ation)|super\\.?users?|principals?");
    private static final Pattern CREDENTIALS =
            words("users?|usernames?|\\w*passwords?|\\w*passwd|(require)?pass|pwd|secret|credentials?");
    private static final Pattern LOGIN = words("sasl|jaas|scram|gssapi|kerberos|krb5|keytab|oauth(bearer)?|oidc|ldap"
            + "|authn?|authenticat(e|ion|or)|login|secured?|security|token|anonymous|insecure");
    private static final Pattern ADDRESS = Pattern.compile(
            "host\\.name|(.*\\.)?(bind|listen|listener|network)\\.(address|addr|host|ip|interface)|(.*\\.)?bind|listen|interface");
    private static final Pattern CALLERS =
            words("(allow|white|deny|black|block)\\.?list|allowed\\.(ips?|hosts|addresses)");
    private static final Pattern SECURED_VALUE =
            Pattern.compile("(?i)(ssl|sasl_plaintext)://|:(sasl_|ssl\\b)|LoginModule\\s|\\.\\w*Authorizer$");

    /** The value of such a key is a name, as in a file of variables that the node shares with its clients. */
    private static final Pattern NAMES = words("topics?|group\\.id|user\\.([ug]?id|home)");

    private static final Pattern OF_LISTENER = Pattern.compile("(.*\\.)?listeners?\\..*\\.(ssl|sasl)\\..*");
    /** A key with such a word asks for protection by being false. */
    private static final Pattern NEGATED = words("disabled?|skip|insecure|anonymous");

    /** Kafka's image reads these beside the keys that it derives from them. */
    private static final Pattern STORE_FILES = Pattern.compile("ssl\\.\\w+\\.(filename|credentials)");

    /** No plug-in has keys that begin like these. */
    private static final Pattern OF_KAFKA_OR_BITNAMI =
            Pattern.compile("(listener\\.name\\..*\\.)?(ssl|sasl|tls)\\..*|client\\.(users|passwords).*|host\\.name");

    /** A plug-in's keys have its name. A key of only these words is about the node's own listeners. */
    private static final Pattern OF_THE_NODE =
            Pattern.compile("((server|broker|client|enabled?|disabled?|use|required?|m?tls|ssl|sasl"
                    + "|bind|listen(er)?|address|addr|host|ip|interface)(\\.|$))+");

    private static final String TLS_REMEDY = "for TLS, map a listener to SSL or SASL_SSL in " + Safeguards.PROTOCOLS
            + ", and set ssl.keystore.location, and ssl.client.auth for certificates of clients";
    private static final String LOGIN_REMEDY = "for logins, map a listener to SASL_SSL or SASL_PLAINTEXT in "
            + Safeguards.PROTOCOLS + ", and name the users in sasl.jaas.config (PLAIN) or with 'tidemark format"
            + " --add-scram' (SCRAM)";

    private static Pattern words(String alternatives) {
        return Pattern.compile("(^|\\.)(" + alternatives + ")($|\\.)");
    }

    /** Returns the problem of an unknown key, with its remedy; empty if it asks for nothing that the node lacks. */
    Optional<String> problem(String key, String value) {
        String dotted = Safeguards.dotted(key);
        boolean elsewhere = ELSEWHERE.matcher(dotted).find() && !dotted.matches("(kafka\\.)?(cfg\\.)?listener.*");
        if (elsewhere || STORE_FILES.matcher(key).matches()) {
            return Optional.empty();
        }
        if (value.isEmpty()
                && !key.matches("[\\w.-]+")
                && Safeguards.names().stream().anyMatch(name -> dotted.startsWith(name + "."))) {
            return Optional.of("this line asks for protection, but has no value; put a plain = between key and value");
        }
        Optional<String> meant = Safeguards.meant(dotted);
        // The value of a key such as listeners.file is in that file.
        boolean inAFile = meant.isPresent() && dotted.equals(meant.get() + ".file") && value.startsWith("/");
        if (meant.isPresent()
                && !inAFile
                && (!Safeguards.asks(meant.get(), value) || repeats(dotted, meant.get(), value))) {
            return Optional.empty();
        }
        return meant.map(known -> "did you mean " + known + "?" + ofListener(dotted))
                .or(() -> Optional.ofNullable(remedy(dotted.replaceFirst("^kafka\\.(cfg\\.)?", ""), value))
                        .map(remedy -> remedy + "; then remove this one"))
                .map(remedy -> "an unknown key that asks for protection, and would be ignored; " + remedy);
    }

    private boolean repeats(String dotted, String meant, String value) {
        return !OF_LISTENER.matcher(dotted).matches() && !Safeguards.isUnmet(meant, value, reader.peek(meant));
    }

    private static String ofListener(String dotted) {
        if (!OF_LISTENER.matcher(dotted).matches()) {
            return "";
        }
        return " For one listener, it follows listener.name.NAME. in lower case"
                + (Variables.inUse() ? "; a variable has __ for a _ in NAME, and ___ for a -" : "");
    }

    private String remedy(String dotted, String value) {
        String bare = Safeguards.bare(value);
        if (dotted.equals("allow.plaintext.listener")) {
            boolean plain = ports.clients().stream().anyMatch(one -> one.protocol() == SecurityProtocol.PLAINTEXT);
            return plain && isNo(bare) ? TLS_REMEDY : null;
        } else if (asksNothing(dotted, bare) || dotted.equals("user") || isInEffect(dotted, value)) {
            return null;
        } else if (ADDRESS.matcher(dotted).matches()) {
            return Safeguards.isEverywhere(bare)
                            || ports.clients().stream().allMatch(one -> OwnPorts.isWithin(one.host(), bare))
                    ? null
                    : "name the address in listeners";
        } else if (CALLERS.matcher(dotted).find()) {
            return "to admit only some addresses, set max.connections.per.ip=0 and name them in"
                    + " max.connections.per.ip.overrides";
        } else if (TLS.matcher(dotted).find()) {
            return TLS_REMEDY;
        } else if (ACLS.matcher(dotted).find()) {
            return "for ACLs, set authorizer.class.name and super.users";
        } else if (NAMES.matcher(dotted).find() && !bare.matches("true|yes|on")) {
            return null;
        } else if (namesAProtocol(dotted, bare)) {
            return bare.equals("ssl") ? TLS_REMEDY : LOGIN_REMEDY;
        }
        return Stream.of(LOGIN, CREDENTIALS)
                                .anyMatch(words -> words.matcher(dotted).find())
                        || SECURED_VALUE.matcher(value).find()
                ? LOGIN_REMEDY
                : null;
    }

    private static boolean asksNothing(String dotted, String bare) {
        return NEGATED.matcher(dotted).find()
                ? !isNo(bare)
                : !Safeguards.isOn(bare) || bare.contains("plaintext") && !bare.matches(".*(ssl|sasl).*");
    }

    private static boolean namesAProtocol(String dotted, String bare) {
        return dotted.endsWith("protocol") && bare.matches("ssl|sasl_(ssl|plaintext)");
    }

    private static boolean isNo(String bare) {
        return bare.matches("no|false|off|0");
    }

    /** True if the node has what the key asks for, by other keys or by a plug-in that reads this one. */
    private boolean isInEffect(String dotted, String value) {
        String bare = Safeguards.bare(value);
        // These keys of clients are common in the files of brokers.
        if (dotted.equals("security.protocol") || namesAProtocol(dotted, bare)) {
            return ports.offerClients(protocol ->
                    (protocol.encrypted() || !bare.contains("ssl")) && (protocol.logsIn() || !bare.contains("sasl")));
        } else if (dotted.equals("sasl.mechanism")) {
            return ports.offer(SecurityProtocol::logsIn);
        }
        List<Map.Entry<String, String>> security = reader.all().entrySet().stream()
                .filter(entry -> SecurityKeys.find(entry.getKey()).isPresent())
                .toList();
        if (!OF_KAFKA_OR_BITNAMI.matcher(dotted).matches()
                && !OF_THE_NODE.matcher(dotted).matches()
                && security.stream().anyMatch(UnreadSafeguards::namesPlugIn)) {
            return true;
        }
        // A variable may only hold a password or a path for other variables.
        return (CREDENTIALS.matcher(dotted).find() || value.startsWith("/"))
                && Splitter.on(',').trimResults().splitToStream(value).allMatch(item -> {
                    Pattern whole = Pattern.compile("(?<![\\p{Alnum}.])" + Pattern.quote(item) + "(?![\\p{Alnum}.])");
                    return security.stream()
                            .anyMatch(entry -> whole.matcher(entry.getValue()).find());
                });
    }

    private static boolean namesPlugIn(Map.Entry<String, String> entry) {
        return entry.getKey().matches(".*\\.class(\\.name)?")
                && !entry.getValue().isEmpty()
                && !entry.getValue().startsWith("org.apache.kafka.");
    }
}
