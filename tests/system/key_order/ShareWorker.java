// The Java client's worker, which workers.py describes.
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.File;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.serialization.StringDeserializer;

record ShareWorker(String bootstrap, String group, String member, String switches) implements Runnable {
    public static void main(String[] args) {
        for (int i = 3; i < args.length; i++) {
            new Thread(new ShareWorker(args[0], args[1], args[i], args[2])).start();
        }
    }

    private ObjectNode event(String type) {
        return JsonNodeFactory.instance.objectNode().put("type", type).put("member", member).put("time", System.nanoTime() / 1e9);
    }

    private boolean work(ConsumerRecord<String, String> record) throws InterruptedException {
        double began = System.nanoTime() / 1e9;
        String job = new String(record.headers().lastHeader("job").value());
        String[] numbers = job.split(" ");
        Thread.sleep(Long.parseLong(numbers[0]));
        while (new File(switches, member).exists()) {
            System.out.println(event("holding"));
            Thread.sleep(100);
        }
        int count = record.deliveryCount().orElseThrow();
        boolean ok = count > Integer.parseInt(numbers[1]) && !new File(switches, "outage").exists();
        System.out.println(event("work").put("began", began).put("ok", ok).put("count", count)
                .put("partition", record.partition()).put("offset", record.offset()).put("key", record.key())
                .put("timestamp", record.timestamp()).put("size", record.serializedValueSize()).put("job", job));
        return ok;
    }

    @Override
    public void run() {
        Map<String, Object> settings = Map.of("bootstrap.servers", bootstrap, "group.id", group, "client.id", member,
                "share.acknowledgement.mode", "explicit", "max.poll.records", new File(switches, "single").exists() ? 1 : 500);
        try (var consumer = new KafkaShareConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            consumer.subscribe(List.of(group));
            while (true) {
                try {
                    for (var record : consumer.poll(Duration.ofSeconds(1))) {
                        consumer.acknowledge(record, work(record) ? AcknowledgeType.ACCEPT : AcknowledgeType.RELEASE);
                    }
                } catch (KafkaException error) {
                    System.out.println(event("error").put("why", error.toString()));
                }
            }
        } catch (InterruptedException | RuntimeException error) {
            error.printStackTrace();
            System.exit(1);
        }
    }
}
