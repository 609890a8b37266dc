import java.util.Arrays;
import java.util.Map;
import java.util.Set;
import org.muster.assignor.ConsumerAssignor;
import org.muster.assignor.ConsumerGroup;
import org.muster.assignor.Group;
import org.muster.assignor.Member;
import org.muster.assignor.Partition;
import org.muster.assignor.Placement;
import org.muster.assignor.Progress;
import org.muster.assignor.ShareAssignor;
import org.muster.assignor.ShareGroup;
import org.muster.assignor.StreamsAssignor;
import org.muster.assignor.StreamsGroup;
import org.muster.assignor.Task;
import org.muster.assignor.testing.Trial;

/** Makes its memo a byte longer in each run, and gives the progress of each partition or task as its reason. */
public final class Counter implements ConsumerAssignor, ShareAssignor, StreamsAssignor {
    /** Takes the size of the first memo and some groups. It runs each with the memo of the one before, and prints the result. */
    public static void main(String[] arguments) {
        byte[] memo = new byte[Integer.parseInt(arguments[0])];
        for (String group : Arrays.asList(arguments).subList(1, arguments.length)) {
            Trial.Result result = Trial.of(Counter.class).memo(memo).run(group);
            memo = result.memo();
            System.out.println(memo.length + " " + result.reasons());
        }
    }

    @Override
    public Set<Flag> flags() {
        return Set.of(Flag.WANTS_PROGRESS);
    }

    @Override
    public Map<Partition, Member> assign(ConsumerGroup group) {
        count(group);
        group.partitions().forEach(partition -> group.explain(partition, shown(partition.progress())));
        return group.assignWith("uniform");
    }

    @Override
    public Map<Partition, Set<Member>> assign(ShareGroup group) {
        count(group);
        group.partitions().forEach(partition -> group.explain(partition, shown(partition.progress())));
        return group.assignWith("simple");
    }

    @Override
    public Map<Task, Placement> assign(StreamsGroup group) {
        count(group);
        group.tasks().forEach(task -> group.explain(task, shown(task.progress())));
        return group.assignWith("sticky");
    }

    private static void count(Group group) {
        group.remember(Arrays.copyOf(group.memo(), group.memo().length + 1));
    }

    private static String shown(Progress of) {
        return (of.ageMs() + " " + of.ageIsLowerBound() + " " + of.advancedMs() + " " + of.commitRate() + " " + of.paused())
            .replaceAll("Optional(Long|Double)", "");
    }
}
