// The highest lag or produce rate of a member, in words.
import { number } from "../format.js";

/** @import {Busiest} from "../types.js" */

/** @param {Busiest} busiest @param {"lag" | "rate"} figure @param {"before" | "after"} when */
export function peakText(busiest, figure, when) {
  const { [when]: value, partial } = busiest[figure];
  if (value == null) return "unknown";
  const digits = value < 10 ? value : number(Math.round(value));
  return `${partial ? "at least " : ""}${digits}${figure === "rate" ? "/s" : ""}`;
}

/** Empty if nothing is known. @param {Busiest} busiest */
export const busiestText = (busiest) => /** @type {const} */ (["lag", "rate"])
  .filter((figure) => (busiest[figure].before ?? busiest[figure].after) != null)
  .map((figure) => `${figure} ${peakText(busiest, figure, "after")} (before: ${peakText(busiest, figure, "before")})`)
  .join(", ");
