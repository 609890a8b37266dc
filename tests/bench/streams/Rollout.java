// Run by ../streams-rollout.sh. Three copies of an application count keys under steady traffic, and take turns to be rolled out.
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.IntegerSerializer;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.kstream.Materialized;

public final class Rollout {
    private static final int TASKS = 6;
    private static final int FILLING = 0;
    private static final int TRAFFIC = 1;

    private final String name;
    private final String server;
    private final Optional<String> muster;
    private final Map<String, KafkaStreams> instances = new TreeMap<>();
    // The object's lock guards these three.
    private final long[] lastRecord = new long[TASKS];
    private final String[] owners = new String[TASKS];
    private long longestGap;

    private Rollout(String name, String server, Optional<String> muster) {
        this.name = name;
        this.server = server;
        this.muster = muster;
    }

    private synchronized void processed(String instance, int task) {
        long now = System.nanoTime();
        longestGap = Math.max(longestGap, now - lastRecord[task]);
        lastRecord[task] = now;
        owners[task] = instance;
    }

    private void start(String instance, boolean isRenumbered) {
        var builder = new StreamsBuilder();
        if (isRenumbered) {
            builder.stream(name + "-other").foreach((key, value) -> { });
        }
        builder.<Integer, Integer>stream(name).peek((key, value) -> {
            if (value == TRAFFIC) {
                processed(instance, key % TASKS);
            }
        }).groupByKey().count(Materialized.as("counts"));
        var settings = new Properties();
        settings.putAll(Map.of("bootstrap.servers", server, "application.id", name, "client.id", instance,
                "group.protocol", name.endsWith("classic") ? "classic" : "streams",
                "state.dir", System.getProperty("java.io.tmpdir") + "/" + instance,
                "default.key.serde", Serdes.IntegerSerde.class, "default.value.serde", Serdes.IntegerSerde.class));
        instances.put(instance, new KafkaStreams(builder.build(), settings));
        instances.get(instance).start();
    }

    private static boolean await(int seconds, BooleanSupplier condition) {
        for (int i = 0; i < seconds * 10 && !condition.getAsBoolean(); i++) {
            LockSupport.parkNanos(Duration.ofMillis(100).toNanos());
        }
        return condition.getAsBoolean();
    }

    private synchronized boolean allRunSince(long since) {
        return Arrays.stream(lastRecord).allMatch(at -> at > since);
    }

    private synchronized boolean isBalanced() {
        return instances.keySet().stream().allMatch(one -> Collections.frequency(Arrays.asList(owners), one) == TASKS / instances.size());
    }

    private void awaitRecords() {
        long since = System.nanoTime();
        if (!await(600, () -> allRunSince(since))) {
            throw new IllegalStateException("a task of " + name + " does not run");
        }
    }

    /** The classic protocol moves warm tasks only every ten minutes. */
    private void settle() {
        awaitRecords();
        if (!await(name.endsWith("classic") ? 15 : 90, this::isBalanced)) {
            System.out.println(name + " goes on without being balanced");
        }
        awaitRecords();
    }

    private void fill(int keys) throws ExecutionException, InterruptedException {
        Map<String, Object> settings = Map.of("bootstrap.servers", server);
        try (var admin = Admin.create(settings)) {
            admin.createTopics(List.of(new NewTopic(name, TASKS, (short) 1), new NewTopic(name + "-other", 3, (short) 1))).all().get();
        }
        start("a", false);
        start("b", false);
        var producer = new KafkaProducer<>(settings, new IntegerSerializer(), new IntegerSerializer());
        Executors.newSingleThreadScheduledExecutor().scheduleAtFixedRate(() -> {
            int first = ThreadLocalRandom.current().nextInt(keys - TASKS);
            for (int key = first; key < first + TASKS; key++) {
                producer.send(new ProducerRecord<>(name, key % TASKS, key, TRAFFIC));
            }
        }, 0, 50, TimeUnit.MILLISECONDS);
        settle();
        for (int key = 0; key < keys; key++) {
            producer.send(new ProducerRecord<>(name, key % TASKS, key, FILLING));
        }
    }

    /** Returns the longest time without a record since the last call, in seconds. */
    private synchronized double takeGap() {
        double seconds = longestGap / 1e9;
        longestGap = 0;
        return seconds;
    }

    private double rollOut() throws IOException, InterruptedException {
        takeGap();
        long began = System.nanoTime();
        start("c", false);
        settle();
        double scaling = takeGap();
        System.out.printf("%s: scaling out stops a task for %.2f s, and takes %.1f s%n", name, scaling, (System.nanoTime() - began) / 1e9);
        for (String instance : List.copyOf(instances.keySet())) {
            if (muster.isPresent() && new ProcessBuilder(muster.get(), "group", "drain", name, "--member", instance + "-*", "--wait",
                    "--server", server).inheritIO().redirectOutput(ProcessBuilder.Redirect.DISCARD).start().waitFor() != 0) {
                throw new IllegalStateException("the drain has failed");
            }
            instances.get(instance).close();
            Thread.sleep(5000);
            start(instance, false);
            settle();
        }
        double restarting = takeGap();
        System.out.printf("%s: restarts stop a task for %.2f s%n", name, restarting);
        return Math.max(scaling, restarting);
    }

    private void switchTopology() throws InterruptedException {
        for (String instance : List.copyOf(instances.keySet())) {
            instances.get(instance).close();
            awaitRecords();
            takeGap();
            start(instance, true);
            Thread.sleep(8000);
            awaitRecords();
            System.out.printf("%s: instance %s with a renumbered topology stops a task for %.2f s%n", name, instance, takeGap());
        }
    }

    public static void main(String[] args) throws ExecutionException, IOException, InterruptedException {
        Thread.currentThread().setUncaughtExceptionHandler((thread, failure) -> {
            failure.printStackTrace();
            Runtime.getRuntime().halt(1);
        });
        var own = new Rollout("muster", args[1], Optional.of(args[0]));
        var peers = List.of(new Rollout("kafka-streams", args[2], Optional.empty()), new Rollout("kafka-classic", args[2], Optional.empty()));
        for (Rollout one : List.of(own, peers.get(0), peers.get(1))) {
            one.fill(Integer.parseInt(args[3]));
        }
        System.out.println("the keys are written");
        Thread.sleep(1000L * Integer.parseInt(args[4]));
        double longest = own.rollOut();
        own.switchTopology();
        for (Rollout peer : peers) {
            System.out.printf("muster / %s: %.2f%n", peer.name, longest / peer.rollOut());
        }
        Runtime.getRuntime().halt(0);
    }
}
