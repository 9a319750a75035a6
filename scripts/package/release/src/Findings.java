import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URLEncoder;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.commons.codec.digest.DigestUtils;
import org.cyclonedx.model.Component;
import org.cyclonedx.model.Component.Type;
import org.cyclonedx.model.Hash;
import org.cyclonedx.model.LicenseChoice;
import org.cyclonedx.model.license.Expression;

/**
 * Recognises the components of one package in its files: the jars with the libraries that they bundle, the Java
 * runtime, and the Debian of an image. Maven's list would not do: each form has other jars, and some rewrite them.
 */
final class Findings {
    /** The jars of the runtime and of an image's base belong to those components. */
    private static final Pattern JAR = Pattern.compile("(?!.*/runtime/).*tidemark[^/]*/(?:lib/(?:.*/)?)?([^/]+\\.jar)");

    private final Map<String, Component> knownJars;
    /** By their references, which are paths where a component has one. */
    private final Map<String, Component> found = new TreeMap<>();

    private String osRelease = "";
    private String dpkgStatus = "";

    Findings(Map<String, Component> knownJars) {
        this.knownJars = knownJars;
    }

    void examine(String path, InputStream content) throws IOException {
        Matcher jar = JAR.matcher(path);
        if (jar.matches()) {
            found.put(path, jar(path, jar.group(1), content.readAllBytes()));
        } else if (path.endsWith("/runtime/release")) {
            found.put(path, runtime(path, text(content)));
        } else if (path.equals("usr/lib/os-release")) {
            osRelease = text(content);
        } else if (path.equals("var/lib/dpkg/status")) {
            dpkgStatus = text(content);
        }
    }

    List<Component> components() {
        List<Component> all = new ArrayList<>(found.values());
        if (!osRelease.isEmpty()) {
            String system = field(osRelease, "ID");
            String release = field(osRelease, "VERSION_ID");
            all.add(component(Type.OPERATING_SYSTEM, "usr/lib/os-release", system, release, null));
            for (String entry : dpkgStatus.split("\n\n")) {
                if (field(entry, "Status").endsWith(" installed")) {
                    all.add(debianPackage(entry, system, release));
                }
            }
        }
        return all;
    }

    private Component jar(String path, String name, byte[] bytes) throws IOException {
        Component known = knownJars.get(name);
        if (known == null) {
            throw new IOException("a package holds " + path + ", which Maven does not know; name it in a pom.xml");
        }
        Component jar = component(Type.LIBRARY, path, known.getName(), known.getVersion(), known.getPurl());
        jar.setGroup(known.getGroup());
        jar.setLicenses(known.getLicenses());
        jar.addHash(new Hash(Hash.Algorithm.SHA_256, DigestUtils.sha256Hex(bytes)));
        Contents.readJar(new ByteArrayInputStream(bytes), (inner, content) -> {
            Component bundled = bundled(path + "!/" + inner, content);
            if (bundled != null && !bundled.getName().equals(jar.getName())) {
                jar.addComponent(bundled);
            }
        });
        return jar;
    }

    /** Returns the library that this file of a jar describes, or null. */
    private static Component bundled(String path, InputStream content) throws IOException {
        if (path.endsWith("/pom.properties")) {
            String pom = text(content);
            String group = field(pom, "groupId");
            String name = field(pom, "artifactId");
            String version = field(pom, "version");
            Component library = component(Type.LIBRARY, path, name, version, purl("maven/" + group, name, version));
            library.setGroup(group);
            return library;
        }
        if (path.endsWith("/package.json")) {
            JsonNode npm = new ObjectMapper().readTree(text(content));
            String name = npm.path("name").asText();
            String version = npm.path("version").asText();
            return component(Type.LIBRARY, path, name, version, purl("npm", name, version));
        }
        return null;
    }

    private static Component runtime(String path, String release) {
        String version = field(release, "JAVA_VERSION");
        Component java = component(Type.PLATFORM, path, "openjdk", version, purl("generic", "openjdk", version));
        java.setCpe("cpe:2.3:a:oracle:openjdk:" + version + ":*:*:*:*:*:*:*");
        java.setDescription("The modules " + field(release, "MODULES"));
        java.setLicenses(license("GPL-2.0-only WITH Classpath-exception-2.0"));
        return java;
    }

    /** Debian's advisories name source packages, which scanners read from the qualifier "upstream". */
    private static Component debianPackage(String entry, String system, String release) {
        String name = field(entry, "Package");
        String version = field(entry, "Version");
        String source = field(entry, "Source").replaceFirst(" \\((.*)\\)", "@$1");
        String purl = purl("deb/" + system, name, version) + "?arch=" + field(entry, "Architecture") + "&distro="
                + system + "-" + release + (source.isEmpty() ? "" : "&upstream=" + URLEncoder.encode(source, UTF_8));
        return component(Type.LIBRARY, purl, name, version, purl);
    }

    private static Component component(Type type, String reference, String name, String version, String purl) {
        Component component = new Component();
        component.setType(type);
        component.setBomRef(reference);
        component.setName(name);
        component.setVersion(version);
        component.setPurl(purl);
        return component;
    }

    static LicenseChoice license(String spdx) {
        LicenseChoice license = new LicenseChoice();
        license.setExpression(new Expression(spdx));
        return license;
    }

    private static String purl(String namespace, String name, String version) {
        return "pkg:" + namespace + "/" + URLEncoder.encode(name, UTF_8) + "@" + URLEncoder.encode(version, UTF_8);
    }

    /** Returns the value of a line such as {@code KEY="value"} or {@code Key: value}, or "" if there is none. */
    private static String field(String text, String key) {
        Matcher line = Pattern.compile("(?m)^" + key + "(?:=|: )\"?(.*?)\"?$").matcher(text);
        return line.find() ? line.group(1) : "";
    }

    private static String text(InputStream content) throws IOException {
        return new String(content.readAllBytes(), UTF_8);
    }
}
