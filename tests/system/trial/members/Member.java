// The member program for the Java clients. ../programs.py describes its input and output.
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.consumer.ShareConsumer;
import org.apache.kafka.common.security.scram.ScramLoginModule;

public abstract class Member {
    static final Duration POLL = Duration.ofMillis(500);
    private static final ObjectMapper JSON = new ObjectMapper();

    final JsonNode spec;
    final String name;
    final String group;
    final Properties settings = new Properties();
    volatile String command = "start";

    Member(JsonNode spec) {
        this.spec = spec;
        name = text("member");
        group = text("group");
        settings.putAll(Map.of("bootstrap.servers", text("bootstrap"), "client.id", name, "enable.metrics.push", "false",
                "metadata.max.age.ms", text("metadata_ms"), "max.poll.interval.ms", text("poll_ms"), "metric.reporters", ""));
        if (spec.has("ca")) {
            settings.putAll(Map.of("security.protocol", "SASL_SSL", "ssl.truststore.type", "PEM", "ssl.truststore.location", text("ca"),
                    "sasl.mechanism", "SCRAM-SHA-256", "sasl.jaas.config", "%s required username='%s' password='%s';"
                            .formatted(ScramLoginModule.class.getName(), text("user"), text("password"))));
        }
    }

    /** Returns when the client is closed. */
    abstract void consume();

    final String text(String field) {
        return spec.get(field).asText();
    }

    final void say(String type, Map<String, ?> fields) {
        ObjectNode event = JSON.createObjectNode().put("type", type).put("time", System.nanoTime() / 1e9).put("member", name);
        event.setAll(JSON.<ObjectNode>valueToTree(fields));
        try {
            Files.writeString(Path.of(text("history")), event + "\n", StandardOpenOption.APPEND);
        } catch (IOException failure) {
            System.err.println(name + " has outlived its seed: " + failure);
        }
    }

    final void read(int partition, long offset, String value) {
        say("read", Map.of("partition", partition, "offset", offset, "sent", Double.valueOf(value)));
    }

    final void commit(ShareConsumer<?, ?> consumer) {
        consumer.commitSync().forEach((at, error) -> error.ifPresent(
                why -> say("unacknowledged", Map.of("partition", at.partition(), "why", why.toString()))));
    }

    /** Blocks while the member is to hang. */
    final boolean mayPoll() {
        if (command.equals("hang")) {
            say("hanging", Map.of());
        }
        while (command.equals("hang")) {
            LockSupport.parkNanos(POLL.toNanos());
        }
        return !command.equals("close");
    }

    private void run() {
        try {
            consume();
            say("closed", Map.of());
        } catch (RuntimeException failure) {
            failure.printStackTrace();
            Throwable cause = failure;
            while (cause.getCause() != null) {
                cause = cause.getCause();
            }
            say("failed", Map.of("why", cause.toString()));
        }
    }

    public static void main(String[] args) throws IOException {
        Map<String, Member> members = new HashMap<>();
        var input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = input.readLine(); line != null; line = input.readLine()) {
            JsonNode request = JSON.readTree(line);
            String name = request.get("member").asText();
            if (!members.containsKey(name)) {
                Member member = switch (request.get("protocol").asText()) {
                    case "streams" -> new StreamsMember(request);
                    case "share" -> request.get("ordered").asBoolean() ? new OrderedMember(request) : new RenewingMember(request);
                    default -> new ConsumerMember(request);
                };
                members.put(name, member);
                new Thread(member::run, name).start();
            }
            members.get(name).command = request.get("command").asText();
        }
        Runtime.getRuntime().halt(0);
    }
}
