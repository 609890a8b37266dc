package org.muster.assignor.bridge;

/** A failure whose message says everything, so that no stack trace is logged. */
final class Refusal extends RuntimeException {
    private static final long serialVersionUID = 1L;

    Refusal(String message) {
        super(message);
    }
}
