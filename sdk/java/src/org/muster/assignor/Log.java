package org.muster.assignor;

import org.muster.assignor.bridge.Connection;

/** Writes to Muster's log, which adds the plugin, the group and the purpose of the run. Any thread may call it. */
public final class Log {
    private Log() {}

    public static void debug(String text) {
        Connection.log(Connection.DEBUG, text);
    }

    public static void info(String text) {
        Connection.log(Connection.INFO, text);
    }

    public static void warn(String text) {
        Connection.log(Connection.WARN, text);
    }

    public static void error(String text) {
        Connection.log(Connection.ERROR, text);
    }
}
