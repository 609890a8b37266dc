package demo;

import java.io.BufferedReader;
import java.io.File;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import org.apache.kafka.clients.admin.Admin;

/** Runs workloads by name. README.md in the parent folder describes the arguments and the commands. */
public final class Main {
    private Main() { }

    public static void main(String[] arguments) throws Exception {
        List<String> names = new ArrayList<>(List.of(arguments));
        boolean manual = names.remove("--manual");
        if (names.isEmpty()) refuse("the bootstrap address is missing");
        String bootstrap = names.remove(0);
        Path state = Path.of(System.getProperty("java.io.tmpdir"), "muster-workloads-" + ProcessHandle.current().pid());

        Map<String, Workload> workloads = new LinkedHashMap<>();
        workloads.put("consumer", ReaderGroups.consumer());
        workloads.put("classic", ReaderGroups.classic());
        workloads.put("stuck", ReaderGroups.stuck(manual ? Duration.ofMinutes(20) : Duration.ofSeconds(100)));
        workloads.put("empty", ReaderGroups.empty());
        workloads.put("share", new ShareGroup());
        workloads.put("streams", new StreamsGroup(state));
        for (String name : names) {
            if (!workloads.containsKey(name)) refuse("unknown workload '" + name + "'; choose from " + workloads.keySet());
        }
        if (!names.isEmpty()) workloads.keySet().retainAll(names);

        Clients clients = new Clients(bootstrap);
        Runtime.getRuntime().addShutdownHook(new Thread(() -> cleanUp(clients, state)));
        start(workloads, clients);
        System.out.println("ready");
        if (manual) {
            obey(workloads, clients);
            System.exit(0);
        }
        workloads.forEach((name, workload) -> Clients.spawn(name, () -> sendVisitors(workload, clients)));
        Thread.currentThread().join();
    }

    private static void start(Map<String, Workload> workloads, Clients clients) throws InterruptedException {
        try (Admin admin = Admin.create(clients.settings("demo-setup", Map.of()))) {
            var started = new CountDownLatch(workloads.size());
            workloads.forEach((name, workload) -> Clients.spawn(name, () -> {
                workload.start(clients, admin);
                System.out.println("started " + workload.group());
                started.countDown();
            }));
            started.await();
        }
    }

    private static void sendVisitors(Workload workload, Clients clients) throws Exception {
        while (true) {
            Thread.sleep(workload.absence().toMillis());
            AutoCloseable visitor = clients.keep(workload.visit(clients));
            Thread.sleep(workload.stay().toMillis());
            visitor.close();
        }
    }

    /** Carries out the commands on standard input until it ends. */
    private static void obey(Map<String, Workload> workloads, Clients clients) throws Exception {
        Map<String, AutoCloseable> visitors = new HashMap<>();
        var input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = input.readLine(); line != null; line = input.readLine()) {
            String name = line.substring(line.indexOf(' ') + 1);
            if (line.startsWith("join ") && workloads.containsKey(name) && !visitors.containsKey(name)) {
                visitors.put(name, clients.keep(workloads.get(name).visit(clients)));
            } else if (line.startsWith("leave ") && visitors.containsKey(name)) {
                visitors.remove(name).close();
            } else {
                refuse("cannot '" + line + "'; use 'join NAME' and 'leave NAME' in turn, for one of " + workloads.keySet());
            }
            System.out.println("done");
        }
    }

    private static void cleanUp(Clients clients, Path state) {
        try {
            clients.close();
            if (!Files.exists(state)) return;
            try (var files = Files.walk(state)) {
                files.sorted(Comparator.reverseOrder()).map(Path::toFile).forEach(File::delete);
            }
        } catch (Exception e) {
            System.err.println("workloads: cannot clean up " + state + ": " + e);
        }
    }

    private static void refuse(String reason) {
        System.err.println("workloads: " + reason);
        System.exit(2);
    }
}
