package kit;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListMap;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.DescribeClusterRequestData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.DescribeClusterRequest;
import org.apache.kafka.common.requests.DescribeClusterResponse;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.requests.FindCoordinatorRequest;
import org.apache.kafka.common.requests.FindCoordinatorResponse;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.MetadataResponse;
import org.apache.kafka.common.requests.ProduceRequest;
import org.apache.kafka.common.requests.ProduceResponse;
import org.apache.kafka.common.requests.RequestHeader;

/**
 * Checks that no upstream address reaches a client. It sends every request whose response can hold an address to each
 * of Muster's ports, and it watches where the real clients in this process connect to.
 */
final class AddressProber {
    private final Traffic traffic;
    private final int bootstrapPort, firstUpstreamPort;
    private final Uuid topicId;
    private final Map<String, Integer> addressesByApi = new ConcurrentSkipListMap<>();
    private final Set<Integer> connectedPorts = new TreeSet<>();
    private final List<Thread> threads = new ArrayList<>();
    private volatile boolean stopped;

    AddressProber(Traffic traffic, int bootstrapPort, int firstUpstreamPort, Uuid topicId) {
        this.traffic = traffic;
        this.bootstrapPort = bootstrapPort;
        this.firstUpstreamPort = firstUpstreamPort;
        this.topicId = topicId;
    }

    private int portOf(int node) {
        return bootstrapPort + 1 + node;
    }

    void start() {
        repeat("connections", this::checkConnections);
        for (int port : List.of(bootstrapPort, portOf(1), portOf(2), portOf(3))) {
            repeat("prober-" + port, () -> {
                try (Socket socket = new Socket("127.0.0.1", port)) {
                    socket.setSoTimeout(5000);
                    socket.setTcpNoDelay(true);
                    probe(socket);
                } catch (IOException down) {
                    System.err.println("cannot probe port " + port + " now: " + down);
                }
            });
        }
    }

    private void repeat(String name, Kit.Part work) {
        threads.add(traffic.spawn(name, () -> {
            while (!stopped) {
                work.run();
                Thread.sleep(400);
            }
        }));
    }

    void finish() throws InterruptedException {
        stopped = true;
        for (Thread thread : threads) thread.join();
        traffic.check();
        Kit.eq(Set.of("DescribeCluster", "Fetch", "FindCoordinator", "Metadata", "Produce"), addressesByApi.keySet(),
            "APIs whose addresses were checked");
        Kit.check(connectedPorts.containsAll(Topics.NODES.stream().map(this::portOf).toList()),
            "clients connected to " + connectedPorts + " and were told only Muster's addresses: " + addressesByApi);
    }

    private void told(String api, int node, int port) {
        if (node < 0 && port <= 0) return;
        if (port != portOf(node)) traffic.violated(api + " names port " + port + " for node " + node);
        addressesByApi.merge(api, 1, Integer::sum);
    }

    /** Sends a request once, without the retries of a client, and returns its response. */
    static <T extends AbstractResponse> T ask(Socket socket, AbstractRequest request, Class<T> type)
            throws IOException {
        RequestHeader header = new RequestHeader(request.apiKey(), request.version(), "prober", 0);
        ByteBuffer bytes = request.serializeWithHeader(header);
        DataOutputStream out = new DataOutputStream(socket.getOutputStream());
        out.writeInt(bytes.remaining());
        out.write(bytes.array(), bytes.arrayOffset() + bytes.position(), bytes.remaining());
        DataInputStream in = new DataInputStream(socket.getInputStream());
        byte[] response = new byte[in.readInt()];
        in.readFully(response);
        return type.cast(AbstractResponse.parseResponse(ByteBuffer.wrap(response), header));
    }

    private void probe(Socket socket) throws IOException {
        ask(socket, new MetadataRequest.Builder(List.of(Topics.PROBE), false).build((short) 12),
            MetadataResponse.class).brokers().forEach(node -> told("Metadata", node.id(), node.port()));
        ask(socket, new DescribeClusterRequest(new DescribeClusterRequestData(), (short) 1),
            DescribeClusterResponse.class).nodes().forEach((id, node) -> told("DescribeCluster", id, node.port()));
        for (byte keyType = 0; keyType < 2; keyType++) {
            var find = new FindCoordinatorRequestData().setKeyType(keyType).setCoordinatorKeys(List.of("a", "b"));
            ask(socket, new FindCoordinatorRequest.Builder(find).build((short) 4), FindCoordinatorResponse.class)
                .coordinators().forEach(found -> told("FindCoordinator", found.nodeId(), found.port()));
        }

        // A broker that does not lead the partition names its leader.
        ProduceRequestData produce = ((ProduceRequest) Wire.produceRequest(Topics.PROBE, new byte[1])).data();
        ask(socket, new ProduceRequest(produce.setAcks((short) 1), (short) 11), ProduceResponse.class).data()
            .nodeEndpoints().forEach(node -> told("Produce", node.nodeId(), node.port()));
        var partition = new FetchRequestData.FetchPartition().setCurrentLeaderEpoch(0).setPartitionMaxBytes(1);
        var fetch = new FetchRequestData().setTopics(List.of(
            new FetchRequestData.FetchTopic().setTopicId(topicId).setPartitions(List.of(partition))));
        ask(socket, new FetchRequest(fetch, (short) 16), FetchResponse.class).data().nodeEndpoints()
            .forEach(node -> told("Fetch", node.nodeId(), node.port()));
    }

    private void checkConnections() throws IOException {
        Set<String> ownSockets = new HashSet<>();
        try (var descriptors = Files.newDirectoryStream(Path.of("/proc/self/fd"))) {
            for (Path descriptor : descriptors) {
                try {
                    ownSockets.add(Files.readSymbolicLink(descriptor).toString());
                } catch (NoSuchFileException closedMeanwhile) {
                    continue;
                }
            }
        }
        for (Path table : List.of(Path.of("/proc/self/net/tcp"), Path.of("/proc/self/net/tcp6"))) {
            if (!Files.exists(table)) continue;
            for (String line : Files.readAllLines(table)) {
                String[] columns = line.trim().split(" +");
                if (!ownSockets.contains("socket:[" + columns[9] + "]")) continue;
                int port = Integer.parseInt(columns[2].substring(columns[2].indexOf(':') + 1), 16);
                connectedPorts.add(port);
                if (Topics.NODES.contains(port - firstUpstreamPort + 1)) {
                    traffic.violated("a client connected to the upstream at port " + port);
                }
            }
        }
    }
}
