package org.muster.assignor;

import java.util.Map;

/** Assigns the partitions of consumer groups. */
public interface ConsumerAssignor extends Assignor {
    /** Returns a subscriber for each partition. Muster has the previous owner revoke a partition that moves. */
    Map<Partition, Member> assign(ConsumerGroup group) throws Exception;
}
