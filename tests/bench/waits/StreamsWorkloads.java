// Run by ../streams-workloads.sh with the arguments MUSTER SECONDS.
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.ExecutionException;
import java.util.function.DoubleUnaryOperator;
import java.util.function.IntBinaryOperator;
import java.util.function.IntToDoubleFunction;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.kstream.Consumed;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.state.Stores;

public final class StreamsWorkloads {
    /** The rate is by task, and the cost by instance and task. The target is the worst wait allowed, given that of `balanced`. */
    private record Workload(String name, IntToDoubleFunction rate, IntBinaryOperator costMs, DoubleUnaryOperator target) { }

    private static final int INSTANCES = 3;
    private static final int PARTITIONS = 6;
    private static final List<Workload> WORKLOADS = List.of(
            // One sub-topology has many cheap records with uneven keys, and the other has few expensive ones.
            new Workload("costs", task -> task == 0 ? 60 : task < PARTITIONS ? 12 : 1.75, (instance, task) -> task < PARTITIONS ? 0 : 200,
                    balanced -> Math.max(balanced + 10, 1.15 * balanced)),
            new Workload("slow", task -> 3.6, (instance, task) -> instance == 0 ? 120 : 40, balanced -> balanced / 2));

    private final String name;
    private final Workload workload;
    private final Traffic traffic;
    private volatile boolean hasBegun;

    private StreamsWorkloads(Server server, Workload workload, String assignor) throws ExecutionException, InterruptedException {
        name = workload.name() + "." + assignor;
        this.workload = workload;
        var topics = List.of(name + 0, name + 1);
        traffic = new Traffic(server, topics, PARTITIONS);
        server.configure(name, "streams.num.standby.replicas", "1");
        server.configure(name, "streams.assignor.name", "balanced");
        for (int instance = 0; instance < INSTANCES; instance++) {
            instance(server, topics, instance).start();
        }
    }

    private KafkaStreams instance(Server server, List<String> topics, int instance) {
        var worker = new Worker();
        var builder = new StreamsBuilder();
        for (String topic : topics) {
            builder.stream(topic, Consumed.with(Serdes.Integer(), Serdes.Integer())).peek((task, serial) -> {
                worker.work(hasBegun ? workload.costMs().applyAsInt(instance, task) / 1e3 : 0);
                traffic.processed(instance, task, serial);
            }).groupByKey().count(Materialized.as(Stores.inMemoryKeyValueStore("counts-" + topic)));
        }
        var settings = new Properties();
        settings.putAll(Map.of("bootstrap.servers", server.address(), "application.id", name, "group.protocol", "streams",
                "client.id", name + "-" + instance, "state.dir", System.getProperty("java.io.tmpdir") + "/" + instance,
                "main.consumer.max.poll.records", "50", "poll.ms", "500"));
        return new KafkaStreams(builder.build(), settings);
    }

    private void begin() {
        traffic.begin(workload.rate());
        hasBegun = true;
    }

    /** Prints the application's row, and returns its worst wait. */
    private double report() {
        var waits = traffic.waits(task -> true);
        System.out.printf("%-16s%8.1f%8.1f%8d%n", name, waits.worst(), waits.mean(), traffic.moves());
        return waits.worst();
    }

    public static void main(String[] args) throws ExecutionException, InterruptedException {
        Driver.haltOnFailure();
        Server muster = Server.at(args[0]);
        var applications = new ArrayList<StreamsWorkloads>();
        for (Workload workload : WORKLOADS) {
            applications.add(new StreamsWorkloads(muster, workload, "balanced"));
            applications.add(new StreamsWorkloads(muster, workload, "lag-aware"));
        }
        var driver = new Driver(applications.stream().map(application -> application.traffic).toList());
        driver.awaitEven(INSTANCES);
        for (Workload workload : WORKLOADS) {
            muster.configure(workload.name() + ".lag-aware", "streams.assignor.name", "lag-aware");
        }
        applications.forEach(StreamsWorkloads::begin);
        driver.run(Integer.parseInt(args[1]));

        System.out.printf("%-16s%8s%8s%8s%n", "Waits in seconds", "worst", "mean", "moves");
        var worst = applications.stream().map(StreamsWorkloads::report).toList();
        boolean areAllMet = true;
        for (int index = 0; index < WORKLOADS.size(); index++) {
            double target = WORKLOADS.get(index).target().applyAsDouble(worst.get(2 * index));
            boolean isMet = worst.get(2 * index + 1) <= target;
            System.out.printf("%s %s: the worst wait under lag-aware is %.1f s; the target is %.1f s%n",
                    isMet ? "ok" : "FAIL", WORKLOADS.get(index).name(), worst.get(2 * index + 1), target);
            areAllMet &= isMet;
        }
        driver.exit(areAllMet);
    }
}
