// Calls of /api/v1/. The token lives in sessionStorage and travels in a header, so no other site can use it.
import { useEffect, useLayoutEffect, useRef, useState } from "preact/hooks";
import { address } from "./route.js";
import { ZONE } from "./words.js";

export const POLL_MS = 2000;
const PATIENCE_MS = 30000;

/** Data counts as out of date if a poll takes this long. */
const LATE_MS = 5000;
const TOKEN = "tidemark-token";
const ENDED = "tidemark-ended";

/** Makes all views load their data now. */
export const reload = () => dispatchEvent(new Event("reload-data"));

export const pause = (ms) => new Promise((done) => setTimeout(done, ms));

/** Says why the last session has ended, unless the user has logged out. */
export const whyLoggedOut = () => sessionStorage.getItem(ENDED);

export function setToken(token, why = "") {
  sessionStorage.setItem(ENDED, why);
  sessionStorage.setItem(TOKEN, token);
  dispatchEvent(new Event("session-changed"));
}

/** A change whose answer is lost may have been made. */
function doubt(path, method) {
  if (method === "POST" && path.at(-1) === "records") {
    return "; the record may have been written, so look for it before you write it again";
  }
  return method === "GET" || path[0] === "login" ? "" : "; the change may still take effect";
}

/** Throws an Error with the server's sentence and its `status`. */
export async function send(path, parameters, method = "GET", body = undefined) {
  const token = sessionStorage.getItem(TOKEN);
  // A browser would take the groups "." and ".." for folders.
  const name = path.find((segment) => segment === "." || segment === "..");
  const target = address(
    path.map((segment) => (segment === name ? "-" : segment)),
    { ...parameters, name, zone: ZONE },
  );
  const response = await fetch(`api/v1/${target}`, {
    method,
    headers: { "X-Tidemark-Console": "1", ...(token && { Authorization: `Bearer ${token}` }) },
    body: JSON.stringify(body),
    signal: AbortSignal.timeout(PATIENCE_MS),
  }).catch(() => {
    throw new Error(`this broker does not answer${doubt(path, method)}; every other broker serves the same console`);
  });
  if (response.ok) {
    return response;
  }
  // Without a sentence, the answer comes from a proxy, or from the server before it has read the request.
  const otherwise =
    response.status === 413
      ? "the console takes 128 KiB at most"
      : `the server answers with ${response.status}${response.status >= 500 ? doubt(path, method) : ""}`;
  const { error } = await response.json().catch(() => ({ error: otherwise }));
  if (response.status === 401 && path[0] !== "login" && token === sessionStorage.getItem(TOKEN)) {
    setToken("", token ? error : (whyLoggedOut() ?? ""));
  }
  throw Object.assign(new Error(error), { status: response.status });
}

export const get = async (path, parameters) => (await send(path, parameters)).json();

export async function change(method, path, body) {
  const answer = await (await send(path, {}, method, body)).json().catch(() => {
    throw new Error(`the answer of this broker is incomplete${doubt(path, method)}`);
  });
  reload();
  return answer;
}

/** Makes a change, and returns the server's sentence about it. */
export const told = async (...call) => (await change(...call)).message;

/**
 * Loads a path, and again while the page is visible. One request is on its way at a time, and the last data stays until
 * the next arrives. `interval` returns the time to the next request from the data, or null for none.
 */
export function useApi(path, parameters = {}, interval = () => POLL_MS) {
  const wanted = address(path, parameters);
  const [state, setState] = useState({});
  const own = useRef({}).current;
  Object.assign(own, { path, parameters, interval, wanted });

  async function load() {
    clearTimeout(own.timer);
    own.again = own.busy;
    if (own.busy || own.gone) {
      return;
    }
    own.busy = true;
    const loaded = own.wanted;
    const late = setTimeout(
      () =>
        setState((old) =>
          old.data && old.loaded === loaded ? { error: new Error("this broker is slow to answer"), ...old } : old,
        ),
      LATE_MS,
    );
    let wait;
    try {
      const data = await get(own.path, own.parameters);
      setState({ data, loaded });
      wait = own.interval(data);
    } catch (error) {
      // Old data is better than none while a broker is away, but not after a refusal.
      const refused = error.status < 500 && error.status !== 429;
      setState((old) => ({ error, loaded, data: refused || old.loaded !== loaded ? undefined : old.data }));
      // Each missing right is a line in the authorizer's log.
      wait = error.status === 403 ? null : POLL_MS;
    }
    clearTimeout(late);
    own.busy = false;
    if (own.again) {
      load();
    } else if (wait != null) {
      own.timer = setTimeout(loadIfVisible, wait);
    }
  }

  const loadIfVisible = () => document.hidden || load();
  useLayoutEffect(() => void load(), [wanted]);
  useEffect(() => {
    const events = ["visibilitychange", "reload-data"];
    events.forEach((name) => addEventListener(name, loadIfVisible));
    return () => events.forEach((name) => removeEventListener(name, loadIfVisible));
  }, []);
  useLayoutEffect(() => () => (own.gone = true), []);
  return { ...state, busy: state.loaded !== wanted, retry: load };
}
