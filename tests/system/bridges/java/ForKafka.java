import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.RangeAssignor;
import org.apache.kafka.common.Cluster;
import org.apache.kafka.common.Configurable;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.coordinator.group.api.assignor.ConsumerGroupPartitionAssignor;
import org.apache.kafka.coordinator.group.api.assignor.GroupAssignment;
import org.apache.kafka.coordinator.group.api.assignor.GroupSpec;
import org.apache.kafka.coordinator.group.api.assignor.MemberAssignment;
import org.apache.kafka.coordinator.group.api.assignor.SubscribedTopicDescriber;

/** The tests' assignors on Kafka's interfaces. They know nothing of Muster. */
public final class ForKafka {
    private ForKafka() {}

    /** Gives partition 0 of their topics to the members that the config `owners` lists. */
    public static final class Pinned implements ConsumerGroupPartitionAssignor, Configurable {
        private String[] owners;

        @Override
        public void configure(Map<String, ?> configs) {
            owners = ((String) configs.get("owners")).split(",");
        }

        @Override
        public String name() {
            return "pinned";
        }

        @Override
        public GroupAssignment assign(GroupSpec group, SubscribedTopicDescriber topics) {
            Map<String, MemberAssignment> result = new HashMap<>();
            for (String owner : owners) {
                Map<Uuid, Set<Integer>> partitions = new HashMap<>();
                group.memberSubscription(owner).subscribedTopicIds().forEach(topic -> partitions.put(topic, Set.of(0)));
                result.put(owner, () -> partitions);
            }
            return new GroupAssignment(result);
        }
    }

    public static class Listens extends RangeAssignor {
        @Override
        public void onAssignment(Assignment assignment, ConsumerGroupMetadata metadata) {
            System.out.println("onAssignment was called");
        }
    }

    public static final class TellsMembers extends Listens {
        @Override
        public GroupAssignment assign(Cluster cluster, GroupSubscription group) {
            Map<String, Assignment> result = new HashMap<>(super.assign(cluster, group).groupAssignment());
            result.replaceAll((member, assignment) -> new Assignment(assignment.partitions(), ByteBuffer.wrap(new byte[] {1})));
            return new GroupAssignment(result);
        }
    }
}
