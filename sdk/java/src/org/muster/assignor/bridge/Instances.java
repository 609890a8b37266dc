package org.muster.assignor.bridge;

import java.io.File;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.muster.assignor.Log;

/**
 * The configured instances of a class written for Kafka. Kafka configures an instance once and keeps it, so many classes
 * open connections or start threads, and few can close them. Instances are therefore kept for their configs and purpose,
 * and the JVM ends once those that had to be dropped have left too much behind.
 */
final class Instances {
    enum Purpose {
        REAL, DRY, SHADOW, CHECK;

        /** Translates a MUSTER_RUN_... value. An unknown one must not reach the instances of real or shadow runs. */
        static Purpose of(int run) {
            return switch (run) {
                case 0 -> REAL;
                case 2 -> SHADOW;
                default -> DRY;
            };
        }
    }

    private static final int MOST_REAL = 128;
    private static final int MOST_OTHERS = 16;
    private static final int MOST_LEFT_BEHIND = 256;
    private static final int DROPS_PER_COUNT = 16;

    final String name;
    final boolean isConfigurable;
    private final Class<?> type;
    // Each has the least recently used first. They are apart, so that no number of previews evicts a real run's instance.
    private final Map<List<?>, Kept> real = new LinkedHashMap<>(16, 0.75f, true);
    private final Map<List<?>, Kept> others = new LinkedHashMap<>(16, 0.75f, true);
    /** The instance that gave the name, until it is configured and used. */
    private Object unused;
    private int dropsSinceCount;
    /** The first count of threads and open files since the number of kept instances last grew, or 0. */
    private int resourcesAtRest;

    /** The instances for one purpose and one set of configs. Each is made when it is first needed. */
    final class Kept {
        final Map<String, String> configs;
        /** Set once a client-side class has shown that it has no user data before its first assignment. */
        boolean startsWithoutUserData;
        private Object assigner;
        private Object member;

        private Kept(Map<String, String> configs) {
            this.configs = configs;
        }

        Object assigner() throws Exception {
            if (assigner == null) assigner = create(configs);
            return assigner;
        }

        /** The instance of a client-side class that plays each member in turn. */
        Object member() throws Exception {
            if (member == null) member = create(configs);
            return member;
        }

        void clear() {
            drop(assigner);
            drop(member);
            assigner = null;
            member = null;
        }
    }

    Instances(Class<?> type) throws Exception {
        this.type = type;
        isConfigurable = Kafka.isSubtype(type, Kafka.COMMON + "Configurable");
        // The name of the option with the configs depends on the assignor's, so this instance cannot be configured yet.
        unused = type.getConstructor().newInstance();
        name = (String) Kafka.method(type, "name").invoke(unused);
    }

    /** With a {@code groupId}, new configs for real runs replace the group's previous ones. It is null if groups share instances. */
    Kept kept(Purpose purpose, String groupId, Map<String, String> configs) {
        Map<List<?>, Kept> pool = purpose == Purpose.REAL ? real : others;
        List<?> key = List.of(purpose, pool == real && groupId != null ? groupId : configs);
        Kept previous = pool.get(key);
        if (previous != null && previous.configs.equals(configs)) return previous;
        if (previous != null) {
            previous.clear();
        } else if (pool.size() == (pool == real ? MOST_REAL : MOST_OTHERS)) {
            pool.remove(pool.keySet().iterator().next()).clear();
        } else {
            resourcesAtRest = 0;
        }
        Kept kept = new Kept(configs);
        pool.put(key, kept);
        return kept;
    }

    /** Returns an instance that is not kept. The caller drops it. */
    Object create(Map<String, String> configs) throws Exception {
        Object instance = unused == null ? type.getConstructor().newInstance() : unused;
        unused = null;
        try {
            if (isConfigurable) Kafka.method(type, "configure", Map.class).invoke(instance, new HashMap<>(configs));
        } catch (ReflectiveOperationException e) {
            drop(instance);
            throw e;
        }
        return instance;
    }

    /** A failure to close must not fail the run, which may be that of another group. */
    void drop(Object instance) {
        if (instance == null) return;
        dropsSinceCount++;
        try {
            if (instance instanceof AutoCloseable closeable) closeable.close();
        } catch (Exception e) {
            Log.warn(type.getName() + ".close failed: " + e);
        }
    }

    /** Whether this JVM should end after the current request. */
    boolean haveLeftTooMuch() {
        if (dropsSinceCount < DROPS_PER_COUNT) return false;
        dropsSinceCount = 0;
        int resources = entriesOf("/proc/self/task") + entriesOf("/proc/self/fd");
        if (resourcesAtRest == 0) resourcesAtRest = resources;
        if (resources - resourcesAtRest < MOST_LEFT_BEHIND) return false;
        Log.warn("the JVM is replaced, because dropped instances of " + type.getName() + " have left " + (resources - resourcesAtRest)
            + " threads and open files; implement AutoCloseable, and release them in close");
        return true;
    }

    private static int entriesOf(String folder) {
        String[] entries = new File(folder).list();
        return entries == null ? 0 : entries.length;
    }
}
