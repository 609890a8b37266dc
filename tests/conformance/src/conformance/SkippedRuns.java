package conformance;

import java.util.List;
import org.junit.jupiter.api.extension.ConditionEvaluationResult;
import org.junit.jupiter.api.extension.ExecutionCondition;
import org.junit.jupiter.api.extension.ExtensionContext;

/** Leaves out the single runs of a method that skip.txt names as Class.method[N]. They are not known before the method starts. */
public final class SkippedRuns implements ExecutionCondition {
    static List<String> skip = List.of();

    @Override public ConditionEvaluationResult evaluateExecutionCondition(ExtensionContext context) {
        String number = context.getUniqueId().replaceFirst(".*#(\\d+)]$", "[$1]");
        boolean skipped = context.getTestMethod()
            .filter(m -> skip.contains(context.getRequiredTestClass().getSimpleName() + "." + m.getName() + number)).isPresent();
        return skipped ? ConditionEvaluationResult.disabled("in skip.txt") : ConditionEvaluationResult.enabled("");
    }
}
