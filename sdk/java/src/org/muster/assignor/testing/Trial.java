package org.muster.assignor.testing;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.jar.Attributes;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.stream.Stream;

/**
 * Tests an assignor class with {@code muster assign}, and so with the real built-in assignors, options and checks of
 * the result. It works with any test framework, and for classes written for Kafka's interfaces too.
 *
 * <p>It runs the {@code muster} that the system property {@code muster.executable} names, or else the one that was
 * installed with this jar, or else the one on the PATH.
 */
public final class Trial {
    private final Class<?> assignor;
    private final List<String> arguments = new ArrayList<>();
    private String memo = "";

    private Trial(Class<?> assignor) {
        this.assignor = assignor;
    }

    public static Trial of(Class<?> assignor) {
        return new Trial(assignor);
    }

    /** Sets an option of the assignor. */
    public Trial set(String option, Object value) {
        arguments.addAll(List.of("--set", option + "=" + value));
        return this;
    }

    /** Sets the memo of the first step, such as an earlier {@link Result#memo}, for a group that has no key {@code memo}. */
    public Trial memo(byte[] memo) {
        this.memo = Base64.getEncoder().encodeToString(memo);
        return this;
    }

    /**
     * Assigns a group, and then runs its steps.
     *
     * @param group the JSON of an input file of {@code muster assign}
     * @throws AssertionError if the assignor cannot be loaded, fails, or gives a result that a host would refuse
     */
    public Result run(String group) {
        try {
            Path folder = Files.createTempDirectory("muster-trial");
            try {
                return run(group, folder);
            } finally {
                try (Stream<Path> files = Files.list(folder)) {
                    for (Path file : files.toList()) Files.delete(file);
                }
                Files.delete(folder);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while muster assign ran", e);
        }
    }

    private Result run(String group, Path folder) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(executable(), "assign", "--json",
            "--plugin", writeJar(folder.resolve("trial.jar")).toString(),
            "--input", Files.writeString(folder.resolve("group.json"), withMemo(group)).toString()));
        command.addAll(arguments);
        Path out = folder.resolve("out");
        Path log = folder.resolve("log");
        ProcessBuilder builder = new ProcessBuilder(command).redirectOutput(out.toFile()).redirectError(log.toFile());
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        Process process = builder.start();
        try {
            if (process.waitFor() != 0) throw new AssertionError("muster assign failed:\n" + Files.readString(log) + Files.readString(out));
        } finally {
            process.destroy();
        }
        System.err.print(Files.readString(log));
        return new Result(Json.parse(Files.readString(out)));
    }

    /** Puts the memo after the first brace that is not in a comment. */
    private String withMemo(String group) {
        if (memo.isEmpty()) return group;
        return group.replaceFirst("^(?:[^{/]++|//.*+|/\\*(?s:.*?)\\*/)*+\\{", "$0\"memo\": \"" + memo + "\",");
    }

    /** Packs the folders of the test's class path, and refers to its jars. */
    private Path writeJar(Path jar) throws IOException {
        List<Path> entries = Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
            .map(entry -> Path.of(entry).toAbsolutePath()).toList();
        Manifest manifest = new Manifest();
        Attributes attributes = manifest.getMainAttributes();
        attributes.put(Attributes.Name.MANIFEST_VERSION, "1.0");
        attributes.putValue("Muster-Assignor", assignor.getName());
        attributes.put(Attributes.Name.CLASS_PATH,
            String.join(" ", entries.stream().filter(Files::isRegularFile).map(entry -> entry.toUri().toString()).toList()));
        Set<String> names = new HashSet<>(Set.of("META-INF/MANIFEST.MF"));
        try (JarOutputStream out = new JarOutputStream(Files.newOutputStream(jar), manifest)) {
            for (Path folder : entries.stream().filter(Files::isDirectory).toList()) {
                try (Stream<Path> files = Files.walk(folder)) {
                    for (Path file : files.filter(Files::isRegularFile).toList()) {
                        String name = folder.relativize(file).toString();
                        if (file.equals(jar) || !names.add(name)) continue;
                        out.putNextEntry(new JarEntry(name));
                        Files.copy(file, out);
                    }
                }
            }
        }
        return jar;
    }

    private static String executable() {
        String named = System.getProperty("muster.executable");
        if (named != null) return named;
        Path folder = Path.of(URI.create(Trial.class.getProtectionDomain().getCodeSource().getLocation().toString())).getParent();
        // The prefix of an installation, or a build tree.
        for (String layout : List.of("lib/muster/plugins/bridge", "plugins/bridge")) {
            if (!folder.endsWith(layout)) continue;
            Path muster = folder.resolve(layout.replaceAll("[^/]+", "..")).resolve("bin/muster").normalize();
            if (Files.isExecutable(muster)) return muster.toString();
        }
        return "muster";
    }

    /** The group after its last step. Partitions are written as {@code orders-3}, and tasks as {@code 0_3}. */
    public static final class Result {
        private final Object group;
        private final Object lastRun;
        private final String separator;

        private Result(Object report) {
            group = last(at(last(at(report, "assignors")), "groups"));
            lastRun = last(at(group, "runs"));
            separator = at(report, "type").equals("streams") ? "_" : "-";
        }

        /** A member's partitions or active tasks. */
        public List<String> assigned(String memberId) {
            return held(memberId, "assigned");
        }

        public List<String> standby(String memberId) {
            return held(memberId, "standby");
        }

        /** How many partitions or active tasks got another owner in the last step, including those that had none. */
        public int moves() {
            return count("move_count");
        }

        /** The difference between the most and the fewest partitions or active tasks per member. */
        public int spread() {
            return count("most") - count("fewest");
        }

        public int unassigned() {
            return count("unassigned");
        }

        /** What the last step remembered. */
        public byte[] memo() {
            return at(group, "memo") instanceof String memo ? Base64.getDecoder().decode(memo) : new byte[0];
        }

        /** The reasons that the last step gave, by partition or task. */
        public Map<String, String> reasons() {
            Map<String, String> reasons = new LinkedHashMap<>();
            if (!(at(lastRun, "reasons") instanceof List<?> given)) return reasons;
            for (Object reason : given) {
                Object topic = at(reason, separator.equals("_") ? "subtopology" : "topic");
                reasons.put(topic + separator + at(reason, "partition"), (String) at(reason, "text"));
            }
            return reasons;
        }

        private List<String> held(String memberId, String role) {
            for (Object member : (List<?>) at(group, "members")) {
                if (!at(member, "id").equals(memberId)) continue;
                List<String> held = new ArrayList<>();
                if (at(member, role) instanceof Map<?, ?> byTopic) {
                    byTopic.forEach((topic, numbers) -> ((List<?>) numbers).forEach(number -> held.add(topic + separator + number)));
                }
                return held;
            }
            throw new IllegalArgumentException("the group has no member '" + memberId + "'");
        }

        private int count(String key) {
            return ((Number) at(lastRun, key)).intValue();
        }

        private static Object at(Object object, String key) {
            return ((Map<?, ?>) object).get(key);
        }

        private static Object last(Object array) {
            List<?> list = (List<?>) array;
            return list.get(list.size() - 1);
        }
    }
}
