// The member program for the Java client, Kafka Streams and Pekko. ../group.py describes its arguments and output.
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.kstream.Consumed;
import org.apache.kafka.streams.processor.api.ContextualProcessor;
import org.apache.kafka.streams.processor.api.Record;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.kafka.CommitterSettings;
import org.apache.pekko.kafka.ConsumerMessage;
import org.apache.pekko.kafka.ConsumerSettings;
import org.apache.pekko.kafka.Subscriptions;
import org.apache.pekko.kafka.javadsl.Committer;
import org.apache.pekko.kafka.javadsl.Consumer;

public final class Members {
    private static final Duration POLL = Duration.ofSeconds(1);
    private static final Duration WORK = Duration.ofMillis(50);
    private static final ByteArrayDeserializer BYTES = new ByteArrayDeserializer();

    private final Map<String, String> settings = new HashMap<>();
    private final String group;
    private final String protocol;
    private final String name;

    private Members(String[] args, String name) {
        protocol = args[1];
        group = args[3];
        this.name = name;
        settings.putAll(Map.of("bootstrap.servers", args[2], "client.id", name));
        if (!args[4].equals("0")) {
            settings.put("metadata.max.age.ms", args[4]);
        }
    }

    private void print(int partition, long offset) {
        System.out.println("read " + name + " " + partition + " " + offset);
    }

    private void work(int partition, long offset) {
        print(partition, offset);
        LockSupport.parkNanos(WORK.toNanos());
    }

    private void end(Object why) {
        System.err.println(name + " has ended: " + why);
        Runtime.getRuntime().halt(1);
    }

    private Map<String, String> consumerSettings() {
        settings.putAll(Map.of("group.id", group, "group.protocol", protocol, "auto.offset.reset", "earliest"));
        return settings;
    }

    private void consumer() {
        var consumer = new KafkaConsumer<>(Map.<String, Object>copyOf(consumerSettings()), BYTES, BYTES);
        consumer.subscribe(List.of(group));
        while (true) {
            consumer.poll(POLL).forEach(record -> work(record.partition(), record.offset()));
        }
    }

    private void shareConsumer() {
        settings.put("group.id", group);
        var consumer = new KafkaShareConsumer<>(Map.<String, Object>copyOf(settings), BYTES, BYTES);
        consumer.subscribe(List.of(group));
        while (true) {
            consumer.poll(POLL).forEach(record -> work(record.partition(), record.offset()));
        }
    }

    private void streams() {
        settings.putAll(Map.of("application.id", group, "group.protocol", protocol, "state.dir", name));
        var builder = new StreamsBuilder();
        builder.stream(group, Consumed.with(Serdes.ByteArray(), Serdes.ByteArray()))
                .process(() -> new ContextualProcessor<byte[], byte[], Void, Void>() {
                    @Override
                    public void process(Record<byte[], byte[]> record) {
                        var source = context().recordMetadata().orElseThrow();
                        work(source.partition(), source.offset());
                    }
                });
        var streams = new KafkaStreams(builder.build(), new StreamsConfig(settings));
        streams.setStateListener((state, before) -> {
            if (state.hasCompletedShutdown()) {
                end(state);
            }
        });
        streams.start();
    }

    /** The stream works on its buffer, and commits in batches, while an actor polls. */
    private void pekko() {
        var system = ActorSystem.create(name);
        Consumer.committableSource(ConsumerSettings.create(system, BYTES, BYTES).withProperties(consumerSettings()),
                        Subscriptions.topics(group))
                .throttle(1, WORK)
                .map(message -> {
                    print(message.record().partition(), message.record().offset());
                    return (ConsumerMessage.Committable) message.committableOffset();
                })
                .runWith(Committer.sink(CommitterSettings.create(system)), system)
                .whenComplete((done, failure) -> end(failure));
    }

    private void run(String client) {
        try {
            switch (client) {
                case "streams" -> streams();
                case "pekko" -> pekko();
                default -> {
                    if (protocol.equals("share")) {
                        shareConsumer();
                    } else {
                        consumer();
                    }
                }
            }
        } catch (RuntimeException failure) {
            failure.printStackTrace();
            end(failure);
        }
    }

    public static void main(String[] args) {
        for (String name : List.of(args).subList(5, args.length)) {
            new Thread(() -> new Members(args, name).run(args[0]), name).start();
        }
    }
}
