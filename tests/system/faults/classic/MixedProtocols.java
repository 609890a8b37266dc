// KIP-848 consumers in classic groups, in the cases where Kafka 4.4.0 ends an application.
// The host's initial rebalance delay must leave a consumer the time to start.
package kit;

import static kit.Kit.admin;
import static kit.Kit.await;
import static kit.Kit.awaitEq;
import static kit.Kit.boot;
import static kit.Kit.check;
import static kit.Kit.connection;
import static kit.Kit.eq;
import static kit.Kit.fresh;
import static kit.Kit.get;
import static kit.Kit.together;
import static kit.Kit.topic;

import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.MemberToRemove;
import org.apache.kafka.clients.admin.RemoveMembersFromConsumerGroupOptions;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.kstream.Consumed;

public final class MixedProtocols {
    private static final long PATIENCE_MS = 60_000;
    private static Admin admin;

    /** KAFKA-21857: the removal of the only KIP-848 member makes the group classic again. */
    private static void removedMemberJoinsAgain() throws Exception {
        String group = topic(admin, fresh("canary"), 4);
        try (Member old = Member.of(Consumers.config(true, group), group);
                Member canary = Member.of(Consumers.config(false, group, "group.instance.id", "canary"), group)) {
            Member.awaitCover("both members", PATIENCE_MS, Member.partitions(group, 4), List.of(2, 2), List.of(old, canary));
            get(admin.removeMembersFromConsumerGroup(group,
                    new RemoveMembersFromConsumerGroupOptions(List.of(new MemberToRemove("canary")))).all());
            await("the loss of its partitions", PATIENCE_MS, () -> canary.error, () -> canary.lostPartitions.get() > 0);
            awaitEq("described members", PATIENCE_MS, 2, () -> Consumers.describe(admin, group).members().size());
            Member.awaitCover("both again", PATIENCE_MS, Member.partitions(group, 4), List.of(2, 2), List.of(old, canary));
        }
    }

    /** KAFKA-21828: no assignment shows yet that the group's assignor needs user data. */
    private static void streamsSurvivesAConsumerInItsFirstRebalance() throws Exception {
        String group = topic(admin, fresh("app"), 2);
        Properties settings = new Properties();
        settings.putAll(connection(Map.of("application.id", group, "group.protocol", "classic")));
        StreamsBuilder builder = new StreamsBuilder();
        builder.stream(group, Consumed.with(Serdes.String(), Serdes.String())).foreach((key, value) -> { });
        try (KafkaStreams streams = new KafkaStreams(builder.build(), settings)) {
            streams.start();
            awaitEq("state", PATIENCE_MS, GroupState.PREPARING_REBALANCE, () -> Consumers.describe(admin, group).groupState());
            try (Member newcomer = Member.of(Consumers.config(false, group), group)) {
                await("the refusal", PATIENCE_MS, streams::state, () -> newcomer.error != null);
                check(newcomer.error.toString().contains("it is a Kafka Streams application"), newcomer.error.toString());
            }
            eq(GroupState.PREPARING_REBALANCE, Consumers.describe(admin, group).groupState(), "state after the refusal");
            awaitEq("the application", PATIENCE_MS, KafkaStreams.State.RUNNING, streams::state);
        }
    }

    public static void main(String[] args) throws Exception {
        boot = args[0];
        try (Admin opened = admin()) {
            admin = opened;
            together(Map.of("removed", MixedProtocols::removedMemberJoinsAgain,
                    "streams", MixedProtocols::streamsSurvivesAConsumerInItsFirstRebalance));
        }
    }
}
