package org.muster.assignor.bridge;

import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import org.muster.assignor.ConsumerAssignor;
import org.muster.assignor.ConsumerGroup;
import org.muster.assignor.Member;
import org.muster.assignor.Partition;
import org.muster.assignor.PartitionGroup;
import org.muster.assignor.ShareAssignor;
import org.muster.assignor.ShareGroup;
import org.muster.assignor.Topic;

/**
 * Runs a ConsumerGroupPartitionAssignor or a ShareGroupPartitionAssignor. The collections that it passes are never
 * those of {@code Set.of} or {@code Map.of}, whose order differs between JVMs.
 */
final class KafkaPartitionAssignor extends KafkaAssignor implements ConsumerAssignor, ShareAssignor {
    private static final String API = "org.apache.kafka.coordinator.group.api.assignor.";
    static final String CONSUMER = API + "ConsumerGroupPartitionAssignor";
    static final String SHARE = API + "ShareGroupPartitionAssignor";

    private final Class<?> groupSpec = load(API + "GroupSpec");
    private final Class<?> describer = load(API + "SubscribedTopicDescriber");
    private final Class<?> memberSubscription = load(API + "MemberSubscription");
    private final Class<?> memberAssignment = load(API + "MemberAssignment");
    private final Object homogeneous = load(API + "SubscriptionType").getField("HOMOGENEOUS").get(null);
    private final Object heterogeneous = load(API + "SubscriptionType").getField("HETEROGENEOUS").get(null);
    private final Constructor<?> newUuid = Kafka.constructor(load(Kafka.COMMON + "Uuid"), long.class, long.class);
    private final Method assign = Kafka.method(load(API + "PartitionAssignor"), "assign", groupSpec, describer);
    private final Method membersOfResult = Kafka.method(load(API + "GroupAssignment"), "members");
    private final Method partitionsOfMember = Kafka.method(memberAssignment, "partitions");

    KafkaPartitionAssignor(Class<?> type) throws Exception {
        super(type);
    }

    @Override
    public Map<Partition, Member> assign(ConsumerGroup group) throws Exception {
        Run run = new Run(group);
        group.current().forEach(run::holds);
        Map<Partition, Member> result = new HashMap<>(2 * group.partitions().size());
        run.assign((partition, member) -> giveOnce(result, partition, member));
        return result;
    }

    @Override
    public Map<Partition, Set<Member>> assign(ShareGroup group) throws Exception {
        Run run = new Run(group);
        group.current().forEach((partition, members) -> {
            // Kafka's own assignor keeps what a member has, without asking whether that is still assignable.
            if (partition.isAssignable()) members.forEach(member -> run.holds(partition, member));
        });
        Map<Partition, Set<Member>> result = new HashMap<>(2 * group.partitions().size());
        run.assign((partition, member) -> result.computeIfAbsent(partition, key -> new TreeSet<>()).add(member));
        return result;
    }

    /** One group in the form of Kafka's GroupSpec and SubscribedTopicDescriber. */
    private final class Run {
        private final PartitionGroup group;
        private final Map<String, Member> members;
        private final List<String> memberIds;
        private final List<Object> topicIds = new ArrayList<>();
        private final Map<Object, Topic> topics = new HashMap<>();
        private final Map<List<Topic>, Set<Object>> subscriptions = new IdentityHashMap<>();
        private final List<Map<Object, Set<Integer>>> held = new ArrayList<>();
        private final BitSet assigned = new BitSet();

        Run(PartitionGroup group) throws Exception {
            this.group = group;
            members = membersById(group);
            memberIds = group.members().stream().map(Member::id).toList();
            for (Topic topic : group.topics()) {
                Object id = newUuid.newInstance(topic.id().getMostSignificantBits(), topic.id().getLeastSignificantBits());
                topicIds.add(id);
                topics.put(id, topic);
            }
            for (Member member : group.members()) {
                held.add(new HashMap<>());
                subscriptions.computeIfAbsent(group.subscription(member), list -> {
                    Set<Object> ids = new HashSet<>();
                    for (Topic topic : list) ids.add(topicIds.get(topic.index()));
                    return Collections.unmodifiableSet(ids);
                });
            }
        }

