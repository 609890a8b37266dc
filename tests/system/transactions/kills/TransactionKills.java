package kit;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** Kills the host under a consume-transform-produce loop, and checks what the loop wrote. crash.sh sets the environment. */
public final class TransactionKills {
    private static final long PATIENCE_MS = 60_000;
    private static final String COMMITTED = "read_committed";
    private static final String UNCOMMITTED = "read_uncommitted";

    private final Random random;
    private final CrashHost host;
    private final Transformer.Counts counts = new Transformer.Counts();
    private final List<Thread> clients = new ArrayList<>();
    private final AtomicInteger inputs = new AtomicInteger();
    /** The outputs that a read_committed consumer has seen while the host was being killed. */
    private final AtomicInteger followed = new AtomicInteger();
    private volatile boolean feeding = true;
    private volatile boolean done;
    private volatile Throwable failure;

    private TransactionKills(long seed) {
        random = new Random(seed);
        host = new CrashHost(Integer.parseInt(Kit.boot.replaceFirst(".*:", "")), Path.of(System.getenv("CRASH_WORK")),
            System.getenv("CRASH_COMMAND"));
    }

    public static void main(String[] arguments) throws Exception {
        Kit.boot = arguments[0];
        long seed = Long.parseLong(System.getenv("CRASH_SEED"));
        Kit.say("seed " + seed);
        new TransactionKills(seed).run(Integer.parseInt(System.getenv("CRASH_KILLS")));
    }

    /** Adds short backoffs, so that clients are back soon after a restart. */
    static Map<String, Object> settings(Map<String, Object> own) {
        Map<String, Object> all = Kit.connection(own);
        all.putAll(Map.of("reconnect.backoff.ms", 20, "reconnect.backoff.max.ms", 100, "retry.backoff.ms", 20,
            "retry.backoff.max.ms", 100));
        return all;
    }

    private void run(int kills) throws Exception {
        host.start();
        createTopics();
        Thread feeder = start("feeder", this::feed);
        start("follower", this::follow);
        for (String id : List.of("first", "second")) {
            var transformer = new Transformer(id, random.nextLong(), counts);
            start(id, () -> transformer.run(() -> done));
        }
        int inTransaction = 0;
        for (int kill = 1; kill <= kills; kill++) {
            int before = counts.committed.get();
            await("commits before kill " + kill, () -> counts.committed.get() >= before + 5);
            if (kill == kills / 2) await("compaction between the kills", this::tableIsCompacted);
            Thread.sleep(random.nextInt(500));
            if (counts.open.get() > 0) inTransaction++;
            host.kill();
            host.start();
            if (kill % 5 == 0) {
                // Also interrupt the recovery.
                Thread.sleep(random.nextInt(300));
                host.kill();
                host.start();
            }
        }
        feeding = false;
        feeder.join();
        await("an output for every input", () -> followed.get() >= inputs.get());
        done = true;
        for (Thread client : clients) client.join();
        await("the clients have stopped", () -> true);

        Kit.say(inputs + " inputs; transactions: " + counts);
        Kit.check(inTransaction > 0, inTransaction + " of " + kills + " kills met an open transaction");
        checkOutput();
        await("compaction at the end", this::tableIsCompacted);
        checkTable();
        host.stop();
        host.complaints().forEach((line, times) -> Kit.say("host, " + times + " times: " + line));
    }

    private static void createTopics() throws Exception {
        var compacted = Map.of("cleanup.policy", "compact", "segment.ms", "300", "min.cleanable.dirty.ratio", "0.01",
            "delete.retention.ms", "5000");
        try (Admin admin = Admin.create(settings(Map.of()))) {
            Kit.get(admin.createTopics(List.of(
                new NewTopic(Inputs.INPUT, Inputs.PARTITIONS, (short) 1),
                new NewTopic(Inputs.OUTPUT, Inputs.PARTITIONS, (short) 1).configs(Map.of("segment.ms", "2000")),
                new NewTopic(Inputs.TABLE, Inputs.PARTITIONS, (short) 1).configs(compacted))).all());
        }
    }

    private Thread start(String name, Kit.Part work) {
        Thread thread = new Thread(() -> {
            try {
                work.run();
            } catch (Throwable e) {
                failure = e;
            }
        }, name);
        thread.setDaemon(true);
        thread.start();
        clients.add(thread);
        return thread;
    }

    /** Ends early if a client or the host has failed. */
    private void await(String what, BooleanSupplier condition) throws Exception {
        Kit.await(what, PATIENCE_MS, () -> counts + ", " + followed + " outputs of " + inputs + " inputs", () -> {
            if (failure != null) throw new IllegalStateException("a client failed", failure);
            host.alive();
            return condition.getAsBoolean();
        });
    }

