// Confluent's Parallel Consumer as a worker of tests/system/key_order/workers.py, with a thread for each member. Its work never fails.
import io.confluent.parallelconsumer.ParallelConsumerOptions;
import io.confluent.parallelconsumer.ParallelStreamProcessor;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.serialization.StringDeserializer;

final class ParallelWorker {
    public static void main(String[] args) {
        Map<String, Object> settings = Map.of("bootstrap.servers", args[0], "group.id", args[1],
                "enable.auto.commit", "false", "auto.offset.reset", "earliest");
        var processor = ParallelStreamProcessor.createEosStreamProcessor(ParallelConsumerOptions.<String, String>builder()
                .consumer(new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer()))
                .ordering(ParallelConsumerOptions.ProcessingOrder.KEY).maxConcurrency(args.length - 3).build());
        processor.subscribe(List.of(args[1]));
        processor.poll(context -> work(context.getSingleConsumerRecord()));
    }

    private static void work(ConsumerRecord<String, String> record) {
        double began = System.nanoTime() / 1e9;
        String job = new String(record.headers().lastHeader("job").value());
        try {
            Thread.sleep(Long.parseLong(job.split(" ")[0]));
        } catch (InterruptedException error) {
            throw new IllegalStateException(error);
        }
        System.out.println("""
                {"type": "work", "member": "%s", "began": %s, "time": %s, "ok": true, "count": 1, \
                "partition": %s, "offset": %s, "key": "%s", "timestamp": %s, "size": %s, "job": "%s"}"""
                .formatted(Thread.currentThread().getName(), began, System.nanoTime() / 1e9,
                        record.partition(), record.offset(), record.key(), record.timestamp(), record.serializedValueSize(), job));
    }
}
