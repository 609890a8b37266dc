package kit;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.LongDeserializer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.streams.KeyQueryMetadata;
import org.apache.kafka.streams.processor.TaskId;
import org.apache.kafka.streams.processor.api.FixedKeyProcessor;
import org.apache.kafka.streams.processor.api.FixedKeyProcessorContext;
import org.apache.kafka.streams.processor.api.FixedKeyRecord;

/** Checks the application's guarantees from what its tasks do and what it commits, without asking the coordinator. */
final class Checker {
    /** Enough keys for every partition of the store to have one. */
    private static final int KEYS = 24;

    private final Traffic traffic;
    private final Map<TaskId, Instance> owners = new ConcurrentSkipListMap<>();
    private final Map<String, Long> committed = new ConcurrentHashMap<>();

    Checker(Traffic traffic) {
        this.traffic = traffic;
    }

    /** Returns the key that the event with this number counts for. */
    static String key(long number) {
        return "key" + number % KEYS;
    }

    /** Returns the counts after the events 1 to `events`. */
    static Map<String, Long> countsAfter(long events) {
        Map<String, Long> counts = new HashMap<>();
        for (long number = 1; number <= events; number++) counts.merge(key(number), 1L, Long::sum);
        return counts;
    }

    /** Returns a processor that passes records on. Kafka Streams keeps it open exactly while its task is running. */
    <V> FixedKeyProcessor<String, V, V> probe(Instance instance) {
        return new FixedKeyProcessor<>() {
            private FixedKeyProcessorContext<String, V> context;

            @Override public void init(FixedKeyProcessorContext<String, V> given) {
                context = given;
                Instance other = owners.put(context.taskId(), instance);
                if (other == null) return;
                traffic.violated("task " + context.taskId() + " is active on " + other + " and on " + instance);
            }

            @Override public void process(FixedKeyRecord<String, V> record) {
                int partition = context.recordMetadata().orElseThrow().partition();
                if (partition != context.taskId().partition()) {
                    traffic.violated("task " + context.taskId() + " reads partition " + partition);
                }
                context.forward(record);
            }

            @Override public void close() {
                owners.remove(context.taskId(), instance);
            }
        };
    }

    /** Reads the committed output for ever. The counts of each key must be 1, 2, 3 and so on. */
    void readOutput() {
        var consumer = new KafkaConsumer<>(Traffic.config("isolation.level", "read_committed", "auto.offset.reset",
            "earliest"), new StringDeserializer(), new LongDeserializer());
        consumer.assign(List.of(new TopicPartition(Topics.COUNTS, 0)));
        for (;;) {
            for (var record : consumer.poll(Duration.ofMillis(200))) {
                long expected = committed.merge(record.key(), 1L, Long::sum);
                if (record.value() == expected) continue;
                traffic.violated("the output for " + record.key() + " is " + record.value() + ", not " + expected);
            }
        }
    }

    Map<String, Long> committed() {
        return new TreeMap<>(committed);
    }

    Map<TaskId, Instance> owners() {
        return new TreeMap<>(owners);
    }

    /** Throws unless every task runs, and every instance runs some. */
    void requireAllTasksRun(List<Instance> instances) {
        Map<TaskId, Instance> now = owners();
        require(now.size() == 2 * Topics.PARTITIONS && now.values().containsAll(instances), "the tasks are " + now);
    }

    /**
     * Throws unless all instances name, for every key, the instance that runs its task and one other as its standby,
     * and both of them have the key. The active store must not be behind the committed output.
     */
    void requireQueriesFindTheirHosts(List<Instance> instances) {
        for (int number = 0; number < KEYS; number++) {
            String key = key(number);
            int partition = Utils.toPositive(Utils.murmur2(key.getBytes(StandardCharsets.UTF_8))) % Topics.PARTITIONS;
            Instance owner = owners.get(new TaskId(1, partition));
            require(owner != null, "no instance runs the task of " + key);
            var named = owner.locate(key).standbyHosts();
            List<Instance> standbys = instances.stream().filter(one -> named.contains(one.endpoint)).toList();
            require(standbys.size() == 1 && standbys.get(0) != owner, owner + " has the standbys " + named + " for " + key);
            var expected = new KeyQueryMetadata(owner.endpoint, Set.of(standbys.get(0).endpoint), partition);
            for (Instance asked : instances) {
                KeyQueryMetadata found = asked.locate(key);
                require(expected.equals(found), asked + " locates " + key + " at " + found + ", not at " + expected);
            }
            long least = committed.getOrDefault(key, 1L);
            Long count = owner.query(key, partition, false);
            require(count != null && count >= least, owner + " has " + count + " for " + key + ", less than " + least);
            require(standbys.get(0).query(key, partition, true) != null, "the standby of " + key + " lacks it");
        }
    }

    /** Returns the keys whose committed count has not grown by `more` since `before`. */
    List<String> keysBehind(Map<String, Long> before, long more) {
        return countsAfter(KEYS).keySet().stream()
            .filter(key -> committed.getOrDefault(key, 0L) < before.getOrDefault(key, 0L) + more).sorted().toList();
    }

    static void require(boolean holds, String otherwise) {
        if (!holds) throw new Kit.Fail(otherwise);
    }
}
