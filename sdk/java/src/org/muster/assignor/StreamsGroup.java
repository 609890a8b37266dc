package org.muster.assignor;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.muster.assignor.bridge.Fields;

/** A streams group in one run. Each map that it returns is new, and the caller may change it. */
public final class StreamsGroup extends Group {
    private final List<Subtopology> subtopologies;
    private final List<Task> tasks;

    /** Internal to Muster. */
    public StreamsGroup(Fields view) {
        super(view);
        subtopologies = list(0, view.strings("subtopology_ids").size(), index -> new Subtopology(this, index));
        tasks = subtopologies.stream().flatMap(subtopology -> subtopology.tasks().stream()).toList();
    }

    public List<Subtopology> subtopologies() {
        return subtopologies;
    }

    public List<Task> tasks() {
        return tasks;
    }

    /** The active tasks that a member has now, without those that it is revoking or has yet to receive. */
    public List<Task> activeTasks(Member member) {
        return row("active.first", "active.tasks", indexOf(member), tasks);
    }

    public List<Task> standbyTasks(Member member) {
        return row("standby.first", "standby.tasks", indexOf(member), tasks);
    }

    public List<Task> warmupTasks(Member member) {
        return row("warmup.first", "warmup.tasks", indexOf(member), tasks);
    }

    /** The changelog offsets that a member last reported for the state that it holds. */
    public Map<Task, Long> taskOffsets(Member member) {
        return offsets("task_offsets", member);
    }

    public Map<Task, Long> taskEndOffsets(Member member) {
        return offsets("task_end_offsets", member);
    }

    public int numStandbyReplicas() {
        return (int) view.number("num_standby_replicas");
    }

    public int numWarmupReplicas() {
        return (int) view.number("num_warmup_replicas");
    }

    public long acceptableRecoveryLag() {
        return view.number("acceptable_recovery_lag");
    }

    /** The tags to spread standbys over, in their configured order. */
    public List<String> rackAwareTags() {
        int[] keys = view.ints("rack_aware_tags");
        return list(0, keys.length, i -> view.strings("tag_keys").get(keys[i]));
    }

    /** Returns the result of another assignor, such as {@code sticky}, with its options for this group. */
    public Map<Task, Placement> assignWith(String assignor) {
        return assignWith(assignor, members(), tasks);
    }

    /**
     * Runs another assignor on a part of the group. What none of these members can run is left out.
     *
     * @throws IllegalStateException if that assignor is not loaded, or fails
     */
    public Map<Task, Placement> assignWith(String assignor, Collection<Member> members, Collection<Task> tasks) {
        Fields base = runBase(assignor, members, tasks, this.tasks.size());
        Map<Integer, List<Member>> standbys = membersByTask(base.ints("standby"));
        Map<Integer, List<Member>> warmups = membersByTask(base.ints("warmup"));
        int[] pairs = base.ints("assigned");
        Map<Task, Placement> result = new LinkedHashMap<>(pairs.length);
        for (int i = 0; i < pairs.length; i += 2) {
            result.put(this.tasks.get(pairs[i]), new Placement(members().get(pairs[i + 1]),
                standbys.getOrDefault(pairs[i], List.of()), warmups.getOrDefault(pairs[i], List.of())));
        }
        return result;
    }

    /** Tells the operator why a task moves. Its first reason counts. */
    public void explain(Task task, String reason) {
        addReason(task, reason);
    }

    private Map<Integer, List<Member>> membersByTask(int[] pairs) {
        Map<Integer, List<Member>> byTask = new HashMap<>();
        for (int i = 0; i < pairs.length; i += 2) {
            byTask.computeIfAbsent(pairs[i], task -> new ArrayList<>()).add(members().get(pairs[i + 1]));
        }
        return byTask;
    }

    private Map<Task, Long> offsets(String table, Member member) {
        String first = table + ".first";
        int[] indexes = view.ints(table + ".tasks");
        ByteBuffer values = view.bytes(table + ".offsets");
        Map<Task, Long> offsets = new LinkedHashMap<>();
        for (int i = view.start(first, indexOf(member)); i < view.start(first, member.index + 1); i++) {
            offsets.put(tasks.get(indexes[i]), values.getLong(i * Long.BYTES));
        }
        return offsets;
    }
}
