package kit;

import static kit.Kit.get;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;

/** The workloads' topics, each with a replica on all three brokers. */
final class Topics {
    static final String EVENTS = "events", COUNTS = "counts", PROBE = "probe";
    static final int PARTITIONS = 6;
    static final List<Integer> NODES = List.of(1, 2, 3);

    private Topics() { }

    static void create(Admin admin) throws Exception {
        get(admin.createTopics(List.of(new NewTopic(EVENTS, PARTITIONS, (short) 3),
            new NewTopic(COUNTS, 1, (short) 3), new NewTopic(PROBE, 1, (short) 3))).all());
        awaitAllInSync(admin);
    }

    /** Returns all partitions, those of the group and transaction coordinators included. */
    static Map<TopicPartition, TopicPartitionInfo> partitions(Admin admin) throws Exception {
        var names = get(admin.listTopics(new ListTopicsOptions().listInternal(true)).names());
        Map<TopicPartition, TopicPartitionInfo> all = new HashMap<>();
        get(admin.describeTopics(names).allTopicNames()).forEach((name, topic) ->
            topic.partitions().forEach(info -> all.put(new TopicPartition(name, info.partition()), info)));
        return all;
    }

    static void awaitAllInSync(Admin admin) throws Exception {
        Kit.awaitEq("all replicas are in sync", 120_000, true, () -> {
            var all = partitions(admin);
            return all.containsKey(new TopicPartition(PROBE, 0))
                && all.values().stream().allMatch(info -> info.isr().size() == NODES.size());
        });
    }

    /** Returns the offsets of one topic by partition number. */
    static Map<Integer, Long> byNumber(Map<TopicPartition, Long> offsets) {
        Map<Integer, Long> numbered = new HashMap<>();
        offsets.forEach((partition, offset) -> numbered.put(partition.partition(), offset));
        return numbered;
    }
}
