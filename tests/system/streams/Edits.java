// Deploys ordinary edits of a DSL application. Each version closes without a leave, and the last must count right or be refused.
package kit;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.utils.Bytes;
import org.apache.kafka.streams.CloseOptions;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.errors.StreamsUncaughtExceptionHandler.StreamThreadExceptionResponse;
import org.apache.kafka.streams.kstream.KStream;
import org.apache.kafka.streams.kstream.KTable;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.kstream.TimeWindows;
import org.apache.kafka.streams.state.KeyValueStore;

public final class Edits {
    private static final long PATIENCE_MS = 120_000;
    private static final String RUNS = "it runs";
    // The versions, each with its lines of code from the top, and the outcome of the last.
    private static final Map<String, String> EDITS = Map.ofEntries(
            Map.entry("count > other count", "from other topics"),
            Map.entry("count other > other count", "from other topics"),
            Map.entry("other count > count", "from other topics"),
            Map.entry("count > second count", "Both names are generated"),
            Map.entry("second count > count", "Both names are generated"),
            Map.entry("count > filter count", "drops the internal topics"),
            Map.entry("count > grace10", "cleanup.policy"),
            Map.entry("named > rekey named", "from other topics"),
            Map.entry("table optimize > table", "topology.optimization"),
            Map.entry("table > table optimize", "topology.optimization"),
            Map.entry("unlogged > named", "lacks what it holds so far"),
            Map.entry("count named > count > count named", "records of an earlier topology"),
            Map.entry("count > count other", RUNS),
            Map.entry("count > count named", RUNS),
            Map.entry("count other > count", RUNS),
            Map.entry("named > other filter named", RUNS),
            Map.entry("named > join named", RUNS));
    private static Admin admin;
    private static KafkaProducer<String, String> producer;

    private final String group = Kit.fresh("edit");
    private final Map<String, String> outputs = new ConcurrentHashMap<>();
    private volatile String failure;

    private Edits() throws Exception {
        Kit.topic(admin, group, 2);
        Kit.topic(admin, group + "-other", 2);
        // No version may have to wait for a session, or for a warm-up to be given up.
        Kit.groupConfig(admin, group, "streams.initial.rebalance.delay.ms", "0", "streams.acceptable.recovery.lag", "100",
                "streams.session.timeout.ms", "600000");
    }

    private void watch(String line, KTable<?, ?> table) {
        table.toStream().foreach((key, value) -> {
            outputs.put(line, value.toString());
            LockSupport.parkNanos(Duration.ofMillis(50).toNanos());
        });
    }

    private KafkaStreams start(String instance, String version) {
        var settings = new Properties();
        settings.putAll(Map.of("bootstrap.servers", Kit.boot, "application.id", group, "group.protocol", "streams",
                "state.dir", System.getProperty("java.io.tmpdir") + "/" + group + instance, "statestore.cache.max.bytes", "0",
                "commit.interval.ms", "1000", "max.poll.records", "20",
                "default.key.serde", Serdes.StringSerde.class, "default.value.serde", Serdes.StringSerde.class));
        var builder = new StreamsBuilder();
        KStream<String, String> in = null;
        for (String line : version.split(" ")) {
            if (in == null && !List.of("other", "table").contains(line)) {
                in = builder.stream(group);
            }
            Materialized<String, Long, KeyValueStore<Bytes, byte[]>> named = Materialized.as("counts");
            switch (line) {
                case "count", "second" -> watch(line, in.groupByKey().count());
                case "other" -> watch(line, builder.stream(group + "-other").groupByKey().count());
                case "named" -> watch(line, in.groupByKey().count(named));
                case "unlogged" -> watch(line, in.groupByKey().count(named.withLoggingDisabled()));
                case "unused" -> in.filter((key, value) -> false).groupByKey().count(named);
                case "filter" -> in = in.filter((key, value) -> true);
                case "rekey" -> in = in.selectKey((key, value) -> value);
                case "join" -> in = in.leftJoin(builder.<String, String>table(group + "-other"), (left, right) -> left);
                case "optimize" -> settings.put("topology.optimization", "all");
                case "table" -> {
                    KTable<String, String> table = builder.table(group, Materialized.as("table"));
                    watch(line, table);
                    in = table.toStream();
                }
                default -> watch(line, in.groupByKey().windowedBy(TimeWindows.ofSizeAndGrace(Duration.ofSeconds(5),
                        Duration.ofSeconds(Long.parseLong(line.substring("grace".length()))))).count());
            }
        }
        var streams = new KafkaStreams(builder.build(settings), settings);
        streams.setUncaughtExceptionHandler(thrown -> {
            failure = thrown + " " + thrown.getCause();
            return StreamThreadExceptionResponse.SHUTDOWN_CLIENT;
        });
        streams.start();
        return streams;
    }

    private void deploy(String versions, String expected) throws Exception {
        int records = 0;
        for (String version : versions.split(" > ")) {
            Kit.eq(null, failure, "the failure of an earlier version");
            String count = String.valueOf(++records);
            producer.send(new ProducerRecord<>(group, "key", count)).get();
            var streams = start("a", version);
            Kit.await(versions + ": " + version, PATIENCE_MS, () -> outputs, () -> failure != null || outputs.containsValue(count));
            streams.close(CloseOptions.groupMembershipOperation(CloseOptions.GroupMembershipOperation.REMAIN_IN_GROUP));
        }
        String outcome = failure == null ? RUNS : failure;
        Kit.check(outcome.contains(expected), versions + ": " + outcome);
    }

    private static int activeTasks(KafkaStreams streams) {
        return streams.metadataForLocalThreads().stream().mapToInt(thread -> thread.activeTasks().size()).sum();
    }

    private void scaleOut(String first, String second, int backlog) throws Exception {
        Kit.produce(group, 2, 0, backlog);
        try (var one = start("a", first)) {
            Kit.awaitEq(first, PATIENCE_MS, 2, () -> activeTasks(one));
            try (var other = start("b", second)) {
                Kit.await(second + " beside " + first, PATIENCE_MS, () -> failure, () -> activeTasks(other) == 1);
            }
        }
    }

    public static void main(String[] args) throws Exception {
        Kit.boot = args[0];
        admin = Kit.admin();
        producer = Kit.producer();
        Thread.sleep(5000); // A host replaces no member just after its start.
        var turns = new Semaphore(5);
        Map<String, Kit.Part> parts = new TreeMap<>();
        EDITS.forEach((versions, expected) -> parts.put(versions, () -> {
            turns.acquire();
            try {
                new Edits().deploy(versions, expected);
            } finally {
                turns.release();
            }
        }));
        parts.put("a longer grace period", () -> new Edits().scaleOut("grace10", "grace20", 2));
        parts.put("a table with a backlog", () -> new Edits().scaleOut("table unused optimize", "table unused optimize", 20_000));
        Thread.currentThread().setUncaughtExceptionHandler((thread, thrown) -> {
            thrown.printStackTrace();
            Runtime.getRuntime().halt(1);
        });
        Kit.together(parts);
        Runtime.getRuntime().halt(0);
    }
}
