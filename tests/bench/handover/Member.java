// The member program for the Java clients, with default settings. members.py describes its input and output.
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.Topology;
import org.apache.kafka.streams.processor.api.Processor;
import org.apache.kafka.streams.processor.api.ProcessorContext;
import org.apache.kafka.streams.processor.api.Record;

public final class Member implements ConsumerRebalanceListener {
    private static final Duration POLL = Duration.ofMillis(100);
    private static final ByteArrayDeserializer BYTES = new ByteArrayDeserializer();

    private final String name;
    private final Map<String, Object> settings = new HashMap<>();
    private final long revokeMs;
    private final Set<Integer> unread = ConcurrentHashMap.newKeySet();
    private final CompletableFuture<Void> closing = new CompletableFuture<>();

    private Member(String[] words) {
        name = words[1];
        for (int at = 5; at < words.length; at++) {
            settings.put(words[at].split("=")[0], words[at].split("=")[1]);
        }
        revokeMs = Long.parseLong((String) settings.getOrDefault("revoke.ms", "0"));
        settings.remove("revoke.ms");
    }

    private static void say(String member, String word, List<Integer> partitions) {
        Instant now = Instant.now();
        var line = new StringBuilder(
                String.format(Locale.ROOT, "%d.%09d %s %s", now.getEpochSecond(), now.getNano(), member, word));
        partitions.forEach(partition -> line.append(' ').append(partition));
        System.out.println(line);
    }

    private static List<Integer> numbers(Collection<TopicPartition> partitions) {
        return partitions.stream().map(TopicPartition::partition).toList();
    }

    private void changed(String word, List<Integer> partitions) {
        if (word.equals("assign")) {
            unread.addAll(partitions);
        } else {
            unread.removeAll(partitions);
        }
        say(name, word, partitions);
    }

    private void read(int partition) {
        if (unread.remove(partition)) {
            say(name, "read", List.of(partition));
        }
    }

    @Override
    public void onPartitionsAssigned(Collection<TopicPartition> partitions) {
        changed("assign", numbers(partitions));
    }

    @Override
    public void onPartitionsRevoked(Collection<TopicPartition> partitions) {
        if (revokeMs > 0 && !partitions.isEmpty()) {
            say(name, "revoking", numbers(partitions));
            new CompletableFuture<>().completeOnTimeout(null, revokeMs, TimeUnit.MILLISECONDS).join();
        }
        changed("revoke", numbers(partitions));
    }

    @Override
    public void onPartitionsLost(Collection<TopicPartition> partitions) {
        changed("lost", numbers(partitions));
    }

    /** A Streams task owns its partition from init() to close(). */
    private final class Task implements Processor<byte[], byte[], Void, Void> {
        private int partition;

        @Override
        public void init(ProcessorContext<Void, Void> context) {
            partition = context.taskId().partition();
            changed("assign", List.of(partition));
        }

        @Override
        public void process(Record<byte[], byte[]> record) {
            read(partition);
        }

        @Override
        public void close() {
            changed("revoke", List.of(partition));
        }
    }

    private void consume(String bootstrap, String protocol, String group, String topic) {
        settings.putAll(Map.of("bootstrap.servers", bootstrap, "group.id", group, "group.protocol", protocol));
        try (var consumer = new KafkaConsumer<>(settings, BYTES, BYTES)) {
            consumer.subscribe(List.of(topic), this);
            while (!closing.isDone()) {
                numbers(consumer.poll(POLL).partitions()).forEach(this::read);
            }
        }
    }

    private void share(String bootstrap, String group, String topic) {
        Map<String, Object> settings = Map.of("bootstrap.servers", bootstrap, "group.id", group);
        try (var consumer = new KafkaShareConsumer<>(settings, BYTES, BYTES)) {
            consumer.subscribe(List.of(topic));
            while (!closing.isDone()) {
                var records = consumer.poll(POLL);
                if (!records.isEmpty()) {
                    say(name, "read", numbers(records.partitions()));
                }
            }
        }
    }

    private void stream(String bootstrap, String group, String topic) {
        var settings = new Properties();
        settings.putAll(Map.of("bootstrap.servers", bootstrap, "application.id", group, "group.protocol", "streams",
                "state.dir", System.getProperty("java.io.tmpdir") + "/streams-" + name));
        var topology = new Topology().addSource("in", BYTES, BYTES, topic).addProcessor("task", Task::new, "in");
        try (var streams = new KafkaStreams(topology, settings)) {
            streams.start();
            closing.join();
        }
    }

    private void run(String bootstrap, String protocol, String group, String topic) {
        switch (protocol) {
            case "streams" -> stream(bootstrap, group, topic);
            case "share" -> share(bootstrap, group, topic);
            default -> consume(bootstrap, protocol, group, topic);
        }
        say(name, "closed", List.of());
    }

    public static void main(String[] args) throws IOException {
        Thread.setDefaultUncaughtExceptionHandler((thread, failure) -> {
            failure.printStackTrace();
            Runtime.getRuntime().halt(1);
        });
        Map<String, Member> members = new HashMap<>();
        var input = new BufferedReader(new InputStreamReader(System.in));
        say("-", "ready", List.of());
        for (String line = input.readLine(); line != null; line = input.readLine()) {
            String[] words = line.split(" ");
            if (words[0].equals("close")) {
                members.remove(words[1]).closing.complete(null);
            } else {
                var member = new Member(words);
                members.put(member.name, member);
                new Thread(() -> member.run(args[0], words[2], words[3], words[4])).start();
            }
        }
        Runtime.getRuntime().halt(0);
    }
}
