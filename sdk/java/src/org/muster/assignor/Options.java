package org.muster.assignor;

import org.muster.assignor.bridge.Fields;

/** The values of an assignor's options for one group. */
public final class Options {
    private final Fields values;

    /** Internal to Muster. */
    public Options(Fields values) {
        this.values = values;
    }

    /** @throws IllegalStateException if {@link Assignor#options} did not return the option */
    public <T> T get(Option<T> option) {
        if (!values.has(option.name())) {
            throw new IllegalStateException("option '" + option.name() + "' is not declared; return it from options()");
        }
        return option.parse(values.strings(option.name()));
    }
}
