package org.muster.assignor;

import java.util.Map;
import java.util.Set;

/** Assigns the partitions of share groups. */
public interface ShareAssignor extends Assignor {
    /** Returns one or more subscribers for each of the group's partitions. */
    Map<Partition, Set<Member>> assign(ShareGroup group) throws Exception;
}
