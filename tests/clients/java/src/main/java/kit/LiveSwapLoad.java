package kit;

import static kit.Kit.Fail;
import static kit.Kit.admin;
import static kit.Kit.awaitEq;
import static kit.Kit.boot;
import static kit.Kit.check;
import static kit.Kit.eq;
import static kit.Kit.groupConfig;
import static kit.Kit.produce;
import static kit.Kit.producer;
import static kit.Kit.say;
import static kit.Kit.topic;
import static kit.Kit.values;

import java.io.PrintStream;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.Topology;
import org.apache.kafka.streams.processor.api.Processor;
import org.apache.kafka.streams.processor.api.ProcessorContext;
import org.apache.kafka.streams.processor.api.ProcessorSupplier;
import org.apache.kafka.streams.processor.api.Record;

/** The clients of the live-swap scenario: one producer, and three groups that read its topic. */
final class LiveSwapLoad {
    static final int PARTITIONS = 6, MEMBERS = 3;

    /** What the members of one group own and have read. Members are named by client id. */
    static final class Ledger {
        final String group;
        /** The member that last read a record of each partition. */
        final Map<Integer, String> readers = new ConcurrentHashMap<>();
        private final Map<Integer, String> owners = new ConcurrentHashMap<>();
        private final Set<String> values = ConcurrentHashMap.newKeySet();
        private final AtomicInteger repeats = new AtomicInteger();
        private final Queue<String> violations = new ConcurrentLinkedQueue<>();

        Ledger(String group) { this.group = group; }

        void acquire(int partition, String client) {
            String other = owners.put(partition, client);
            if (other != null) violations.add(client + " got partition " + partition + " while " + other + " owned it");
        }

        void release(int partition, String client) { owners.remove(partition, client); }

        void read(int partition, String client, String value) {
            readers.put(partition, client);
            if (!values.add(value)) repeats.incrementAndGet();
        }

        void checkNoViolation() {
            if (!violations.isEmpty()) throw new Fail(group + ": " + violations);
        }
    }

    final Ledger consumers = new Ledger("consumers"), share = new Ledger("share"), streams = new Ledger("streams");
    private final String topic;
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<KafkaStreams> applications = new ArrayList<>();
    private final Future<Integer> produced;
    private volatile boolean producing = true, consuming = true;

    LiveSwapLoad(Admin admin) throws Exception {
        watchForFencing();
        topic = topic(admin, "traffic", PARTITIONS);
        groupConfig(admin, share.group, "share.auto.offset.reset", "earliest");
        for (int i = 0; i < MEMBERS; i++) {
            String client = "client" + i;
            start(consumers, () -> consume(client + "c"));
            start(share, () -> consumeShared(client + "q"));
            startStreams(client + "s");
        }
        produced = threads.submit(this::produce);
    }

    /** Stops the producer, checks that every group has read every record, and closes the clients. */
    void finish() throws Exception {
        producing = false;
        int count = produced.get();
        for (Ledger ledger : List.of(consumers, share, streams)) {
            awaitEq("distinct records read by " + ledger.group, 60_000, count, ledger.values::size);
            ledger.checkNoViolation();
            say(ledger.group + " read " + ledger.repeats + " records again");
        }
        eq(0, consumers.repeats.get(), "records repeated by consumers that commit on revocation");
        consuming = false;
        applications.forEach(KafkaStreams::close);
        threads.shutdown();
        check(threads.awaitTermination(60, TimeUnit.SECONDS), "the clients have closed");
    }

    /** Share and streams members rejoin without telling the application, so only their log shows that they were fenced. */
    private void watchForFencing() {
        System.setProperty("org.slf4j.simpleLogger.log.org.apache.kafka.clients.consumer.internals", "info");
        System.setErr(new PrintStream(System.err, true) {
            @Override public void println(String line) {
                super.println(line);
                if (!line.contains("FENCED")) return;
                for (Ledger ledger : List.of(consumers, share, streams))
                    if (line.contains("groupId=" + ledger.group)) ledger.violations.add(line);
            }
        });
    }

    private void start(Ledger ledger, Runnable member) {
        CompletableFuture.runAsync(member, threads).whenComplete((none, error) -> {
            if (error != null) ledger.violations.add(error.toString());
        });
    }

    private int produce() throws Exception {
        int count = 0;
        try (var producer = producer()) {
            for (; producing; count++) {
                producer.send(new ProducerRecord<>(topic, count % PARTITIONS, null, "v" + count)).get();
                Thread.sleep(10);
            }
        }
        return count;
    }

    private void consume(String client) {
        var config = Consumers.config(false, consumers.group, "client.id", client);
        try (var consumer = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
            consumer.subscribe(List.of(topic), new ConsumerRebalanceListener() {
                @Override public void onPartitionsAssigned(Collection<TopicPartition> partitions) {
                    partitions.forEach(p -> consumers.acquire(p.partition(), client));
                }

                @Override public void onPartitionsRevoked(Collection<TopicPartition> partitions) {
                    consumer.commitSync();
                    partitions.forEach(p -> consumers.release(p.partition(), client));
                }

                @Override public void onPartitionsLost(Collection<TopicPartition> partitions) {
                    consumers.violations.add(client + " lost " + partitions);
                }
            });
            while (consuming)
                for (var record : consumer.poll(Duration.ofMillis(100))) consumers.read(record.partition(), client, record.value());
        }
    }

    private void consumeShared(String client) {
        try (var consumer = Share.consumer(share.group, topic, "client.id", client, "share.acknowledgement.mode", "implicit")) {
            while (consuming)
                for (var record : consumer.poll(Duration.ofMillis(100))) share.read(record.partition(), client, record.value());
        }
    }

    private void startStreams(String client) throws Exception {
        ProcessorSupplier<String, String, Void, Void> reader = () -> new Processor<>() {
            private int partition = -1;

            @Override public void init(ProcessorContext<Void, Void> context) {
                partition = context.taskId().partition();
                streams.acquire(partition, client);
            }

            @Override public void process(Record<String, String> record) { streams.read(partition, client, record.value()); }

            @Override public void close() { streams.release(partition, client); }
        };
        Properties config = new Properties();
        config.putAll(Map.of("application.id", streams.group, "client.id", client, "bootstrap.servers", boot,
            "group.protocol", "streams", "state.dir", Files.createTempDirectory("kit-streams").toString()));
        var application = new KafkaStreams(new Topology()
            .addSource("in", new StringDeserializer(), new StringDeserializer(), topic).addProcessor("read", reader, "in"), config);
        applications.add(application);
        application.start();
    }
}
