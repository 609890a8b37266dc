package org.muster.assignor;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.muster.assignor.bridge.Fields;

/** A share group in one run. Each map that it returns is new, and the caller may change it and its sets. */
public final class ShareGroup extends PartitionGroup {
    private final List<Partition> assignable;

    /** Internal to Muster. */
    public ShareGroup(Fields view) {
        super(view);
        assignable = allPartitions.stream().filter(Partition::isAssignable).toList();
    }

    /** The partitions to assign, which are those whose state is initialized. */
    @Override
    public List<Partition> partitions() {
        return assignable;
    }

    /** The previous target, including partitions that a member can no longer have. */
    public Map<Partition, Set<Member>> current() {
        Map<Partition, Set<Member>> current = new LinkedHashMap<>();
        for (Member member : members()) {
            for (Partition partition : row("current.first", "current.partitions", member.index, allPartitions)) {
                current.computeIfAbsent(partition, key -> new TreeSet<>()).add(member);
            }
        }
        return current;
    }

    /** Returns the result of another assignor, such as {@code simple}, with its options for this group. */
    public Map<Partition, Set<Member>> assignWith(String assignor) {
        return assignWith(assignor, members(), allPartitions);
    }

    /**
     * Runs another assignor on a part of the group. What none of these members can take is left out.
     *
     * @throws IllegalStateException if that assignor is not loaded, or fails
     */
    public Map<Partition, Set<Member>> assignWith(String assignor, Collection<Member> members, Collection<Partition> partitions) {
        int[] pairs = runBase(assignor, members, partitions, allPartitions.size()).ints("assigned");
        Map<Partition, Set<Member>> result = new LinkedHashMap<>();
        for (int i = 0; i < pairs.length; i += 2) {
            result.computeIfAbsent(allPartitions.get(pairs[i]), key -> new TreeSet<>()).add(members().get(pairs[i + 1]));
        }
        return result;
    }
}
