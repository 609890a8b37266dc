// A dialog for any change of a group: its fields, a dry run of what they say, the request and its outcome.
import { queryText, request } from "../../api.js";
import { sentence } from "../../format.js";
import { html } from "../../libraries.js";
import { refresh } from "../../live.js";
import { button, notice } from "../../parts/basics.js";
import { dialog } from "../../parts/dialog.js";
import { redraw } from "../../state.js";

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
 * @property {(values: Values) => Values | null} query Null while a required value is missing.
 * @property {(result: any) => Content} forecast
 * @property {(result: any) => Values} [pin] The values that bind the request to what its dry run showed.
 * @property {string} done
 * @property {boolean} [skipsDryRun]
 * @property {string} [mayBeEmpty] The parameter that is sent even if it is empty.
 */

/**
 * @typedef {object} Order
 * @property {Action} action
 * @property {Values} values
 * @property {"asking" | "sent" | "ended"} step
 * @property {any} [result] Of the dry run for the present values, and then of the request.
 * @property {ApiError} [error]
 */

const typingPauseMs = 250;
const timeoutMs = 90_000;

/** @param {Context} context @param {Order} order @param {boolean} isDryRun */
async function send({ group }, order, isDryRun) {
  const { action, values } = order;
  const query = action.query(values);
  if (!query || (isDryRun && action.skipsDryRun)) return;
  const parameters = queryText({ ...query, dry_run: isDryRun ? "true" : "" }, action.mayBeEmpty);
  const path = `groups/${group.key}/${action.route}${parameters}`;
  const outcome = await request(path, { method: "POST", timeoutMs })
    .then((result) => ({ result }), (error) => ({ error }));
  if (isDryRun && (order.values !== values || order.step !== "asking")) return;
  Object.assign(order, outcome, isDryRun ? {} : { step: "ended" });
  if (isDryRun) redraw();
  else refresh();
}

/** @param {Context} context @param {Action} action @param {Values} [values] */
export function ask(context, action, values = {}) {
  context.memory.order = { action, values, step: "asking" };
  void send(context, context.memory.order, true);
  redraw();
}

/** @param {Context} context @param {Order} order @param {Field} field */
function input(context, order, { id, label, example, choices, isFlag }) {
  const value = order.values[id] ?? "";
  /** @param {{currentTarget: HTMLInputElement}} event */
  const change = ({ currentTarget: { checked, value: text } }) => {
    const values = { ...order.values, [id]: isFlag ? (checked ? "true" : "") : text };
    Object.assign(order, { values, result: undefined, error: undefined });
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

/** @param {Context} context @param {Order} order */
function form(context, order) {
  const { action, values, result, error } = order;
  const cancel = () => {
    if (order.step === "asking") context.memory.order = null;
    redraw();
  };
  const confirm = () => {
    Object.assign(order, { step: "sent", values: { ...values, ...action.pin?.(result) }, result: undefined });
    redraw();
    void send(context, order, false);
  };
  return dialog({ title: action.title, onClose: cancel }, html`
    <p>${action.about}</p>
    ${action.fields.map((field) => input(context, order, field))}
    ${error ? notice("bad", sentence(error.message))
      : result ? notice("idle", html`Dry run: ${action.forecast(result)}`)
      : !action.skipsDryRun && action.query(values) && notice("idle", "Making a dry run…")}
    <div class="actions">
      ${button("Cancel", cancel)}
      ${button(action.title, confirm, { primary: true, unavailable: !result && !action.skipsDryRun })}
    </div>`);
}

/** The dialog of a change, or how it went. @param {Context} context */
export function orderProgress(context) {
  const { order } = context.memory;
  if (!order) return null;
  const { action, step, result, error } = order;
  if (step === "asking") return form(context, order);
  if (step === "sent") return notice("busy", `${action.title}…`);
  if (!error) {
    return notice(result.warning ? "busy" : "good",
      html`<strong>${action.done}</strong> ${result.warning && sentence(result.warning)}`);
  }
  // A request that got no verdict may still have taken effect.
  const isRefusal = error.status >= 400 && error.status < 500;
  return notice("bad",
    html`<strong>${isRefusal ? "That failed." : "That may have failed."}</strong> ${sentence(error.message)}`);
}
