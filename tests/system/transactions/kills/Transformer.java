package kit;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.apache.kafka.clients.consumer.CommitFailedException;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * One member of the consume-transform-produce loop. It aborts some transactions and abandons others with their producer.
 * A restart of the host must cost it only retries, so any error but a lost partition fails the test.
 */
final class Transformer {
    static final String GROUP = "transformers";

    /** Shared by all members. */
    static final class Counts {
        final AtomicInteger open = new AtomicInteger();
        final AtomicInteger committed = new AtomicInteger();
        final AtomicInteger aborted = new AtomicInteger();
        final AtomicInteger abandoned = new AtomicInteger();

        @Override public String toString() {
            return committed + " committed, " + aborted + " aborted, " + abandoned + " abandoned";
        }
    }

    private final String transactionalId;
    private final Random random;
    private final Counts counts;
    private KafkaProducer<String, String> producer;

    Transformer(String transactionalId, long seed, Counts counts) {
        this.transactionalId = transactionalId;
        this.random = new Random(seed);
        this.counts = counts;
    }

    void run(BooleanSupplier done) {
        replaceProducer();
        try (var consumer = new KafkaConsumer<>(TransactionKills.settings(Map.of("group.id", GROUP,
            "group.protocol", "consumer", "isolation.level", "read_committed", "enable.auto.commit", false,
            "auto.offset.reset", "earliest", "max.poll.records", 50, "fetch.max.wait.ms", 50)),
            new StringDeserializer(), new StringDeserializer())) {
            consumer.subscribe(List.of(Inputs.INPUT));
            while (!done.getAsBoolean()) {
                var records = consumer.poll(Duration.ofMillis(100));
                if (records.isEmpty()) continue;
                counts.open.incrementAndGet();
                boolean committed = transform(records, consumer);
                counts.open.decrementAndGet();
                if (!committed) rewind(consumer);
            }
        }
        producer.close();
    }

    /** Returns whether the transaction was committed. */
    private boolean transform(ConsumerRecords<String, String> records, KafkaConsumer<String, String> consumer) {
        int fate = random.nextInt(20);
        boolean commit = fate >= 5;
        producer.beginTransaction();
        for (var record : records) {
            int id = Integer.parseInt(record.value());
            producer.send(new ProducerRecord<>(Inputs.OUTPUT, record.partition(), record.value(),
                commit ? "output" : Inputs.POISON));
            // An aborted record must not displace the last value of an old key when the log is compacted.
            if (commit) put(Inputs.key(id), Inputs.value(id));
            else put(Inputs.key(random.nextInt(id + 1)), random.nextBoolean() ? Inputs.POISON : null);
        }
        producer.flush();
        try {
            producer.sendOffsetsToTransaction(records.nextOffsets(), consumer.groupMetadata());
        } catch (CommitFailedException rebalanced) {
            commit = false;
        }
        if (commit) {
            producer.commitTransaction();
            counts.committed.incrementAndGet();
        } else if (fate == 0) {
            replaceProducer();
            counts.abandoned.incrementAndGet();
        } else {
            producer.abortTransaction();
            counts.aborted.incrementAndGet();
        }
        return commit;
    }

    private void put(int key, String value) {
        producer.send(new ProducerRecord<>(Inputs.TABLE, Inputs.partition(key), Integer.toString(key), value));
    }

    /** Goes back to the host's offsets, so that a wrong one loses or repeats inputs. */
    private static void rewind(KafkaConsumer<String, String> consumer) {
        var offsets = consumer.committed(consumer.assignment());
        for (var partition : consumer.assignment()) {
            var offset = offsets.get(partition);
            consumer.seek(partition, offset == null ? 0 : offset.offset());
        }
    }

    private void replaceProducer() {
        if (producer != null) producer.close(Duration.ZERO);
        producer = new KafkaProducer<>(TransactionKills.settings(Map.of("transactional.id", transactionalId)),
            new StringSerializer(), new StringSerializer());
        producer.initTransactions();
    }
}
