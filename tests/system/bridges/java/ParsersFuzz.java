import static java.nio.charset.StandardCharsets.UTF_8;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Random;
import org.muster.assignor.bridge.Fields;

/** Damages valid inputs of the jar's two parsers, which must then return or throw IllegalArgumentException. */
public final class ParsersFuzz {
    private static final int ROUNDS = 50_000;

    private interface Parser {
        void parse(byte[] input) throws Exception;
    }

    private ParsersFuzz() {}

    public static void main(String[] arguments) throws Exception {
        Method encode = opened(Fields.class.getDeclaredMethod("encode"));
        Method decode = opened(Fields.class.getDeclaredMethod("decode", ByteBuffer.class));
        Fields seed = new Fields().put("s", 2, 4, -1, 0x61626364).put("n", 7).put("f", (byte[]) encode.invoke(new Fields().put("t", "x")));
        fuzz((byte[]) encode.invoke(seed), input -> {
            Fields fields = (Fields) decode.invoke(null, ByteBuffer.wrap(input));
            fields.strings("s");
            fields.ints("s");
            fields.number("n");
            fields.nested("f").text("t");
        });
        Method json = opened(Class.forName("org.muster.assignor.testing.Json").getDeclaredMethod("parse", String.class));
        fuzz("{\"a\": [1, -2.5e3, null, true], \"b\\n\\u00e9\": {\"c\": \"\\\"\"}}".getBytes(UTF_8),
            input -> json.invoke(null, new String(input, UTF_8)));
    }

    private static void fuzz(byte[] seed, Parser parser) throws Exception {
        parser.parse(seed);
        Random random = new Random(1);
        int refused = 0;
        for (int round = 0; round < ROUNDS; round++) {
            byte[] input = Arrays.copyOf(seed, random.nextBoolean() ? seed.length : 1 + random.nextInt(seed.length));
            for (int i = random.nextInt(4); i > 0; i--) {
                input[random.nextInt(input.length)] = random.nextBoolean() ? (byte) random.nextInt() : seed[random.nextInt(seed.length)];
            }
            try {
                parser.parse(input);
            } catch (InvocationTargetException | IllegalArgumentException e) {
                if (e instanceof InvocationTargetException && !(e.getCause() instanceof IllegalArgumentException)) throw e;
                refused++;
            }
        }
        if (refused == 0 || refused == ROUNDS) throw new AssertionError(refused + " of " + ROUNDS + " inputs were refused");
    }

    private static Method opened(Method method) {
        method.setAccessible(true);
        return method;
    }
}
