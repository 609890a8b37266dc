// Run by tests/bench/streams-restart.sh. Restarts a Spring Kafka application of one instance, and then one of two.
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.IntegerSerializer;
import org.apache.kafka.common.serialization.Serdes;
import org.springframework.kafka.config.KafkaStreamsConfiguration;
import org.springframework.kafka.config.StreamsBuilderFactoryBean;

public final class Restart {
    private static final int TASKS = 4;

    private final String name;
    private final String server;
    private final Map<Integer, String> owners = new ConcurrentHashMap<>();

    private Restart(String name, String server) {
        this.name = name;
        this.server = server;
    }

    private StreamsBuilderFactoryBean start(String instance) throws Exception {
        var bean = new StreamsBuilderFactoryBean(new KafkaStreamsConfiguration(Map.of("bootstrap.servers", server, "application.id", name,
                "group.protocol", "streams", "state.dir", System.getProperty("java.io.tmpdir") + "/" + instance,
                "default.key.serde", Serdes.IntegerSerde.class, "default.value.serde", Serdes.IntegerSerde.class)));
        bean.afterPropertiesSet();
        bean.getObject().<Integer, Integer>stream(name).peek((task, value) -> owners.put(task, instance)).groupByKey().count();
        bean.afterSingletonsInstantiated();
        bean.start();
        return bean;
    }

    /** Returns the seconds until every task has processed a record, and `instance` one of them. */
    private double awaitRecords(String instance) throws InterruptedException {
        long began = System.nanoTime();
        for (owners.clear(); owners.size() < TASKS || !owners.containsValue(instance); Thread.sleep(10)) {
            if (System.nanoTime() - began > TimeUnit.MINUTES.toNanos(3)) {
                throw new IllegalStateException("the tasks of " + name + " have the owners " + owners);
            }
        }
        return (System.nanoTime() - began) / 1e9;
    }

    private void run() throws Exception {
        Map<String, Object> connection = Map.of("bootstrap.servers", server);
        Admin.create(connection).createTopics(List.of(new NewTopic(name, TASKS, (short) 1))).all().get();
        var producer = new KafkaProducer<>(connection, new IntegerSerializer(), new IntegerSerializer());
        Executors.newSingleThreadScheduledExecutor().scheduleAtFixedRate(
                () -> IntStream.range(0, TASKS).forEach(task -> producer.send(new ProducerRecord<>(name, task, task, 0))), 0, 50, TimeUnit.MILLISECONDS);
        for (String instance : List.of("only", "second")) {
            var bean = start(instance);
            awaitRecords(instance);
            bean.stop();
            start(instance);
            System.out.printf("%s: all tasks run %.1f s after the %s instance has started again%n", name, awaitRecords(instance), instance);
        }
    }

    public static void main(String[] args) throws Exception {
        Thread.currentThread().setUncaughtExceptionHandler((thread, failure) -> {
            failure.printStackTrace();
            Runtime.getRuntime().halt(1);
        });
        new Restart(args[0], args[1]).run();
        new Restart(args[2], args[3]).run();
        Runtime.getRuntime().halt(0);
    }
}
