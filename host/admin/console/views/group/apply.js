// Applying an assignor: a new dry run, a confirmation, the request and its outcome.
import { queryText, request } from "../../api.js";
import { count, number, sentence } from "../../format.js";
import { html } from "../../libraries.js";
import { refresh } from "../../live.js";
import { button, name, notice } from "../../parts/basics.js";
import { dialog } from "../../parts/dialog.js";
import { link } from "../../route.js";
import { redraw } from "../../state.js";
import { assignorType } from "./context.js";
import { assignorTimeoutMs, dryRun, isRunning } from "./dry_runs.js";
import { isRefusal } from "./orders.js";
import { remarks, success } from "./outcomes.js";

/** @import {Context} from "./context.js" */

/**
 * @typedef {object} Change
 * @property {string} assignor
 * @property {"asking" | "sent" | "ended"} step
 * @property {import("../../types.js").Rebalance} [result]
 * @property {import("../../api.js").ApiError} [error]
 * @property {number} [endedAt]
 */

/** @param {Context} context @param {string} assignor */
export function askToApply(context, assignor) {
  context.memory.change = { assignor, step: "asking" };
  void dryRun(context, [assignor]);
}

/** @param {Context} context @param {Change} change */
async function apply({ group }, change) {
  change.step = "sent";
  redraw();
  try {
    const path = `groups/${group.key}/rebalance${queryText({ assignor: change.assignor })}`;
    change.result = await request(path, { method: "POST", timeoutMs: assignorTimeoutMs });
  } catch (error) {
    change.error = /** @type {import("../../api.js").ApiError} */ (error);
  }
  change.step = "ended";
  change.endedAt = Date.now();
  refresh();
}

/** @param {import("../../types.js").Rebalance} result @param {string} unit */
function forecast({ move_count: moves, unassigned, standbys, first_step: first, obstacle }, unit) {
  if (obstacle) return notice("bad", `The group would keep its client-side assignor: ${obstacle}`);
  return notice(unassigned > 0 || standbys?.missing ? "bad" : "idle", `A dry run moves ${count(moves, unit)}` +
    `${unassigned > 0 ? `, and leaves ${count(unassigned, unit)} without an owner` : ""}.` +
    (standbys?.missing ? ` It lacks ${count(standbys.missing, "standby")}.` : "") +
    (first ? ` Of the moves, ${number(first.held_back)} would wait for tasks to warm up.` : ""));
}

/** @param {Context} context @param {Change} change */
function confirmation(context, change) {
  const { group, memory, readAt, report, unit } = context;
  const run = memory.dryRuns.get(change.assignor);
  const isOutdated = run?.epoch !== report.epoch || readAt > (run?.retryAfter ?? Infinity);
  if (isOutdated && !isRunning(run)) void dryRun(context, [change.assignor]);
  const { result, error } = memory.dryRuns.get(change.assignor) ?? {};
  const cancel = () => {
    if (change.step === "asking") memory.change = null;
    redraw();
  };
  const confirm = () => apply(context, change);
  const unavailable = !result || Boolean(result.obstacle);
  return dialog({ title: "Apply this assignor?", onClose: cancel, onEnter: !unavailable && confirm }, html`
    <p>The group <strong>${name(group.group)}</strong> will use <strong>${name(change.assignor)}</strong> from now
      ${" "}on, and rebalances at once. The choice is stored in its config
      ${" "}<code>${assignorType(group)}.assignor.name</code>.</p>
    ${error ? notice("bad", `The dry run failed. ${sentence(error)}`) : !result ? notice("idle", "Making a dry run…")
      : forecast(result, unit)}
    ${remarks(result)}
    ${result && /(^|\/)lag-aware$/.test(change.assignor) &&
      notice("idle", "This assignor moves partitions for lag only after it has measured the members for a while.")}
    <div class="actions">
      ${button("Cancel", cancel)}
      ${button("Apply", confirm, { primary: true, unavailable })}
    </div>`);
}

/** The confirmation of a change, or how it went. @param {Context} context */
export function changeProgress(context) {
  const { change } = context.memory;
  if (!change) return null;
  if (change.step === "asking") return confirmation(context, change);
  const { result, error } = change;
  const assignor = name(change.assignor);
  const wanted = { readAt: context.readAt, now: context.group.assignor?.wanted ?? undefined };
  if (result?.first_step) {
    return success(change, wanted, html`
      <strong>Applied ${assignor}.</strong> Tasks are warming up: ${number(result.first_step.move_count)} of
      ${" "}${count(result.move_count, "task")} move at first, and the others once their state has caught up.
      ${" "}<a href=${link(context.path)}>Watch the members follow it</a>`);
  }
  if (result) {
    return success(change, wanted, html`
      <strong>Applied ${assignor}.</strong> The new target moves ${result.predicted && "about "}
      ${count(result.move_count, context.unit)}. <a href=${link(context.path)}>Watch the members follow it</a>`);
  }
  if (!error) return notice("busy", html`Applying ${assignor}…`);
  return notice("bad", html`
    <strong>${assignor} ${isRefusal(error) ? "was not applied" : "may not have been applied"}.</strong>
    ${" "}${sentence(error.message)}`);
}
