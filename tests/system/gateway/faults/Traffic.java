package kit;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

/**
 * Runs the clients' threads, passes what they see to a history, and keeps the first broken guarantee that one of them
 * reports. tests/system/cluster/faults/README.md lists the events of the history.
 */
final class Traffic {
    /** The settings of every client. They may be changed until the first client starts. */
    static final Map<String, Object> COMMON = new HashMap<>(Map.of("reconnect.backoff.max.ms", 500));

    private final AtomicReference<String> violation = new AtomicReference<>();
    private final Consumer<Map<String, Object>> history;

    Traffic(Consumer<Map<String, Object>> history) {
        this.history = history;
    }

    /** Returns the settings of a client of Muster. */
    static Map<String, Object> config(Object... keysAndValues) {
        Map<String, Object> config = new HashMap<>(COMMON);
        config.put("bootstrap.servers", Kit.boot);
        return with(config, keysAndValues);
    }

    private static Map<String, Object> with(Map<String, Object> map, Object... keysAndValues) {
        for (int i = 0; i < keysAndValues.length; i += 2) map.put((String) keysAndValues[i], keysAndValues[i + 1]);
        return map;
    }

    /** Returns the seconds of the monotonic clock, which all processes of the machine share. */
    static double now() {
        return System.nanoTime() / 1e9;
    }

    synchronized void record(String type, Object... keysAndValues) {
        history.accept(with(with(new LinkedHashMap<>(), "type", type, "time", now()), keysAndValues));
    }

    Thread spawn(String name, Kit.Part work) {
        Thread thread = new Thread(() -> {
            try {
                work.run();
            } catch (Throwable failure) {
                failure.printStackTrace();
                failed(name + " ended with " + failure);
            }
        }, name);
        thread.start();
        return thread;
    }

    /** Reports that a client has given up. */
    void failed(String what) {
        record("failed", "what", what);
        violated(what);
    }

    void violated(String what) {
        violation.compareAndSet(null, what);
    }

    void check() {
        if (violation.get() != null) throw new Kit.Fail(violation.get());
    }
}
