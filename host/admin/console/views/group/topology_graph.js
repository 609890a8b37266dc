// A streams topology as a graph of topics and sub-topologies. Dagre places the nodes.
import { count, number } from "../../format.js";
import { html } from "../../libraries.js";
import { empty } from "../../parts/basics.js";
import { lagClass } from "../../parts/lag.js";
import { Graph, layout } from "../../vendor/dagre/dagre.esm.js";

/** @import {Subtopology} from "../../types.js" */
/** @typedef {{id: string, title: string, label: string, kind: string}} Node */
/** @typedef {{from: string, to: string, kind: string}} Edge */

// The layout blocks the page, and its time grows faster than the graph.
const mostEdges = 300;
const longestTitle = 32;
const characterWidth = 7.3;

/** Leaves out the group's id, which starts internal topics. @param {string} title @param {string} group */
function shortened(title, group) {
  const characters = [...(title.startsWith(`${group}-`) ? `…${title.slice(group.length)}` : title)];
  return characters.length > longestTitle ? `…${characters.slice(1 - longestTitle).join("")}` : characters.join("");
}

/**
 * Only the members' description names these. It gives internal topics without the application's id.
 * @param {Subtopology} subtopology
 */
export const outputTopics = ({ processors = [], repartition_sink_topics: internal }) =>
  [...new Set(processors.flatMap(({ sink_topic: topic }) => topic ?? []))]
    .filter((topic) => !internal.some((other) => other === topic || other.endsWith(`-${topic}`)));

/** @param {Subtopology[]} subtopologies @param {string} group */
function structure(subtopologies, group) {
  /** @type {Map<string, Node>} */
  const nodes = new Map();
  /** @type {Edge[]} */
  const edges = [];
  /** @param {string} title @param {string} kind */
  const node = (title, kind) => {
    const key = `${kind === "sub-topology"} ${title}`;
    const found = nodes.get(key) ?? { id: `n${nodes.size}`, title, label: shortened(title, group), kind };
    nodes.set(key, found);
    return found.id;
  };
  for (const one of subtopologies) {
    const id = node(one.id, "sub-topology");
    /** @param {string[]} topics @param {string} kind @param {boolean} isInput */
    const connect = (topics, kind, isInput) => topics.forEach((topic) =>
      edges.push(isInput ? { from: node(topic, kind), to: id, kind } : { from: id, to: node(topic, kind), kind }));
    connect(one.source_topics, "source", true);
    connect(one.repartition_source_topics, "repartition", true);
    connect(one.repartition_sink_topics, "repartition", false);
    connect(one.changelog_topics, "changelog", false);
    connect(outputTopics(one), "output", false);
  }
  return { nodes: [...nodes.values()], edges };
}

/** @param {{nodes: Node[], edges: Edge[]}} graph */
function place({ nodes, edges }) {
  const graph = new Graph();
  graph.setGraph({ rankdir: "LR", nodesep: 20, ranksep: 44, marginx: 16, marginy: 16 });
  for (const { id, label, kind } of nodes) {
    const isTopic = kind !== "sub-topology";
    const width = Math.max(isTopic ? 130 : 180, [...label].length * characterWidth + (isTopic ? 24 : 120));
    graph.setNode(id, { width, height: isTopic ? 44 : 56 });
  }
  for (const { from, to } of edges) graph.setEdge(from, to, {});
  layout(graph);
  return graph;
}

/** The last layout. It is kept while only the figures change. @type {{of: string, graph: Graph} | null} */
let placed = null;

/** @param {Graph} graph @param {Node} node @param {Subtopology | undefined} subtopology */
function drawNode(graph, { id, title, label, kind }, subtopology) {
  const { x, y, width, height } = graph.node(id);
  return html`
    <g key=${id} class="node ${kind}" transform="translate(${x - width / 2} ${y - height / 2})">
      <title>${title}</title>
      <rect width=${width} height=${height} rx=${subtopology ? 8 : 3} />
      ${subtopology ? html`
        <text class="title" x="12" y="22">Sub-topology ${label}</text>
        <rect class="swatch ${lagClass(subtopology.lag_seconds)}" x="12" y="32" width="11" height="11" rx="2" />
        <text x="29" y="42">
          lag ${number(subtopology.lag)}${subtopology.tasks != null && ` · ${count(subtopology.tasks, "task")}`}
        </text>` : html`
        <text class="title" x="12" y="19">${label}</text>
        <text x="12" y="35">${kind} topic</text>`}
    </g>`;
}

/** @param {Graph} graph @param {Edge} edge */
function drawEdge(graph, { from, to, kind }) {
  /** @type {{x: number, y: number}[]} */
  const [first, ...rest] = graph.edge(from, to).points;
  const curves = rest.slice(0, -1).map(({ x, y }, i) => {
    const next = rest[i + 1];
    const end = i === rest.length - 2 ? next : { x: (x + next.x) / 2, y: (y + next.y) / 2 };
    return `Q${x} ${y} ${end.x} ${end.y}`;
  });
  return html`<path class="edge ${kind}" d="M${first.x} ${first.y}${curves.join("")}" marker-end="url(#arrow)" />`;
}

/** @param {Subtopology[]} subtopologies @param {string} group */
export function topologyGraph(subtopologies, group) {
  const { nodes, edges } = structure(subtopologies, group);
  if (Math.max(edges.length, nodes.length) > mostEdges) {
    return empty("This topology is too large to draw", "The table below lists its sub-topologies.");
  }
  const of = JSON.stringify([nodes, edges]);
  if (placed?.of !== of) placed = { of, graph: place({ nodes, edges }) };
  const { graph } = placed;
  const { width = 0, height = 0 } = graph.graph();
  /** @param {Node} node */
  const figures = ({ kind, title }) => subtopologies.find(({ id }) => kind === "sub-topology" && id === title);
  // The graph shrinks a little to fit, and scrolls rather than become illegible.
  return html`
    <div class="scroller" tabindex="0" role="img" aria-label="The topology. The table below has the same facts.">
      <svg class="topology" viewBox="0 0 ${width} ${height}"
        style=${{ maxWidth: `${width}px`, minWidth: `${width * 0.8}px` }}>
        <marker id="arrow" viewBox="0 0 8 8" refX="8" refY="4" markerWidth="6" markerHeight="6" orient="auto">
          <path d="M0 0L8 4L0 8z" />
        </marker>
        ${edges.map((edge) => drawEdge(graph, edge))}
        ${nodes.map((node) => drawNode(graph, node, figures(node)))}
      </svg>
    </div>`;
}
