// Keeps what the page shows up to date. A view calls watch() while it is drawn, and a path is polled for as long as
// each drawing asks for it. A path has at most one request in flight.
import { ApiError, needsToken, queryText, request } from "./api.js";
import { redraw } from "./state.js";

const intervalMs = 2000;

/**
 * @template T
 * @typedef {object} Reading
 * @property {T | null} data The last response. It is kept through an error that may pass.
 * @property {ApiError | null} error Of the last request.
 * @property {number} at When `data` arrived, by the browser's clock.
 * @property {number} askedAt When it was requested.
 * @property {boolean} behind Whether `data` is for an earlier query.
 */

/** @typedef {Reading<any> & {query: string, used: boolean, sentAt: number | null, due: number}} Watched */

/** @type {Map<string, Watched>} */
const watched = new Map();
let paused = false;
let timer = 0;

/**
 * @param {string} path
 * @param {import("./api.js").Query} [query]
 * @returns {Reading<any>}
 */
export function watch(path, query = {}) {
  const text = queryText(query);
  const entry = watched.get(path) ??
    { data: null, error: null, at: 0, askedAt: 0, behind: true, query: text, used: true, sentAt: null, due: 0 };
  if (entry.query !== text) Object.assign(entry, { query: text, error: null, behind: true, due: 0 });
  entry.used = true;
  watched.set(path, entry);
  return entry;
}

/** Call after each drawing. */
export function dropUnwatched() {
  for (const [path, entry] of watched) {
    if (!entry.used) watched.delete(path);
    entry.used = false;
  }
  pollDue();
}

/** Reads everything again at once, even while updates are paused. */
export function refresh() {
  for (const entry of watched.values()) entry.due = 0;
  redraw();
}

export const isPaused = () => paused;

export function togglePause() {
  paused = !paused;
  redraw();
}

/** The readings of the drawing in progress. @returns {Reading<unknown>[]} */
export const readings = () => [...watched.values()].filter((entry) => entry.used);

/** Whether a request has been in flight for so long that the page must not call itself live. */
export const isSlow = () =>
  [...watched.values()].some(({ sentAt }) => sentAt != null && performance.now() - sentAt >= intervalMs);

function pollDue() {
  clearTimeout(timer);
  if (needsToken()) return;
  let next = Infinity;
  for (const [path, entry] of watched) {
    // A first reading, due at 0, is made even when paused or hidden, or the view would stay empty.
    if (entry.sentAt != null || (entry.due > 0 && (paused || document.hidden))) continue;
    if (entry.due <= performance.now()) void poll(path, entry);
    else next = Math.min(next, entry.due);
  }
  if (next < Infinity) timer = setTimeout(pollDue, next - performance.now());
}

/** @param {string} path @param {Watched} entry */
async function poll(path, entry) {
  const { query } = entry;
  const sentAt = entry.sentAt = performance.now();
  const askedAt = Date.now();
  const slow = setTimeout(redraw, intervalMs + 10);
  const result = await request(path + query).catch((/** @type {ApiError} */ error) => error);
  clearTimeout(slow);
  entry.sentAt = null;
  if (entry.query === query) {
    if (result instanceof ApiError) {
      const mayPass = result.status === 0 || result.status >= 500;
      Object.assign(entry, { error: result, data: mayPass && !entry.behind ? entry.data : null });
    } else {
      Object.assign(entry, { error: null, data: result, at: Date.now(), askedAt });
    }
    entry.behind = false;
    // A slow host gets at least as much rest as it worked.
    const now = performance.now();
    entry.due = now + Math.max(intervalMs, now - sentAt);
  }
  redraw();
}

document.addEventListener("visibilitychange", pollDue);
