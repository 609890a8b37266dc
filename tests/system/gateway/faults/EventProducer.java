package kit;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringSerializer;

/** An idempotent producer that writes to the partitions in rounds. An event's value is the number of its partition. */
final class EventProducer {
    private final Traffic traffic;
    private final long pauseMs;
    private final Map<TopicPartition, Long> ends = new ConcurrentHashMap<>();
    private final AtomicLong sent = new AtomicLong();
    private volatile int resting = -1;
    private volatile boolean stopped;
    private Thread thread;

    EventProducer(Traffic traffic, long pauseMs) {
        this.traffic = traffic;
        this.pauseMs = pauseMs;
    }

    void start() {
        thread = traffic.spawn("producer", () -> {
            try (var producer = new KafkaProducer<>(Traffic.config("delivery.timeout.ms", 300_000, "max.block.ms",
                    300_000, "compression.type", "lz4"), new StringSerializer(), new StringSerializer())) {
                while (!stopped) {
                    for (int partition = 0; partition < Topics.PARTITIONS; partition++) {
                        if (partition != resting) send(producer, partition);
                    }
                    Thread.sleep(pauseMs);
                }
            }
        });
    }

    private void send(KafkaProducer<String, String> producer, int partition) {
        var event = new ProducerRecord<>(Topics.EVENTS, partition, "" + sent.incrementAndGet(), "" + partition);
        producer.send(event, (at, error) -> {
            if (error != null) traffic.failed("the producer failed: " + error);
            else ends.merge(new TopicPartition(at.topic(), at.partition()), at.offset() + 1, Math::max);
        });
    }

    /** Stops writing to the next partition, so that no later commit can hide the loss of its last one. */
    void restNextPartition() throws InterruptedException {
        resting = (resting + 1) % Topics.PARTITIONS;
        Thread.sleep(300);
    }

    /** Returns the end offsets of the acknowledged events. */
    Map<TopicPartition, Long> ends() {
        return Map.copyOf(ends);
    }

    /** Stops producing and returns the end offsets. */
    Map<TopicPartition, Long> finish() throws InterruptedException {
        stopped = true;
        thread.join();
        Kit.eq(sent.get(), ends.values().stream().mapToLong(Long::longValue).sum(), "events in the log");
        return ends();
    }
}
