// The Java consumers of clients.py, which decides when each polls and commits. The process ends with its input.
// Each line of the input is a command, and NAME is a consumer:
//   NAME join TOPIC,... KEY=VALUE...
//   NAME poll                                    Polls until it has records, and prints `NAME records RECORD...`.
//   NAME commit sync|async TOPIC:PARTITION:OFFSET...   Prints `NAME refused` if the commit fails.
//   NAME resume                                  Ends a revocation.
//   NAME close                                   Prints `NAME closed`.
// A rebalance prints `NAME gain TOPIC:PARTITION...` or `NAME lose TOPIC:PARTITION...`. A RECORD is TOPIC:PARTITION:OFFSET:VALUE.
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;

public final class Consumers implements ConsumerRebalanceListener {
    private final String name;
    private final BlockingQueue<List<String>> commands = new LinkedBlockingQueue<>();
    private KafkaConsumer<String, String> consumer;
    private boolean isPolling;
    private boolean isRevoking;
    private boolean isClosing;

    private Consumers(String name) {
        this.name = name;
        Thread.ofPlatform().daemon().start(this::run);
    }

    private void run() {
        while (!isClosing) {
            if (isPolling && commands.isEmpty()) {
                poll();
            } else {
                followCommand();
            }
        }
        consumer.close();
        print("closed", Stream.of());
    }

    private void followCommand() {
        List<String> words;
        try {
            words = commands.take();
        } catch (InterruptedException failure) {
            throw new IllegalStateException(failure);
        }
        switch (words.getFirst()) {
            case "join" -> join(words.get(1), words.stream().skip(2));
            case "poll" -> isPolling = true;
            case "commit" -> commit(words.get(1).equals("sync"), words.stream().skip(2));
            case "resume" -> isRevoking = false;
            case "close" -> isClosing = true;
            default -> throw new IllegalArgumentException(words.getFirst());
        }
    }

    private void join(String topics, Stream<String> pairs) {
        Map<String, Object> settings = pairs.map(pair -> pair.split("=")).collect(Collectors.toMap(pair -> pair[0], pair -> pair[1]));
        consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
        consumer.subscribe(List.of(topics.split(",")), this);
    }

    private void poll() {
        var records = consumer.poll(Duration.ofMillis(250));
        if (!records.isEmpty()) {
            isPolling = false;
            print("records", StreamSupport.stream(records.spliterator(), false)
                    .map(one -> one.topic() + ":" + one.partition() + ":" + one.offset() + ":" + one.value()));
        }
    }

    private void commit(boolean waits, Stream<String> words) {
        var offsets = words.map(word -> word.split(":")).collect(Collectors.toMap(
                parts -> new TopicPartition(parts[0], Integer.parseInt(parts[1])), parts -> new OffsetAndMetadata(Long.parseLong(parts[2]))));
        try {
            if (waits) {
                consumer.commitSync(offsets);
            } else {
                consumer.commitAsync(offsets, (_, failure) -> reportRefusal(failure));
            }
        } catch (KafkaException failure) {
            reportRefusal(failure);
        }
    }

    private void reportRefusal(Exception failure) {
        if (failure != null) {
            print("refused", Stream.of());
        }
    }

    @Override
    public void onPartitionsAssigned(Collection<TopicPartition> partitions) {
        print("gain", partitions.stream().map(one -> one.topic() + ":" + one.partition()));
    }

    @Override
    public void onPartitionsRevoked(Collection<TopicPartition> partitions) {
        print("lose", partitions.stream().map(one -> one.topic() + ":" + one.partition()));
        isRevoking = true;
        while (isRevoking) {
            followCommand();
        }
    }

    private void print(String what, Stream<String> words) {
        IO.println(name + " " + what + " " + words.collect(Collectors.joining(" ")));
    }

    static void main() {
        Thread.setDefaultUncaughtExceptionHandler((_, failure) -> {
            failure.printStackTrace();
            Runtime.getRuntime().halt(2);
        });
        var all = new HashMap<String, Consumers>();
        for (String line = IO.readln(); line != null; line = IO.readln()) {
            var words = List.of(line.split(" "));
            all.computeIfAbsent(words.getFirst(), Consumers::new).commands.add(words.subList(1, words.size()));
        }
    }
}
