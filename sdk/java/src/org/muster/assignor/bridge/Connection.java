package org.muster.assignor.bridge;

import java.io.DataInputStream;
import java.io.EOFException;
import java.io.FileDescriptor;
import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;

/** Internal to Muster. The socket to the loader plugin, which is descriptor 0. The JVM ends when it closes. */
public final class Connection {
    public static final int DEBUG = 0;
    public static final int INFO = 1;
    public static final int WARN = 2;
    public static final int ERROR = 3;

    /** Null outside Muster, as in an author's unit test. */
    private static volatile Connection open;

    private final DataInputStream in = new DataInputStream(new FileInputStream(FileDescriptor.in));
    private final OutputStream out = new FileOutputStream(FileDescriptor.in);
    private final Thread server = Thread.currentThread();

    private Connection() {}

    static Connection open() {
        open = new Connection();
        return open;
    }

    public static void log(int level, String text) {
        if (open == null) {
            System.err.println(text);
        } else {
            open.send("log", new Fields().put("level", level).put("text", String.valueOf(text)));
        }
    }

    public static Fields runBase(Fields request) {
        if (open == null || Thread.currentThread() != open.server) {
            throw new IllegalStateException("assignWith must be called on the thread on which Muster called assign");
        }
        open.send("base", request);
        Fields done = open.receive();
        if (done.has("error")) throw new IllegalStateException(done.text("error"));
        return done;
    }

    /** The lock keeps the messages of different threads apart. */
    synchronized void send(String type, Fields message) {
        byte[] body = message.put("type", type).encode();
        try {
            out.write(Fields.allocate(Integer.BYTES + body.length).putInt(body.length).put(body).array());
        } catch (IOException e) {
            throw end(e);
        }
    }

    Fields receive() {
        try {
            byte[] body = new byte[Integer.reverseBytes(in.readInt())];
            in.readFully(body);
            return Fields.decode(ByteBuffer.wrap(body));
        } catch (IOException e) {
            throw end(e);
        }
    }

    /** Halts, since an assignor's threads or shutdown hooks could keep the JVM alive. */
    private static Error end(IOException cause) {
        boolean closed = cause instanceof EOFException;
        if (!closed) System.err.println("lost the connection to Muster: " + cause);
        Runtime.getRuntime().halt(closed ? 0 : 1);
        return new AssertionError(cause);
    }
}
