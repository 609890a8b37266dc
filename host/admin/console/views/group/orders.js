// A dialog for any change of a group: its fields, a dry run of what they say, the request and its outcome.
import { queryText, request } from "../../api.js";
import { html } from "../../libraries.js";
import { refresh } from "../../live.js";
import { button, notice } from "../../parts/basics.js";
import { dialog } from "../../parts/dialog.js";
import { redraw } from "../../state.js";
import { remarks, success, withLabels } from "./outcomes.js";

/** @import {ApiError} from "../../api.js" */
/** @import {Content} from "../../libraries.js" */
/** @import {Context} from "./context.js" */
/** @typedef {Record<string, string>} Values */

/**
 * @typedef {object} Field
 * @property {string} id
 * @property {string} label
 * @property {string} [example]
 * @property {[value: string, label: string][]} [choices]
 * @property {boolean} [isFlag]
 */

/**
 * @typedef {object} Action
 * @property {string} title Also the label of the button that confirms it.
 * @property {string} route
 * @property {Content} about
 * @property {Field[]} fields
 * @property {(values: Values, context: Context) => Values | null} query Null while a required value is missing.
 * @property {(result: any) => Content} forecast
 * @property {(result: any) => Values} [pin] The values that bind the request to what its dry run showed.
 * @property {string} done
 * @property {(context: Context) => import("./outcomes.js").Part} [part] What it changes, unless that is the steering.
 * @property {boolean} [skipsDryRun]
 * @property {boolean} [readsOffsets] Its dry run is outdated as soon as records arrive or are read.
 * @property {boolean} [interrupts] It can be asked for while another change is in flight.
 * @property {string} [mayBeEmpty] The parameter that is sent even if it is empty.
 */

/**
 * @typedef {object} Order
 * @property {Action} action
 * @property {Values} values
 * @property {"asking" | "sent" | "ended"} step
 * @property {any} [result] Of the dry run for the present values, and then of the request.
 * @property {ApiError} [error]
 * @property {{endedAt: number, epoch?: number}} [tried] The last dry run, unless one is in flight.
 * @property {Order} [interrupted] The order that was in flight when this one was asked for.
 * @property {number} [endedAt]
 */

const typingPauseMs = 250;
const timeoutMs = 90_000;

/** @param {Context} context @param {Order} order @param {boolean} isDryRun */
async function send(context, order, isDryRun) {
  const { group, report } = context;
  const { action, values } = order;
  order.tried = undefined;
  const query = action.query(values, context);
  if (!query || (isDryRun && action.skipsDryRun)) return;
  const parameters = queryText({ ...query, dry_run: isDryRun ? "true" : "" }, action.mayBeEmpty);
  const path = `groups/${group.key}/${action.route}${parameters}`;
  const outcome = await request(path, { method: "POST", timeoutMs })
    .then((result) => ({ result }), (error) => ({ error }));
  if (isDryRun && (order.values !== values || order.step !== "asking")) return;
  Object.assign(order, { result: undefined, error: undefined }, outcome,
    isDryRun ? { tried: { endedAt: Date.now(), epoch: report.epoch } } : { step: "ended", endedAt: Date.now() });
  if (isDryRun) redraw();
  else refresh();
}

/** @param {Context} context @param {Action} action @param {Values} [values] */
export function ask(context, action, values = {}) {
  const { memory } = context;
  if (memory.change?.step === "ended") memory.change = null;
  const interrupted = memory.order?.step === "sent" ? memory.order : undefined;
  memory.order = { action, values, step: "asking", interrupted };
  void send(context, memory.order, true);
  redraw();
}

/** @param {Context} context @param {Order} order @param {Field} field */
function input(context, order, { id, label, example, choices, isFlag }) {
  const value = order.values[id] ?? choices?.[0][0] ?? "";
  /** @param {{currentTarget: HTMLInputElement}} event */
  const change = ({ currentTarget: { checked, value: text } }) => {
    const values = { ...order.values, [id]: isFlag ? (checked ? "true" : "") : text };
    Object.assign(order, { values, result: undefined, error: undefined, tried: undefined });
    setTimeout(() => order.values === values && send(context, order, true), typingPauseMs);
    redraw();
  };
  if (isFlag) {
    return html`<label class="flag"><input type="checkbox" checked=${value !== ""}
      onChange=${change} />${label}</label>`;
  }
  return html`<label class="field"><span>${label}</span>${choices
    ? html`<select aria-label=${label} value=${value} onChange=${change}>
        ${choices.map(([one, text]) => html`<option value=${one}>${text}</option>`)}</select>`
    : html`<input value=${value} placeholder=${example} autocomplete="off" spellcheck=${false}
      onInput=${change} />`}</label>`;
}

/** A request that got no verdict may still have taken effect. @param {ApiError} error */
export const isRefusal = ({ status }) => status >= 400 && status < 500;

/** A pinned dry run stays, since the request is bound to it. @param {Context} context @param {Order} order */
function isOutdated({ readAt, report }, { action, tried, error }) {
  if (!tried) return false;
  return error || action.readsOffsets ? readAt > tried.endedAt : !action.pin && tried.epoch !== report.epoch;
}

/** @param {Context} context @param {Order} order */
function form(context, order) {
  if (isOutdated(context, order)) void send(context, order, true);
  const { action, values, result, error } = order;
  const unavailable = !result && !action.skipsDryRun;
  const cancel = () => {
    if (order.step === "asking" && context.memory.order === order) context.memory.order = order.interrupted ?? null;
    redraw();
  };
  const confirm = () => {
    Object.assign(order, { step: "sent", values: { ...values, ...action.pin?.(result) }, result: undefined });
    redraw();
    void send(context, order, false);
  };
  return dialog({ title: action.title, onClose: cancel, onEnter: !unavailable && confirm }, html`
    <p>${action.about}</p>
    ${action.fields.map((field) => input(context, order, field))}
    ${error ? notice("bad", withLabels(error.message, action.fields))
      : result ? notice("idle", html`Dry run: ${action.forecast(result)}`)
      : !action.skipsDryRun && action.query(values, context) && notice("idle", "Making a dry run…")}
    ${remarks(result, action.fields)}
    <div class="actions">
      ${button("Cancel", cancel)}
      ${button(action.title, confirm, { primary: true, unavailable })}
    </div>`);
}

/** The dialog of a change, or how it went. @param {Context} context */
export function orderProgress(context) {
  const { order } = context.memory;
  if (!order) return null;
  const { action, step, error } = order;
  if (step === "asking") return form(context, order);
  if (step === "sent") return notice("busy", `${action.title}…`);
  const part = action.part?.(context) ?? { readAt: context.readAt, now: JSON.stringify(context.group.steered) };
  if (!error) return success(order, part, html`<strong>${action.done}</strong>`);
  return notice("bad", html`<strong>${isRefusal(error) ? "That failed." : "That may have failed."}</strong>
    ${" "}${withLabels(error.message, action.fields)}`);
}
