package org.muster.assignor.bridge;

import java.lang.reflect.Array;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.muster.assignor.ConsumerGroup;
import org.muster.assignor.Member;
import org.muster.assignor.Partition;
import org.muster.assignor.Topic;

/** Builds the arguments of a client-side ConsumerPartitionAssignor, and calls its methods. */
final class KafkaClientApi {
    /** What a member got from one call of {@code assign}. */
    record Assigned(List<Partition> partitions, boolean hasUserData) {}

    private static final String NESTED = KafkaClientAssignor.INTERFACE + "$";
    /** All members are in the same generation, so none of their claims is outdated. */
    private static final int GENERATION = 1;

    final Method subscriptionUserData;
    final Method onAssignment;
    private final Method assign;
    private final Method supportedProtocols;
    private final Class<?> node;
    private final Constructor<?> newNode;
    private final Constructor<?> newPartitionInfo;
    private final Constructor<?> newCluster;
    /** Null if this release's Cluster has no topic ids. */
    private final Constructor<?> newUuid;
    private final Constructor<?> newTopicPartition;
    private final Constructor<?> newSubscription;
    private final Constructor<?> newGroupSubscription;
    private final Constructor<?> newAssignment;
    private final Constructor<?> newGroupMetadata;
    private final Method setInstanceId;
    private final Method assignmentsOfResult;
    private final Method partitionsOfAssignment;
    private final Method userDataOfAssignment;
    private final Method topicOfPartition;
    private final Method numberOfPartition;

    KafkaClientApi(KafkaAssignor owner) throws ClassNotFoundException {
        Class<?> cluster = owner.load(Kafka.COMMON + "Cluster");
        Class<?> topicPartition = owner.load(Kafka.COMMON + "TopicPartition");
        Class<?> subscription = owner.load(NESTED + "Subscription");
        Class<?> groupSubscription = owner.load(NESTED + "GroupSubscription");
        Class<?> assignment = owner.load(NESTED + "Assignment");
        Class<?> groupMetadata = owner.load("org.apache.kafka.clients.consumer.ConsumerGroupMetadata");
        subscriptionUserData = Kafka.method(owner.type, "subscriptionUserData", Set.class);
        onAssignment = Kafka.method(owner.type, "onAssignment", assignment, groupMetadata);
        assign = Kafka.method(owner.load(KafkaClientAssignor.INTERFACE), "assign", cluster, groupSubscription);
        supportedProtocols = Kafka.method(owner.type, "supportedProtocols");
        node = owner.load(Kafka.COMMON + "Node");
        newNode = Kafka.constructor(node, int.class, String.class, int.class, String.class);
        newPartitionInfo = Kafka.constructor(owner.load(Kafka.COMMON + "PartitionInfo"),
            String.class, int.class, node, node.arrayType(), node.arrayType());
        newCluster = Kafka.longestConstructor(cluster, 7,
            String.class, Collection.class, Collection.class, Set.class, Set.class, Set.class, node, Map.class);
        newUuid = newCluster.getParameterCount() == 7 ? null : Kafka.constructor(owner.load(Kafka.COMMON + "Uuid"), long.class, long.class);
        newTopicPartition = Kafka.constructor(topicPartition, String.class, int.class);
        newSubscription = Kafka.longestConstructor(subscription, 3, List.class, ByteBuffer.class, List.class, int.class, Optional.class);
        newGroupSubscription = Kafka.constructor(groupSubscription, Map.class);
        newAssignment = Kafka.constructor(assignment, List.class);
        newGroupMetadata = Kafka.constructor(groupMetadata, String.class, int.class, String.class, Optional.class);
        setInstanceId = Kafka.method(subscription, "setGroupInstanceId", Optional.class);
        assignmentsOfResult = Kafka.method(owner.load(NESTED + "GroupAssignment"), "groupAssignment");
        partitionsOfAssignment = Kafka.method(assignment, "partitions");
        userDataOfAssignment = Kafka.method(assignment, "userData");
        topicOfPartition = Kafka.method(topicPartition, "topic");
        numberOfPartition = Kafka.method(topicPartition, "partition");
    }

    boolean isCooperative(Object instance) throws Exception {
        return ((List<?>) supportedProtocols.invoke(instance)).stream().anyMatch(protocol -> protocol.toString().equals("COOPERATIVE"));
    }

