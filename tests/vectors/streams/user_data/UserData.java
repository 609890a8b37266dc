import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.streams.processor.TaskId;
import org.apache.kafka.streams.processor.assignment.ProcessId;
import org.apache.kafka.streams.processor.internals.StreamsPartitionAssignor;
import org.apache.kafka.streams.processor.internals.assignment.AssignmentInfo;
import org.apache.kafka.streams.processor.internals.assignment.SubscriptionInfo;
import org.apache.kafka.streams.state.HostInfo;

/** Prints user_data.txt. It extends the assignor to get the order in which a client sorts its partitions. */
public final class UserData extends StreamsPartitionAssignor {
    private static final Random RANDOM = new Random(11);
    private static final List<String> TOPICS = List.of("a", "B", "a-1", "a.1", "a_1", "a10", "app-x-repartition");
    // In the order of their UTF-8 bytes.
    private static final List<String> TEXTS = List.of("", "::1", "a\0b", "h\u00e9\u20ac", "zone", "\ud83d\ude00");
    private static final long[] SUMS = {-2, -3, 0, 1234, Long.MAX_VALUE};

    private UserData() { }

    public static void main(String[] args) {
        for (int i = 0; i < 60; i++) {
            SubscriptionInfo subscription = subscription(11, null);
            print("subscription", subscription.encode(), describe(SubscriptionInfo.decode(subscription.encode())));
            AssignmentInfo assignment = assignment(11, null, i % 2 == 0 ? TOPICS : List.of("only"));
            print("assignment", assignment.encode(), describe(AssignmentInfo.decode(assignment.encode())));
        }
        for (int version = 1; version < 11; version++) {
            print("subscription", subscription(version, null).encode(), "version " + version);
            print("assignment", assignment(version, null, TOPICS).encode(), "version " + version);
        }
        print("subscription", subscription(11, "orders").encode(), "named");
        print("assignment", assignment(11, "orders", TOPICS).encode(), "named");
        for (String endpoint : List.of("host:80", "h-1.x_y:65535", "http://host:0", "[::1]:8080", "::1:8080",
                "https://[fe80::1%eth0]:443", ":80", "host:080", "host", "host:", "host:-1", "host:+1", "a b:80",
                "host:80/path", "h\u00e9:80")) {
            print("endpoint", StandardCharsets.UTF_8.encode(endpoint), parse(endpoint));
        }
        Set<TopicPartition> sorted = new TreeSet<>(PARTITION_COMPARATOR);
        TOPICS.forEach(topic -> List.of(10, 2).forEach(number -> sorted.add(new TopicPartition(topic, number))));
        System.out.println("order " + sorted.stream().map(UserData::describe).collect(Collectors.joining(" ")));
    }

    private static SubscriptionInfo subscription(int version, String topology) {
        Map<TaskId, Long> sums = new TreeMap<>();
        tasks(topology).forEach(task -> sums.put(task, SUMS[RANDOM.nextInt(SUMS.length)]));
        Map<String, String> tags = new TreeMap<>();
        for (int left = RANDOM.nextInt(3); left > 0; left--) tags.put(pick(TEXTS), pick(TEXTS));
        return new SubscriptionInfo(version, 11 + RANDOM.nextInt(2),
            new ProcessId(new UUID(RANDOM.nextLong(), RANDOM.nextLong())), RANDOM.nextBoolean() ? null : "host:8080",
            sums, (byte) RANDOM.nextInt(), 4 * RANDOM.nextInt(2), tags);
    }

    private static AssignmentInfo assignment(int version, String topology, List<String> topics) {
        Map<TaskId, Set<TopicPartition>> standbys = new TreeMap<>();
        tasks(topology).forEach(task -> standbys.put(task, partitions(TOPICS)));
        var info = new AssignmentInfo(version, 11 + RANDOM.nextInt(2), tasks(topology), standbys, hosts(topics),
            hosts(topics), RANDOM.nextInt(5));
        if (RANDOM.nextBoolean()) info.setNextRebalanceTime(RANDOM.nextInt(2) * 1_700_000_000_000L);
        return info;
    }

    private static List<TaskId> tasks(String topology) {
        List<TaskId> tasks = new ArrayList<>();
        for (int left = topology == null ? RANDOM.nextInt(4) : 1; left > 0; left--) {
            tasks.add(new TaskId(RANDOM.nextInt(12), RANDOM.nextInt(300), topology));
        }
        return tasks;
    }

    private static Set<TopicPartition> partitions(List<String> topics) {
        Set<TopicPartition> all = new TreeSet<>(PARTITION_COMPARATOR);
        for (int left = RANDOM.nextInt(4); left > 0; left--) all.add(new TopicPartition(pick(topics), RANDOM.nextInt(12)));
        return all;
    }

    private static Map<HostInfo, Set<TopicPartition>> hosts(List<String> topics) {
        Map<HostInfo, Set<TopicPartition>> all =
            new TreeMap<>(Comparator.comparing(HostInfo::host).thenComparing(HostInfo::port));
        for (int left = RANDOM.nextInt(4); left > 0; left--) {
            all.put(new HostInfo(pick(TEXTS), RANDOM.nextInt(65536)), partitions(topics));
        }
        return all;
    }

    private static String pick(List<String> texts) {
        return texts.get(RANDOM.nextInt(texts.size()));
    }

    private static String parse(String endpoint) {
        try {
            return describe(HostInfo.buildFromEndpoint(endpoint));
        } catch (ConfigException refused) {
            return "refused";
        }
    }

    private static String describe(SubscriptionInfo info) {
        return info.latestSupportedVersion() + " " + info.processId().id() + " "
            + hex(info.userEndPoint() == null ? "" : info.userEndPoint()) + " "
            + set(info.taskOffsetSums().entrySet(), sum -> sum.getKey() + "=" + sum.getValue()) + " " + info.errorCode()
            + " " + set(info.clientTags().entrySet(), tag -> hex(tag.getKey()) + "=" + hex(tag.getValue()));
    }

    private static String describe(AssignmentInfo info) {
        return info.commonlySupportedVersion() + " " + info.activeTasks() + " "
            + describe(info.standbyTasks(), TaskId::toString) + " "
            + describe(info.partitionsByHost(), UserData::describe) + " "
            + describe(info.standbyPartitionByHost(), UserData::describe) + " " + info.errCode() + " "
            + info.nextRebalanceMs();
    }

    private static <K> String describe(Map<K, Set<TopicPartition>> map, Function<K, String> key) {
        return set(map.entrySet(), entry -> key.apply(entry.getKey()) + "=" + set(entry.getValue(), UserData::describe));
    }

    private static String describe(HostInfo host) {
        return hex(host.host()) + ":" + host.port();
    }

    private static String describe(TopicPartition partition) {
        return partition.topic() + ":" + partition.partition();
    }

    private static <T> String set(Collection<T> elements, Function<T, String> text) {
        return elements.stream().map(text).sorted().toList().toString();
    }

    private static String hex(String text) {
        return HexFormat.of().formatHex(text.getBytes(StandardCharsets.UTF_8));
    }

    private static void print(String kind, ByteBuffer buffer, String meaning) {
        byte[] bytes = new byte[buffer.remaining()];
        buffer.get(bytes);
        System.out.println(kind + " " + HexFormat.of().formatHex(bytes) + " " + meaning);
    }
}
