// The age of the group's oldest unread record since its page was opened, with a mark at each rebalance.
import { largest, time } from "../../format.js";
import { Component, createRef, h, html } from "../../libraries.js";
import { watch } from "../../live.js";
import { empty, panel } from "../../parts/basics.js";
import { lagTime } from "../../parts/lag.js";
import uPlot from "../../vendor/uplot/uPlot.esm.js";

/** @typedef {import("./context.js").Memory["samples"]} Samples */

const height = 150;
const shortestSpanMs = 30_000;
// The line breaks where nothing was read for this long, as in a hidden tab.
const longestGapMs = 30_000;
// The distances in seconds that the lag axis may put between its labels.
const lagSteps = [5, 10, 30, 60, 120, 300, 600, 1800, 3600, 7200, 21_600, 43_200,
  ...[1, 2, 5, 10, 30, 100, 365, 1000, 10_000].map((days) => days * 86_400)];

/** @param {Samples} samples @returns {uPlot.AlignedData} */
function plotData(samples) {
  const points = samples.flatMap((sample, i) =>
    (i > 0 && sample.at - samples[i - 1].at > longestGapMs ? [{ at: sample.at - 1, lag: null }, sample] : [sample]));
  return [points.map(({ at }) => at), points.map(({ lag }) => lag)];
}

/** @param {ArrayLike<number>} times @returns {[number, number]} */
function timeRange(times) {
  const last = times[times.length - 1];
  return [Math.min(times[0], last - shortestSpanMs), last];
}

/** @typedef {{samples: Samples, marks: number[]}} ChartProps */

/** @extends {Component<ChartProps>} */
class LagChart extends Component {
  /** @type {{current: HTMLElement | null}} */
  element = createRef();
  /** @type {uPlot | null} */
  plot = null;
  resizing = new ResizeObserver(([{ contentRect }]) => this.plot?.setSize({ width: contentRect.width, height }));

  componentDidMount() {
    const element = /** @type {HTMLElement} */ (this.element.current);
    // A canvas cannot use CSS variables, so the style sheet passes the theme's colours in these properties.
    const style = getComputedStyle(element);
    const axis = { stroke: () => style.color, font: `11px ${style.fontFamily}`, ticks: { show: false } };
    this.plot = new uPlot({
      width: element.clientWidth,
      height,
      ms: 1,
      padding: [10, 30, 0, 0],
      cursor: { y: false, drag: { x: false, y: false } },
      scales: {
        x: { range: ({ data: [times] }) => timeRange(times) },
        y: { range: (_, __, most) => [0, Math.max(10, (most ?? 0) * 1.15)] },
      },
      axes: [
        { ...axis, size: 24, space: 90, grid: { show: false }, values: (_, ticks) => ticks.map(time) },
        { ...axis, size: 52, incrs: lagSteps, grid: { stroke: () => style.borderTopColor, width: 1 },
          values: (_, ticks) => ticks.map(lagTime) },
      ],
      series: [
        { label: "Time", value: (plot, at) => time(at ?? plot.data[0].at(-1) ?? 0) },
        { label: "Lag", value: (plot, lag, _, index) => lagTime(index == null ? plot.data[1].at(-1) : lag),
          width: 2, stroke: () => style.outlineColor, fill: () => style.caretColor, points: { size: 4 } },
      ],
      hooks: { draw: [(plot) => this.drawMarks(plot, style.color)] },
    }, plotData(this.props.samples), element);
    this.resizing.observe(element);
  }

  /** @param {uPlot} plot @param {string} colour */
  drawMarks(plot, colour) {
    const { ctx, bbox } = plot;
    ctx.save();
    ctx.strokeStyle = colour;
    ctx.lineWidth = devicePixelRatio;
    ctx.setLineDash([3 * devicePixelRatio, 3 * devicePixelRatio]);
    ctx.beginPath();
    for (const x of this.props.marks.map((at) => plot.valToPos(at, "x", true))) {
      if (x < bbox.left || x > bbox.left + bbox.width) continue;
      ctx.moveTo(x, bbox.top);
      ctx.lineTo(x, bbox.top + bbox.height);
    }
    ctx.stroke();
    ctx.restore();
  }

  componentDidUpdate() {
    this.plot?.setData(plotData(this.props.samples));
  }

  componentWillUnmount() {
    this.resizing.disconnect();
    this.plot?.destroy();
  }

  render() {
    const lags = this.props.samples.flatMap(({ lag }) => lag ?? []);
    const label = `Lag went from ${lagTime(lags[0])} to ${lagTime(lags.at(-1))}; at most ${lagTime(largest(lags))}`;
    return html`<div class="chart" role="img" aria-label=${label} ref=${this.element} />`;
  }
}

/** @param {import("./context.js").Context} context */
export function lagPanel({ path, memory: { samples } }) {
  /** @type {import("../../live.js").Reading<import("../../types.js").History>} */
  const history = watch(`${path}/history`);
  const marks = history.data?.rebalances.map(({ at_ms: at }) => at) ?? [];
  const hasLag = samples.some(({ lag }) => lag != null);
  return panel({ title: "Lag over time", note: hasLag && "Since you opened it. Dashed lines are rebalances." },
    hasLag ? h(LagChart, { samples, marks }) : empty("No lag has been read yet"));
}
