package kit;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;

/** Runs the clients' threads, and keeps the first broken guarantee that one of them reports. */
final class Traffic {
    private final AtomicReference<String> violation = new AtomicReference<>();

    /** Returns the settings of a client of Muster. Only the pauses between reconnects are shortened. */
    static Map<String, Object> config(Object... keysAndValues) {
        Map<String, Object> config = new HashMap<>(Map.of("bootstrap.servers", Kit.boot,
            "reconnect.backoff.max.ms", 500));
        for (int i = 0; i < keysAndValues.length; i += 2) config.put((String) keysAndValues[i], keysAndValues[i + 1]);
        return config;
    }

    Thread spawn(String name, Kit.Part work) {
        Thread thread = new Thread(() -> {
            try {
                work.run();
            } catch (Throwable failure) {
                failure.printStackTrace();
                violated(name + " ended with " + failure);
            }
        }, name);
        thread.start();
        return thread;
    }

    void violated(String what) {
        violation.compareAndSet(null, what);
    }

    void check() {
        if (violation.get() != null) throw new Kit.Fail(violation.get());
    }
}