    /** Assignors see racks and no brokers, so the cluster has one node for each rack, and one for replicas without a rack. */
    Object cluster(ConsumerGroup group) throws Exception {
        Map<String, Object> nodes = new TreeMap<>();
        List<Object> partitions = new ArrayList<>();
        Map<String, Object> topicIds = new HashMap<>();
        for (Topic topic : group.topics()) {
            if (newUuid != null) {
                topicIds.put(topic.name(), newUuid.newInstance(topic.id().getMostSignificantBits(), topic.id().getLeastSignificantBits()));
            }
            for (Partition partition : topic.partitions()) {
                List<String> racks = partition.racks();
                String leaderRack = partition.leaderRack().orElse(racks.isEmpty() ? "" : racks.get(0));
                Object[] replicas = (Object[]) Array.newInstance(node, racks.size() + (racks.contains(leaderRack) ? 0 : 1));
                for (int i = 0; i < replicas.length; i++) {
                    String rack = i < racks.size() ? racks.get(i) : leaderRack;
                    if (!nodes.containsKey(rack)) nodes.put(rack, newNode.newInstance(nodes.size(), "broker.invalid", 0, rack.isEmpty() ? null : rack));
                    replicas[i] = nodes.get(rack);
                }
                partitions.add(newPartitionInfo.newInstance(topic.name(), partition.number(), nodes.get(leaderRack), replicas, replicas));
            }
        }
        return Kafka.construct(newCluster, null, nodes.values(), partitions, Set.of(), Set.of(), Set.of(), null, topicIds);
    }

    Object subscription(Member member, List<String> topics, ByteBuffer userData, List<Partition> owned) throws Exception {
        Object subscription = Kafka.construct(newSubscription, new ArrayList<>(topics), userData, topicPartitions(owned), GENERATION, member.rack());
        setInstanceId.invoke(subscription, member.instanceId());
        return subscription;
    }

    /** Tells the instance that it has {@code owned}, if that is anything, and returns a copy of the user data that it then has. */
    ByteBuffer userData(Object instance, String groupId, Member member, List<String> topics, List<Partition> owned) throws Exception {
        if (!owned.isEmpty()) {
            onAssignment.invoke(instance, newAssignment.newInstance(topicPartitions(owned)),
                newGroupMetadata.newInstance(groupId, GENERATION, member.id(), member.instanceId()));
        }
        if (!(subscriptionUserData.invoke(instance, new HashSet<>(topics)) instanceof ByteBuffer data)) return null;
        return ByteBuffer.allocate(data.limit()).put(0, data, 0, data.limit()).position(data.position());
    }

    Map<Member, Assigned> assign(Object instance, ConsumerGroup group, Object cluster, Map<String, Object> subscriptions) throws Exception {
        Object result = assign.invoke(instance, cluster, newGroupSubscription.newInstance(subscriptions));
        Map<String, Member> members = KafkaAssignor.membersById(group);
        Map<String, Topic> topics = new HashMap<>();
        for (Topic topic : group.topics()) topics.put(topic.name(), topic);
        Map<Member, Assigned> byMember = new TreeMap<>();
        for (var ofMember : ((Map<?, ?>) assignmentsOfResult.invoke(KafkaAssignor.returned(result))).entrySet()) {
            Object assignment = KafkaAssignor.returned(ofMember.getValue());
            List<Partition> partitions = new ArrayList<>();
            for (Object partition : (List<?>) KafkaAssignor.returned(partitionsOfAssignment.invoke(assignment))) {
                Topic topic = KafkaAssignor.named(topics, topicOfPartition.invoke(partition), "topic");
                partitions.add(KafkaAssignor.numbered(topic.partitions(), (Integer) numberOfPartition.invoke(partition), topic));
            }
            boolean hasUserData = userDataOfAssignment.invoke(assignment) instanceof ByteBuffer data && data.hasRemaining();
            byMember.put(KafkaAssignor.named(members, ofMember.getKey(), "member"), new Assigned(partitions, hasUserData));
        }
        return byMember;
    }

    private List<Object> topicPartitions(List<Partition> partitions) throws Exception {
        List<Object> list = new ArrayList<>(partitions.size());
        for (Partition partition : partitions) list.add(newTopicPartition.newInstance(partition.topic().name(), partition.number()));
        return list;
    }
}
