// The result of a group's shadow assignor, in words.
import { count, number } from "../format.js";
import { busiestText } from "./busiest.js";

/** Says what follows the shadow's name. @param {import("../types.js").Shadow} shadow */
export function shadowText({ fault, result }) {
  if (fault) return `failed: ${fault}`;
  if (!result) return "has no result yet";
  const { moves, spread, unassigned, standbys, standbys_missing: missing, held_back: waiting } = result;
  const busiest = busiestText(result.busiest);
  return `would make ${count(moves, "move")}${waiting > 0 ? ` (${number(waiting)} after warm-ups)` : ""}, ` +
    `with a spread of ${number(spread)} and ${number(unassigned)} unassigned` +
    (standbys == null ? "" : `; ${count(standbys, "standby")}, ${number(missing)} missing`) +
    (busiest && `; busiest member: ${busiest}`);
}
