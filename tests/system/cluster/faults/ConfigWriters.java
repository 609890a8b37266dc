package kit;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DescribeConfigsRequest;
import org.apache.kafka.common.requests.DescribeConfigsResponse;
import org.apache.kafka.common.requests.IncrementalAlterConfigsRequest;
import org.apache.kafka.common.requests.IncrementalAlterConfigsResponse;
import org.apache.kafka.common.utils.Utils;

/**
 * Writes group configs to every shard through every host. The writers bypass the balancer, so a deposed owner still
 * gets requests. Each write is sent once and names a new group, so a later write cannot hide a lost one.
 */
final class ConfigWriters {
    private static final String NAME = "share.auto.offset.reset", VALUE = "earliest";
    private static final byte GROUP = ConfigResource.Type.GROUP.id();
    private static final int PORT = 9092, GROUPS_PER_READ = 200;

    private final Traffic traffic;
    private final AtomicLong serial = new AtomicLong();
    /** The groups whose write has ended in any way. Guarded by itself. */
    private final List<String> written = new ArrayList<>();
    private final List<Thread> threads = new ArrayList<>();
    private int audited;
    private volatile boolean stopped;
    private volatile boolean resting;

    ConfigWriters(Traffic traffic) {
        this.traffic = traffic;
    }

    /** Starts a writer for each host and shard, so that a shard that hangs holds up no other. */
    void start(List<String> hosts, int shards) {
        for (String host : hosts) {
            for (int each = 0; each < shards; each++) {
                int shard = each;
                threads.add(traffic.spawn("configs-" + host + "-" + shard, () -> {
                    while (!stopped) writeUntilDisconnected(host, shard, shards);
                }));
            }
        }
    }

    /** While the writers rest, a shard that cannot commit still responds, since no response waits for a write. */
    void rest(boolean rests) {
        resting = rests;
    }

    void finish() throws InterruptedException {
        stopped = true;
        for (Thread thread : threads) thread.join();
        audited = 0;
    }

    private static Socket connect(String host) throws IOException {
        Socket socket = new Socket();
        socket.setTcpNoDelay(true);
        socket.setSoTimeout(30_000);
        socket.connect(new InetSocketAddress(host, PORT), 2000);
        return socket;
    }

    private void writeUntilDisconnected(String host, int shard, int shards) throws InterruptedException {
        try (Socket socket = connect(host)) {
            while (!stopped) {
                String group;
                do {
                    group = "config-" + serial.incrementAndGet() + "-x";
                } while (Utils.abs(group.hashCode()) % shards != shard);
                if (!resting) write(socket, host, group, shard);
                Thread.sleep(ThreadLocalRandom.current().nextLong(200, 1400));
            }
        } catch (IOException down) {
            Thread.sleep(500);
        }
    }

    private void write(Socket socket, String host, String group, int shard) throws IOException {
        var resource = new IncrementalAlterConfigsRequestData.AlterConfigsResource().setResourceType(GROUP)
            .setResourceName(group);
        resource.configs().add(new IncrementalAlterConfigsRequestData.AlterableConfig().setName(NAME).setValue(VALUE));
        var request = new IncrementalAlterConfigsRequestData();
        request.resources().add(resource);
        double start = Traffic.now();
        String result = "no response";
        try {
            result = Errors.forCode(AddressProber.ask(socket, new IncrementalAlterConfigsRequest(request, (short) 1),
                IncrementalAlterConfigsResponse.class).data().responses().get(0).errorCode()).name();
        } finally {
            traffic.record("config", "group", group, "shard", shard, "host", host, "start", start,
                "ok", result.equals("NONE"), "result", result);
            synchronized (written) {
                written.add(group);
            }
        }
    }

    /** Reads through `host` the groups that were written since the last audit, or all of them after `finish`. */
    void audit(String host) throws Exception {
        List<String> unread;
        synchronized (written) {
            unread = new ArrayList<>(written.subList(audited, written.size()));
            audited = written.size();
        }
        Kit.awaitEq("groups whose configs are unread", 120_000, 0, () -> {
            try (Socket socket = connect(host)) {
                while (!unread.isEmpty()) read(socket, unread.subList(0, Math.min(GROUPS_PER_READ, unread.size())));
            }
            return unread.size();
        });
    }

    /** Removes from `groups` those that it has read, and throws if any is left. */
    private void read(Socket socket, List<String> groups) throws IOException {
        var request = new DescribeConfigsRequestData().setResources(groups.stream().map(group ->
            new DescribeConfigsRequestData.DescribeConfigsResource().setResourceType(GROUP).setResourceName(group)
                .setConfigurationKeys(List.of(NAME))).toList());
        double start = Traffic.now();
        List<String> present = new ArrayList<>(), absent = new ArrayList<>();
        short error = 0;
        for (var result : AddressProber.ask(socket, new DescribeConfigsRequest(request, (short) 4),
                DescribeConfigsResponse.class).data().results()) {
            if (result.errorCode() != 0) error = result.errorCode();
            else (VALUE.equals(result.configs().get(0).value()) ? present : absent).add(result.resourceName());
        }
        traffic.record("configs", "start", start, "present", present, "absent", absent);
        groups.removeIf(group -> present.contains(group) || absent.contains(group));
        if (!groups.isEmpty()) throw new IOException(groups.get(0) + ": " + Errors.forCode(error));
    }
}
