package kit;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/** Copies the records of the state topic from the upstream into the history as they appear, ahead of any trim. */
final class StateTopicCopy {
    private final Thread thread;
    private volatile boolean stopped;

    StateTopicCopy(Traffic traffic, String upstream, String topic, int shards) {
        List<TopicPartition> all = IntStream.range(0, shards).mapToObj(n -> new TopicPartition(topic, n)).toList();
        thread = traffic.spawn("state-topic", () -> {
            try (var consumer = new KafkaConsumer<>(Traffic.config("bootstrap.servers", upstream, "auto.offset.reset",
                    "earliest", "fetch.min.bytes", 1 << 20), new ByteArrayDeserializer(),
                    new ByteArrayDeserializer())) {
                consumer.assign(all);
                while (!stopped) copy(traffic, consumer);
                Map<TopicPartition, Long> ends = consumer.endOffsets(all);
                while (all.stream().anyMatch(one -> consumer.position(one) < ends.get(one))) copy(traffic, consumer);
            }
        });
    }

    private static void copy(Traffic traffic, KafkaConsumer<byte[], byte[]> consumer) {
        for (var record : consumer.poll(Duration.ofMillis(500))) {
            traffic.record("state", "shard", record.partition(), "offset", record.offset(), "value", record.value());
        }
    }

    /** Returns when all that the topic holds now is copied. */
    void finish() throws InterruptedException {
        stopped = true;
        thread.join();
    }
}
