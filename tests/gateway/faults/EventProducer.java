package kit;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringSerializer;

/** An idempotent producer of about 150 events a second. An event's value is the number of its partition. */
final class EventProducer {
    private final Traffic traffic;
    private final Map<TopicPartition, Long> ends = new ConcurrentHashMap<>();
    private final AtomicLong sent = new AtomicLong();
    private volatile int resting = -1;
    private volatile boolean stopped;
    private Thread thread;

    EventProducer(Traffic traffic) {
        this.traffic = traffic;
    }

    void start() {
        thread = traffic.spawn("producer", () -> {
            try (var producer = new KafkaProducer<>(Traffic.config("delivery.timeout.ms", 300_000, "max.block.ms",
                    300_000, "compression.type", "lz4"), new StringSerializer(), new StringSerializer())) {
                while (!stopped) {
                    for (int partition = 0; partition < GatewayFaults.PARTITIONS; partition++) {
                        if (partition != resting) send(producer, partition);
                    }
                    Thread.sleep(35);
                }
            }
        });
    }

    private void send(KafkaProducer<String, String> producer, int partition) {
        var event = new ProducerRecord<>(GatewayFaults.EVENTS, partition, "" + sent.incrementAndGet(), "" + partition);
        producer.send(event, (at, error) -> {
            if (error != null) traffic.violated("the producer failed: " + error);
            else ends.merge(new TopicPartition(at.topic(), at.partition()), at.offset() + 1, Math::max);
        });
    }

    /** Stops writing to the next partition, so that no later commit can hide the loss of its last one. */
    void restNextPartition() throws InterruptedException {
        resting = (resting + 1) % GatewayFaults.PARTITIONS;
        Thread.sleep(300);
    }

    /** Stops producing and returns the end offsets. */
    Map<TopicPartition, Long> finish() throws InterruptedException {
        stopped = true;
        thread.join();
        traffic.check();
        Kit.eq(sent.get(), ends.values().stream().mapToLong(Long::longValue).sum(), "events in the log");
        return Map.copyOf(ends);
    }
}
