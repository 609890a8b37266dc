// Dry runs of assignors. They cost the host an assignor run each, so they are made only on request.
import { queryText, request } from "../../api.js";
import { redraw } from "../../state.js";

/** @import {Context} from "./context.js" */

/**
 * @typedef {object} Run Without a result or an error, it has not ended.
 * @property {import("../../types.js").Rebalance} [result]
 * @property {string} [error]
 * @property {number} [retryAfter] When it failed, by the browser's clock, unless the host has refused it as such.
 * @property {number} at By the host's clock.
 * @property {number} [epoch] The group's, when the run was asked for.
 */

/** An assignor may take 30 s by default, and a swap runs it twice. */
export const assignorTimeoutMs = 90_000;

/** @param {Run | undefined} run */
export const isRunning = (run) => run != null && !run.result && !run.error;

/**
 * Runs one assignor after the other, so that their times can be compared.
 * @param {Context} context
 * @param {string[]} names
 */
async function runEach({ group, report, memory, now }, names) {
  const runs = names.filter((assignor) => !isRunning(memory.dryRuns.get(assignor))).map((assignor) => {
    /** @type {Run} */
    const run = { at: now, epoch: report.epoch };
    memory.dryRuns.set(assignor, run);
    return { assignor, run };
  });
  redraw();
  for (const { assignor, run } of runs) {
    try {
      const path = `groups/${group.key}/dry-run${queryText({ assignor, lag_read_ms: memory.lagReadMs })}`;
      run.result = await request(path, { timeoutMs: assignorTimeoutMs });
      memory.lagReadMs = Math.max(memory.lagReadMs ?? 0, run.result?.lag_read_ms ?? 0);
      for (const member of run.result?.members ?? []) memory.addName(member.id, member.client_id);
    } catch (error) {
      const { message, status } = /** @type {import("../../api.js").ApiError} */ (error);
      run.error = message;
      if (status === 0 || status === 401 || status >= 500) run.retryAfter = Date.now();
    }
    redraw();
  }
}

/**
 * All results are measured with one reading of lag. If the host has taken a new one, the older runs are repeated.
 * @param {Context} context
 * @param {string[]} names
 */
export async function dryRun(context, names) {
  const { memory } = context;
  if (names.length > 1) memory.lagReadMs = undefined;
  await runEach(context, names);
  const older = [...memory.dryRuns].filter(([, { result }]) => result && result.lag_read_ms !== memory.lagReadMs);
  await runEach(context, older.map(([assignor]) => assignor));
}
