package org.muster.assignor.bridge;

import java.io.IOException;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** Decides which classes of a jar to load as assignors, and explains why one cannot be loaded. */
final class ClassFinder {
    private static final String MANIFEST_ATTRIBUTE = "Muster-Assignor";
    /** Loading every class of a larger jar just for an error message would take seconds. */
    private static final int MOST_CLASSES_TO_SCAN = 500;

    private final Jar jar;
    private final ClassLoader loader;

    ClassFinder(Jar jar, ClassLoader loader) {
        this.jar = jar;
        this.loader = loader;
    }

    /** Returns the class {@code configured}, or if that is empty, those that the jar names itself. */
    List<Class<?>> find(String configured) throws IOException {
        Set<String> names = new LinkedHashSet<>(configured.isEmpty() ? jar.attribute(MANIFEST_ATTRIBUTE) : List.of(configured));
        if (names.isEmpty()) {
            for (String service : Export.INTERFACES) names.addAll(jar.providers(service));
        }
        if (names.isEmpty()) {
            throw new Refusal("the jar does not name its assignor; set class in [[plugin]], pass --class, or add "
                + MANIFEST_ATTRIBUTE + " to the manifest" + candidates());
        }
        List<Class<?>> classes = new ArrayList<>();
        for (String name : names) {
            try {
                classes.add(load(name));
            } catch (ClassNotFoundException e) {
                throw new Refusal(missingDependency(e.getMessage()));
            } catch (NoClassDefFoundError e) {
                if (e.getCause() == null) throw e;
                throw new Refusal(missingDependency(e.getCause().getMessage()));
            } catch (UnsupportedClassVersionError e) {
                throw new Refusal(e.getMessage());
            } catch (ClassFormatError e) {
                throw new Refusal("class " + name + ", or one that it uses, is corrupt: " + e.getMessage());
            }
        }
        return classes;
    }

    static String missingDependency(String className) {
        String name = String.valueOf(className);
        if (name.startsWith(KafkaReleases.OLD_INTERFACE)) return KafkaReleases.OLD_INTERFACE_CAUSE;
        String remedy = "its jar";
        if (name.startsWith("org.apache.kafka.coordinator.group.api.")) {
            remedy = "kafka-group-coordinator-api, kafka-clients and slf4j-api";
        } else if (name.startsWith("org.apache.kafka.coordinator.group.")) {
            remedy = "kafka-group-coordinator";
        } else if (name.startsWith("org.apache.kafka.server.common.")) {
            remedy = "kafka-server-common";
        } else if (name.startsWith("org.apache.kafka.clients.") || name.startsWith("org.apache.kafka.common.")) {
            remedy = "kafka-clients and slf4j-api";
        } else if (name.startsWith("org.slf4j.")) {
            remedy = "slf4j-api";
        }
        return "the assignor needs class " + name + ", which is missing; add " + remedy + " to classpath"
            + (name.startsWith("org.apache.kafka.") ? ", in the release that the class was compiled with" : "");
    }

    private Class<?> load(String name) throws ClassNotFoundException, IOException {
        Class<?> type;
        try {
            type = Class.forName(name, false, loader);
        } catch (ClassNotFoundException e) {
            throw new Refusal("class " + name + " is neither in the jar nor on its classpath" + candidates());
        }
        KafkaClientAssignor.refuseStreams(type);
        KafkaReleases.refuseOldInterface(type);
        if (!isAssignor(type)) throw new Refusal("class " + name + " implements no assignor interface" + candidates());
        if (!isInstantiable(type)) throw new Refusal("class " + name + " must be public and not abstract" + candidates());
        try {
            type.getConstructor();
        } catch (NoSuchMethodException e) {
            throw new Refusal("class " + name + " needs a public constructor without parameters");
        }
        References.load(type);
        return type;
    }

    /** The end of an error message, which lists the jar's assignors. It runs none of the jar's code. */
    private String candidates() {
        List<String> names = jar.entries().stream().filter(entry -> entry.endsWith(".class") && !entry.contains("-"))
            .map(entry -> entry.substring(0, entry.lastIndexOf('.')).replace('/', '.')).toList();
        List<String> found = new ArrayList<>();
        String obstacle = "";
        for (String name : names) {
            if (names.size() > MOST_CLASSES_TO_SCAN && !name.substring(name.lastIndexOf('.') + 1).contains("Assign")) continue;
            try {
                Class<?> type = Class.forName(name, false, loader);
                if ((isAssignor(type) || Kafka.isSubtype(type, KafkaReleases.OLD_INTERFACE)) && isInstantiable(type)) found.add(name);
            } catch (ClassNotFoundException | LinkageError | SecurityException e) {
                String missing = e.getCause() instanceof ClassNotFoundException cause ? cause.getMessage() : null;
                if (missing != null && Export.INTERFACES.contains(missing)) {
                    if (!name.matches(".*\\$\\d+")) found.add(name);
                } else if (obstacle.isEmpty()) {
                    obstacle = " that can be loaded: " + (missing == null ? e.getMessage() : name + " needs the missing class " + missing);
                }
            }
        }
        return found.isEmpty() ? "; the jar has no assignor" + obstacle : "; the jar has " + String.join(", ", found);
    }

    private static boolean isAssignor(Class<?> type) {
        return Export.INTERFACES.stream().anyMatch(name -> Kafka.isSubtype(type, name));
    }

    private static boolean isInstantiable(Class<?> type) {
        return Modifier.isPublic(type.getModifiers()) && !Modifier.isAbstract(type.getModifiers());
    }
}
