package kit;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.CommitFailedException;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RebalanceInProgressException;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.serialization.StringDeserializer;

/** Two consumers that commit after every poll. No offset that is read back may be below an acknowledged commit. */
final class CommittingGroup implements Workload {
    private final Traffic traffic;
    /** The group's id, which is also its protocol. */
    private final String group;
    private final Map<TopicPartition, Long> acknowledged = new ConcurrentHashMap<>();
    private final AtomicLong commits = new AtomicLong(), failedCommits = new AtomicLong(), audits = new AtomicLong();

    CommittingGroup(Traffic traffic, String protocol) {
        this.traffic = traffic;
        this.group = protocol;
    }

    @Override public void start(Admin admin) {
        for (int member = 0; member < 2; member++) traffic.spawn(group + "-" + member, this::consume);
        traffic.spawn(group + "-audit", () -> {
            for (;;) {
                Thread.sleep(300);
                try {
                    audit(admin);
                } catch (ExecutionException | TimeoutException unavailable) {
                    System.err.println("cannot read the offsets of " + group + " now: " + unavailable);
                }
            }
        });
    }

    private void consume() {
        var consumer = new KafkaConsumer<>(Traffic.config("group.id", group, "group.protocol", group,
            "enable.auto.commit", false, "auto.offset.reset", "earliest"), new StringDeserializer(),
            new StringDeserializer());
        consumer.subscribe(List.of(GatewayFaults.EVENTS));
        Map<TopicPartition, OffsetAndMetadata> next = new HashMap<>();
        for (;;) {
            try {
                var records = consumer.poll(Duration.ofMillis(200));
                next.putAll(records.nextOffsets());
                next.keySet().retainAll(consumer.assignment());
                // Another member may have owned the partition since a commit failed.
                next.entrySet().removeIf(one -> one.getValue().offset() <= acknowledged.getOrDefault(one.getKey(), 0L));
                if (next.isEmpty()) continue;
                consumer.commitSync(next, Duration.ofSeconds(10));
                next.forEach((partition, offset) -> acknowledged.merge(partition, offset.offset(), Math::max));
                commits.incrementAndGet();
                next.clear();
            } catch (RetriableException | CommitFailedException | RebalanceInProgressException notCommitted) {
                failedCommits.incrementAndGet();
            }
        }
    }

    /** Returns the group's committed offsets. */
    static Map<TopicPartition, Long> committed(Admin admin, String group) throws Exception {
        Map<TopicPartition, Long> offsets = new HashMap<>();
        Kit.get(admin.listConsumerGroupOffsets(group).partitionsToOffsetAndMetadata())
            .forEach((partition, offset) -> offsets.put(partition, offset.offset()));
        return offsets;
    }

    @Override public long confirmed() {
        return acknowledged.values().stream().mapToLong(Long::longValue).sum();
    }

    @Override public void audit(Admin admin) throws Exception {
        Map<TopicPartition, Long> before = Map.copyOf(acknowledged), stored = committed(admin, group);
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
