// Requests to the admin API, and the admin token. The token stays in this tab's sessionStorage.
import { redraw, stored } from "./state.js";

/** @typedef {Record<string, string | number | null | undefined>} Query */

export class ApiError extends Error {
  /** @param {number} status The HTTP status, or 0 without a response. @param {string} message */
  constructor(status, message) {
    super(message);
    this.status = status;
  }
}

const token = stored("sessionStorage", "muster.token");
let refused = false;

export const needsToken = () => refused;
export const hasToken = () => token.get() !== "";

/** @param {string} value Empty to forget the token. */
export function setToken(value) {
  token.set(value);
  refused = value === "";
  redraw();
}

/** Returns "?a=1" or "". Empty values are left out, except that of `kept`. @param {Query} query */
export function queryText(query, kept = "") {
  const pairs = Object.entries(query).filter(([name, value]) => value != null && (value !== "" || name === kept));
  return pairs.map(([name, value], i) => `${i ? "&" : "?"}${name}=${encodeURIComponent(String(value))}`).join("");
}

/**
 * Returns the response's JSON, or throws an ApiError. The URL is relative, so a proxy may add a prefix.
 * @param {string} path Below /api/v1/, with its query.
 * @param {{method?: string, timeoutMs?: number}} [options]
 * @returns {Promise<any>}
 */
export async function request(path, { method = "GET", timeoutMs = 15_000 } = {}) {
  const sent = token.get();
  const signal = AbortSignal.timeout(timeoutMs);
  let response, body;
  try {
    // A page of another origin cannot send this header, so it identifies the console behind a proxy that rewrites Host.
    const headers = { "X-Muster-Console": "1", ...(sent && { Authorization: `Bearer ${sent}` }) };
    response = await fetch(`../api/v1/${path}`, { method, headers, signal, cache: "no-store", redirect: "error" });
    body = await response.text();
  } catch {
    throw new ApiError(0, signal.aborted ? `The host did not respond within ${timeoutMs / 1000} s.`
      : "The host cannot be reached.");
  }
  if (response.status === 401) {
    if (sent === token.get()) refused = true;
    // The host's own message says which header to send.
    throw new ApiError(response.status, "The host did not accept the token.");
  }
  if (!response.ok) {
    // A proxy's error page is not worth showing.
    const isText = response.headers.get("Content-Type")?.startsWith("text/plain");
    throw new ApiError(response.status, (isText && body.trim()) || `The server responded with ${response.status}.`);
  }
  try {
    return JSON.parse(body);
  } catch {
    throw new ApiError(response.status, "The response is not JSON.");
  }
}
