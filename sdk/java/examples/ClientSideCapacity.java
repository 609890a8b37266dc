import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor;
import org.apache.kafka.common.Cluster;
import org.apache.kafka.common.Configurable;
import org.apache.kafka.common.TopicPartition;

/** A client-side assignor that gives out partitions in proportion to each consumer's capacity. Capacity is its port. */
public final class ClientSideCapacity implements ConsumerPartitionAssignor, Configurable {
    private int capacity = 1;

    @Override
    public String name() {
        return "capacity";
    }

    @Override
    public void configure(Map<String, ?> configs) {
        if (configs.containsKey("capacity")) capacity = Integer.parseInt(configs.get("capacity").toString());
    }

    @Override
    public ByteBuffer subscriptionUserData(Set<String> topics) {
        return ByteBuffer.wrap(new byte[] {(byte) capacity});
    }

    @Override
    public GroupAssignment assign(Cluster cluster, GroupSubscription group) {
        Map<String, Subscription> members = new TreeMap<>(group.groupSubscription());
        Map<String, Assignment> result = new HashMap<>();
        members.keySet().forEach(id -> result.put(id, new Assignment(new ArrayList<>())));
        for (String topic : new TreeSet<>(cluster.topics())) {
            List<String> turns = new ArrayList<>();
            members.forEach((id, member) -> {
                for (int i = 0; member.topics().contains(topic) && i < member.userData().get(0); i++) turns.add(id);
            });
            for (int number = 0; !turns.isEmpty() && number < cluster.partitionCountForTopic(topic); number++) {
                result.get(turns.get(number % turns.size())).partitions().add(new TopicPartition(topic, number));
            }
        }
        return new GroupAssignment(result);
    }
}
