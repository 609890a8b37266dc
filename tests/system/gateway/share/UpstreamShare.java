package kit;

import static kit.Kit.awaitEq;
import static kit.Kit.check;
import static kit.Kit.fresh;
import static kit.Kit.get;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * Share consumers through Muster on brokers 1 to 3 of KAFKA_UPSTREAM: UpstreamShare BOOTSTRAP [PART]. Topics are
 * changed and written directly on the upstream, so Muster learns of them only by polling.
 */
public final class UpstreamShare {
    private final String upstream = System.getenv("KAFKA_UPSTREAM");
    private final Admin direct = Admin.create(Map.<String, Object>of("bootstrap.servers", upstream));
    private final Admin admin = Kit.admin();

    private UpstreamShare() { }

    public static void main(String[] args) {
        Kit.boot = args[0];
        if (args.length > 1) Kit.only = args[1];
        int status = 0;
        try {
            UpstreamShare test = new UpstreamShare();
            Kit.together(Map.of("transactions", test::transactions, "compaction", test::compaction,
                "compression", test::compression, "leader-move", test::leaderMove, "recreation", test::recreation));
        } catch (Throwable failure) {
            System.out.println("FAIL share groups on an upstream: " + failure.getMessage());
            status = 1;
        }
        Runtime.getRuntime().halt(status);
    }

    private String create(NewTopic topic) throws Exception {
        get(direct.createTopics(List.of(topic)).all());
        return topic.name();
    }

    private String create(String name) throws Exception {
        return create(new NewTopic(name, 1, (short) 3));
    }

    private KafkaProducer<String, String> producer(Map<String, Object> settings) {
        Map<String, Object> config = new HashMap<>(settings);
        config.put("bootstrap.servers", upstream);
        return new KafkaProducer<>(config, new StringSerializer(), new StringSerializer());
    }

    /** Writes the values from "v<from>" to "v<to - 1>". */
    private static void send(KafkaProducer<String, String> producer, String topic, int from, int to) {
        for (int i = from; i < to; i++) producer.send(new ProducerRecord<>(topic, "k" + i, "v" + i));
        producer.flush();
    }

    private void send(String topic, int from, int to, String compression) {
        try (var producer = producer(Map.of("compression.type", compression))) {
            send(producer, topic, from, to);
        }
    }

    /** Returns the sorted values that a plain consumer finds in partition 0. */
    private List<String> logOf(String topic) {
        List<String> values = new ArrayList<>();
        TopicPartition partition = new TopicPartition(topic, 0);
        try (var consumer = new KafkaConsumer<>(Map.<String, Object>of("bootstrap.servers", upstream,
                "auto.offset.reset", "earliest", "allow.auto.create.topics", false), new StringDeserializer(),
                new StringDeserializer())) {
            consumer.assign(List.of(partition));
            long end = consumer.endOffsets(List.of(partition)).get(partition);
            while (consumer.position(partition) < end) {
                consumer.poll(Duration.ofMillis(200)).forEach(record -> values.add(record.value()));
            }
        }
        Collections.sort(values);
        return values;
    }

    /** Polls until there are count values or none comes within patienceMs, and acknowledges them. */
    private static List<String> take(KafkaShareConsumer<String, String> consumer, int count, int patienceMs,
            AcknowledgeType type) {
        List<String> values = new ArrayList<>();
        for (;;) {
            var records = Share.poll(consumer, values.size() < count ? patienceMs : 2_000);
            if (records.isEmpty()) return values;
            for (var record : records) {
                values.add(record.value());
                consumer.acknowledge(record, type);
            }
            Share.commit(consumer);
        }
    }

    /** Checks that the consumer gets exactly these sorted values, and acknowledges them. */
    private static void expect(KafkaShareConsumer<String, String> consumer, List<String> expected,
            AcknowledgeType type, String what) {
        compare(expected, take(consumer, expected.size(), 60_000, type), what);
    }

    private static void compare(List<String> expected, List<String> values, String what) {
        Collections.sort(values);
        if (!values.equals(expected)) throw new Kit.Fail(what + ": want " + expected + ", got " + values);
        Kit.say("ok: " + what + ": " + values.size() + " records");
    }

    private void awaitNoLag(String group) throws Exception {
        awaitEq("lags of " + group, 20_000, Set.of(0L), () -> Set.copyOf(Share.lags(admin, group).values()));
    }

