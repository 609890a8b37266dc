package kit;

import static kit.Kit.await;
import static kit.Kit.awaitEq;
import static kit.Kit.get;
import static kit.Kit.say;
import static kit.Topics.NODES;
import static kit.Topics.PROBE;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;

/**
 * Moves leaders and kills brokers and Muster under traffic: GatewayFaults MUSTER PORT FOLDER CLUSTER-SCRIPT. After each
 * fault every workload must go on by itself. Each workload checks its own guarantee, and the prober checks addresses.
 */
public final class GatewayFaults {
    private static final long RECOVERY_MS = 120_000;

    private final String upstream = System.getenv("KAFKA_UPSTREAM"), base = System.getenv("KAFKA_BASE");
    private final String clusterScript;
    private final CrashHost muster;
    private final Traffic traffic = new Traffic(event -> { });
    private final EventProducer producer = new EventProducer(traffic, 35);
    private final List<Workload> workloads = List.of(new CommittingGroup(traffic, "consumer", Map.of()),
        new CommittingGroup(traffic, "classic", Map.of()), new AcknowledgingGroup(traffic), new ExactCount(traffic));
    private Admin admin;

    private GatewayFaults(String[] args) {
        muster = new CrashHost(Integer.parseInt(args[1]), Path.of(args[2]), String.join("\n", args[0], "serve",
            "--upstream", upstream, "--set", "group.initial.rebalance.delay.ms=0",
            "--set", "group.share.min.record.lock.duration.ms=1000"));
        clusterScript = args[3];
        Kit.boot = "127.0.0.1:" + muster.port;
    }

    public static void main(String[] args) {
        int status = 0;
        try {
            new GatewayFaults(args).run();
            System.out.println("PASS gateway faults");
        } catch (Throwable failure) {
            if (!(failure instanceof Kit.Fail)) failure.printStackTrace();
            System.out.println("FAIL gateway faults: " + failure.getMessage());
            status = 1;
        }
        System.out.flush();
        Runtime.getRuntime().halt(status);
    }

    private void run() throws Exception {
        muster.start();
        admin = Admin.create(Traffic.config());
        Topics.create(admin);
        AddressProber prober = new AddressProber(traffic, muster.port, Integer.parseInt(base),
            get(admin.describeTopics(List.of(PROBE)).allTopicNames()).get(PROBE).topicId());
        prober.start();
        producer.start();
        for (Workload workload : workloads) workload.start(admin);
        awaitProgress("the start");

        fault("leaders and coordinators move", this::moveLeaders);
        fault("Muster is killed", this::killMuster);
        int coordinator = get(admin.describeConsumerGroups(List.of("consumer")).all()).get("consumer")
            .coordinator().id();
        fault("broker " + coordinator + " is killed", () -> cluster("kill", List.of(coordinator)));
        fault("Muster is killed while that broker is down", this::killMuster);
        fault("that broker returns and leaders move", () -> {
            cluster("restart", List.of(coordinator));
            Topics.awaitAllInSync(admin);
            moveLeaders();
        });
        fault("all brokers are killed and return", () -> {
            cluster("kill", NODES);
            cluster("restart", NODES);
        });

        Map<TopicPartition, Long> ends = producer.finish();
        traffic.check();
        for (Workload workload : workloads) workload.awaitEnd(admin, ends);
        prober.finish();
        try (Admin direct = Admin.create(Map.<String, Object>of("bootstrap.servers", upstream))) {
            for (Workload workload : workloads) workload.checkUpstream(direct, ends);
        }
        traffic.check();
        muster.stop();
    }

    private void fault(String what, Kit.Part fault) throws Exception {
        say("-- " + what);
        producer.restNextPartition();
        fault.run();
        awaitProgress(what);
        for (Workload workload : workloads) workload.audit(admin);
    }

    /** Waits until every workload has had more work confirmed than could have been in flight. */
    private void awaitProgress(String after) throws Exception {
        Map<Workload, Long> wanted = new HashMap<>();
        for (Workload workload : workloads) wanted.put(workload, workload.confirmed() + 300);
        await("all workloads go on after: " + after, RECOVERY_MS,
            () -> workloads.stream().filter(one -> one.confirmed() < wanted.get(one)).toList() + " stuck", () -> {
                muster.alive();
                traffic.check();
                return workloads.stream().allMatch(one -> one.confirmed() >= wanted.get(one));
            });
    }

    private void killMuster() throws Exception {
        muster.kill();
        muster.start();
    }

    private void cluster(String command, List<Integer> nodes) throws Exception {
        List<Process> running = new ArrayList<>();
        for (int node : nodes) {
            running.add(new ProcessBuilder(clusterScript, command, base, "" + node).inheritIO().start());
        }
        for (Process process : running) {
            if (process.waitFor() != 0) throw new Kit.Fail("cluster.sh " + command + " failed");
        }
    }

    /** Gives every partition another leader. */
    private void moveLeaders() throws Exception {
        Map<TopicPartition, Optional<NewPartitionReassignment>> orders = new HashMap<>();
        Topics.partitions(admin).forEach((partition, info) -> {
            List<Integer> replicas = new ArrayList<>(info.replicas().stream().map(Node::id).toList());
            Collections.rotate(replicas, -1 - replicas.indexOf(info.leader().id()));
            orders.put(partition, Optional.of(new NewPartitionReassignment(replicas)));
        });
        get(admin.alterPartitionReassignments(orders).all());
        awaitEq("partitions that have not moved", 60_000, 0L, () -> {
            get(admin.electLeaders(ElectionType.PREFERRED, orders.keySet()).partitions());
            var now = Topics.partitions(admin);
            return orders.keySet().stream()
                .filter(one -> now.get(one).leader().id() != orders.get(one).get().targetReplicas().get(0)).count();
        });
    }
}
