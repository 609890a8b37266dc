package org.muster.assignor.bridge;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32;
import java.util.zip.ZipException;
import java.util.zip.ZipFile;
import org.muster.assignor.Log;

/** An open jar. Classes load lazily, so it is read from a private copy that no deployment can overwrite. */
final class Jar {
    private final Path path;
    private final JarFile file;

    /** Opens a jar that the host has copied. */
    Jar(String path, String copy) {
        this(Path.of(path), new File(copy));
    }

    private Jar(Path path, File content) {
        this.path = path;
        try {
            file = new JarFile(content, false, ZipFile.OPEN_READ, Runtime.version());
            file.getManifest();
        } catch (IOException e) {
            throw corrupt(e);
        }
    }

    /** Opens a jar of the class path that the host has not copied yet. Its copy is unlinked as soon as it is open. */
    static Jar copyOf(Path path) {
        if (Files.isDirectory(path)) {
            throw new Refusal("classpath entry '" + path + "' is a folder; name a jar, or write '" + path + "/*' for its jars");
        }
        if (!Files.isRegularFile(path) || !Files.isReadable(path)) {
            throw new Refusal("classpath entry '" + path + "' " + (Files.exists(path) ? "cannot be read" : "does not exist"));
        }
        Path folder = Path.of(System.getenv().getOrDefault("TMPDIR", System.getProperty("java.io.tmpdir")));
        File copy = null;
        try {
            copy = Files.createTempFile(folder, "muster-", ".jar").toFile();
            try (var out = Files.newOutputStream(copy.toPath(), StandardOpenOption.WRITE)) {
                Files.copy(path, out);
            }
            return new Jar(path, copy);
        } catch (IOException e) {
            Log.warn("cannot copy '" + path + "' to " + folder + " (" + e + "); replace that jar only by renaming");
            return new Jar(path, path.toFile());
        } finally {
            if (copy != null) copy.delete();
        }
    }

    Path path() {
        return path;
    }

    boolean has(String entry) {
        return file.getJarEntry(entry) != null;
    }

    /** Reads an entry that exists. JarFile itself does not compare checksums. */
    byte[] read(String name) {
        JarEntry entry = file.getJarEntry(name);
        try (InputStream in = file.getInputStream(entry)) {
            byte[] bytes = in.readAllBytes();
            CRC32 sum = new CRC32();
            sum.update(bytes);
            if (sum.getValue() != entry.getCrc()) throw new ZipException("wrong checksum of " + name);
            return bytes;
        } catch (IOException e) {
            throw corrupt(e);
        }
    }

    List<String> entries() {
        return file.versionedStream().map(JarEntry::getName).sorted().toList();
    }

    /** The words of an attribute of the manifest. */
    List<String> attribute(String name) {
        try {
            String value = file.getManifest() == null ? null : file.getManifest().getMainAttributes().getValue(name);
            return value == null || value.isBlank() ? List.of() : List.of(value.strip().split("\\s+"));
        } catch (IOException e) {
            throw corrupt(e);
        }
    }

    /** The classes that the jar's service file for an interface lists. */
    List<String> providers(String service) {
        String entry = "META-INF/services/" + service;
        if (!has(entry)) return List.of();
        return new String(read(entry), UTF_8).lines().map(line -> line.replaceFirst("#.*", "").strip())
            .filter(line -> !line.isEmpty()).toList();
    }

    /** The jars of the manifest's {@code Class-Path}. Like a JVM, this skips those that do not exist. */
    List<Path> manifestClassPath(Predicate<Path> exists) {
        List<Path> paths = new ArrayList<>();
        for (String entry : attribute("Class-Path")) {
            try {
                URI uri = path.toUri().resolve(entry);
                if ("file".equals(uri.getScheme()) && exists.test(Path.of(uri))) paths.add(Path.of(uri));
            } catch (IllegalArgumentException e) {
                Log.warn("ignoring '" + entry + "' in the Class-Path of '" + path + "': " + e.getMessage());
            }
        }
        return paths;
    }

    /** The version from the manifest, or else from the file's name, as in {@code mine-1.2.0.jar}. */
    String version() {
        List<String> stated = attribute("Implementation-Version");
        if (!stated.isEmpty()) return String.join(" ", stated);
        Matcher named = Pattern.compile("-(\\d+\\.\\d[\\w.-]*)\\.jar$").matcher(path.getFileName().toString());
        return named.find() ? named.group(1) : "0.0.0";
    }

    private Refusal corrupt(IOException cause) {
        return new Refusal("'" + path + "' is corrupt or not a jar: " + cause.getMessage());
    }
}
