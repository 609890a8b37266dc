package org.muster.assignor.bridge;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.logging.Formatter;
import java.util.logging.LogManager;
import java.util.logging.LogRecord;

/**
 * Internal to Muster. Configures java.util.logging when a class first uses it. The JDK's own format has two lines and
 * translates the level, so the loader could not read that.
 */
public final class JdkLogging {
    public JdkLogging() throws IOException {
        String settings = "handlers=java.util.logging.ConsoleHandler\njava.util.logging.ConsoleHandler.formatter=" + OneLine.class.getName();
        LogManager.getLogManager().readConfiguration(new ByteArrayInputStream(settings.getBytes(UTF_8)));
    }

    public static final class OneLine extends Formatter {
        @Override
        public String format(LogRecord entry) {
            StringWriter text = new StringWriter();
            text.write(entry.getLevel().getName() + " " + entry.getLoggerName() + " - " + formatMessage(entry) + "\n");
            if (entry.getThrown() != null) entry.getThrown().printStackTrace(new PrintWriter(text));
            return text.toString();
        }
    }
}
