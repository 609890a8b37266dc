package org.muster.assignor;

import java.util.List;

/** A subtopology in one run. Subtopologies are ordered by id as strings, so 10 comes before 2. */
public final class Subtopology extends Indexed<Subtopology> {
    private final List<Task> tasks;
    private List<Member> runners;

    Subtopology(StreamsGroup group, int index) {
        super(group, index);
        int first = group.view.start("task_first", index);
        tasks = Group.list(first, group.view.start("task_first", index + 1), i -> new Task(this, i, i - first));
    }

    public String id() {
        return group.view.strings("subtopology_ids").get(index);
    }

    public List<Task> tasks() {
        return tasks;
    }

    /** Whether it has changelogs. Only then can its tasks have standbys. */
    public boolean isStateful() {
        return group.view.bytes("stateful").get(index) != 0;
    }

    /** Its source and repartition source topics. */
    public List<String> sourceTopics() {
        return group.view.strings("source_topics")
            .subList(group.view.start("source_first", index), group.view.start("source_first", index + 1));
    }

    /** The members that can run it. During a topology update, these may be only some, or none. */
    public List<Member> runners() {
        if (runners == null) {
            int count = group.view.strings("subtopology_ids").size();
            int[] topologies = group.view.ints("member_topology");
            var runs = group.view.bytes("topology_runs");
            runners = group.members().stream().filter(member -> runs.get(topologies[member.index] * count + index) != 0).toList();
        }
        return runners;
    }

    @Override
    public String toString() {
        return id();
    }
}
