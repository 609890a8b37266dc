import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.RangeAssignor;
import org.apache.kafka.clients.consumer.RoundRobinAssignor;
import org.apache.kafka.clients.consumer.StickyAssignor;
import org.apache.kafka.clients.consumer.internals.AbstractPartitionAssignor;
import org.apache.kafka.common.Cluster;
import org.apache.kafka.common.Configurable;
import org.apache.kafka.common.TopicPartition;

/** Client-side assignors with the habits of published ones. They are compiled against kafka-clients 2.5. */
public final class ForKafka2 {
    private ForKafka2() {}

    /** Reads offsets with a consumer that it builds from its configs, and gives everything to the last member. */
    public static final class Failover extends AbstractPartitionAssignor implements Configurable {
        private Map<String, Object> configs;
        private KafkaConsumer<?, ?> reader;

        @Override
        public String name() {
            return "failover";
        }

        @Override
        public void configure(Map<String, ?> given) {
            if (!given.containsKey("group.id")) throw new IllegalArgumentException("group.id is required");
            configs = new HashMap<>(given);
        }

        @Override
        public Map<String, List<TopicPartition>> assign(Map<String, Integer> topics, Map<String, Subscription> members) {
            List<TopicPartition> all = new ArrayList<>();
            topics.forEach((topic, count) -> all.addAll(partitions(topic, count)));
            if (configs.containsKey("bootstrap.servers")) {
                if (reader == null) reader = new KafkaConsumer<>(configs);
                System.out.println("read " + reader.endOffsets(all).size() + " end offsets");
            }
            return Map.of(Collections.max(members.keySet()), all);
        }
    }

    /** Corrects the result of its parent, in the method that newer parents bypass. */
    public static final class Weighted extends StickyAssignor {
        @Override
        public Map<String, List<TopicPartition>> assign(Map<String, Integer> topics, Map<String, Subscription> members) {
            Map<String, List<TopicPartition>> result = super.assign(topics, members);
            result.get("a").add(result.get("b").remove(0));
            return result;
        }
    }

    /** Kafka 4 has no poll(long). */
    public static final class Polls extends RoundRobinAssignor {
        @SuppressWarnings("deprecation")
        void sample(KafkaConsumer<?, ?> reader) {
            reader.poll(0);
        }
    }

    public static final class PrintsLeaders extends RangeAssignor {
        @Override
        public GroupAssignment assign(Cluster cluster, GroupSubscription group) {
            System.out.println("leaders " + cluster.partitionsForTopic("orders").stream().map(info -> info.leader().rack()).toList());
            return super.assign(cluster, group);
        }
    }

    /** Holds a socket that only the JVM's end closes, and prints which instance does what. */
    public static class Measuring extends StickyAssignor implements Configurable {
        private static final List<ServerSocket> SOCKETS = new ArrayList<>();
        ServerSocket socket;
        private String id;

        @Override
        public String name() {
            return "measuring";
        }

        @Override
        public void configure(Map<String, ?> configs) {
            try {
                socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            SOCKETS.add(socket);
            id = ProcessHandle.current().pid() + "/" + SOCKETS.size();
            System.out.println("configured " + id + " with " + new TreeMap<>(configs));
        }

        @Override
        public GroupAssignment assign(Cluster cluster, GroupSubscription group) {
            System.out.println("assigned by " + id + " for " + cluster.topics());
            return super.assign(cluster, group);
        }
    }

    public static final class Closes extends Measuring implements AutoCloseable {
        @Override
        public void close() throws IOException {
            socket.close();
        }
    }

    /** Ignores a second assignment of one generation, so one instance cannot play two members. */
    public static final class OncePerGeneration extends StickyAssignor {
        private int seen = -1;

        @Override
        public void onAssignment(Assignment assignment, ConsumerGroupMetadata metadata) {
            if (metadata.generationId() > seen) super.onAssignment(assignment, metadata);
            seen = metadata.generationId();
        }
    }

    public static final class ReusesBuffer extends StickyAssignor {
        private final ByteBuffer buffer = ByteBuffer.allocate(1000);

        @Override
        public ByteBuffer subscriptionUserData(Set<String> topics) {
            ByteBuffer data = super.subscriptionUserData(topics);
            return data == null ? null : buffer.clear().put(data).flip();
        }
    }
}
