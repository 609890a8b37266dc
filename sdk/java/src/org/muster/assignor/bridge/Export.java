package org.muster.assignor.bridge;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.muster.assignor.Assignor;
import org.muster.assignor.ConsumerAssignor;
import org.muster.assignor.ConsumerGroup;
import org.muster.assignor.Group;
import org.muster.assignor.Indexed;
import org.muster.assignor.Member;
import org.muster.assignor.Option;
import org.muster.assignor.Options;
import org.muster.assignor.ShareAssignor;
import org.muster.assignor.ShareGroup;
import org.muster.assignor.StreamsAssignor;
import org.muster.assignor.StreamsGroup;

/** One assignor of a jar, for one kind of group. It translates between messages and the assignor's interface. */
record Export(String kind, Assignor assignor) {
    /** All interfaces that make a class an assignor. */
    static final List<String> INTERFACES = List.of(
        ConsumerAssignor.class.getName(), ShareAssignor.class.getName(), StreamsAssignor.class.getName(),
        KafkaPartitionAssignor.CONSUMER, KafkaPartitionAssignor.SHARE, KafkaTaskAssignor.INTERFACE, KafkaClientAssignor.INTERFACE);

    /** If a class implements several interfaces for consumer groups, Muster's wins, and then Kafka's server-side one. */
    static List<Export> allOf(Class<?> type) throws Exception {
        List<Export> all = new ArrayList<>();
        Object own = Assignor.class.isAssignableFrom(type) ? type.getConstructor().newInstance() : null;
        if (own instanceof ConsumerAssignor consumer) {
            all.add(new Export("consumer", consumer));
        } else if (Kafka.isSubtype(type, KafkaPartitionAssignor.CONSUMER)) {
            all.add(new Export("consumer", new KafkaPartitionAssignor(type)));
        } else if (Kafka.isSubtype(type, KafkaClientAssignor.INTERFACE)) {
            all.add(new Export("consumer", KafkaClientAssignor.of(type)));
        }
        if (own instanceof ShareAssignor share) {
            all.add(new Export("share", share));
        } else if (Kafka.isSubtype(type, KafkaPartitionAssignor.SHARE)) {
            all.add(new Export("share", new KafkaPartitionAssignor(type)));
        }
        if (own instanceof StreamsAssignor streams) {
            all.add(new Export("streams", streams));
        } else if (Kafka.isSubtype(type, KafkaTaskAssignor.INTERFACE)) {
            all.add(new Export("streams", new KafkaTaskAssignor(type)));
        }
        return all;
    }

    Fields describe() {
        String name = assignor.name();
        if (name == null || !name.matches("[^\\s\\p{Cntrl}/,]+")) {
            throw new Refusal("name() returns '" + name + "', but a name must not be empty or contain a space, a slash or a comma");
        }
        int flags = 0;
        for (Assignor.Flag flag : assignor.flags()) {
            flags |= switch (flag) {
                case WANTS_LOADS -> 1;
                case LEAVES_UNASSIGNED -> 2;
                case PERIODIC -> 4;
                case WANTS_PROGRESS -> 16 | 1;
            };
        }
        Fields fields = new Fields().put("kind", kind).put("name", name).put("flags", flags).put("validates", validates() ? 1 : 0);
        for (Option<?> option : assignor.options()) option.declarations().forEach(declared -> fields.add("option", declared));
        return fields;
    }

    Fields validate(Fields request) {
        begin(request, Instances.Purpose.CHECK);
        try {
            assignor.validate(new Options(request.nested("options")));
        } catch (IllegalArgumentException e) {
            throw new Refusal(e.getMessage() == null ? e.toString() : e.getMessage());
        }
        return new Fields();
    }

    Fields assign(Fields view) throws Exception {
        begin(view, Instances.Purpose.of((int) view.number("purpose")));
        return switch (kind) {
            case "consumer" -> assign(new ConsumerGroup(view));
            case "share" -> assign(new ShareGroup(view));
            default -> assign(new StreamsGroup(view));
        };
    }

    boolean needsNewJvm() {
        return assignor instanceof KafkaAssignor adapter && adapter.instances.haveLeftTooMuch();
    }

    private void begin(Fields request, Instances.Purpose purpose) {
        if (assignor instanceof KafkaAssignor adapter) {
            adapter.purpose = purpose;
            adapter.groupId = request.text("group_id");
        }
    }

    private Fields assign(ConsumerGroup group) throws Exception {
        Pairs assigned = new Pairs(group);
        checked(((ConsumerAssignor) assignor).assign(group)).forEach(assigned::add);
        return group.output().put("assigned", assigned.toArray());
    }

    private Fields assign(ShareGroup group) throws Exception {
        Pairs assigned = new Pairs(group);
        checked(((ShareAssignor) assignor).assign(group)).forEach(assigned::addAll);
        return group.output().put("assigned", assigned.toArray());
    }

    private Fields assign(StreamsGroup group) throws Exception {
        Pairs active = new Pairs(group);
        Pairs standby = new Pairs(group);
        Pairs warmup = new Pairs(group);
        checked(((StreamsAssignor) assignor).assign(group)).forEach((task, placement) -> {
            if (placement == null) return;
            active.add(task, placement.active());
            standby.addAll(task, placement.standbys());
            warmup.addAll(task, placement.warmups());
        });
        return group.output().put("assigned", active.toArray()).put("standby", standby.toArray()).put("warmup", warmup.toArray());
    }

    /** An assignor that keeps the default spares the host a round trip for each change of a group config. */
    private boolean validates() {
        return Kafka.declarerOf(assignor.getClass(), "validate", Options.class) != Assignor.class;
    }

    private static <K, V> Map<K, V> checked(Map<K, V> result) {
        if (result == null) throw new Refusal("assign returned null");
        return result;
    }

    /** A result as the loader takes it: a partition or task, then its member. */
    private static final class Pairs {
        private final IntStream.Builder indexes = IntStream.builder();
        private final Group group;

        Pairs(Group group) {
            this.group = group;
        }

        void add(Indexed<?> unit, Member member) {
            if (member != null) indexes.add(group.indexOf(unit)).add(group.indexOf(member));
        }

        void addAll(Indexed<?> unit, Iterable<Member> members) {
            if (members != null) members.forEach(member -> add(unit, member));
        }

        int[] toArray() {
            return indexes.build().toArray();
        }
    }
}
