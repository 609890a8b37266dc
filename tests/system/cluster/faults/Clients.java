package kit;

import static kit.Kit.get;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.BufferedReader;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartition;

/**
 * Runs all clients of a deployment and records their history: Clients HISTORY BALANCER UPSTREAM STATE-TOPIC SHARDS.
 * It takes commands from standard input, and records each one's result as the event `done`.
 */
public final class Clients {
    private final Traffic traffic;
    private final String upstream, stateTopic;
    private final int shards;
    private final EventProducer producer;
    private final ConfigWriters configs;
    private Admin admin, direct;
    private List<CommittingGroup> committing;
    private List<Workload> workloads;
    private StateTopicCopy copy;
    private volatile boolean finishing;

    private Clients(String[] args) throws IOException {
        ObjectMapper json = new ObjectMapper();
        OutputStream history = new FileOutputStream(args[0], true);
        traffic = new Traffic(event -> {
            try {
                history.write((json.writeValueAsString(event) + "\n").getBytes());
            } catch (IOException failure) {
                throw new UncheckedIOException(failure);
            }
        });
        Kit.boot = args[1];
        upstream = args[2];
        stateTopic = args[3];
        shards = Integer.parseInt(args[4]);
        producer = new EventProducer(traffic, 150);
        configs = new ConfigWriters(traffic);
    }

    public static void main(String[] args) throws IOException {
        Clients clients = new Clients(args);
        BufferedReader commands = new BufferedReader(new InputStreamReader(System.in));
        try {
            for (String line; (line = commands.readLine()) != null;) {
                clients.traffic.record("done", "command", line, "result", clients.run(List.of(line.split(" "))));
            }
        } catch (Throwable failure) {
            failure.printStackTrace();
            clients.traffic.failed(failure.toString());
        }
        Runtime.getRuntime().halt(0);
    }

    private Object run(List<String> words) throws Exception {
        switch (words.get(0)) {
            case "start" -> start(Integer.parseInt(words.get(1)), Integer.parseInt(words.get(2)),
                words.subList(3, words.size()));
            case "churn" -> churn(Long.parseLong(words.get(1)));
            case "rest" -> producer.restNextPartition();
            case "audit" -> configs.audit(words.get(1));
            case "await-replicas" -> Topics.awaitAllInSync(direct);
            case "restore-leaders" -> restoreLeaders();
            case "rest-configs" -> configs.rest(Boolean.parseBoolean(words.get(1)));
            case "delete-state" -> deleteState();
            case "finish" -> finish(words.get(1));
            case "ends" -> {
                return Topics.byNumber(producer.ends());
            }
            case "leaders" -> {
                return leaders();
            }
            case "epochs" -> {
                return epochs();
            }
            default -> throw new Kit.Fail("unknown command " + words);
        }
        return null;
    }

    private void start(int sessionMs, int requestTimeoutMs, List<String> hosts) throws Exception {
        Traffic.COMMON.putAll(Map.of("request.timeout.ms", requestTimeoutMs, "socket.connection.setup.timeout.ms", 3000));
        admin = Admin.create(Traffic.config());
        direct = Admin.create(Traffic.config("bootstrap.servers", upstream));
        Topics.create(admin);
        copy = new StateTopicCopy(traffic, upstream, stateTopic, shards);
        committing = List.of(new CommittingGroup(traffic, "consumer", Map.of()), new CommittingGroup(traffic, "classic",
            Map.of("session.timeout.ms", sessionMs, "heartbeat.interval.ms", 400)));
        workloads = List.of(committing.get(0), committing.get(1), new AcknowledgingGroup(traffic),
            new ExactCount(traffic));
        producer.start();
        for (Workload workload : workloads) workload.start(admin);
        configs.start(hosts, shards);
    }

