package org.muster.assignor.bridge;

import java.lang.reflect.Array;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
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
        newCluster = Kafka.constructor(cluster,
            String.class, Collection.class, Collection.class, Set.class, Set.class, Set.class, node, Map.class);
        newUuid = Kafka.constructor(owner.load(Kafka.COMMON + "Uuid"), long.class, long.class);
        newTopicPartition = Kafka.constructor(topicPartition, String.class, int.class);
        newSubscription = Kafka.constructor(subscription, List.class, ByteBuffer.class, List.class, int.class, Optional.class);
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
            topicIds.put(topic.name(), newUuid.newInstance(topic.id().getMostSignificantBits(), topic.id().getLeastSignificantBits()));
            for (Partition partition : topic.partitions()) {
                List<String> racks = partition.racks();
                Object[] replicas = (Object[]) Array.newInstance(node, Math.max(1, racks.size()));
                for (int i = 0; i < replicas.length; i++) {
                    String rack = racks.isEmpty() ? "" : racks.get(i);
                    if (!nodes.containsKey(rack)) nodes.put(rack, newNode.newInstance(nodes.size(), "broker.invalid", 0, rack.isEmpty() ? null : rack));
                    replicas[i] = nodes.get(rack);
                }
                partitions.add(newPartitionInfo.newInstance(topic.name(), partition.number(), replicas[0], replicas, replicas));
            }
        }
        return newCluster.newInstance(null, nodes.values(), partitions, Set.of(), Set.of(), Set.of(), null, topicIds);
    }

    Object subscription(Member member, List<String> topics, ByteBuffer userData, List<Partition> owned) throws Exception {
        Object subscription = newSubscription.newInstance(new ArrayList<>(topics), userData, topicPartitions(owned), GENERATION, member.rack());
        setInstanceId.invoke(subscription, member.instanceId());
        return subscription;
    }

    void notifyAssignment(Object instance, String groupId, Member member, List<Partition> partitions) throws Exception {
        onAssignment.invoke(instance, newAssignment.newInstance(topicPartitions(partitions)),
            newGroupMetadata.newInstance(groupId, GENERATION, member.id(), member.instanceId()));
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
