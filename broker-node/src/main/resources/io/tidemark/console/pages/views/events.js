// Loads and lists events of the metadata log.
import { useEffect, useLayoutEffect, useMemo, useRef, useState } from "preact/hooks";
import { get } from "../parts/api.js";
import { h } from "../parts/dom.js";
import { Empty, loaded } from "../parts/frame.js";
import { route } from "../parts/route.js";
import { ago, count, exactTime } from "../parts/words.js";

const PAGE = 40;
const MOST_KEPT = 400;

/** After this time a search shows what it has. */
const ENOUGH_MS = 1000;

/** Collects events from an index on. The server searches for a moment at a time, so this goes on while `wanted()`. */
export async function searchEvents(filter, at, direction, limit, wanted) {
  const began = Date.now();
  const events = [];
  let next = at;
  do {
    const found = await get(["history"], { ...filter, at: next, direction, limit: limit - events.length });
    events.push(...found.events);
    next = found.next;
  } while (
    next != null &&
    events.length < limit &&
    wanted() &&
    (events.length === 0 || Date.now() - began < ENOUGH_MS)
  );
  return { events, next };
}

/** Keeps the events around the index `anchor`, or the newest ones. It looks for newer ones when `version` changes. */
export function useEvents(filter, anchor, version) {
  const [state, setState] = useState({});
  const own = useMemo(() => ({ data: { events: [], back: anchor ?? "now" }, queue: Promise.resolve() }), [anchor]);

  async function search(direction) {
    const { events, back } = own.data;
    const older = direction === "back" || (events.length === 0 && anchor == null);
    const found = await searchEvents(
      filter,
      older ? (back ?? "now") : events.length > 0 ? events[0].index + 1 : anchor,
      older ? "back" : "forward",
      PAGE,
      () => !own.gone,
    );
    if (older) {
      return { ...own.data, events: [...events, ...found.events], back: found.next };
    }
    const all = [...found.events.reverse(), ...events];
    return { events: all.slice(0, MOST_KEPT), back: all[MOST_KEPT]?.index ?? back, forward: found.next };
  }

  function extend(direction) {
    const publish = (result) => own.gone || setState(result);
    own.queue = own.queue
      .then(() => search(direction))
      .then(
        (data) => publish({ data: (own.data = data) }),
        (error) => publish({ error }),
      );
  }

  useLayoutEffect(() => {
    extend("back");
    return () => (own.gone = true);
  }, [own]);
  useLayoutEffect(() => extend("forward"), [own, version]);
  return { ...state, extend, retry: () => extend("forward") };
}

/** With `moment`, the list begins at that index, and the later events are behind a button. */
export function Events({ found, chosen, choose, moment = Infinity }) {
  const { at } = route().query;
  // A click on an event leaves the list as it is; any other move cuts it anew.
  const [kept, keep] = useState();
  const top = kept && kept.at === at ? kept.top : moment;
  const shown = found.data?.events.filter((event) => event.index <= top);
  const list = useRef();
  useEffect(() => {
    const row = list.current?.querySelector("[aria-current=true]");
    const above = row && row.offsetTop - list.current.scrollTop;
    if (row && (above < 0 || above + row.offsetHeight > list.current.clientHeight)) {
      list.current.scrollTop = row.offsetTop - list.current.clientHeight / 3;
    }
  }, [chosen, shown?.[0]]);
  const more = (label, direction) =>
    found.data[direction] != null && h("button.quiet.more", { onClick: () => found.extend(direction) }, label);
  return loaded(found, ({ events }) =>
    events.length === 0
      ? h(Empty, { title: "No events" }, "The history that the controllers keep has none.")
      : h(
          "div.events",
          { ref: list },
          shown.length < events.length
            ? h("button.quiet.more", { onClick: () => keep({ at, top: Infinity }) }, "Newer events")
            : more("Newer events", "forward"),
          shown.length === 0 && found.data.back == null && h(Empty, { title: "No events until this moment" }),
          shown.map((event) =>
            h(
              "button.event",
              {
                key: event.index,
                class: event.tone,
                "aria-current": event.index === chosen,
                onClick: () => {
                  keep({ at: String(event.index), top });
                  choose(event);
                },
              },
              h("small", null, h("b", null, exactTime(event.timeMs)), ago(event.timeMs)),
              h("span", null, event.cause),
              event.changes.map((one) =>
                h("code", null, `${one.topic}-${one.partition}: ${one.words.replaceAll("->", "→")}`),
              ),
              event.partitions > event.changes.length &&
                h("code", null, `and ${count(event.partitions - event.changes.length, "more partition")}`),
            ),
          ),
          more("Older events", "back"),
        ),
  );
}
