package demo;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.GroupState;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.Topology;
import org.apache.kafka.streams.errors.StreamsUncaughtExceptionHandler.StreamThreadExceptionResponse;
import org.apache.kafka.streams.kstream.Consumed;
import org.apache.kafka.streams.kstream.Grouped;
import org.apache.kafka.streams.kstream.KStream;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.kstream.Named;
import org.apache.kafka.streams.kstream.Produced;
import org.apache.kafka.streams.processor.StandbyUpdateListener;
import org.apache.kafka.streams.processor.TaskId;
import org.apache.kafka.streams.state.Stores;

/** A Kafka Streams application with two stores, a repartition and standbys. Its visitor warms up slowly. */
final class StreamsGroup implements Workload {
    private static final Traffic.Topic CLICKS = new Traffic.Topic("clicks", 4, 10, Duration.ofMinutes(10), false);
    private static final String PAGE_VIEWS = "page-views";
    private static final int SIZE = 2;
    private static final int WORTH_A_WARM_UP = 4500; // Of the 6,000 clicks that the topic starts with.

    private final Path stateFolder;

    StreamsGroup(Path stateFolder) {
        this.stateFolder = stateFolder;
    }

    @Override
    public String group() {
        return "clickstream-analytics";
    }

    @Override
    public void start(Clients clients, Admin admin) throws Exception {
        clients.traffic.feed(admin, CLICKS);
        Traffic.create(admin, PAGE_VIEWS, 4, Map.of());
        Clients.configureGroup(admin, group(),
            Map.of("streams.num.standby.replicas", "1", "streams.acceptable.recovery.lag", "100"));
        List<KafkaStreams> instances = new ArrayList<>();
        for (int number = 1; number <= SIZE; number++) instances.add(instance(clients, number));
        for (KafkaStreams instance : instances) {
            clients.keep(instance);
            instance.start();
        }
        Clients.await("the instances of " + group(),
            () -> instances.stream().allMatch(instance -> instance.state() == KafkaStreams.State.RUNNING));
        Clients.await("the standby tasks of " + group(), () -> {
            var described = admin.describeStreamsGroups(List.of(group())).all().get().get(group());
            return described.groupState() == GroupState.STABLE && described.members().size() == SIZE
                && described.members().stream().noneMatch(member -> member.assignment().standbyTasks().isEmpty());
        });
        // A visitor takes over a task with little state at once, without a warm-up.
        for (String store : List.of("clicks-per-customer", "views-per-page")) {
            Clients.await("the state in " + store, () -> changelogRecords(admin, store) > WORTH_A_WARM_UP);
        }
    }

    private long changelogRecords(Admin admin, String store) throws Exception {
        Map<TopicPartition, OffsetSpec> ends = new HashMap<>();
        for (int partition = 0; partition < CLICKS.partitions(); partition++) {
            ends.put(new TopicPartition(group() + "-" + store + "-changelog", partition), OffsetSpec.latest());
        }
        return admin.listOffsets(ends).all().get().values().stream().mapToLong(end -> end.offset()).sum();
    }

    @Override
    public AutoCloseable visit(Clients clients) throws Exception {
        KafkaStreams instance = instance(clients, SIZE + 1);
        instance.setStandbyUpdateListener(new SlowRestoration());
        instance.start();
        return instance;
    }

    @Override
    public Duration absence() {
        return Duration.ofSeconds(25);
    }

    @Override
    public Duration stay() {
        return Duration.ofSeconds(100);
    }

    private static Topology topology() {
        var builder = new StreamsBuilder();
        KStream<String, String> clicks = builder
            .stream(CLICKS.name(), Consumed.with(Serdes.String(), Serdes.String()).withName("read-clicks"))
            .filter((customer, page) -> !page.equals("/healthz"), Named.as("drop-probes"));
        clicks.groupByKey()
            .count(Named.as("count-by-customer"), Materialized.as(Stores.inMemoryKeyValueStore("clicks-per-customer")));
        clicks.selectKey((customer, page) -> page, Named.as("key-by-page"))
            .groupByKey(Grouped.as("by-page"))
            .count(Named.as("count-by-page"), Materialized.as(Stores.inMemoryKeyValueStore("views-per-page")))
            .toStream(Named.as("view-counts"))
            .to(PAGE_VIEWS, Produced.with(Serdes.String(), Serdes.Long()).withName("write-views"));
        return builder.build();
    }

    private KafkaStreams instance(Clients clients, int number) throws Exception {
        String name = "analytics-" + number;
        var settings = clients.settings(name, Map.of("application.id", group(), "group.protocol", "streams",
            "state.dir", Files.createDirectories(stateFolder.resolve(name)).toString(),
            "default.key.serde", Serdes.StringSerde.class, "default.value.serde", Serdes.StringSerde.class,
            "statestore.cache.max.bytes", 0, "commit.interval.ms", 2000, "poll.ms", 500,
            "restore.consumer.max.poll.records", 100));
        var streams = new KafkaStreams(topology(), new StreamsConfig(settings));
        streams.setUncaughtExceptionHandler(error -> {
            Clients.fail(name, error);
            return StreamThreadExceptionResponse.SHUTDOWN_CLIENT;
        });
        return streams;
    }

    /** Stretches the restoration of a changelog partition to a few seconds, whatever its size. */
    private static final class SlowRestoration implements StandbyUpdateListener {
        private static final long MILLISECONDS_PER_PARTITION = 6000;

        @Override
        public void onBatchLoaded(TopicPartition partition, String store, TaskId task, long batchEnd, long batchSize,
                long end) {
            try {
                Thread.sleep(MILLISECONDS_PER_PARTITION * batchSize / Math.max(end, batchSize + 1));
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }

        @Override
        public void onUpdateStart(TopicPartition partition, String store, long start) { }

        @Override
        public void onUpdateSuspended(TopicPartition partition, String store, long offset, long end,
                SuspendReason reason) { }
    }
}
