import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Date;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.commons.codec.digest.DigestUtils;
import org.cyclonedx.Version;
import org.cyclonedx.exception.GeneratorException;
import org.cyclonedx.exception.ParseException;
import org.cyclonedx.generators.BomGeneratorFactory;
import org.cyclonedx.model.Bom;
import org.cyclonedx.model.Component;
import org.cyclonedx.model.Dependency;
import org.cyclonedx.model.Hash;
import org.cyclonedx.model.Metadata;
import org.cyclonedx.parsers.JsonParser;

/** Writes the CycloneDX list of each package. The same package gets the same list. */
final class ComponentLists {
    private static final Version SCHEMA = Version.VERSION_16;
    private static final Pattern CLASSIFIER = Pattern.compile("[?&]classifier=([^&]+)");

    private final String version;
    private final Instant committed;
    /** Maven's descriptions, by the file names of the jars. */
    private final Map<String, Component> knownJars = new HashMap<>();

    /** @param descriptions the lists that the CycloneDX plugin of Maven has written */
    ComponentLists(String version, Instant committed, List<Path> descriptions) throws ParseException {
        this.version = version;
        this.committed = committed;
        for (Path description : descriptions) {
            for (Component jar : new JsonParser().parse(description.toFile()).getComponents()) {
                Matcher classifier = CLASSIFIER.matcher(jar.getPurl());
                String ending = classifier.find() ? "-" + classifier.group(1) + ".jar" : ".jar";
                knownJars.putIfAbsent(jar.getName() + "-" + jar.getVersion() + ending, jar);
            }
        }
    }

    /** Writes the list beside the package. */
    void writeFor(Path file) throws IOException, GeneratorException {
        Findings findings = new Findings(knownJars);
        Contents.read(file, findings::examine);
        Component whole = describe(file);
        Metadata metadata = new Metadata();
        metadata.setTimestamp(Date.from(committed));
        metadata.setComponent(whole);

        Bom bom = new Bom();
        bom.setSerialNumber("urn:uuid:"
                + UUID.nameUUIDFromBytes(whole.getHashes().get(0).getValue().getBytes(UTF_8)));
        bom.setMetadata(metadata);
        bom.setComponents(findings.components());
        Dependency holds = new Dependency(whole.getBomRef());
        bom.getComponents().forEach(component -> holds.addDependency(new Dependency(component.getBomRef())));
        bom.addDependency(holds);

        Path list = Path.of(file + ".cdx.json");
        Files.writeString(list, BomGeneratorFactory.createJson(SCHEMA, bom).toJsonString() + "\n");
        List<ParseException> faults = new JsonParser().validate(list.toFile(), SCHEMA);
        if (!faults.isEmpty()) {
            throw new IOException(list.getFileName() + " does not fit the schema of CycloneDX: " + faults);
        }
    }

    private Component describe(Path file) throws IOException {
        Component whole = new Component();
        whole.setType(Contents.isImage(file) ? Component.Type.CONTAINER : Component.Type.APPLICATION);
        whole.setBomRef(file.getFileName().toString());
        whole.setName(file.getFileName().toString());
        whole.setVersion(version);
        whole.setLicenses(Findings.license("Apache-2.0"));
        try (InputStream in = Files.newInputStream(file)) {
            whole.addHash(new Hash(Hash.Algorithm.SHA_256, DigestUtils.sha256Hex(in)));
        }
        return whole;
    }
}
