package org.muster.assignor.bridge;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.MalformedURLException;
import java.net.URL;
import java.net.URLConnection;
import java.net.URLStreamHandler;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.CodeSigner;
import java.security.CodeSource;
import java.security.SecureClassLoader;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Enumeration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Loads classes and resources from a plugin's jar, and then from its class path. Muster's own classes come first. */
final class JarLoader extends SecureClassLoader {
    static final String NAME = "plugin";
    /** A class file's major version, less this, is its Java release. */
    private static final int FIRST_MAJOR_VERSION = 44;

    private final List<Jar> jars = new ArrayList<>();
    /** The host's copy of each jar, by its path. */
    private final Map<String, String> copies = new HashMap<>();
    private final boolean isFirstLoad;

    JarLoader(Jar plugin, Fields request) {
        super(NAME, JarLoader.class.getClassLoader());
        isFirstLoad = !request.has("copies");
        String[] paths = request.text("copies").split("\0");
        for (int i = 1; i < paths.length; i += 2) copies.put(paths[i - 1], paths[i]);
        add(plugin);
        for (String entry : request.text("classpath").split(":")) {
            if (!entry.isEmpty()) expand(Path.of(entry)).forEach(this::add);
        }
    }

    /** The paths of all jars but the plugin's own. */
    List<String> dependencies() {
        return jars.stream().skip(1).map(jar -> jar.path().toString()).toList();
    }

    /** The jar of a Java agent is on the JVM's class path, and its libraries must not hide the plugin's. */
    @Override
    protected synchronized Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        Class<?> type = super.loadClass(name, resolve);
        if (type.getClassLoader() != getParent() || type.getModule().isNamed() || name.startsWith("org.muster.assignor.")) return type;
        return findResource(name.replace('.', '/') + ".class") == null ? type : findClass(name);
    }

    @Override
    public URL getResource(String name) {
        URL own = findResource(name);
        return own == null ? super.getResource(name) : own;
    }

    @Override
    protected Class<?> findClass(String name) throws ClassNotFoundException {
        String entry = name.replace('.', '/') + ".class";
        for (Jar jar : jars) {
            if (!jar.has(entry)) continue;
            byte[] bytes = jar.read(entry);
            try {
                return defineClass(name, bytes, 0, bytes.length, new CodeSource(jar.path().toUri().toURL(), (CodeSigner[]) null));
            } catch (UnsupportedClassVersionError e) {
                int release = ByteBuffer.wrap(bytes).getChar(6) - FIRST_MAJOR_VERSION;
                int running = Runtime.version().feature();
                if (release <= running) throw e;
                throw new UnsupportedClassVersionError("class " + name + " in '" + jar.path() + "' is compiled for Java " + release
                    + ", but this is Java " + running + "; compile it with --release " + running + ", or set interpreter to a newer java");
            } catch (MalformedURLException e) {
                throw new ClassNotFoundException(name, e);
            }
        }
        throw new ClassNotFoundException(name);
    }

    @Override
    protected URL findResource(String name) {
        Enumeration<URL> all = findResources(name);
        return all.hasMoreElements() ? all.nextElement() : null;
    }

    @Override
    protected Enumeration<URL> findResources(String name) {
        return Collections.enumeration(jars.stream().filter(jar -> jar.has(name)).map(jar -> urlOf(jar, name)).toList());
    }

    private void add(Path path) {
        if (jars.stream().anyMatch(jar -> jar.path().normalize().equals(path.normalize()))) return;
        add(isFirstLoad ? Jar.copyOf(path) : new Jar(path.toString(), copies.get(path.toString())));
    }

    private void add(Jar jar) {
        jars.add(jar);
        jar.manifestClassPath(path -> isFirstLoad ? Files.isRegularFile(path) : copies.containsKey(path.toString())).forEach(this::add);
    }

    /** As on Java's command line, {@code FOLDER/*} means the jars in that folder. */
    private static List<Path> expand(Path entry) {
        if (!entry.endsWith("*")) return List.of(entry);
        try (Stream<Path> files = Files.list(entry.getParent())) {
            List<Path> found = files.filter(file -> file.toString().endsWith(".jar")).sorted().toList();
            if (found.isEmpty()) throw new Refusal("classpath entry '" + entry + "' matches no jar");
            return found;
        } catch (IOException e) {
            throw new Refusal("cannot list the jars of classpath entry '" + entry + "': " + e);
        }
    }

    /** The URL shows the jar's path, but reads from the private copy. */
    @SuppressWarnings("deprecation") // URL.of takes a URI, which would refuse or escape a name with a space.
    private static URL urlOf(Jar jar, String name) {
        URLStreamHandler handler = new URLStreamHandler() {
            @Override
            protected URLConnection openConnection(URL target) {
                return new URLConnection(target) {
                    @Override
                    public void connect() {}

                    @Override
                    public InputStream getInputStream() {
                        return new ByteArrayInputStream(jar.read(name));
                    }
                };
            }
        };
        try {
            return new URL("jar", "", -1, jar.path().toUri() + "!/" + name, handler);
        } catch (MalformedURLException e) {
            throw new IllegalArgumentException(e);
        }
    }
}
