package org.muster.assignor.bridge;

import java.lang.reflect.InvocationTargetException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.muster.assignor.ConsumerAssignor;
import org.muster.assignor.ConsumerGroup;
import org.muster.assignor.Log;
import org.muster.assignor.Member;
import org.muster.assignor.Option;
import org.muster.assignor.Options;
import org.muster.assignor.Partition;
import org.muster.assignor.Topic;

/**
 * Runs a client-side ConsumerPartitionAssignor. Each run plays a whole classic rebalance: it makes the members'
 * subscriptions, lets the group's instance lead, and repeats that while a cooperative assignor withholds partitions.
 */
final class KafkaClientAssignor extends KafkaAssignor implements ConsumerAssignor {
    static final String INTERFACE = "org.apache.kafka.clients.consumer.ConsumerPartitionAssignor";
    private static final String STREAMS = "org.apache.kafka.streams.processor.internals.StreamsPartitionAssignor";
    private static final String COOPERATIVE_STICKY = "org.apache.kafka.clients.consumer.CooperativeStickyAssignor";
    private static final String BYTES = Kafka.COMMON + "serialization.ByteArrayDeserializer";
    private static final String NO_GROUP = "muster-check";
    private static final int MOST_ROUNDS = 10;

    private final KafkaClientApi api = new KafkaClientApi(this);
    private final boolean writesUserData = !api.subscriptionUserData.getDeclaringClass().getName().equals(INTERFACE);
    private final boolean readsAssignment = !api.onAssignment.getDeclaringClass().getName().equals(INTERFACE);
    private final Option<String> userDataOption = Option.of(name() + ".user.data", "auto").oneOf("auto", "sent", "computed")
        .hostWide().doc("Whether " + type.getSimpleName() + " gets the user data that classic members sent, or computes it on the host.");
    /** Whether one instance can compute the user data of all members. It is null until a run needs to know. */
    private Boolean forgetsEarlierAssignments;

    private KafkaClientAssignor(Class<?> type) throws Exception {
        super(type);
    }

    static void refuseStreams(Class<?> type) {
        if (Kafka.isSubtype(type, STREAMS)) {
            throw new Refusal("StreamsPartitionAssignor cannot run on the server: it needs the application's topology and state, and sends "
                + "tasks as assignment user data; set group.protocol=streams in the application, and use a streams assignor");
        }
    }

    static KafkaClientAssignor of(Class<?> type) throws Exception {
        KafkaReleases.checkAssignIsCalled(type);
        KafkaClientAssignor assignor = new KafkaClientAssignor(type);
        if (assignor.readsAssignment && !assignor.writesUserData) {
            Log.warn(type.getName() + ".onAssignment is never called, because the class does not run in the clients");
        }
        return assignor;
    }

    @Override
    public List<Option<?>> options() {
        List<Option<?>> options = new ArrayList<>(super.options());
        if (writesUserData) options.add(userDataOption);
        return options;
    }

    /** Checks and runs alike add what the configs of every consumer have, since a class may build a consumer from them. */
    @Override
    Instances.Kept kept(Options options) {
        Map<String, String> configs = configs(options);
        configs.put("group.id", groupId.isEmpty() ? NO_GROUP : groupId);
        configs.putIfAbsent("key.deserializer", BYTES);
        configs.putIfAbsent("value.deserializer", BYTES);
        return instances.kept(purpose, groupId, configs);
    }

