// The lag scale. Its steps are fixed, so a colour means the same in every group, and they differ in lightness.
import { number } from "../format.js";
import { html } from "../libraries.js";

/** @type {[from: number, label: string][]} */
const steps = [[0, "0"], [1, "1+"], [100, "100+"], [1000, "1K+"], [10_000, "10K+"], [100_000, "100K+"]];

/** @param {number | null} lag */
export const lagClass = (lag) =>
  (lag == null ? "lag-unknown" : `lag-${steps.filter(([from]) => from > 0 && lag >= from).length}`);

/** @param {number | null} lag */
export const lagFigure = (lag) => html`<span class="lag">${number(lag)}<i class="swatch ${lagClass(lag)}" /></span>`;

export const lagLegend = () => html`
  <span class="legend" role="group" aria-label="Lag scale">
    <span>Lag in records</span>
    ${steps.map(([from, label]) => html`<span><i class="swatch ${lagClass(from)}" />${label}</span>`)}
    <span><i class="swatch lag-unknown" />unknown</span>
  </span>`;
