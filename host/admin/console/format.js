// Numbers, times and partition lists as text.

const unknown = "–";
const exact = new Intl.NumberFormat("en-US");
const compact = new Intl.NumberFormat("en-US", { notation: "compact", maximumSignificantDigits: 3 });
const timeOfDay = new Intl.DateTimeFormat("en-GB", { timeStyle: "medium" });
const dateAndTime = new Intl.DateTimeFormat("en-GB", { dateStyle: "medium", timeStyle: "medium" });

/** @param {number | null | undefined} value */
export const number = (value) => (value == null ? unknown : exact.format(value));

/** At most five characters, such as 12.3K. @param {number | null | undefined} value */
export const shortNumber = (value) => (value == null ? unknown : compact.format(value));

/** @param {number} value @param {string} noun One whose plural ends in s. */
export const count = (value, noun) => `${number(value)} ${noun}${value === 1 ? "" : "s"}`;

/** @param {number} ms */
export function duration(ms) {
  if (ms < 1) return `${ms.toFixed(2)} ms`;
  if (ms < 1000) return `${Number(ms.toFixed(ms < 10 ? 1 : 0))} ms`;
  if (ms < 120_000) return `${Number((ms / 1000).toFixed(ms < 10_000 ? 1 : 0))} s`;
  if (ms < 7_200_000) return `${Math.floor(ms / 60_000)} min`;
  if (ms < 172_800_000) return `${Math.floor(ms / 3_600_000)} h`;
  return `${Math.floor(ms / 86_400_000)} days`;
}

/** In the browser's time zone, with the date unless it is today. @param {number} ms */
export function time(ms) {
  const isToday = new Date(ms).toDateString() === new Date().toDateString();
  return (isToday ? timeOfDay : dateAndTime).format(ms);
}

export const { timeZone } = timeOfDay.resolvedOptions();

/**
 * Gives a typed time without a zone that of the browser, and one without a date that of today.
 * Any other text stays as it is, for the host to judge.
 * @param {string} text
 */
export function withZone(text) {
  const [, day, clock] = /^(\d{4}-\d\d-\d\d)?[Tt ]?(\d\d?:\d\d(?::\d\d(?:\.\d+)?)?)?$/.exec(text.trim()) ?? [];
  if (!day && !clock) return text;
  const today = new Date().toLocaleDateString("sv-SE");
  const local = `${day ?? today}T${(clock ?? "00:00").replace(/^\d:/, "0$&")}`;
  const ahead = -new Date(local).getTimezoneOffset() || 0;
  return `${local}${ahead < 0 ? "-" : "+"}${new Date(Math.abs(ahead) * 60_000).toISOString().slice(11, 16)}`;
}

/** Returns "0–3, 7" for 0, 1, 2, 3 and 7. @param {number[]} numbers */
export function ranges(numbers) {
  /** @type {[number, number][]} */
  const runs = [];
  for (const value of [...numbers].sort((a, b) => a - b)) {
    const last = runs.at(-1);
    if (last && value <= last[1] + 1) last[1] = value;
    else runs.push([value, value]);
  }
  return runs.map(([from, to]) => (from === to ? from : `${from}${to === from + 1 ? ", " : "–"}${to}`)).join(", ");
}

/** The API's messages start in lower case and have no full stop. @param {string} text */
export const sentence = (text) => text.charAt(0).toUpperCase() + text.slice(1) + (/[.?]$/.test(text) ? "" : ".");

/** @param {number[]} values */
export const sum = (values) => values.reduce((total, value) => total + value, 0);

/** @param {number[]} values None is negative. */
export const largest = (values) => values.reduce((most, value) => Math.max(most, value), 0);
