package org.muster.assignor;

/** A task in one run. Tasks are ordered by subtopology, and then by partition. */
public final class Task extends Indexed<Task> {
    private final Subtopology subtopology;
    private final int partition;

    Task(Subtopology subtopology, int index, int partition) {
        super(subtopology.group, index);
        this.subtopology = subtopology;
        this.partition = partition;
    }

    public Subtopology subtopology() {
        return subtopology;
    }

    public int partition() {
        return partition;
    }

    public Load load() {
        return Load.at(group.view.bytes("loads"), index);
    }

    public Progress progress() {
        return Progress.at(group.view.bytes("progress"), index);
    }

    @Override
    public String toString() {
        return subtopology + "_" + partition;
    }
}
