// What all dialogs share: the wording of a response's remarks, and for how long the notice of a change stays.
import { count, sentence, time } from "../../format.js";
import { html } from "../../libraries.js";
import { notice } from "../../parts/basics.js";

/** @import {Content} from "../../libraries.js" */
/** @import {Field} from "./orders.js" */

/**
 * @typedef {object} Ended A change that the host has responded to.
 * @property {number} [endedAt] By the browser's clock.
 * @property {string} [leftGroup] What the first reading after that said. It is empty once another has differed.
 */

/**
 * @typedef {object} Part The part of a group that a change concerns.
 * @property {string | undefined} now As the last reading has it.
 * @property {number} readAt When that reading was requested, by the browser's clock.
 */

/**
 * @typedef {object} Remarked
 * @property {string | null} [warning]
 * @property {string[]} [notes]
 * @property {{clamped?: string | null, error?: string | null}[]} [offsets]
 */

// A quoted name and a whole command are matched too, so that they stay as they are.
const flagPattern = /(?<!\S)(?:'[^']*'|`muster [^`]*`|(?:`[^`]*)?--([a-z-]+)`?)/g;

/**
 * The host words its messages for the command. This names the dialog's field or choice in place of each flag.
 * @param {string} message
 * @param {Field[]} [fields] A flag has the name of a field's id or a choice's value, with hyphens.
 */
export function withLabels(message, fields = []) {
  const labels = new Map([["assume_latest", "latest"], ["assume_earliest", "earliest"],
    ...fields.flatMap(({ id, label, choices }) => choices ?? [/** @type {const} */ ([id, label])])]);
  return sentence(message.replace(flagPattern, (found, flag = "") => {
    const label = flag && labels.get(flag.replaceAll("-", "_"));
    return label ? `“${label.split(/[,:]/)[0]}”` : found;
  }));
}

/** All that the host has said beside a result. @param {Remarked | undefined} result @param {Field[]} [fields] */
export function remarks({ warning, notes = [], offsets = [] } = {}, fields = []) {
  const clamped = ["start", "end"].map((edge) => {
    const some = offsets.filter((one) => one.clamped === edge).length;
    return some > 0 && `in ${count(some, "partition")}, that position is not in the log, so its ${edge} is used`;
  });
  const errors = new Set(offsets.map(({ error }) => error && `some offsets were not stored: ${error}`));
  return [warning, ...notes, ...clamped, ...errors].map((text) => text && notice("busy", withLabels(text, fields)));
}

/**
 * Says what has been done and when, until somebody changes that part of the group again.
 * @param {Ended & {result?: Remarked, action?: {fields: Field[]}}} change
 * @param {Part} part
 * @param {Content} done
 */
export function success(change, { readAt, now }, done) {
  const { endedAt = readAt } = change;
  if (readAt >= endedAt && (change.leftGroup ??= now) !== now) change.leftGroup = "";
  return change.leftGroup !== "" &&
    [notice("good", html`${time(endedAt)}: ${done}`), remarks(change.result, change.action?.fields)];
}
