package kit;

/** What the loop makes of input number `id`. Inputs with the same key share a partition, and so keep their order. */
final class Inputs {
    static final String INPUT = "input";
    /** Gets one record for each input. */
    static final String OUTPUT = "output";
    /** A compacted topic that gets the value of each input under its key. */
    static final String TABLE = "table";
    static final int PARTITIONS = 4;
    /** Only transactions that will not commit write this value. */
    static final String POISON = "poison";

    private Inputs() { }

    /** Each key is written ten times and then never again, so most last values lie in compacted segments. */
    static int key(int id) {
        return id / 200 * 20 + id % 20;
    }

    static int partition(int key) {
        return key % PARTITIONS;
    }

    /** Null is a tombstone. */
    static String value(int id) {
        return id % 7 == 0 ? null : "value-" + id;
    }
}
