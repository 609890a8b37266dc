package org.muster.assignor.bridge;

import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Set;
import java.util.function.Consumer;
import org.muster.assignor.Member;
import org.muster.assignor.Placement;
import org.muster.assignor.StreamsAssignor;
import org.muster.assignor.StreamsGroup;
import org.muster.assignor.Subtopology;
import org.muster.assignor.Task;

/** Runs a server-side TaskAssignor of Kafka. */
final class KafkaTaskAssignor extends KafkaAssignor implements StreamsAssignor {
    private static final String API = "org.apache.kafka.coordinator.group.api.streams.assignor.";
    static final String INTERFACE = API + "TaskAssignor";

    private final Class<?> groupSpec = load(API + "GroupSpec");
    private final Class<?> describer = load(API + "TopologyDescriber");
    private final Class<?> metadata = load(API + "MemberAssignmentMetadata");
    private final Class<?> state = load(API + "MemberAssignmentState");
    private final Class<?> configs = load(API + "AssignmentConfigs");
    private final Method assign = Kafka.method(load(INTERFACE), "assign", groupSpec, describer);
    private final Method membersOfResult = Kafka.method(load(API + "GroupAssignment"), "members");
    private final Method activeOfMember = Kafka.method(load(API + "MemberAssignment"), "activeTasks");
    private final Method standbyOfMember = Kafka.method(load(API + "MemberAssignment"), "standbyTasks");

    KafkaTaskAssignor(Class<?> type) throws Exception {
        super(type);
    }

    /**
     * Kafka's interface assumes that every member can run every task. During a topology update, the class therefore
     * runs once for each set of members that share some subtopologies.
     */
    @Override
    public Map<Task, Placement> assign(StreamsGroup group) throws Exception {
        Map<List<Member>, Run> runs = new LinkedHashMap<>();
        for (Subtopology subtopology : group.subtopologies()) {
            if (subtopology.runners().isEmpty()) continue;
            runs.computeIfAbsent(subtopology.runners(), members -> new Run(group, members)).subtopologies.put(subtopology.id(), subtopology);
        }
        Map<Task, Placement> result = new HashMap<>();
        for (Run run : runs.values()) run.assign(result);
        return result;
    }

    /** A part of a group in the form of Kafka's GroupSpec and TopologyDescriber. */
    private final class Run {
        private final StreamsGroup group;
        private final Map<String, Member> members = new LinkedHashMap<>();
        private final Map<String, Subtopology> subtopologies = new LinkedHashMap<>();
        private final Map<Member, Object> states = new HashMap<>();

        Run(StreamsGroup group, List<Member> runners) {
            this.group = group;
            for (Member member : runners) members.put(member.id(), member);
        }

        void assign(Map<Task, Placement> result) throws Exception {
            Object assignment = assign.invoke(kept(group.options()).assigner(),
                Kafka.implement(groupSpec, this::describeGroup), Kafka.implement(describer, this::describeTopology));
            Map<Task, Member> active = new HashMap<>();
            Map<Task, List<Member>> standbys = new HashMap<>();
            for (var ofMember : ((Map<?, ?>) membersOfResult.invoke(returned(assignment))).entrySet()) {
                Member member = named(members, ofMember.getKey(), "member");
                Object tasks = returned(ofMember.getValue());
                eachTask(activeOfMember.invoke(tasks), task -> giveOnce(active, task, member));
                eachTask(standbyOfMember.invoke(tasks), task -> standbys.computeIfAbsent(task, key -> new ArrayList<>()).add(member));
            }
            active.forEach((task, member) -> result.put(task, new Placement(member, standbys.getOrDefault(task, List.of()))));
        }

        private void eachTask(Object bySubtopology, Consumer<Task> action) {
            ((Map<?, ?>) returned(bySubtopology)).forEach((id, partitions) -> {
                Subtopology subtopology = named(subtopologies, id, "subtopology");
                for (Object number : (Set<?>) returned(partitions)) action.accept(numbered(subtopology.tasks(), (Integer) number, id));
            });
        }

        private Object describeGroup(String method, Object[] arguments) {
            return switch (method) {
                case "memberIds" -> Collections.unmodifiableSet(members.keySet());
                case "memberMetadata" -> metadataOf(member(arguments[0]));
                case "memberAssignmentState" -> states.computeIfAbsent(member(arguments[0]), this::stateOf);
                case "configs" -> Kafka.implement(configs, (name, none) -> switch (name) {
                    case "numStandbyReplicas" -> group.numStandbyReplicas();
                    case "rackAwareAssignmentTags" -> group.rackAwareTags();
                    default -> Kafka.UNKNOWN;
                });
                default -> Kafka.UNKNOWN;
            };
        }

        private Object describeTopology(String method, Object[] arguments) {
            return switch (method) {
                case "subtopologies" -> List.copyOf(subtopologies.keySet());
                case "maxNumInputPartitions" -> subtopology(arguments[0]).tasks().size();
                case "isStateful" -> subtopology(arguments[0]).isStateful();
                default -> Kafka.UNKNOWN;
            };
        }

        private Object metadataOf(Member member) {
            return Kafka.implement(metadata, (method, arguments) -> switch (method) {
                case "instanceId" -> member.instanceId();
                case "rackId" -> member.rack();
                case "processId" -> member.processId();
                case "clientTags" -> member.tags();
                default -> Kafka.UNKNOWN;
            });
        }

        private Object stateOf(Member member) {
            Map<String, Object> values = Map.of(
                "activeTasks", tasksOf(group.activeTasks(member)),
                "standbyTasks", tasksOf(group.standbyTasks(member)),
                "warmupTasks", tasksOf(group.warmupTasks(member)),
                "taskOffsets", offsetsOf(group.taskOffsets(member)),
                "taskEndOffsets", offsetsOf(group.taskEndOffsets(member)));
            return Kafka.implement(state, (method, arguments) -> values.getOrDefault(method, Kafka.UNKNOWN));
        }

        private Map<String, Set<Integer>> tasksOf(List<Task> tasks) {
            Map<String, Set<Integer>> bySubtopology = new HashMap<>();
            for (Task task : tasks) {
                String id = task.subtopology().id();
                if (subtopologies.containsKey(id)) bySubtopology.computeIfAbsent(id, key -> new HashSet<>()).add(task.partition());
            }
            return Collections.unmodifiableMap(bySubtopology);
        }

        private Map<String, Map<Integer, Long>> offsetsOf(Map<Task, Long> offsets) {
            Map<String, Map<Integer, Long>> bySubtopology = new HashMap<>();
            offsets.forEach((task, offset) -> {
                String id = task.subtopology().id();
                if (subtopologies.containsKey(id)) bySubtopology.computeIfAbsent(id, key -> new HashMap<>()).put(task.partition(), offset);
            });
            return Collections.unmodifiableMap(bySubtopology);
        }

        private Member member(Object id) {
            if (!members.containsKey(id)) throw new IllegalArgumentException("the group has no member '" + id + "'");
            return members.get(id);
        }

        private Subtopology subtopology(Object id) {
            if (!subtopologies.containsKey(id)) throw new NoSuchElementException("the topology has no subtopology '" + id + "'");
            return subtopologies.get(id);
        }
    }
}
