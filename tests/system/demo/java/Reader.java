package demo;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;

/** A member of a classic or consumer group. It commits a record once that has a certain age, which gives a steady lag. */
final class Reader implements AutoCloseable, ConsumerRebalanceListener {
    /** `delay` is the age at which a partition's records are committed. `revocation` is how long giving one up takes. */
    record Pace(Function<TopicPartition, Duration> delay, Duration revocation) { }

    private final Pace pace;
    private final Map<TopicPartition, Deque<ConsumerRecord<String, String>>> unfinished = new HashMap<>();
    private final CountDownLatch closed = new CountDownLatch(1);
    private final Thread thread;
    private volatile boolean committed;
    private volatile boolean revoking;

    Reader(Map<String, Object> settings, List<String> topics, Pace pace) {
        this.pace = pace;
        settings.putAll(Map.of("enable.auto.commit", false, "auto.offset.reset", "earliest", "max.poll.records", 20_000,
            "fetch.max.wait.ms", 2000));
        thread = Clients.spawn(settings.get("client.id").toString(), () -> {
            try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
                consumer.subscribe(topics, this);
                do {
                    for (var record : consumer.poll(Duration.ofMillis(100))) {
                        unfinished.computeIfAbsent(new TopicPartition(record.topic(), record.partition()),
                            partition -> new ArrayDeque<>()).add(record);
                    }
                    commit(consumer);
                } while (!closed.await(900, TimeUnit.MILLISECONDS));
            }
        });
    }

    boolean hasCommitted() {
        return committed;
    }

    boolean isRevoking() {
        return revoking;
    }

    private void commit(KafkaConsumer<String, String> consumer) {
        Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>();
        unfinished.forEach((partition, records) -> {
            long due = System.currentTimeMillis() - pace.delay().apply(partition).toMillis();
            while (!records.isEmpty() && records.peek().timestamp() <= due) {
                offsets.put(partition, new OffsetAndMetadata(records.remove().offset() + 1));
            }
        });
        if (offsets.isEmpty()) return;
        // A commit can fail during a rebalance. The next one covers its records.
        consumer.commitAsync(offsets, (done, error) -> committed |= error == null);
    }

    @Override
    public void onPartitionsAssigned(Collection<TopicPartition> partitions) {
        onPartitionsLost(partitions);
    }

    @Override
    public void onPartitionsRevoked(Collection<TopicPartition> partitions) {
        revoking = true;
        try {
            closed.await(pace.revocation().toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        revoking = false;
        onPartitionsLost(partitions);
    }

    @Override
    public void onPartitionsLost(Collection<TopicPartition> partitions) {
        unfinished.keySet().removeAll(partitions);
    }

    @Override
    public void close() throws InterruptedException {
        closed.countDown();
        thread.join();
    }
}
