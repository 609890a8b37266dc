package demo;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.serialization.StringSerializer;

/** Creates topics and writes to them at a steady rate, with one producer. */
final class Traffic {
    /** A topic that starts with the records of the last `past`. With `skewed`, a few partitions get most of them. */
    record Topic(String name, int partitions, int recordsPerSecond, Duration past, boolean skewed) { }

    private static final List<String> PAGES = List.of("/", "/search", "/cart", "/checkout", "/account", "/offers",
        "/help", "/books", "/garden", "/kitchen", "/music", "/outdoor", "/shoes", "/tools", "/toys", "/healthz");

    private final KafkaProducer<String, String> producer;
    private final Map<String, Topic> topics = new ConcurrentHashMap<>();
    private final Random random = new Random(1);

    Traffic(Map<String, Object> settings) {
        settings.put("linger.ms", 50);
        producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
        Clients.spawn("traffic", () -> {
            while (true) {
                for (Topic topic : topics.values()) write(topic, System.currentTimeMillis());
                Thread.sleep(1000);
            }
        });
    }

    /** Returns false if the topic exists already. */
    static boolean create(Admin admin, String name, int partitions, Map<String, String> configs) throws Exception {
        try {
            admin.createTopics(List.of(new NewTopic(name, partitions, (short) -1).configs(configs))).all().get();
            return true;
        } catch (ExecutionException e) {
            if (e.getCause() instanceof TopicExistsException) return false;
            throw e;
        }
    }

    /** Starts the traffic of a topic. Several workloads may ask for the same one. */
    synchronized void feed(Admin admin, Topic topic) throws Exception {
        if (create(admin, topic.name(), topic.partitions(), Map.of("retention.ms", "" + Duration.ofHours(6).toMillis()))) {
            long now = System.currentTimeMillis();
            for (long time = now - topic.past().toMillis(); time < now; time += 1000) write(topic, time);
            producer.flush();
        }
        topics.put(topic.name(), topic);
    }

    private void write(Topic topic, long time) {
        for (int i = 0; i < topic.recordsPerSecond(); i++) {
            Integer partition = topic.skewed() ? skewedPartition(topic.partitions()) : null;
            producer.send(new ProducerRecord<>(topic.name(), partition, time, "customer-" + random.nextInt(2000),
                PAGES.get(random.nextInt(PAGES.size()))), (written, error) -> {
                    if (error != null) Clients.fail("the producer", error);
                });
        }
    }

    private int skewedPartition(int partitions) {
        int rank = (int) (Math.pow(random.nextDouble(), 2.5) * partitions);
        // The stride spreads the busy partitions over the topic. It shares no factor with any partition count.
        return (2 + rank * 7) % partitions;
    }
}
