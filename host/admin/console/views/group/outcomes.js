// What all dialogs share: the remarks in a response, and for how long the notice of a change stays.
import { count, sentence, time } from "../../format.js";
import { html } from "../../libraries.js";
import { notice } from "../../parts/basics.js";

/** @import {Content} from "../../libraries.js" */
/** @import {Context} from "./context.js" */

/**
 * @typedef {object} Ended A change that the host has responded to.
 * @property {number} [endedAt] By the browser's clock.
 * @property {string} [leftGroup] What the first reading after that said. It is empty once another has differed.
 */

/**
 * @typedef {object} Remarked
 * @property {string | null} [warning]
 * @property {string[]} [notes]
 * @property {{clamped?: string | null, error?: string | null}[]} [offsets]
 */

/** All that the host has said beside a result. @param {Remarked | undefined} result */
export function remarks({ warning, notes = [], offsets = [] } = {}) {
  const clamped = ["start", "end"].map((edge) => {
    const some = offsets.filter((one) => one.clamped === edge).length;
    return some > 0 && `in ${count(some, "partition")}, that position is not in the log, so its ${edge} is used`;
  });
  const errors = new Set(offsets.map(({ error }) => error && `some offsets were not stored: ${error}`));
  return [warning, ...notes, ...clamped, ...errors].map((text) => text && notice("busy", sentence(text)));
}

/**
 * Says what has been done and when, until somebody changes that part of the group again.
 * @param {Context} context
 * @param {Ended & {result?: Remarked}} change
 * @param {string | undefined} now That part, as the group's last reading has it.
 * @param {Content} done
 */
export function success({ readAt }, change, now, done) {
  const { endedAt = readAt } = change;
  if (readAt >= endedAt && (change.leftGroup ??= now) !== now) change.leftGroup = "";
  return change.leftGroup !== "" && [notice("good", html`${time(endedAt)}: ${done}`), remarks(change.result)];
}
