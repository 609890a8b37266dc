// The lag scale. Its steps are fixed, so a colour means the same in every group, and they differ in lightness.
import { duration, number } from "../format.js";
import { html } from "../libraries.js";

/** @typedef {{lag: number | null, lag_seconds: number | null}} Lag */

/** In seconds. @type {[from: number, label: string][]} */
const steps = [[0, "under 1 s"], [1, "1 s"], [10, "10 s"], [60, "1 min"], [600, "10 min"], [3600, "1 h+"]];

/** @param {number | null} seconds */
export const lagClass = (seconds) =>
  (seconds == null ? "lag-unknown" : `lag-${steps.filter(([from]) => from > 0 && seconds >= from).length}`);

/** @param {number | null | undefined} seconds */
export const lagTime = (seconds) => (seconds == null ? "–" : seconds === 0 ? "0 s" : duration(seconds * 1000));

/** @param {Lag} of */
export const lagFigure = ({ lag, lag_seconds: seconds }) => html`
  <span class="lag">${number(lag)}${Boolean(seconds) && html` <small>${lagTime(seconds)}</small>`}<i
    class="swatch ${lagClass(seconds)}" /></span>`;

export const lagLegend = () => html`
  <span class="legend" role="group" aria-label="Lag scale">
    <span>Oldest unread record</span>
    ${steps.map(([from, label]) => html`<span><i class="swatch ${lagClass(from)}" />${label}</span>`)}
    <span><i class="swatch lag-unknown" />unknown</span>
  </span>`;
