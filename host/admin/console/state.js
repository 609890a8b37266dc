// State that is not in the URL. The page is a function of all state: change it, then call redraw().

let draw = () => {};
let scheduled = false;

/** @param {() => void} drawPage */
export function onRedraw(drawPage) {
  draw = drawPage;
}

export function redraw() {
  if (scheduled) return;
  scheduled = true;
  queueMicrotask(() => {
    scheduled = false;
    draw();
  });
}

/**
 * A text in the browser's storage. If the browser blocks storage, the text lasts until the page is closed.
 * @param {"sessionStorage" | "localStorage"} area
 * @param {string} key
 */
export function stored(area, key) {
  let value = "";
  try {
    value = window[area].getItem(key) ?? "";
  } catch { /* blocked */ }
  return {
    get: () => value,
    /** @param {string} next */
    set(next) {
      value = next;
      try {
        if (next) window[area].setItem(key, next);
        else window[area].removeItem(key);
      } catch { /* blocked */ }
    },
  };
}

/** @type {Set<string>} */
const openRows = new Set();

/** @param {string} id */
export const isOpen = (id) => openRows.has(id);

/** @param {string} id */
export function toggle(id) {
  if (!openRows.delete(id)) openRows.add(id);
  redraw();
}

export const closeRows = () => openRows.clear();
