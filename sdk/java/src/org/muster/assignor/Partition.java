package org.muster.assignor;

import java.util.List;
import java.util.Optional;

/** A partition in one run. Partitions are ordered by topic, and then by number. */
public final class Partition extends Indexed<Partition> {
    private final Topic topic;
    private final int number;

    Partition(Topic topic, int index, int number) {
        super(topic.group, index);
        this.topic = topic;
        this.number = number;
    }

    public Topic topic() {
        return topic;
    }

    public int number() {
        return number;
    }

    /** The {@code broker.rack} of its replicas. */
    public List<String> racks() {
        return group.row("partition_rack_first", "partition_racks", index, group.view.strings("racks"));
    }

    /** The {@code broker.rack} of its leader, if that is known. */
    public Optional<String> leaderRack() {
        return lookUp("leader_racks", "racks");
    }

    public Load load() {
        return Load.at(group.view.bytes("loads"), index);
    }

    public Progress progress() {
        return Progress.at(group.view.bytes("progress"), index);
    }

    /** False only in a share group, while the partition's state is not initialized. */
    public boolean isAssignable() {
        return !(group instanceof ShareGroup) || group.view.bytes("assignable").get(index) != 0;
    }

    @Override
    public String toString() {
        return topic + "-" + number;
    }
}
