package kit;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;

/**
 * Two share consumers that accept every record. If an acknowledgement were lost, its record would be delivered and
 * accepted again. A second delivery alone proves nothing, since a consumer may have fetched it before the first.
 */
final class AcknowledgingGroup implements Workload {
    private static final String GROUP = "share";

    private record Position(int partition, long offset) { }

    private final Traffic traffic;
    private final Set<Position> delivered = ConcurrentHashMap.newKeySet(), accepted = ConcurrentHashMap.newKeySet();
    private final AtomicLong refused = new AtomicLong();

    AcknowledgingGroup(Traffic traffic) {
        this.traffic = traffic;
    }

    @Override public void start(Admin admin) throws Exception {
        Kit.groupConfig(admin, GROUP, "share.auto.offset.reset", "earliest", "share.record.lock.duration.ms", "5000");
        for (String member : List.of(GROUP + "-0", GROUP + "-1")) traffic.spawn(member, () -> consume(member));
    }

    private void consume(String member) {
        var consumer = new KafkaShareConsumer<>(Traffic.config("group.id", GROUP, "share.acknowledgement.mode",
            "explicit"), new StringDeserializer(), new StringDeserializer());
        consumer.setAcknowledgementCommitCallback((offsets, error) -> onAcknowledged(member, offsets, error));
        consumer.subscribe(List.of(Topics.EVENTS));
        for (int round = 0;; round++) {
            double start = Traffic.now();
            Map<Integer, List<Long>> polled = new HashMap<>();
            for (var record : consumer.poll(Duration.ofMillis(200))) {
                delivered.add(new Position(record.partition(), record.offset()));
                polled.computeIfAbsent(record.partition(), partition -> new ArrayList<>()).add(record.offset());
                consumer.acknowledge(record, AcknowledgeType.ACCEPT);
            }
            if (!polled.isEmpty()) traffic.record("delivered", "member", member, "start", start, "records", polled);
            // In the other rounds the next ShareFetch carries the acknowledgements.
            if (round % 2 == 0) consumer.commitAsync();
        }
    }

    private void onAcknowledged(String member, Map<TopicIdPartition, Set<Long>> offsets, Exception error) {
        offsets.forEach((partition, ofPartition) -> {
            traffic.record("accepted", "member", member, "ok", error == null, "records",
                Map.of(partition.partition(), ofPartition));
            for (long offset : ofPartition) {
                Position position = new Position(partition.partition(), offset);
                if (error != null) refused.incrementAndGet();
                else if (!accepted.add(position)) traffic.violated(position + " was accepted twice");
            }
        });
    }

    @Override public long confirmed() {
        return accepted.size();
    }

    @Override public void awaitEnd(Admin admin, Map<TopicPartition, Long> ends) throws Exception {
        Kit.awaitEq("end offsets less the lag of the share group", 90_000, ends, () -> {
            var offsets = admin.listShareGroupOffsets(Map.of(GROUP, new ListShareGroupOffsetsSpec()));
            Map<TopicPartition, Long> done = new HashMap<>();
            Kit.get(offsets.partitionsToOffsetInfo(GROUP))
                .forEach((partition, info) -> done.put(partition, ends.get(partition) - info.lag().orElseThrow()));
            return done;
        });
        Kit.eq(ends.values().stream().mapToLong(Long::longValue).sum(), (long) delivered.size(),
            "events delivered to the share group");
        Kit.say(this + ": " + accepted.size() + " acknowledgements confirmed, " + refused + " failed");
    }

    @Override public String toString() {
        return "group " + GROUP;
    }
}
