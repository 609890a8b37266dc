// Prints random subjects, each as its DER encoding and the JDK's name for it, both in hex: Subjects SEED COUNT.
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.nio.charset.Charset;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Random;
import javax.security.auth.x500.X500Principal;
import org.ietf.jgss.GSSException;
import org.ietf.jgss.Oid;

final class Subjects {
    private static final int BITS = 3;
    private static final int UTF8 = 12;
    private static final int NUMERIC = 18;
    private static final int PRINTABLE = 19;
    private static final int T61 = 20;
    private static final int IA5 = 22;
    private static final int UNIVERSAL = 28;
    private static final int BMP = 30;
    private static final int SEQUENCE = 48;
    private static final int SET = 49;
    private static final String[] TYPES = {
        "2.5.4.3", "2.5.4.3", "2.5.4.6", "2.5.4.7", "2.5.4.8", "2.5.4.9", "2.5.4.10", "2.5.4.11",
        "0.9.2342.19200300.100.1.25", "0.9.2342.19200300.100.1.1", "1.2.840.113549.1.9.1", "2.5.4.4", "2.5.4.5",
        "2.5.4.12", "2.5.4.17", "2.5.4.42", "2.5.4.45", "2.5.4.46", "2.5.4.97", "1.3.6.1.4.1.311.60.2.1.3",
        "1.3.6.1.4.1.99999.1", "2.25.329800735698586629295641978511506172918"};
    private static final String PLAIN = "abcXYZ0019  '()+,-./:=?";
    private static final String ASCII = PLAIN + "#;<>\"\\\\@*_\0\t\r\n\u007f";
    private static final String LATIN = ASCII + "\u00a0\u00e9\u00df";
    private static final String WIDE = LATIN + "\u0416\u4e2d\u2028";

    private final Random random;
    // Older JDKs, such as 17, read these two types as if they were UTF-8.
    private final boolean decodesAllTypes;

    private Subjects(long seed) throws GSSException {
        random = new Random(seed);
        byte[] probe = der(SEQUENCE, new Oid(TYPES[0]).getDER(), der(BMP, "a".getBytes(UTF_16BE)));
        decodesAllTypes = new X500Principal(der(SEQUENCE, der(SET, probe))).getName().equals("CN=a");
        if (!decodesAllTypes) System.err.println("This JDK misreads BMPString and T61String; the recorded sample covers them.");
    }

    private static byte[] der(int tag, byte[]... parts) {
        var out = new ByteArrayOutputStream();
        int size = Arrays.stream(parts).mapToInt(part -> part.length).sum();
        out.write(tag);
        if (size > 127) out.write(size > 255 ? 0x82 : 0x81);
        if (size > 255) out.write(size >> 8);
        out.write(size);
        for (byte[] part : parts) out.writeBytes(part);
        return out.toByteArray();
    }

    private byte[] text(int tag, String alphabet, Charset charset) {
        int[] letters = alphabet.codePoints().toArray();
        var text = new StringBuilder();
        for (int left = random.nextInt(50) == 0 ? 140 : random.nextInt(7); left > 0; left--) {
            text.appendCodePoint(letters[random.nextInt(letters.length)]);
        }
        return der(tag, text.toString().getBytes(charset));
    }

    private byte[] value() {
        return switch (random.nextInt(12)) {
            case 0, 1 -> text(PRINTABLE, PLAIN, ISO_8859_1);
            case 2 -> text(IA5, ASCII, ISO_8859_1);
            case 3 -> text(T61, decodesAllTypes ? LATIN : ASCII, ISO_8859_1);
            case 4 -> decodesAllTypes ? text(BMP, WIDE, UTF_16BE) : value();
            case 5 -> text(UNIVERSAL, WIDE, Charset.forName("UTF-32BE"));
            case 6 -> text(NUMERIC, "0189 ", ISO_8859_1);
            case 7 -> der(BITS, new byte[] {(byte) random.nextInt(4), (byte) (random.nextInt(32) << 3)});
            default -> text(UTF8, WIDE + "\ud83d\ude00", UTF_8);
        };
    }

    private byte[] subject() throws GSSException {
        byte[][] names = new byte[random.nextInt(5)][];
        for (int i = 0; i < names.length; i++) {
            byte[][] attributes = new byte[Math.max(1, random.nextInt(8) - 4)][];
            for (int j = 0; j < attributes.length; j++) {
                attributes[j] = der(SEQUENCE, new Oid(TYPES[random.nextInt(TYPES.length)]).getDER(), value());
            }
            if (random.nextBoolean()) Arrays.sort(attributes, Arrays::compareUnsigned);
            names[i] = der(SET, attributes);
        }
        return der(SEQUENCE, names);
    }

    public static void main(String[] args) throws GSSException {
        var subjects = new Subjects(Long.parseLong(args[0]));
        HexFormat hex = HexFormat.of();
        for (int left = Integer.parseInt(args[1]); left > 0; left--) {
            byte[] subject = subjects.subject();
            System.out.println(hex.formatHex(subject) + " " + hex.formatHex(new X500Principal(subject).getName().getBytes(UTF_8)));
        }
    }
}
