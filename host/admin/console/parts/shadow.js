// The result of a group's shadow assignor, in words.
import { count, number } from "../format.js";
import { busiestText } from "./busiest.js";

/**
 * Says what follows the shadow's name.
 * @param {import("../types.js").Shadow} shadow
 * @param {string} type The group's type.
 */
export function shadowText({ fault, result }, type) {
  if (fault) return `failed: ${fault}${/[.?]$/.test(fault) ? "" : "."}`;
  if (!result) return "has no result yet.";
  const { moves, spread, unassigned, standbys, standbys_missing: missing, held_back: waiting } = result;
  const unit = type === "streams" ? "active task" : "partition";
  const busiest = busiestText(result.busiest);
  const assumption = result.busiest_assumes ? `, if ${result.busiest_assumes}` : "";
  return [
    `would make ${count(moves, "move")}${waiting > 0 ? ` (${number(waiting)} after warm-ups)` : ""}`,
    spread === 0 ? `All members would have the same number of ${unit}s`
      : `Members would differ by up to ${count(spread, unit)}`,
    unassigned > 0 && `It would leave ${count(unassigned, unit)} unassigned`,
    standbys != null && `It would place ${count(standbys, "standby")}, with ${number(missing)} missing`,
    busiest && `The busiest member would have ${busiest}${assumption}`,
    result.warning?.replace(/^the assignment/, "It"),
  ].filter(Boolean).join(". ") + ".";
}
