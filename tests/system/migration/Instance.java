package kit;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.CloseOptions;
import org.apache.kafka.streams.CloseOptions.GroupMembershipOperation;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.KeyQueryMetadata;
import org.apache.kafka.streams.StoreQueryParameters;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.Topology;
import org.apache.kafka.streams.errors.StreamsUncaughtExceptionHandler.StreamThreadExceptionResponse;
import org.apache.kafka.streams.kstream.Consumed;
import org.apache.kafka.streams.kstream.Grouped;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.kstream.Produced;
import org.apache.kafka.streams.state.HostInfo;
import org.apache.kafka.streams.state.QueryableStoreTypes;

/**
 * One instance of an exactly-once application that counts events by key, through a repartition topic and a persistent
 * store. It keeps its state folder, and so its process id, when it restarts.
 */
final class Instance {
    static final String GROUP = "count", STORE = "totals";
    /** A second input, so that the task ids of a classic assignment repeat and are not in ascending order. */
    static final String BACKFILL = "backfill";

    final String name;
    final int threads;
    /** Only a label: the test queries the stores directly. */
    final HostInfo endpoint;
    private final Path folder;
    private KafkaStreams streams;
    private boolean classic;

    Instance(String name, int threads, Path work) {
        this.name = name;
        this.threads = threads;
        endpoint = new HostInfo(name + ".invalid", 8080);
        folder = work.resolve("state-" + name);
    }

    Topology counting(Checker checker) {
        StreamsBuilder builder = new StreamsBuilder();
        builder.stream(List.of(Topics.EVENTS, BACKFILL), Consumed.with(Serdes.String(), Serdes.String()))
            .processValues(() -> checker.<String>probe(this))
            .groupBy((number, value) -> Checker.key(Long.parseLong(number)),
                Grouped.with("keys", Serdes.String(), Serdes.String()))
            .count(Materialized.as(STORE)).toStream()
            .processValues(() -> checker.<Long>probe(this))
            .to(Topics.COUNTS, Produced.with(Serdes.String(), Serdes.Long()));
        return builder.build();
    }

    /** Starts the instance. If a thread fails, the instance reports the error and stops. */
    void start(String protocol, Topology topology, Consumer<Throwable> failed) {
        classic = protocol.equals("classic");
        var config = Traffic.config("application.id", GROUP, "client.id", name, "group.protocol", protocol,
            "processing.guarantee", "exactly_once_v2", "state.dir", folder.toString(), "num.stream.threads", threads,
            "application.server", endpoint.host() + ":" + endpoint.port(), "client.tag.zone", name,
            "statestore.cache.max.bytes", 0, "commit.interval.ms", 300, "producer.transaction.timeout.ms", 30_000);
        if (classic) {
            config.put("num.standby.replicas", 1);
            config.put("main.consumer.session.timeout.ms", StreamsMigration.SESSION_MS);
            config.put("main.consumer.heartbeat.interval.ms", StreamsMigration.HEARTBEAT_MS);
        }
        streams = new KafkaStreams(topology, new StreamsConfig(config));
        streams.setUncaughtExceptionHandler(error -> {
            failed.accept(error);
            return StreamThreadExceptionResponse.SHUTDOWN_CLIENT;
        });
        streams.start();
    }

    /** Unless it is told to leave, a classic instance stays in the group until its session ends. */
    void stop(boolean leave) {
        CloseOptions options = CloseOptions.timeout(Duration.ofSeconds(60));
        if (leave) options = options.withGroupMembershipOperation(GroupMembershipOperation.LEAVE_GROUP);
        if (!streams.close(options)) throw new Kit.Fail(name + " did not stop within 60 s");
    }

    boolean isClassic() {
        return classic;
    }

    KafkaStreams.State state() {
        return streams.state();
    }

    KeyQueryMetadata locate(String key) {
        return streams.queryMetadataForKey(STORE, key, Serdes.String().serializer());
    }

    /** Reads a count from the local store. Throws if the instance has no such active, or standby, task. */
    Long query(String key, int partition, boolean standby) {
        var store = StoreQueryParameters.fromNameAndType(STORE, QueryableStoreTypes.<String, Long>keyValueStore())
            .withPartition(partition);
        return streams.store(standby ? store.enableStaleStores() : store).get(key);
    }

    @Override public String toString() {
        return name;
    }
}
