package org.muster.assignor;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.muster.assignor.bridge.Fields;

/** A consumer group in one run. Each map that it returns is new, and the caller may change it. */
public final class ConsumerGroup extends PartitionGroup {
    /** Internal to Muster. */
    public ConsumerGroup(Fields view) {
        super(view);
    }

    /** The partition's owner in the previous target, who may no longer subscribe to it. */
    public Optional<Member> owner(Partition partition) {
        int owner = view.ints("current_owner")[indexOf(partition)];
        return owner < 0 ? Optional.empty() : Optional.of(members().get(owner));
    }

    /** The previous target, which has the {@link #owner} of each partition that has one. */
    public Map<Partition, Member> current() {
        Map<Partition, Member> current = new LinkedHashMap<>();
        for (Partition partition : allPartitions) owner(partition).ifPresent(owner -> current.put(partition, owner));
        return current;
    }

    /** Returns the result of another assignor, such as {@code uniform}, with its options for this group. */
    public Map<Partition, Member> assignWith(String assignor) {
        return assignWith(assignor, members(), allPartitions);
    }

    /**
     * Runs another assignor on a part of the group. What none of these members can take is left out.
     *
     * @throws IllegalStateException if that assignor is not loaded, or fails
     */
    public Map<Partition, Member> assignWith(String assignor, Collection<Member> members, Collection<Partition> partitions) {
        int[] pairs = runBase(assignor, members, partitions, allPartitions.size()).ints("assigned");
        Map<Partition, Member> result = new LinkedHashMap<>(pairs.length);
        for (int i = 0; i < pairs.length; i += 2) result.put(allPartitions.get(pairs[i]), members().get(pairs[i + 1]));
        return result;
    }
}