    /** Tries the class on a group of one, so that what it needs from a client is named before a real group needs it. */
    @Override
    void tryOut(Instances.Kept kept, Options options) {
        try {
            Rebalance rebalance = new Rebalance(trialGroup(kept, "trial"), kept, options);
            // Other classes are spared a run, in which they might ask a broker about a topic that does not exist.
            if (readsAssignment && References.constructs(type, INTERFACE + "$Assignment", "(Ljava/util/List;Ljava/nio/ByteBuffer;)V")) {
                rebalance.result();
            }
        } catch (InvocationTargetException e) {
            // The class may need configs or members that only real groups have.
            Log.debug("a trial run of " + type.getName() + " failed: " + e.getCause());
        } catch (RuntimeException e) {
            throw e;
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    public Map<Partition, Member> assign(ConsumerGroup group) throws Exception {
        return group.topics().isEmpty() ? Map.of() : new Rebalance(group, kept(group.options()), group.options()).result();
    }

    /** Its topic has one partition for each member, and none has an owner. */
    private static ConsumerGroup trialGroup(Instances.Kept kept, String... members) {
        int[] owners = new int[members.length];
        Arrays.fill(owners, -1);
        return new ConsumerGroup(new Fields().put("group_id", kept.configs.get("group.id"))
            .put("member_ids", List.of(members)).put("topic_names", List.of("trial")).put("topic_ids", new byte[16])
            .put("topic_first", 0, members.length).put("current_owner", owners)
            .put("member_subscription", new int[members.length]).put("subscription_first", 0, 1).put("subscription_topics", 0));
    }

    /** Compares a new instance with one that was another member before. They differ if the class counts or collects assignments. */
    private boolean forgetsEarlierAssignments(Instances.Kept kept) throws Exception {
        if (forgetsEarlierAssignments != null) return forgetsEarlierAssignments;
        ConsumerGroup trial = trialGroup(kept, "first", "second");
        ByteBuffer[] ofSecond = new ByteBuffer[2];
        boolean answers = true;
        for (int start = 0; start < 2; start++) {
            Object instance = instances.create(kept.configs);
            try {
                for (int i = start; i < 2; i++) {
                    ofSecond[start] = api.userData(instance, trial.id(), trial.members().get(i), List.of("trial"), trial.partitions().subList(i, i + 1));
                }
            } catch (InvocationTargetException e) {
                answers = false;
            } finally {
                instances.drop(instance);
            }
        }
        forgetsEarlierAssignments = answers && Objects.equals(ofSecond[0], ofSecond[1]);
        if (!forgetsEarlierAssignments) {
            Log.info(type.getName() + " gets a new instance for each member in each run, because its user data depends on more than the last assignment");
        }
        return forgetsEarlierAssignments;
    }

    /**
     * If an instance has no user data before its first assignment, that data only remembers the assignment, and the host
     * can compute it. Any other data describes the client. CooperativeStickyAssignor's is just the generation.
     */
    private boolean computesUserData(Instances.Kept kept, Options options) throws Exception {
        if (!writesUserData) return false;
        String source = options.get(userDataOption).toLowerCase(Locale.ROOT);
        if (!source.equals("auto")) return source.equals("computed");
        if (api.subscriptionUserData.getDeclaringClass().getName().equals(COOPERATIVE_STICKY)) return true;
        if (kept.startsWithoutUserData) return true;
        Object fresh = kept.member();
        String finding = "returns data";
        try {
            boolean hasData = api.subscriptionUserData.invoke(fresh, Set.of("trial")) instanceof ByteBuffer data && data.limit() > 0;
            kept.startsWithoutUserData = !hasData && readsAssignment;
            if (kept.startsWithoutUserData) return true;
            if (!hasData) finding = "is overridden to send data";
        } catch (InvocationTargetException e) {
            finding = "throws " + e.getCause() + " without data";
        }
        throw new Refusal(type.getName() + ".subscriptionUserData " + finding + " from the client's process, which the server does not have; set "
            + userDataOption.name() + "=sent if all members use the classic protocol and still send it, set it to computed if the data "
            + "is the same on the server, or port the class to member tags");
    }

    private final class Rebalance {
        private final ConsumerGroup group;
        private final Instances.Kept kept;
        private final boolean computesUserData;

        Rebalance(ConsumerGroup group, Instances.Kept kept, Options options) throws Exception {
            this.group = group;
            this.kept = kept;
            computesUserData = computesUserData(kept, options);
        }

        Map<Partition, Member> result() throws Exception {
            Object leader = kept.assigner();
            boolean cooperative = api.isCooperative(leader);
            Object cluster = api.cluster(group);
            Map<Partition, Member> before = group.current();
            // A consumer gives up the topics that it no longer subscribes to before it joins.
            before.entrySet().removeIf(held -> !group.isHomogeneous()
                && Collections.binarySearch(group.subscription(held.getValue()), held.getKey().topic()) < 0);
            for (int round = 1; ; round++) {
                Map<Partition, Member> after = read(api.assign(leader, group, cluster, subscriptions(before, cooperative)));
                if (!cooperative || after.keySet().containsAll(before.keySet())) return after;
                if (round == MOST_ROUNDS) {
                    // For some groups, CooperativeStickyAssignor never settles.
                    Log.debug("partitions that are withheld in cooperative round " + round + " stay with their owners");
                    before.forEach(after::putIfAbsent);
                    return after;
                }
                before = after;
            }
        }

        private Map<String, Object> subscriptions(Map<Partition, Member> owners, boolean cooperative) throws Exception {
            Map<Member, List<Partition>> byMember = new HashMap<>();
            owners.forEach((partition, member) -> byMember.computeIfAbsent(member, key -> new ArrayList<>()).add(partition));
            Map<String, Object> subscriptions = new LinkedHashMap<>();
            for (Member member : group.members()) {
                List<String> topics = group.subscription(member).stream().map(Topic::name).toList();
                // Kafka's sticky assignors mistake such a member for a subscriber of everything.
                if (topics.isEmpty()) continue;
                List<Partition> owned = byMember.getOrDefault(member, List.of());
                // Under the eager protocol, a consumer revokes everything before it joins.
                subscriptions.put(member.id(), api.subscription(member, topics, userData(member, topics, owned), cooperative ? owned : List.of()));
            }
            return subscriptions;
        }

        private ByteBuffer userData(Member member, List<String> topics, List<Partition> owned) throws Exception {
            if (!computesUserData) return member.userData().length == 0 ? null : ByteBuffer.wrap(member.userData());
            if (forgetsEarlierAssignments(kept)) {
                // The leader is never told of an assignment, so it has the data of a new member.
                return api.userData(owned.isEmpty() ? kept.assigner() : kept.member(), group.id(), member, topics, owned);
            }
            Object client = instances.create(kept.configs);
            try {
                return api.userData(client, group.id(), member, topics, owned);
            } finally {
                instances.drop(client);
            }
        }

        private Map<Partition, Member> read(Map<Member, KafkaClientApi.Assigned> result) {
            Map<Partition, Member> owners = new LinkedHashMap<>();
            result.forEach((member, assigned) -> {
                // Without onAssignment, a client would ignore the data too.
                if (assigned.hasUserData() && readsAssignment) {
                    throw new Refusal(type.getName() + " returns assignment user data for its onAssignment, but members get only their "
                        + "partitions from the server; keep this assignor in the clients, or port it without that data");
                }
                for (Partition partition : assigned.partitions()) giveOnce(owners, partition, member);
            });
            return owners;
        }
    }
}
