package kit;

import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsOptions;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsSpec;
import org.apache.kafka.clients.consumer.CommitFailedException;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RebalanceInProgressException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.errors.UnstableOffsetCommitException;
import org.apache.kafka.common.serialization.StringDeserializer;

/** Two consumers that commit after every poll. No offset that is read back may be below an acknowledged commit. */
final class CommittingGroup implements Workload {
    private final Traffic traffic;
    /** The group's id, which is also its protocol. */
    private final String group;
    private final Map<String, Object> settings;
    private final Map<TopicPartition, Long> acknowledged = new ConcurrentHashMap<>();
    private final AtomicLong commits = new AtomicLong(), failedCommits = new AtomicLong(), audits = new AtomicLong();

    CommittingGroup(Traffic traffic, String protocol, Map<String, Object> settings) {
        this.traffic = traffic;
        this.group = protocol;
        this.settings = settings;
    }

    @Override public void start(Admin admin) {
        for (String member : List.of(group + "-0", group + "-1")) {
            traffic.spawn(member, () -> consume(member, () -> true));
        }
        traffic.spawn(group + "-audit", () -> {
            for (;;) {
                Thread.sleep(300);
                try {
                    // Just after its coordinator has changed, Kafka may miss the last commit unless the read is stable.
                    audit(admin, true);
                } catch (ExecutionException | TimeoutException | UnstableOffsetCommitException unavailable) {
                    System.err.println("cannot read the offsets of " + group + " now: " + unavailable);
                }
            }
        });
    }

    /** Runs one member, which leaves the group once `stays` is false. */
    void consume(String member, BooleanSupplier stays) {
        Map<String, Object> config = Traffic.config("group.id", group, "group.protocol", group, "client.id", member,
            "enable.auto.commit", false, "auto.offset.reset", "earliest");
        config.putAll(settings);
        var consumer = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer());
        consumer.subscribe(List.of(Topics.EVENTS), listener(member));
        Map<TopicPartition, OffsetAndMetadata> next = new HashMap<>();
        while (stays.getAsBoolean()) {
            try {
                var records = consumer.poll(Duration.ofMillis(200));
                next.putAll(records.nextOffsets());
                next.keySet().retainAll(consumer.assignment());
                // Another member may have owned the partition since a commit failed.
                next.entrySet().removeIf(one -> one.getValue().offset() <= acknowledged.getOrDefault(one.getKey(), 0L));
                if (next.isEmpty()) continue;
                commit(consumer, member, next);
                next.clear();
            } catch (RetriableException | CommitFailedException | RebalanceInProgressException notCommitted) {
                failedCommits.incrementAndGet();
            }
        }
        consumer.close();
    }

    private void commit(KafkaConsumer<?, ?> consumer, String member, Map<TopicPartition, OffsetAndMetadata> next) {
        Map<Integer, Long> offsets = new HashMap<>();
        next.forEach((partition, offset) -> offsets.put(partition.partition(), offset.offset()));
        double start = Traffic.now();
        boolean ok = false;
        try {
            consumer.commitSync(next, Duration.ofSeconds(10));
            ok = true;
        } finally {
            traffic.record("commit", "group", group, "member", member, "start", start, "ok", ok, "offsets", offsets,
                "epoch", consumer.groupMetadata().generationId());
        }
        next.forEach((partition, offset) -> acknowledged.merge(partition, offset.offset(), Math::max));
        commits.incrementAndGet();
    }

    private ConsumerRebalanceListener listener(String member) {
        return new ConsumerRebalanceListener() {
            @Override public void onPartitionsAssigned(Collection<TopicPartition> partitions) {
                record("assigned", partitions);
            }

            @Override public void onPartitionsRevoked(Collection<TopicPartition> partitions) {
                record("revoked", partitions);
            }

            @Override public void onPartitionsLost(Collection<TopicPartition> partitions) {
                record("lost", partitions);
            }

            private void record(String type, Collection<TopicPartition> partitions) {
                traffic.record(type, "group", group, "member", member, "partitions",
                    partitions.stream().map(TopicPartition::partition).toList());
            }
        };
    }

    /** Returns the group's committed offsets. */
    static Map<TopicPartition, Long> committed(Admin admin, String group) throws Exception {
        return numbers(Kit.get(admin.listConsumerGroupOffsets(group).partitionsToOffsetAndMetadata()));
    }

    /**
     * Reads the offsets as a consumer does. Kafka 3.9 calls an offset unstable while any commit of it is pending, and the admin client
     * then leaves the partition out. The request names the partitions, so that one without an offset is there as null.
     */
    private Map<TopicPartition, Long> stablyCommitted(Admin admin) throws Exception {
        var partitions = IntStream.range(0, Topics.PARTITIONS).mapToObj(number -> new TopicPartition(Topics.EVENTS, number)).toList();
        var read = Kit.get(admin.listConsumerGroupOffsets(Map.of(group, new ListConsumerGroupOffsetsSpec().topicPartitions(partitions)),
            new ListConsumerGroupOffsetsOptions().requireStable(true)).partitionsToOffsetAndMetadata());
        if (!read.keySet().containsAll(partitions)) throw new UnstableOffsetCommitException("the response has only " + read.keySet());
        return numbers(read);
    }

    private static Map<TopicPartition, Long> numbers(Map<TopicPartition, OffsetAndMetadata> read) {
        Map<TopicPartition, Long> offsets = new HashMap<>();
        read.forEach((partition, offset) -> {
            if (offset != null) offsets.put(partition, offset.offset());
        });
        return offsets;
    }

    @Override public long confirmed() {
        return acknowledged.values().stream().mapToLong(Long::longValue).sum();
    }

    @Override public void audit(Admin admin) throws Exception {
        audit(admin, false);
    }

    private void audit(Admin admin, boolean stable) throws Exception {
        double start = Traffic.now();
        Map<TopicPartition, Long> before = Map.copyOf(acknowledged), stored = stable ? stablyCommitted(admin) : committed(admin, group);
        traffic.record("offsets", "group", group, "start", start, "offsets", Topics.byNumber(stored));
        before.forEach((partition, offset) -> {
            if (stored.getOrDefault(partition, -1L) >= offset) return;
            traffic.violated(this + " has " + stored.get(partition) + " for " + partition + " after " + offset);
        });
        audits.incrementAndGet();
    }

    @Override public void awaitEnd(Admin admin, Map<TopicPartition, Long> ends) throws Exception {
        Kit.awaitEq("offsets of " + this, 90_000, ends, () -> committed(admin, group));
        Kit.say(this + ": " + commits + " commits, " + failedCommits + " failed, " + audits + " audits");
    }

    @Override public void checkUpstream(Admin direct, Map<TopicPartition, Long> ends) throws Exception {
        Kit.check(ends.equals(committed(direct, group)), "the upstream has the offsets of " + this);
    }

    @Override public String toString() {
        return "group " + group;
    }
}
