package kit;

import java.nio.file.Files;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.LongDeserializer;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.errors.StreamsUncaughtExceptionHandler.StreamThreadExceptionResponse;
import org.apache.kafka.streams.kstream.Consumed;
import org.apache.kafka.streams.kstream.Grouped;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.kstream.Produced;
import org.apache.kafka.streams.state.Stores;

/**
 * An exactly-once Streams application with two members that counts the events of each value through a repartition
 * topic and a store. The committed output for a value must be 1, 2, 3 and so on, up to the number of its events.
 */
final class ExactCount implements Workload {
    private static final String GROUP = "count";

    private final Traffic traffic;
    private final Map<String, Long> counts = new ConcurrentHashMap<>();
    private final AtomicLong replacedThreads = new AtomicLong();

    ExactCount(Traffic traffic) {
        this.traffic = traffic;
    }

    @Override public void start(Admin admin) throws Exception {
        StreamsBuilder builder = new StreamsBuilder();
        builder.stream(Topics.EVENTS, Consumed.with(Serdes.String(), Serdes.String()))
            .groupBy((key, value) -> value, Grouped.with("values", Serdes.String(), Serdes.String()))
            .count(Materialized.<String, Long>as(Stores.inMemoryKeyValueStore("totals")))
            .toStream().to(Topics.COUNTS, Produced.with(Serdes.String(), Serdes.Long()));
        KafkaStreams streams = new KafkaStreams(builder.build(), new StreamsConfig(Traffic.config(
            "application.id", GROUP, "group.protocol", "streams", "processing.guarantee", "exactly_once_v2",
            "state.dir", Files.createTempDirectory("count").toString(), "num.stream.threads", 2,
            "statestore.cache.max.bytes", 0, "commit.interval.ms", 200)));
        // A commit that times out during an outage ends a thread, as it does without Muster.
        streams.setUncaughtExceptionHandler(error -> {
            replacedThreads.incrementAndGet();
            Kit.say("a stream thread is replaced after " + error + ", caused by " + error.getCause());
            return StreamThreadExceptionResponse.REPLACE_THREAD;
        });
        streams.setStateListener((state, before) -> traffic.record("streams", "state", state.name()));
        streams.start();
        traffic.spawn("count-reader", this::readOutput);
    }

    private void readOutput() {
        var consumer = new KafkaConsumer<>(Traffic.config("isolation.level", "read_committed", "auto.offset.reset",
            "earliest"), new StringDeserializer(), new LongDeserializer());
        consumer.assign(List.of(new TopicPartition(Topics.COUNTS, 0)));
        for (;;) {
            for (var record : consumer.poll(Duration.ofMillis(200))) {
                traffic.record("count", "key", record.key(), "value", record.value());
                long expected = counts.merge(record.key(), 1L, Long::sum);
                if (record.value() == expected) continue;
                traffic.violated("the output for " + record.key() + " is " + record.value() + ", not " + expected);
            }
        }
    }

    @Override public long confirmed() {
        return counts.values().stream().mapToLong(Long::longValue).sum();
    }

    @Override public void awaitEnd(Admin admin, Map<TopicPartition, Long> ends) throws Exception {
        Map<String, Long> expected = new HashMap<>();
        ends.forEach((partition, end) -> expected.put("" + partition.partition(), end));
        Kit.awaitEq("committed counts", 120_000, expected, () -> Map.copyOf(counts));
        Kit.say(this + ": " + replacedThreads + " threads replaced");
    }

    @Override public void checkUpstream(Admin direct, Map<TopicPartition, Long> ends) throws Exception {
        Kit.check(CommittingGroup.committed(direct, GROUP).entrySet().containsAll(ends.entrySet()),
            "the upstream has the offsets of " + this);
        List<String> internal = List.of(GROUP + "-values-repartition", GROUP + "-totals-changelog");
        Kit.get(direct.describeTopics(internal).allTopicNames()).forEach((name, topic) ->
            Kit.eq(3, topic.partitions().get(0).replicas().size(), "replicas of " + name));
    }

    @Override public String toString() {
        return "group " + GROUP;
    }
}