        void holds(Partition partition, Member member) {
            assigned.set(partition.index());
            held.get(member.index()).computeIfAbsent(topicIds.get(partition.topic().index()), id -> new HashSet<>())
                .add(partition.number());
        }

        void assign(BiConsumer<Partition, Member> result) throws Exception {
            if (members.isEmpty()) return;
            Object assignment = assign.invoke(kept(group.options()).assigner(),
                Kafka.implement(groupSpec, this::describeGroup), Kafka.implement(describer, this::describeTopic));
            for (var ofMember : ((Map<?, ?>) membersOfResult.invoke(returned(assignment))).entrySet()) {
                Member member = named(members, ofMember.getKey(), "member");
                for (var ofTopic : ((Map<?, ?>) returned(partitionsOfMember.invoke(returned(ofMember.getValue())))).entrySet()) {
                    Topic topic = named(topics, ofTopic.getKey(), "topic id");
                    for (Object number : (Set<?>) returned(ofTopic.getValue())) {
                        result.accept(numbered(topic.partitions(), (Integer) number, topic), member);
                    }
                }
            }
        }

        private Object describeGroup(String method, Object[] arguments) {
            return switch (method) {
                case "memberIds" -> memberIds;
                case "subscriptionType" -> group.isHomogeneous() ? homogeneous : heterogeneous;
                case "isPartitionAssigned" -> {
                    Partition partition = partitionOf(arguments);
                    yield partition != null && assigned.get(partition.index());
                }
                case "isPartitionAssignable" -> {
                    Partition partition = partitionOf(arguments);
                    yield partition == null ? group instanceof ConsumerGroup : partition.isAssignable();
                }
                case "memberSubscription" -> subscriptionOf(arguments[0]);
                case "memberAssignment" -> assignmentOf(members.get(arguments[0]));
                default -> Kafka.UNKNOWN;
            };
        }

        private Object describeTopic(String method, Object[] arguments) {
            return switch (method) {
                case "numPartitions" -> topics.containsKey(arguments[0]) ? topics.get(arguments[0]).partitions().size() : -1;
                case "racksForPartition" -> {
                    Partition partition = partitionOf(arguments);
                    yield partition == null ? new HashSet<>() : new HashSet<>(partition.racks());
                }
                default -> Kafka.UNKNOWN;
            };
        }

        private Object subscriptionOf(Object memberId) {
            Member member = members.get(memberId);
            if (member == null) throw new IllegalArgumentException("the group has no member '" + memberId + "'");
            Set<Object> ids = subscriptions.get(group.subscription(member));
            return Kafka.implement(memberSubscription, (method, arguments) -> switch (method) {
                case "rackId" -> member.rack();
                case "instanceId" -> member.instanceId();
                case "subscribedTopicIds" -> ids;
                default -> Kafka.UNKNOWN;
            });
        }

        /** Kafka's assignors insist on this very class of unmodifiable map, and copy it before they change it. */
        private Object assignmentOf(Member member) {
            Map<Object, Set<Integer>> partitions = Collections.unmodifiableMap(member == null ? new HashMap<>() : held.get(member.index()));
            return Kafka.implement(memberAssignment, (method, arguments) -> method.equals("partitions") ? partitions : Kafka.UNKNOWN);
        }

        /** Returns the partition of a topic id and a number, or null. */
        private Partition partitionOf(Object[] arguments) {
            Topic topic = topics.get(arguments[0]);
            int number = (Integer) arguments[1];
            return topic == null || number < 0 || number >= topic.partitions().size() ? null : topic.partitions().get(number);
        }
    }
}
