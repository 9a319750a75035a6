// Routing: the URL's fragment holds the view and its parameters.
import { useEffect, useState } from "preact/hooks";

const WRITE_DELAY_MS = 150;
let current = location.hash;
let unwritten;
let changed = () => {};

/** Leaves out the parameters without a value. */
export function address(path, parameters = {}) {
  const given = Object.entries(parameters).filter(([, value]) => value != null && value !== "");
  return path.map(encodeURIComponent).join("/") + (given.length ? `?${new URLSearchParams(given)}` : "");
}

export const link = (path, parameters) => `#/${address(path, parameters)}`;

export function go(path, parameters) {
  location.hash = link(path, parameters);
}

export function route() {
  const [path, ...query] = current.slice(2).split("?");
  try {
    return {
      path: path.split("/").map(decodeURIComponent),
      query: Object.fromEntries(new URLSearchParams(query.join("?"))),
    };
  } catch {
    return { path: [path], query: {} };
  }
}

/** Changes parameters of this view. The address follows later: browsers limit its changes, and the slider makes many. */
export function adjust(parameters) {
  const { path, query } = route();
  const written = location.hash;
  current = link(path, { ...query, ...parameters });
  clearTimeout(unwritten);
  unwritten = setTimeout(() => location.hash === written && history.replaceState(null, "", current), WRITE_DELAY_MS);
  changed(current);
}

/** Draws the calling component again when the route changes. Only the root calls it. */
export function useRoute() {
  [, changed] = useState(current);
  useEffect(() => {
    const follow = () => {
      clearTimeout(unwritten);
      current = location.hash;
      changed(current);
    };
    addEventListener("hashchange", follow);
    follow();
  }, []);
  return route();
}
