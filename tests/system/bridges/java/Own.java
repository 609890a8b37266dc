import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.muster.assignor.ConsumerAssignor;
import org.muster.assignor.ConsumerGroup;
import org.muster.assignor.Log;
import org.muster.assignor.Member;
import org.muster.assignor.Option;
import org.muster.assignor.Options;
import org.muster.assignor.Partition;
import org.muster.assignor.Placement;
import org.muster.assignor.ShareAssignor;
import org.muster.assignor.ShareGroup;
import org.muster.assignor.StreamsAssignor;
import org.muster.assignor.StreamsGroup;
import org.muster.assignor.Task;

/** The tests' assignors on Muster's own interfaces. */
public final class Own {
    private Own() {}

    /** Logs its input. Then it leaves the last member out, or for streams gives that member every active task. */
    public static final class EveryKind implements ConsumerAssignor, ShareAssignor, StreamsAssignor {
        private static final Option<Long> LIMIT = Option.of("kind.limit", 5).range(1L, 9L);
        private static final Option<Double> RATIO = Option.of("kind.ratio", 0.5);
        private static final Option<Boolean> FAST = Option.of("kind.fast", false).hostWide();
        private static final Option<List<String>> ZONES = Option.of("kind.zones", List.of("x", "y")).secret();

        @Override
        public List<Option<?>> options() {
            return List.of(LIMIT, RATIO, FAST, ZONES);
        }

        @Override
        public Set<Flag> flags() {
            return Set.of(Flag.WANTS_LOADS);
        }

        @Override
        public void validate(Options options) {
            if (options.get(LIMIT) == 7) throw new IllegalArgumentException("seven is unlucky");
        }

        @Override
        public Map<Partition, Member> assign(ConsumerGroup group) {
            Member first = group.members().get(0);
            Partition partition = group.topic("orders").orElseThrow().partitions().get(1);
            Options options = group.options();
            log(group.id(), group.nowMs(), options.get(LIMIT), options.get(RATIO), options.get(FAST), options.get(ZONES));
            log(first, first.instanceId(), first.clientId(), first.clientHost(), first.rack(), first.joinedMs(), first.tags(),
                Arrays.toString(first.userData()), group.subscription(first));
            log(partition, partition.racks(), partition.leaderRack(), partition.load().lag(), partition.load().produceRate(),
                    group.owner(partition),
                partition.topic().subscribers());
            System.out.println("printed");
            return group.assignWith("range", group.members().subList(0, 2), group.partitions());
        }

        @Override
        public Map<Partition, Set<Member>> assign(ShareGroup group) {
            log(group.partitions(), group.current());
            return group.assignWith("simple", group.members().subList(0, 1), group.partitions());
        }

        @Override
        public Map<Task, Placement> assign(StreamsGroup group) {
            Member first = group.members().get(0);
            log(first.processId(), first.tags(), group.activeTasks(first), group.taskOffsets(first), group.rackAwareTags(),
                group.numStandbyReplicas(), group.subtopologies().get(0).sourceTopics());
            Map<Task, Placement> plan = group.assignWith("sticky");
            plan.replaceAll((task, placement) -> placement.withActive(group.members().get(1)));
            return plan;
        }

        private static void log(Object... values) {
            Log.info("saw " + Arrays.toString(values));
        }
    }

    /** Misbehaves as the group's id says, and otherwise assigns one partition. */
    public static final class Faulty implements ConsumerAssignor {
        private final List<long[]> leaked = new ArrayList<>();

        @Override
        public Set<Flag> flags() {
            return Set.of(Flag.LEAVES_UNASSIGNED);
        }

        @Override
        public Map<Partition, Member> assign(ConsumerGroup group) throws InterruptedException {
            System.out.println("assigning " + group.id());
            while (group.id().equals("leaks")) leaked.add(new long[1 << 14]);
            if (group.id().equals("throws")) throw new IllegalStateException("on purpose");
            if (group.id().startsWith("hangs")) Thread.sleep(Long.MAX_VALUE);
            if (group.id().equals("exits")) System.exit(3);
            if (group.id().equals("returns-null")) return null;
            if (group.id().equals("unknown-base")) return group.assignWith("nobody");
            int number = group.id().startsWith("depends") ? Library.partition() : 0;
            return Map.of(group.partitions().get(number), group.members().get(0));
        }
    }

    public static final class FailsToStart implements ConsumerAssignor {
        private static final int SETTING = Integer.parseInt("many");

        @Override
        public Map<Partition, Member> assign(ConsumerGroup group) {
            return group.assignWith("uniform" + SETTING);
        }
    }

    /** The tests put this into a jar of its own. */
    public static final class Library {
        static int partition() {
            return Integer.parseInt("0001");
        }
    }
}
