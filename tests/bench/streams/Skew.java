// Run by ../streams-lag.sh. Four instances count the keys of two topics. Each can process 35% of the traffic, and one gets half.
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Random;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.IntegerSerializer;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.kstream.Materialized;

public final class Skew {
    private static final int INSTANCES = 4;
    private static final int PARTITIONS = 8;
    private static final int TASKS = 2 * PARTITIONS;
    private static final int TICK_MS = 100;
    private static final int RECORDS_A_TICK = 24;
    private static final long WORK_NS = (long) (TICK_MS * 1e6 / RECORDS_A_TICK / 0.35);
    // More than the acceptable recovery lag, so that a task must warm up.
    private static final int KEYS = 20_000;

    private final String name;
    private final Map<String, Object> connection;
    private final KafkaProducer<Integer, Integer> producer;
    private final Random random = new Random(1);
    // The object's lock guards the rest.
    private final int[] rates = new int[TASKS];
    private final long[] lags = new long[TASKS];
    private final long[] lastRecord = new long[TASKS];
    private final Integer[] owners = new Integer[TASKS];
    private long longestGap;
    private int moves;

    private Skew(String name, String server) throws ExecutionException, InterruptedException {
        this.name = name;
        connection = Map.of("bootstrap.servers", server);
        producer = new KafkaProducer<>(connection, new IntegerSerializer(), new IntegerSerializer());
        try (var admin = Admin.create(connection)) {
            admin.createTopics(List.of(new NewTopic(name + 0, PARTITIONS, (short) 1), new NewTopic(name + 1, PARTITIONS, (short) 1))).all().get();
        }
        Arrays.fill(rates, 1);
        IntStream.range(0, INSTANCES).mapToObj(this::instance).toList().forEach(KafkaStreams::start);
        Executors.newSingleThreadScheduledExecutor().scheduleAtFixedRate(this::tick, 0, TICK_MS, TimeUnit.MILLISECONDS);
        awaitBalance();
        for (int record = 0; record < KEYS * TASKS; record++) {
            send(record / KEYS, record % KEYS, -1);
        }
    }

    private KafkaStreams instance(int number) {
        var builder = new StreamsBuilder();
        for (int topic = 0; topic < 2; topic++) {
            builder.<Integer, Integer>stream(name + topic).peek((key, task) -> {
                if (task >= 0) {
                    LockSupport.parkNanos(WORK_NS);
                    processed(number, task);
                }
            }).groupByKey().count(Materialized.as("counts" + topic));
        }
        var settings = new Properties();
        settings.putAll(connection);
        // With the default sizes of fetches and polls, the tasks of an overloaded thread stand still in turns.
        settings.putAll(Map.of("application.id", name, "group.protocol", name.endsWith("classic") ? "classic" : "streams",
                "state.dir", System.getProperty("java.io.tmpdir") + "/" + number,
                "main.consumer.max.poll.records", "20", "main.consumer.max.partition.fetch.bytes", "512",
                "default.key.serde", Serdes.IntegerSerde.class, "default.value.serde", Serdes.IntegerSerde.class));
        return new KafkaStreams(builder.build(), settings);
    }

    private void send(int task, int key, int value) {
        producer.send(new ProducerRecord<>(name + task / PARTITIONS, task % PARTITIONS, key, value));
    }

    private synchronized void tick() {
        for (int task = 0; task < TASKS; task++) {
            for (int record = 0; record < rates[task]; record++, lags[task]++) {
                send(task, random.nextInt(KEYS), task);
            }
        }
    }

    private synchronized void processed(Integer instance, int task) {
        long now = System.nanoTime();
        longestGap = Math.max(longestGap, now - lastRecord[task]);
        lastRecord[task] = now;
        moves += instance.equals(owners[task]) ? 0 : 1;
        owners[task] = instance;
        lags[task]--;
    }

    private synchronized long worstLag() {
        return Arrays.stream(lags).max().orElseThrow();
    }

    private synchronized void awaitBalance() throws InterruptedException {
        for (int seconds = 0; worstLag() > 10 || !IntStream.range(0, INSTANCES)
                .allMatch(one -> Collections.frequency(Arrays.asList(owners), one) == TASKS / INSTANCES); seconds++) {
            if (seconds == 300) {
                throw new IllegalStateException(name + " has the owners " + Arrays.toString(owners) + " and a lag of " + worstLag());
            }
            wait(1000);
        }
    }

    private synchronized void skew() {
        Arrays.setAll(rates, task -> owners[task] == 0 ? 3 : 1);
        longestGap = 0;
        moves = 0;
    }

    private synchronized void report(int seconds) {
        System.out.printf("%s after %d s: the worst lag is %d records, %d moves, and a task stood still for at most %.2f s%n",
                name, seconds, worstLag(), moves, longestGap / 1e9);
    }

    public static void main(String[] args) throws ExecutionException, InterruptedException {
        Thread.currentThread().setUncaughtExceptionHandler((thread, failure) -> {
            failure.printStackTrace();
            Runtime.getRuntime().halt(1);
        });
        var all = List.of(new Skew("kafka-streams", args[1]), new Skew("kafka-classic", args[1]), new Skew("muster", args[0]));
        Thread.sleep(40_000); // The filling must be committed.
        for (Skew one : all) {
            one.awaitBalance();
        }
        try (var admin = Admin.create(all.get(2).connection)) {
            admin.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.GROUP, "muster"),
                    List.of(new AlterConfigOp(new ConfigEntry("streams.assignor.name", "lag-aware"), AlterConfigOp.OpType.SET)))).all().get();
        }
        all.forEach(Skew::skew);
        int step = Integer.parseInt(args[2]) / 5;
        for (int steps = 1; steps <= 15; steps++) {
            Thread.sleep(1000L * step);
            for (Skew one : steps == 5 ? all : all.subList(2, 3)) {
                one.report(steps * step);
            }
        }
        Runtime.getRuntime().halt(0);
    }
}