    private void transactions() throws Exception {
        String topic = create(fresh("transactions"));
        String group = Share.group(admin, "share.isolation.level", "read_committed");
        try (var first = producer(Map.of("transactional.id", fresh("first"), "compression.type", "zstd"));
                var second = producer(Map.of("transactional.id", fresh("second")));
                var consumer = Share.consumer(group, topic, "max.poll.records", 20)) {
            first.initTransactions();
            second.initTransactions();
            // The transactions overlap, and each producer aborts in turn. More is aborted than the window holds.
            for (int round = 0; round < 4; round++) {
                var commits = round % 2 == 0 ? first : second;
                var aborts = round % 2 == 0 ? second : first;
                commits.beginTransaction();
                aborts.beginTransaction();
                send(aborts, topic, 1_000, 3_500);
                send(commits, topic, round * 50, round * 50 + 50);
                send(aborts, topic, 1_000, 1_010);
                aborts.abortTransaction();
                commits.commitTransaction();
            }
            first.beginTransaction();
            send(first, topic, 200, 210);
            expect(consumer, Kit.values(0, 200), AcknowledgeType.ACCEPT, "committed transactions");
            first.commitTransaction();
            expect(consumer, Kit.values(200, 210), AcknowledgeType.ACCEPT, "the transaction that was open");
            awaitNoLag(group);
        }
    }

    private void compaction() throws Exception {
        String topic = create(new NewTopic(fresh("compacted"), 1, (short) 3).configs(Map.of("cleanup.policy", "compact",
            "segment.ms", "500", "min.cleanable.dirty.ratio", "0")));
        try (var producer = producer(Map.of("compression.type", "lz4"))) {
            // Gaps inside batches, and gaps of whole batches that are wider than the window.
            for (int i = 0; i < 12_000; i++) {
                String key = i % 5_000 < 100 && i % 3 == 0 ? "kept" + i : "replaced";
                producer.send(new ProducerRecord<>(topic, key, "v" + i));
            }
            producer.flush();
            Thread.sleep(1_000);
            producer.send(new ProducerRecord<>(topic, "in the next segment", "last")).get();
        }
        awaitEq("records after compaction", 90_000, 102, () -> {
            Thread.sleep(1_000);
            return logOf(topic).size();
        });
        String group = Share.group(admin);
        try (var consumer = Share.consumer(group, topic)) {
            expect(consumer, logOf(topic), AcknowledgeType.ACCEPT, "the compacted log");
            awaitNoLag(group);
        }
    }

    private void compression() throws Exception {
        String topic = create(fresh("compressed")), letters = "dlq." + topic;
        List<String> codecs = List.of("gzip", "snappy", "lz4", "zstd");
        for (int i = 0; i < codecs.size(); i++) send(topic, i * 25, i * 25 + 25, codecs.get(i));
        String group = Share.group(admin, "errors.deadletterqueue.topic.name", letters,
            "errors.deadletterqueue.copy.record.enable", "true");
        try (var consumer = Share.consumer(group, topic)) {
            expect(consumer, Kit.values(0, 100), AcknowledgeType.REJECT, "compressed batches");
        }
        awaitNoLag(group);
        check(Kit.values(0, 100).equals(logOf(letters)), "a new dead-letter topic has copies of them");
    }

    private void leaderMove() throws Exception {
        String topic = create(new NewTopic(fresh("moving"), Map.of(0, List.of(1, 2, 3))));
        TopicPartition partition = new TopicPartition(topic, 0);
        send(topic, 0, 10, "none");
        String group = Share.group(admin);
        Kit.groupConfig(admin, group, "share.record.lock.duration.ms", "60000");
        try (var consumer = Share.consumer(group, topic)) {
            var held = Share.poll(consumer, 60_000);
            check(!held.isEmpty(), "records are acquired before the leader moves");
            get(direct.alterPartitionReassignments(
                Map.of(partition, Optional.of(new NewPartitionReassignment(List.of(2, 3, 1))))).all());
            awaitEq("leader", 30_000, 2, () -> {
                get(direct.electLeaders(ElectionType.PREFERRED, Set.of(partition)).partitions());
                return get(direct.describeTopics(List.of(topic)).allTopicNames()).get(topic).partitions().get(0)
                    .leader().id();
            });
            send(topic, 10, 20, "none");
            List<String> unlocked = Kit.values(held.size(), 20), values;
            try (var other = Share.consumer(group, topic)) {
                values = take(other, unlocked.size(), 20_000, AcknowledgeType.ACCEPT);
            }
            held.forEach(consumer::acknowledge);
            Share.commit(consumer);
            // The first client may have sent another ShareFetch while its records were arriving.
            values.addAll(take(consumer, unlocked.size() - values.size(), 20_000, AcknowledgeType.ACCEPT));
            compare(unlocked, values, "what is not locked");
            awaitNoLag(group);
        }
    }

    private void recreation() throws Exception {
        String topic = create(fresh("recreated"));
        send(topic, 0, 20, "none");
        try (var consumer = Share.consumer(Share.group(admin), topic)) {
            expect(consumer, Kit.values(0, 20), AcknowledgeType.ACCEPT, "the first topic");
            get(direct.deleteTopics(List.of(topic)).all());
            create(topic);
            send(topic, 20, 25, "none");
            expect(consumer, Kit.values(20, 25), AcknowledgeType.ACCEPT, "the new topic of that name");
        }
    }
}
