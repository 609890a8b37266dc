// Whether Muster or the upstream coordinates a group, and its move from one to the other.
import { count, sentence, time } from "../../format.js";
import { html } from "../../libraries.js";
import { notice } from "../../parts/basics.js";
import { opens, resetPolicy, withPolicy } from "./steering.js";

/** @import {Group, SideChange} from "../../types.js" */
/** @import {Context} from "./context.js" */

/** @param {string} side */
const sideName = (side) => (side === "muster" ? "Muster" : "the upstream");
/** @param {string | undefined} side */
const otherSide = (side) => (side === "muster" ? "upstream" : "muster");

/** @param {string} to @returns {import("./orders.js").Action} */
const moveTo = (to) => ({
  title: `Move to ${sideName(to)}`, route: "move", done: "The move was started.",
  about: "The members give up their partitions, commit, and join the other coordinator. Nothing is read meanwhile.",
  fields: [{ id: "force", label: "Do not wait for members, which may then read records twice", isFlag: true },
    resetPolicy],
  query: (values) => ({ ...withPolicy(values), to }),
  part: ({ readAt, group }) => ({ readAt, now: group.move?.to ?? group.side }),
  forecast: (/** @type {SideChange} */ { changed, member_count: members }) =>
    (changed ? `${count(members, "member")} can move.` : "it is there already."),
});

/** Whether Muster can neither steer the group nor assign for it. @param {Group} group */
export const isAway = ({ side, move }) => side === "upstream" || Boolean(move);

/** @param {Context} context */
export function sideNotice(context) {
  const { side, side_reason: reason, opted_in: isOptedIn, move } = context.group;
  if (!side) return null;
  if (move) {
    const force = { ...moveTo(move.to), title: "Force the move", done: "The move was forced.", skipsDryRun: true,
      about: "The members are removed at once. They may lose their last commit, so that records are read twice.",
      fields: [] };
    return notice("busy", html`
      <strong>Moving to ${sideName(move.to)}</strong> since ${time(move.at_ms)}:
      ${" "}${move.phase}${move.waits_for && `, and waits for ${move.waits_for}`}.
      ${" "}${opens(context, force, { force: "true" })}
      ${" "}${opens(context, { ...moveTo(otherSide(move.to)), title: "Move back", skipsDryRun: true })}`);
  }
  const isKnown = side === "muster" || side === "upstream";
  return notice(side === "unknown" ? "bad" : "idle", html`
    ${isKnown && html`<strong>${sentence(`${sideName(side)} coordinates this group`)}</strong>${" "}`}
    ${isOptedIn === false ? "To move it, add it to upstream.groups." : reason && sentence(reason)}
    ${" "}${isOptedIn && opens(context, moveTo(otherSide(side)))}`);
}
