// An instance of an exactly-once Streams application that counts the records of each partition and stores their keys.
import com.fasterxml.jackson.databind.JsonNode;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.CloseOptions;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StoreQueryParameters;
import org.apache.kafka.streams.Topology;
import org.apache.kafka.streams.errors.StreamsUncaughtExceptionHandler.StreamThreadExceptionResponse;
import org.apache.kafka.streams.processor.StateRestoreListener;
import org.apache.kafka.streams.processor.StreamPartitioner;
import org.apache.kafka.streams.processor.api.Processor;
import org.apache.kafka.streams.processor.api.ProcessorContext;
import org.apache.kafka.streams.processor.api.Record;
import org.apache.kafka.streams.state.KeyValueStore;
import org.apache.kafka.streams.state.QueryableStoreTypes;
import org.apache.kafka.streams.state.StoreBuilder;
import org.apache.kafka.streams.state.Stores;

final class StreamsMember extends Member implements StateRestoreListener {
    /** A query reaches another instance through this map, where an application would use the network. */
    private static final Map<String, KafkaStreams> INSTANCES = new ConcurrentHashMap<>();
    @SuppressWarnings("removal")
    private static final StreamPartitioner<String, Object> BY_REMAINDER =
            (topic, key, value, partitions) -> Optional.of(Set.of(Integer.parseInt(key) % partitions));
    private static final int QUERIED_KEYS = 18;

    private volatile Throwable failure;

    StreamsMember(JsonNode spec) {
        super(spec);
        settings.putAll(Map.of("application.id", group, "group.protocol", "streams", "application.server", name + ":1",
                "processing.guarantee", "exactly_once_v2", "commit.interval.ms", "1000", "state.dir", text("state_dir"),
                "poll.ms", "200", "default.key.serde", Serdes.StringSerde.class, "default.value.serde", Serdes.StringSerde.class));
        settings.put("transaction.timeout.ms", text("transaction_ms"));
        if (spec.get("classic_streams").asBoolean()) {
            settings.putAll(Map.of("group.protocol", "classic", "session.timeout.ms", text("session_ms")));
        }
        if (!text("instance").isEmpty()) {
            settings.put("group.instance.id", text("instance"));
        }
    }

    /** A task owns its partition from init() to close(). */
    private final class Counter implements Processor<String, String, String, String> {
        private ProcessorContext<String, String> context;
        private KeyValueStore<String, Long> counts;
        private int partition;

        @Override
        public void init(ProcessorContext<String, String> context) {
            this.context = context;
            counts = context.getStateStore("counts");
            partition = context.taskId().partition();
            say("assign", Map.of("partitions", List.of(partition)));
        }

        @Override
        public void process(Record<String, String> record) {
            long offset = context.recordMetadata().orElseThrow().offset();
            long count = Optional.ofNullable(counts.get("all")).orElse(0L) + 1;
            read(partition, offset, record.value());
            counts.put("all", count);
            counts.put(record.key(), count);
            context.forward(record.withValue(partition + " " + offset + " " + count + " " + record.value()));
            mayPoll();
        }

        @Override
        public void close() {
            if (context != null) {
                say("revoke", Map.of("partitions", List.of(partition)));
            }
        }
    }

    /** Returns the partition that `asked` names for the key, and what its owner responds. */
    private static List<Object> query(KafkaStreams asked, String key) {
        int partition = -1;
        try {
            var place = asked.queryMetadataForKey("counts", key, BY_REMAINDER);
            partition = place.partition();
            var store = INSTANCES.get(place.activeHost().host())
                    .store(StoreQueryParameters.fromNameAndType("counts", QueryableStoreTypes.keyValueStore()));
            return List.of(partition, store.get(key) == null ? "missing" : "found");
        } catch (RuntimeException unavailable) {
            return List.of(partition, "unavailable");
        }
    }

    private static double secondsSincePoll(KafkaStreams streams) {
        return streams.metrics().entrySet().stream()
                .filter(one -> one.getKey().name().equals("last-poll-seconds-ago") && !one.getKey().tags().get("client-id").contains("restore"))
                .mapToDouble(one -> (Double) one.getValue().metricValue()).max().orElse(0);
    }

    private Topology topology(String version) {
        var topology = new Topology();
        if (Set.of("renumbered", "misspelt").contains(version)) {
            topology.addSource("first", group + (version.equals("misspelt") ? "-otehr" : "-other"))
                    .addSink("copy", group + "-out", "first");
        }
        topology.addSource("in", version.equals("foreign") ? group + "-other" : group).addProcessor("count", Counter::new, "in")
                .addSink("out", group + "-out", "count");
        if (version.equals("foreign")) {
            return topology;
        }
        // A longer grace period changes the same config.
        topology.addStateStore(store("counts", version.equals("retention") ? "99999999" : "88888888"), "count");
        if (spec.get("unused_store").asBoolean()) {
            topology.addStateStore(store(version.equals("renamed") ? "shifted" : "unused", "-1"), "count");
        }
        return version.equals("uncreatable") ? topology.addStateStore(store("more", "a week"), "count") : topology;
    }

    private static StoreBuilder<?> store(String name, String retention) {
        return Stores.keyValueStoreBuilder(Stores.persistentKeyValueStore(name), Serdes.String(), Serdes.Long())
                .withLoggingEnabled(Map.of("retention.ms", retention));
    }

    @Override
    void consume() {
        try (var streams = new KafkaStreams(topology(text("topology")), settings)) {
            streams.setGlobalStateRestoreListener(this);
            streams.setStateListener((state, before) -> {
                if (state == KafkaStreams.State.RUNNING) {
                    say("assign", Map.of("partitions", List.of()));
                }
            });
            streams.setUncaughtExceptionHandler(thrown -> {
                failure = thrown;
                return StreamThreadExceptionResponse.SHUTDOWN_CLIENT;
            });
            INSTANCES.put(name, streams);
            streams.start();
            while (!command.equals("close") && failure == null) {
                say("queried", Map.of("keys", IntStream.range(0, QUERIED_KEYS).mapToObj(key -> query(streams, "" + key)).toList()));
                if (secondsSincePoll(streams) * 1000 >= spec.get("poll_ms").asLong()) {
                    say("overdue", Map.of());
                }
                LockSupport.parkNanos(Duration.ofSeconds(1).toNanos());
            }
            INSTANCES.remove(name);
            if (spec.get("remains").asBoolean()) {
                streams.close(CloseOptions.groupMembershipOperation(CloseOptions.GroupMembershipOperation.REMAIN_IN_GROUP));
            }
        }
        if (failure != null) {
            throw new IllegalStateException(failure);
        }
    }

    @Override
    public void onRestoreStart(TopicPartition changelog, String store, long from, long to) { }

    @Override
    public void onBatchRestored(TopicPartition changelog, String store, long end, long records) { }

    /** Only active tasks report this, and they stand still while they restore. */
    @Override
    public void onRestoreEnd(TopicPartition changelog, String store, long records) {
        say("restored", Map.of("partition", changelog.partition(), "records", records));
    }
}