    /** Lets a third member of each committing group come and go, so that faults meet rebalances. */
    private void churn(long seed) {
        for (CommittingGroup group : committing) {
            Random random = new Random(seed + committing.indexOf(group));
            traffic.spawn("churn of " + group, () -> {
                for (int visit = 0; !finishing; visit++) {
                    double until = Traffic.now() + random.nextDouble(3, 9);
                    group.consume("visitor-" + visit, () -> Traffic.now() < until);
                    Thread.sleep(random.nextLong(2000, 6000));
                }
            });
        }
    }

    private void deleteState() throws Exception {
        Map<TopicPartition, RecordsToDelete> all = new HashMap<>();
        for (int shard = 0; shard < shards; shard++) {
            all.put(new TopicPartition(stateTopic, shard), RecordsToDelete.beforeOffset(-1));
        }
        get(direct.deleteRecords(all).all());
    }

    /** Does now what Kafka would do by itself a while after a broker has returned. */
    private void restoreLeaders() throws Exception {
        Kit.awaitEq("partitions without their preferred leader", 120_000, 0L, () -> {
            get(direct.electLeaders(ElectionType.PREFERRED, null).partitions());
            return Topics.partitions(direct).values().stream()
                .filter(partition -> !partition.replicas().get(0).equals(partition.leader())).count();
        });
    }

    /** Returns the brokers that coordinate the hosts' group and that lead the shards. */
    private Map<String, Object> leaders() throws Exception {
        var group = get(direct.describeClassicGroups(List.of(stateTopic)).all()).get(stateTopic);
        var topic = get(direct.describeTopics(List.of(stateTopic)).allTopicNames()).get(stateTopic);
        return Map.of("coordinator", group.coordinator().id(),
            "shards", topic.partitions().stream().map(partition -> partition.leader().id()).toList());
    }

    /** Returns each group's state, members and epochs. A classic group's generation shows in its commits. */
    private Map<String, Map<String, Object>> epochs() throws Exception {
        Map<String, Object> consumer = new TreeMap<>(), classic = new TreeMap<>(), share = new TreeMap<>(),
            streams = new TreeMap<>();
        var ofConsumer = get(admin.describeConsumerGroups(List.of("consumer")).all()).get("consumer");
        consumer.putAll(Map.of("state", ofConsumer.groupState(), "epoch", ofConsumer.groupEpoch().orElseThrow()));
        ofConsumer.members().forEach(member -> consumer.put(member.consumerId(), member.memberEpoch().orElseThrow()));
        var ofClassic = get(admin.describeClassicGroups(List.of("classic")).all()).get("classic");
        classic.put("state", ofClassic.state());
        ofClassic.members().forEach(member -> classic.put(member.consumerId(),
            member.assignment().topicPartitions().stream().map(TopicPartition::partition).sorted().toList()));
        var ofShare = get(admin.describeShareGroups(List.of("share")).all()).get("share");
        share.putAll(Map.of("state", ofShare.groupState(), "epoch", ofShare.groupEpoch()));
        ofShare.members().forEach(member -> share.put(member.consumerId(), member.memberEpoch()));
        var ofStreams = get(admin.describeStreamsGroups(List.of("count")).all()).get("count");
        streams.putAll(Map.of("state", ofStreams.groupState(), "epoch", ofStreams.groupEpoch()));
        ofStreams.members().forEach(member -> streams.put(member.memberId(), member.memberEpoch()));
        return Map.of("consumer", consumer, "classic", classic, "share", share, "count", streams);
    }

    /** Stops writing, lets the workloads catch up, and reads everything once more. */
    private void finish(String host) throws Exception {
        finishing = true;
        configs.finish();
        Map<TopicPartition, Long> ends = producer.finish();
        for (Workload workload : workloads) workload.awaitEnd(admin, ends);
        for (Workload workload : workloads) workload.audit(admin);
        for (Workload workload : workloads) workload.checkUpstream(direct, ends);
        configs.audit(host);
        copy.finish();
        traffic.record("end", "offsets", Topics.byNumber(ends));
    }
}
