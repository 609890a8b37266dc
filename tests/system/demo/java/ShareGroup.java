package demo;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;

/** A queue of emails. Its members accept most, release some, renew the locks of slow ones and reject a few. */
final class ShareGroup implements Workload {
    private static final Traffic.Topic EMAILS = new Traffic.Topic("emails", 3, 6, Duration.ofSeconds(30), false);
    private static final String DEAD_LETTERS = "dlq.emails";
    private static final int SIZE = 3;
    private static final int RENEWALS = 3;

    @Override
    public String group() {
        return "email-delivery";
    }

    @Override
    public void start(Clients clients, Admin admin) throws Exception {
        clients.traffic.feed(admin, EMAILS);
        Traffic.create(admin, DEAD_LETTERS, 1, Map.of("errors.deadletterqueue.group.enable", "true"));
        Clients.configureGroup(admin, group(), Map.of("share.auto.offset.reset", "earliest",
            "share.delivery.count.limit", "3", "errors.deadletterqueue.topic.name", DEAD_LETTERS,
            "errors.deadletterqueue.copy.record.enable", "true"));
        for (int number = 1; number <= SIZE; number++) clients.keep(member(clients, number));
        var letters = new TopicPartition(DEAD_LETTERS, 0);
        Clients.await("the first dead letter",
            () -> admin.listOffsets(Map.of(letters, OffsetSpec.latest())).all().get().get(letters).offset() > 0);
        Clients.await("the members of " + group(),
            () -> admin.describeShareGroups(List.of(group())).all().get().get(group()).members().size() == SIZE);
    }

    @Override
    public AutoCloseable visit(Clients clients) {
        return member(clients, SIZE + 1);
    }

    @Override
    public Duration absence() {
        return Duration.ofSeconds(50);
    }

    @Override
    public Duration stay() {
        return Duration.ofSeconds(60);
    }

    private AutoCloseable member(Clients clients, int number) {
        var settings = clients.settings("mailer-" + number, Map.of("group.id", group(),
            "share.acknowledgement.mode", "explicit", "share.acquire.mode", "record_limit", "max.poll.records", 20));
        var closed = new CountDownLatch(1);
        Thread thread = Clients.spawn("mailer-" + number, () -> {
            Map<String, Integer> renewals = new HashMap<>();
            try (var consumer = new KafkaShareConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
                consumer.subscribe(List.of(EMAILS.name()));
                while (closed.getCount() > 0) {
                    var records = consumer.poll(Duration.ofMillis(500));
                    // Sending takes a while, so some records are always in flight.
                    closed.await(1, TimeUnit.SECONDS);
                    for (var record : records) consumer.acknowledge(record, outcome(record, renewals));
                    consumer.commitSync();
                }
            }
        });
        return () -> {
            closed.countDown();
            thread.join();
        };
    }

    private static AcknowledgeType outcome(ConsumerRecord<String, String> record, Map<String, Integer> renewals) {
        long kind = record.offset() % 50;
        if (kind == 3) return AcknowledgeType.REJECT;
        // This one fails until it reaches the delivery count limit.
        if (kind == 28) return AcknowledgeType.RELEASE;
        if (kind % 10 == 5 && record.deliveryCount().orElse((short) 1) == 1) return AcknowledgeType.RELEASE;
        if (kind == 1) {
            String key = record.partition() + "@" + record.offset();
            if (renewals.merge(key, 1, Integer::sum) <= RENEWALS) return AcknowledgeType.RENEW;
            renewals.remove(key);
        }
        return AcknowledgeType.ACCEPT;
    }
}
