package conformance;

import java.io.IOException;
import java.net.BindException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Reserves TCP ports that stay free while a server starts or restarts. They lie below the ephemeral range, so the kernel gives them to
 * nobody else. The UDP port of the same number is the lock between concurrent runs. It is held until the JVM exits, so a client that a
 * test leaks cannot reach another test's server.
 */
final class Ports {
    private static final int FIRST = 10_000;
    private static final int COUNT = 9_000;
    private static final List<DatagramSocket> LOCKS = new ArrayList<>();

    private Ports() { }

    static synchronized int reserve() throws IOException {
        int start = ThreadLocalRandom.current().nextInt(COUNT);
        for (int i = 0; i < COUNT; i++) {
            int port = FIRST + (start + i) % COUNT;
            if (tryReserve(port)) {
                return port;
            }
        }
        throw new BindException("no free port from " + FIRST + " to " + (FIRST + COUNT - 1));
    }

    private static boolean tryReserve(int port) throws IOException {
        try {
            LOCKS.add(new DatagramSocket(port, InetAddress.getLoopbackAddress()));
            new ServerSocket(port, 1, InetAddress.getLoopbackAddress()).close();
            return true;
        } catch (BindException taken) {
            return false;
        }
    }
}
