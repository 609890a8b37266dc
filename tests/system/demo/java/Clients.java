package demo;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.config.ConfigResource;

/** What all workloads share: the connection settings, the traffic, and the members to close at the end. */
final class Clients {
    interface Task {
        void run() throws Exception;
    }

    private static final Duration PATIENCE = Duration.ofMinutes(3);

    final Traffic traffic;
    private final String bootstrap;
    private final Set<AutoCloseable> members = ConcurrentHashMap.newKeySet();
    private static volatile boolean stopping;

    Clients(String bootstrap) {
        this.bootstrap = bootstrap;
        traffic = new Traffic(settings("storefront", Map.of()));
    }

    Map<String, Object> settings(String clientId, Map<String, Object> own) {
        Map<String, Object> all = new HashMap<>(own);
        all.put("bootstrap.servers", bootstrap);
        all.put("client.id", clientId);
        all.put("enable.metrics.push", false);
        return all;
    }

    /** Closes the member at the end, unless the caller has closed the result before. */
    AutoCloseable keep(AutoCloseable member) {
        members.add(member);
        return () -> {
            if (members.remove(member)) member.close();
        };
    }

    /** Lets all members leave their groups, for five seconds at most. */
    void close() throws InterruptedException {
        stopping = true;
        List<Thread> closing = members.stream().map(member -> spawn("close", member::close)).toList();
        long deadline = System.currentTimeMillis() + 5000;
        for (Thread thread : closing) thread.join(Math.max(1, deadline - System.currentTimeMillis()));
    }

    /** Runs a task in a thread of its own. If it fails, the process ends with status 1. */
    static Thread spawn(String name, Task task) {
        Thread thread = new Thread(() -> {
            try {
                task.run();
            } catch (Exception e) {
                fail(name, e);
            }
        }, name);
        thread.setDaemon(true);
        thread.start();
        return thread;
    }

    static void fail(String name, Throwable cause) {
        if (stopping) return;
        cause.printStackTrace();
        System.err.println("workloads: " + name + " failed: " + cause);
        new Thread(() -> System.exit(1)).start();
    }

    static void await(String what, Callable<Boolean> condition) throws Exception {
        long deadline = System.nanoTime() + PATIENCE.toNanos();
        while (!condition.call()) {
            if (System.nanoTime() > deadline) throw new IllegalStateException("timed out waiting for " + what);
            Thread.sleep(250);
        }
    }

    static void configureGroup(Admin admin, String group, Map<String, String> configs) throws Exception {
        List<AlterConfigOp> changes = configs.entrySet().stream()
            .map(c -> new AlterConfigOp(new ConfigEntry(c.getKey(), c.getValue()), AlterConfigOp.OpType.SET)).toList();
        admin.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.GROUP, group), changes)).all().get();
    }
}