    /** Stays a little ahead of the loop, so that the loop is always busy and can catch up at the end. */
    private void feed() throws Exception {
        try (var producer = new KafkaProducer<>(settings(Map.of()), new StringSerializer(), new StringSerializer())) {
            while (feeding) {
                Thread.sleep(20);
                for (int i = 0; i < 40 && inputs.get() < followed.get() + 2000; i++) {
                    int id = inputs.getAndIncrement();
                    producer.send(new ProducerRecord<>(Inputs.INPUT, Inputs.partition(Inputs.key(id)), null, "" + id),
                        (metadata, error) -> {
                            if (error != null) failure = error;
                        });
                }
            }
        }
    }

    private void follow() {
        BitSet seen = new BitSet();
        try (var consumer = reader(Inputs.OUTPUT, COMMITTED)) {
            while (!done) {
                consumer.poll(Duration.ofMillis(100)).forEach(record -> markOutput(seen, record));
                followed.set(seen.cardinality());
            }
        }
    }

    private static void markOutput(BitSet seen, ConsumerRecord<String, String> record) {
        int id = Integer.parseInt(record.key());
        if (Inputs.POISON.equals(record.value())) throw new Kit.Fail("an aborted record was delivered: " + record);
        if (seen.get(id)) throw new Kit.Fail("an input has a second output: " + record);
        seen.set(id);
    }

    private void checkOutput() {
        BitSet seen = new BitSet();
        read(Inputs.OUTPUT, COMMITTED).forEach(record -> markOutput(seen, record));
        Kit.eq(inputs.get(), seen.nextClearBit(0), "inputs with exactly one output");
        Kit.eq(inputs.get(), seen.cardinality(), "outputs");
        int aborted = read(Inputs.OUTPUT, UNCOMMITTED).size() - inputs.get();
        Kit.check(counts.aborted.get() > 0 && aborted >= counts.aborted.get(), "the log holds " + aborted + " aborted outputs");
    }

    /** Without compaction the table has at least one record for each output. */
    private boolean tableIsCompacted() {
        int outputs = followed.get();
        return read(Inputs.TABLE, UNCOMMITTED).size() < outputs / 2;
    }

    private void checkTable() {
        Map<Integer, String> expected = new HashMap<>();
        for (int id = 0; id < inputs.get(); id++) expected.put(Inputs.key(id), Inputs.value(id));
        Map<Integer, String> actual = new HashMap<>();
        var records = read(Inputs.TABLE, COMMITTED);
        for (var record : records) {
            if (Inputs.POISON.equals(record.value())) throw new Kit.Fail("an aborted record was delivered: " + record);
            actual.put(Integer.valueOf(record.key()), record.value());
        }
        Kit.eq(List.of(), expected.keySet().stream().filter(key -> !Objects.equals(expected.get(key), actual.get(key)))
            .limit(10).map(key -> key + " has " + actual.get(key) + " instead of " + expected.get(key)).toList(),
            "keys with a wrong last value");
        Kit.say("the table keeps " + records.size() + " of " + inputs + " committed records for " + expected.size()
            + " keys, of which " + (expected.size() - actual.size()) + " are gone with their tombstones");
    }

    private static KafkaConsumer<String, String> reader(String topic, String isolation) {
        var consumer = new KafkaConsumer<>(
            settings(Map.of("isolation.level", isolation, "auto.offset.reset", "none", "fetch.max.wait.ms", 50)),
            new StringDeserializer(), new StringDeserializer());
        consumer.assign(IntStream.range(0, Inputs.PARTITIONS).mapToObj(p -> new TopicPartition(topic, p)).toList());
        consumer.assignment().forEach(partition -> consumer.seek(partition, 0));
        return consumer;
    }

    private static List<ConsumerRecord<String, String>> read(String topic, String isolation) {
        List<ConsumerRecord<String, String>> records = new ArrayList<>();
        try (var consumer = reader(topic, isolation)) {
            var ends = consumer.endOffsets(consumer.assignment());
            long deadline = System.currentTimeMillis() + PATIENCE_MS;
            while (ends.entrySet().stream().anyMatch(end -> consumer.position(end.getKey()) < end.getValue())) {
                if (System.currentTimeMillis() > deadline) throw new Kit.Fail("cannot read " + topic + " up to " + ends);
                consumer.poll(Duration.ofMillis(100)).forEach(records::add);
            }
        }
        return records;
    }
}
