package kit;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsOptions;
import org.apache.kafka.clients.admin.ListTransactionsOptions;
import org.apache.kafka.clients.admin.TransactionListing;
import org.apache.kafka.clients.admin.TransactionState;
import org.apache.kafka.clients.consumer.CommitFailedException;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.ProducerFencedException;
import org.apache.kafka.common.errors.TimeoutException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** Transactions of the Java client. The arguments are the addresses that scenarios.sh describes. */
public final class TransactionScenarios {
    private static final String COMMITTED = "read_committed";
    private final String address;
    private final Admin admin;
    private final String name = Kit.fresh("txn");
    private final TopicPartition partition = new TopicPartition(name, 0);

    private interface Scenario { void run(TransactionScenarios scenarios) throws Exception; }

    private TransactionScenarios(String address, Admin admin) {
        this.address = address;
        this.admin = admin;
    }

    public static void main(String[] addresses) throws Exception {
        Map<String, Scenario> scenarios = Map.of(
            "commit and abort", TransactionScenarios::commitAndAbort,
            "open transaction", TransactionScenarios::openTransaction,
            "fencing", TransactionScenarios::fencing,
            "offsets of a classic member", s -> s.offsets("classic"),
            "offsets of a consumer member", s -> s.offsets("consumer"));
        Map<String, Kit.Part> parts = new HashMap<>();
        for (int version : List.of(2, 1)) {
            String address = addresses[2 - version];
            scenarios.forEach((what, scenario) -> parts.put(what + ", version " + version, part(address, scenario)));
            parts.put("epochs, version " + version, part(address, s -> s.epochs(version)));
        }
        parts.put("without the plugin", part(addresses[2], TransactionScenarios::withoutPlugin));
        Kit.together(parts);
    }

    private static Kit.Part part(String address, Scenario scenario) {
        return () -> {
            try (Admin admin = Admin.create(Map.<String, Object>of("bootstrap.servers", address))) {
                var scenarios = new TransactionScenarios(address, admin);
                Kit.topic(admin, scenarios.name, 1);
                scenario.run(scenarios);
            }
        };
    }

    private void commitAndAbort() throws Exception {
        try (var producer = producer(name)) {
            begin(producer, "a", "b").commitTransaction();
            begin(producer, "aborted").abortTransaction();
            begin(producer, "c").commitTransaction();
        }
        awaitValues(COMMITTED, "a", "b", "c");
        awaitValues("read_uncommitted", "a", "b", "aborted", "c");
    }

    private void openTransaction() throws Exception {
        try (var slow = producer(name); var quick = producer(name + "-quick")) {
            begin(quick, "before").commitTransaction();
            awaitValues(COMMITTED, "before");
            begin(slow, "open");
            begin(quick, "after").commitTransaction();
            awaitValues(COMMITTED, "before");

            var description = Kit.get(admin.describeTransactions(List.of(name)).description(name));
            Kit.eq(TransactionState.ONGOING, description.state(), "state");
            Kit.eq(List.of(partition), List.copyOf(description.topicPartitions()), "partitions");
            var ongoing = new ListTransactionsOptions().filterStates(List.of(TransactionState.ONGOING))
                .filterOnTransactionalIdPattern(name + ".*");
            Kit.eq(List.of(name), Kit.get(admin.listTransactions(ongoing).all()).stream()
                .map(TransactionListing::transactionalId).toList(), "ongoing transactions");
            var producers = Kit.get(admin.describeProducers(List.of(partition)).partitionResult(partition));
            Kit.eq(List.of(2L), producers.activeProducers().stream()
                .flatMap(p -> p.currentTransactionStartOffset().stream().boxed()).toList(), "open start offsets");

            slow.abortTransaction();
            awaitValues(COMMITTED, "before", "after");
        }
    }

    private void fencing() throws Exception {
        try (var old = producer(name)) {
            begin(old, "fenced");
            try (var replacement = producer(name)) {
                Kit.throwsError(ProducerFencedException.class, "commit of the old producer", old::commitTransaction);
                begin(replacement, "kept").commitTransaction();
            }
        }
        awaitValues(COMMITTED, "kept");
    }

    /** Shows that the client really speaks this version: only version 2 takes a new epoch for each transaction. */
    private void epochs(int version) throws Exception {
        try (var producer = producer(name)) {
            for (int i = 0; i < 3; i++) begin(producer, "v").commitTransaction();
        }
        var description = Kit.get(admin.describeTransactions(List.of(name)).description(name));
        Kit.eq(version == 2 ? 3 : 0, description.producerEpoch(), "epoch after three transactions");
    }

