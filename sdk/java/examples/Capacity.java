import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.muster.assignor.ConsumerAssignor;
import org.muster.assignor.ConsumerGroup;
import org.muster.assignor.Member;
import org.muster.assignor.Partition;
import org.muster.assignor.Topic;

/** The port of ClientSideCapacity. A member's capacity is a tag instead of user data. */
public final class Capacity implements ConsumerAssignor {
    @Override
    public Map<Partition, Member> assign(ConsumerGroup group) {
        Map<Partition, Member> result = new HashMap<>();
        for (Topic topic : group.topics()) {
            List<Member> turns = new ArrayList<>();
            for (Member member : topic.subscribers()) {
                int capacity = Integer.parseInt(member.tags().getOrDefault("capacity", "1"));
                turns.addAll(Collections.nCopies(Math.max(1, capacity), member));
            }
            for (Partition partition : topic.partitions()) {
                result.put(partition, turns.get(partition.number() % turns.size()));
            }
        }
        return result;
    }
}
