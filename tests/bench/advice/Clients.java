// The Java members and all producers of advice.sh. Each line of the input is a command, and the process ends with its input:
//   join GROUP MEMBER RECORDS-A-SECOND KEY=VALUE...   A member prints `GROUP PARTITION VALUE` for each processed record.
//   hang GROUP MEMBER
//   producer GROUP KEY=VALUE...
//   send GROUP AGE-IN-SECONDS COUNT...                One count for each partition. A value counts its partition's records.
//   flush GROUP, commit GROUP                         Both print `GROUP` when they are done.
// A group's topic has the group's name. librdkafka's producer would cost the broker a request for each partition.
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.IntegerDeserializer;
import org.apache.kafka.common.serialization.IntegerSerializer;

public final class Clients {
    private static final Set<List<String>> HUNG = ConcurrentHashMap.newKeySet();

    private static final class Source {
        private final Executor thread = Executors.newSingleThreadExecutor(Thread.ofPlatform().daemon().factory());
        private final Map<Integer, Integer> sent = new HashMap<>();
        private KafkaProducer<Integer, Integer> producer;

        void follow(String[] words) {
            switch (words[0]) {
                case "producer" -> open(settings(words, 2));
                case "send" -> send(words);
                case "flush" -> {
                    producer.flush();
                    IO.println(words[1]);
                }
                case "commit" -> {
                    producer.commitTransaction();
                    producer.beginTransaction();
                    IO.println(words[1]);
                }
                default -> throw new IllegalArgumentException(words[0]);
            }
        }

        private void open(Map<String, Object> settings) {
            producer = new KafkaProducer<>(settings, new IntegerSerializer(), new IntegerSerializer());
            if (settings.containsKey("transactional.id")) {
                producer.initTransactions();
                producer.beginTransaction();
            }
        }

        private void send(String[] words) {
            long timestamp = System.currentTimeMillis() - 1000 * Long.parseLong(words[2]);
            for (int partition = 0; partition < words.length - 3; partition++) {
                for (int left = Integer.parseInt(words[3 + partition]); left > 0; left--) {
                    producer.send(new ProducerRecord<>(words[1], partition, timestamp, null, sent.merge(partition, 1, Integer::sum)));
                }
            }
        }
    }

    private static Map<String, Object> settings(String[] words, int first) {
        return Arrays.stream(words).skip(first).map(word -> word.split("=")).collect(Collectors.toMap(pair -> pair[0], pair -> pair[1]));
    }

    private static void consume(String[] words) {
        var name = List.of(words[1], words[2]);
        double seconds = 1 / Double.parseDouble(words[3]);
        var worker = new Worker();
        try (var consumer = new KafkaConsumer<>(settings(words, 4), new IntegerDeserializer(), new IntegerDeserializer())) {
            consumer.subscribe(List.of(words[1]));
            while (true) {
                for (var record : consumer.poll(Duration.ofSeconds(1))) {
                    worker.work(HUNG.contains(name) ? Duration.ofDays(1).toSeconds() : seconds);
                    IO.println(words[1] + " " + record.partition() + " " + record.value());
                }
            }
        }
    }

    static void main() {
        Driver.haltOnFailure();
        var sources = new HashMap<String, Source>();
        for (String line = IO.readln(); line != null; line = IO.readln()) {
            String[] words = line.split(" ");
            switch (words[0]) {
                case "join" -> Thread.ofPlatform().daemon().start(() -> consume(words));
                case "hang" -> HUNG.add(List.of(words[1], words[2]));
                default -> {
                    Source source = sources.computeIfAbsent(words[1], _ -> new Source());
                    source.thread.execute(() -> source.follow(words));
                }
            }
        }
    }
}