    private void offsets(String protocol) throws Exception {
        try (var producer = producer(name)) {
            ConsumerGroupMetadata member;
            try (var consumer = consumer(Map.of("group.id", name, "group.protocol", protocol))) {
                consumer.subscribe(List.of(name));
                Kit.await("assignment", 30_000, consumer::assignment,
                    () -> consumer.poll(Duration.ofMillis(50)).isEmpty() && !consumer.assignment().isEmpty());
                // Completes an OffsetFetch that a poll has left in flight; committed() would reuse its old response.
                consumer.position(partition);
                member = consumer.groupMetadata();

                begin(producer).sendOffsetsToTransaction(offset(1), member);
                Kit.eq(null, committed(false), "offset while it is pending");
                producer.commitTransaction();
                Kit.awaitEq("offset after the commit", 30_000, 1L, () -> committed(true));

                begin(producer).sendOffsetsToTransaction(offset(2), member);
                Kit.throwsError(TimeoutException.class, "stable offset while one is pending",
                    () -> consumer.committed(consumer.assignment(), Duration.ofMillis(300)));
                producer.abortTransaction();
                Kit.awaitEq("offset after the abort", 30_000, 1L, () -> committed(true));
            }
            Kit.throwsError(CommitFailedException.class, "offsets of a member that has left",
                () -> begin(producer).sendOffsetsToTransaction(offset(3), member));
            producer.abortTransaction();
            Kit.awaitEq("offset after the refusal", 30_000, 1L, () -> committed(true));
        }
    }

    /** A client that keeps retrying ends with a TimeoutException, after max.block.ms. */
    private void withoutPlugin() throws Exception {
        KafkaException refusal = null;
        try {
            producer(name).close();
        } catch (KafkaException e) {
            refusal = e;
        }
        Kit.check(refusal != null && !(refusal instanceof TimeoutException), "initTransactions is refused: " + refusal);
        try (var idempotent = new KafkaProducer<>(Map.<String, Object>of("bootstrap.servers", address),
            new StringSerializer(), new StringSerializer())) {
            idempotent.send(new ProducerRecord<>(name, "plain"));
        }
        awaitValues(COMMITTED, "plain");
    }

    private KafkaProducer<String, String> producer(String id) {
        var producer = new KafkaProducer<>(
            Map.<String, Object>of("bootstrap.servers", address, "transactional.id", id, "max.block.ms", 30_000),
            new StringSerializer(), new StringSerializer());
        producer.initTransactions();
        return producer;
    }

    private KafkaProducer<String, String> begin(KafkaProducer<String, String> producer, String... values)
        throws Exception {
        producer.beginTransaction();
        for (String value : values) producer.send(new ProducerRecord<>(name, value)).get(30, TimeUnit.SECONDS);
        return producer;
    }

    private KafkaConsumer<String, String> consumer(Map<String, Object> settings) {
        Map<String, Object> all = new HashMap<>(settings);
        all.putAll(Map.of("bootstrap.servers", address, "enable.auto.commit", false, "fetch.max.wait.ms", 50));
        return new KafkaConsumer<>(all, new StringDeserializer(), new StringDeserializer());
    }

    private Map<TopicPartition, OffsetAndMetadata> offset(long offset) {
        return Map.of(partition, new OffsetAndMetadata(offset));
    }

    private Long committed(boolean stable) throws Exception {
        var options = new ListConsumerGroupOffsetsOptions().requireStable(stable);
        var offset = Kit.get(admin.listConsumerGroupOffsets(name, options).partitionsToOffsetAndMetadata()).get(partition);
        return offset == null ? null : offset.offset();
    }

    /** Reads to the end that this isolation level sees. Markers may be written after EndTxn has responded. */
    private void awaitValues(String isolation, String... expected) throws Exception {
        List<String> values = new ArrayList<>();
        try (var consumer = consumer(Map.of("isolation.level", isolation, "auto.offset.reset", "earliest"))) {
            consumer.assign(List.of(partition));
            Kit.await("the end of the partition", 30_000, () -> values, () -> {
                consumer.poll(Duration.ofMillis(50)).forEach(record -> values.add(record.value()));
                return values.size() >= expected.length
                    && consumer.position(partition) >= consumer.endOffsets(List.of(partition)).get(partition);
            });
        }
        Kit.eq(List.of(expected), values, isolation);
    }
}
