package org.muster.assignor;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;
import java.util.UUID;

/** A topic that exists and that some member subscribes to. Topics are ordered by id, as in Kafka. */
public final class Topic extends Indexed<Topic> {
    private final List<Partition> partitions;

    Topic(PartitionGroup group, int index) {
        super(group, index);
        int first = group.view.start("topic_first", index);
        partitions = Group.list(first, group.view.start("topic_first", index + 1), i -> new Partition(this, i, i - first));
    }

    public String name() {
        return group.view.strings("topic_names").get(index);
    }

    public UUID id() {
        ByteBuffer ids = group.view.bytes("topic_ids").order(ByteOrder.BIG_ENDIAN);
        return new UUID(ids.getLong(16 * index), ids.getLong(16 * index + 8));
    }

    /** All partitions by number, including those that a share group cannot assign yet. */
    public List<Partition> partitions() {
        return partitions;
    }

    public List<Member> subscribers() {
        return ((PartitionGroup) group).subscribersOf(this);
    }

    @Override
    public String toString() {
        return name();
    }
}
