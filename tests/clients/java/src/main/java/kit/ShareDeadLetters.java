package kit;

import static kit.Kit.*;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.*;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.serialization.StringDeserializer;

/** Records that a share group gives up, as they arrive in its dead-letter topic: all headers, key, value, partition. */
final class ShareDeadLetters {
    private static final int PARTITIONS = 3, LETTER_PARTITIONS = 2, RECORDS = 30, LIMIT = 2;
    private static final Map<String, String> REASONS = Map.of("rejected", "Offset rejected by client.",
        "released", "Offset delivery count exceeded the threshold.");

    private ShareDeadLetters() { }

    static void run() throws Exception {
        try (Admin admin = admin()) {
            letters(admin, true);
            letters(admin, false);
        }
    }

    /** A third is accepted, a third rejected, a third released until it comes no more. */
    private static String verdict(int record) {
        return List.of("accepted", "rejected", "released").get(record % 9 / 3);
    }

    /** A broker before Kafka 4.4 refuses the topic config, so there the name's prefix is the only guard. */
    private static void createLetterTopic(Admin admin, String name) throws Exception {
        Map<String, String> configs = Map.of("errors.deadletterqueue.group.enable", "true");
        if (System.getenv().getOrDefault("KAFKA_VERSION", "").startsWith("3.")) {
            say("left out on Kafka 3: the topic config errors.deadletterqueue.group.enable");
            configs = Map.of();
        }
        get(admin.createTopics(List.of(new NewTopic(name, LETTER_PARTITIONS, (short) 1).configs(configs))).all());
    }

    private static void letters(Admin admin, boolean copies) throws Exception {
        String topic = topic(admin, fresh("t"), PARTITIONS), letters = "dlq." + topic;
        createLetterTopic(admin, letters);
        String group = Share.group(admin, "share.delivery.count.limit", "" + LIMIT, "errors.deadletterqueue.topic.name",
            letters, "errors.deadletterqueue.copy.record.enable", "" + copies);
        produce(topic, PARTITIONS, 0, RECORDS);
        Set<String> want = new TreeSet<>();
        for (int i = 0; i < RECORDS; i++)
            if (!verdict(i).equals("accepted")) want.add(letter(group, topic, i, copies));
        give(group, topic);
        Set<String> got = read(letters, want.size());
        if (!want.equals(got)) throw new Fail("want " + want + ", got " + got);
        say("ok: " + want.size() + " letters" + (copies ? " with copies" : "") + ", such as " + want.iterator().next());
        Map<TopicPartition, Long> none = new HashMap<>();
        for (int p = 0; p < PARTITIONS; p++) none.put(new TopicPartition(topic, p), 0L);
        awaitEq("lag of the share group", 20_000, none, () -> Share.lags(admin, group));
    }

    private static String letter(String group, String topic, int record, boolean copies) {
        int partition = record % PARTITIONS, deliveries = verdict(record).equals("released") ? LIMIT : 1;
        return partition % LETTER_PARTITIONS + " __dlq.errors.topic=" + topic + " __dlq.errors.partition=" + partition
            + " __dlq.errors.offset=" + record / PARTITIONS + " __dlq.errors.group=" + group
            + " __dlq.errors.delivery.count=" + deliveries + " __dlq.errors.message=" + REASONS.get(verdict(record))
            + (copies ? " k" + record + "=v" + record : " null=null");
    }

    private static void give(String group, String topic) throws Exception {
        int deliveries = 0, want = RECORDS + RECORDS / 10 * 3;
        long end = System.nanoTime() + 40_000_000_000L;
        try (var c = Share.consumer(group, topic)) {
            while (deliveries < want) {
                if (System.nanoTime() > end) throw new Fail("only " + deliveries + " deliveries of " + want);
                for (var r : c.poll(Duration.ofMillis(200))) {
                    deliveries++;
                    c.acknowledge(r, switch (verdict(Integer.parseInt(r.value().substring(1)))) {
                        case "accepted" -> AcknowledgeType.ACCEPT;
                        case "rejected" -> AcknowledgeType.REJECT;
                        default -> AcknowledgeType.RELEASE;
                    });
                }
                Share.commit(c);
            }
        }
    }

    private static Set<String> read(String topic, int want) {
        Set<String> got = new TreeSet<>();
        int records = 0;
        long end = System.nanoTime() + 20_000_000_000L;
        try (var c = new KafkaConsumer<>(connection(Map.of()),
                new StringDeserializer(), new StringDeserializer())) {
            var partitions = List.of(new TopicPartition(topic, 0), new TopicPartition(topic, 1));
            c.assign(partitions);
            c.seekToBeginning(partitions);
            while (records < want && System.nanoTime() < end) {
                for (var r : c.poll(Duration.ofMillis(200))) {
                    records++;
                    got.add(r.partition() + " " + Arrays.stream(r.headers().toArray()).map(ShareDeadLetters::text)
                        .collect(Collectors.joining(" ")) + " " + r.key() + "=" + r.value());
                }
            }
            records += c.poll(Duration.ofMillis(500)).count();
        }
        if (records != want) throw new Fail(records + " letters of " + want + ": " + got);
        return got;
    }

    private static String text(Header header) {
        return header.key() + "=" + new String(header.value(), StandardCharsets.UTF_8);
    }
}
