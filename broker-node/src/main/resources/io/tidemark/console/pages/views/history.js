// The history page: a slider selects a past moment of the metadata log.
import { useContext, useEffect, useRef, useState } from "preact/hooks";
import { POLL_MS, get, useApi } from "../parts/api.js";
import { Session } from "../parts/dialog.js";
import { h, isTyped } from "../parts/dom.js";
import { Card, Choice, Command, Failed, Notice, Title, loaded, submits } from "../parts/frame.js";
import { adjust, go, route } from "../parts/route.js";
import { paging } from "../parts/table.js";
import { UNKNOWN, ago, exactTime, quoted } from "../parts/words.js";
import { Events, searchEvents, useEvents } from "./events.js";
import { Incidents } from "./incidents.js";
import { Moment } from "./moment.js";
import { Timeline } from "./timeline.js";

const SPANS = [
  ["60000", "1 min"],
  ["900000", "15 min"],
  ["3600000", "1 h"],
  ["86400000", "24 h"],
  [undefined, "All"],
];

/** The list of events follows the slider once it has rested for this time. */
const REST_MS = 300;

/** Returns a function that moves to the neighbouring event. Steps queue up, so that quick keys lose none. */
function useSteps(filter, state) {
  const { tell } = useContext(Session);
  const own = useRef({ queue: Promise.resolve(), waiting: 0 }).current;
  own.state = state;
  useEffect(() => () => (own.gone = true), []);

  async function step(direction) {
    const { at } = route().query;
    const { index, event } = own.state;
    const here = /^\d+$/.test(at) ? Number(at) : (event?.index ?? index);
    const from = Math.max(0, direction === "forward" ? here + 1 : at == null ? here : here - 1);
    const wanted = () => !own.gone && route().query.at === at;
    const {
      events: [found],
    } = await searchEvents(filter, from, direction, 1, wanted);
    if (wanted() && (found || direction === "forward")) {
      adjust({ at: found?.index, offset: null });
    }
  }

  return (direction) => {
    if (own.state && own.waiting < 5) {
      own.waiting++;
      own.queue = own.queue
        .then(() => step(direction))
        .catch((error) => tell(error.message))
        .then(() => own.waiting--);
    }
  };
}

function Slider({ filter, state, events }) {
  const { at, span, to } = route().query;
  const outline = useApi(["history", "outline"], { span, to }, ({ read }) => (read < 1 ? 100 : POLL_MS));
  const step = useSteps(filter, state.data);
  useEffect(() => {
    function onKey(event) {
      const direction = { ArrowLeft: "back", ArrowRight: "forward" }[event.key];
      if (direction && !event.altKey && !event.metaKey && !isTyped(event)) {
        event.preventDefault();
        step(direction);
      }
    }
    addEventListener("keydown", onKey);
    return () => removeEventListener("keydown", onKey);
  }, []);
  // The handle follows a drag at once, before the state arrives.
  const timeMs = at == null ? null : (at.endsWith("Z") && Date.parse(at)) || state.data?.timeMs;
  const zoom = (width) => adjust({ span: width, to: width && timeMs ? Math.round(timeMs + width / 2) : null });
  const outside = timeMs && outline.data && (timeMs < outline.data.fromMs || timeMs > outline.data.toMs);
  useEffect(() => {
    if (span && (outside || (at == null && to))) {
      zoom(span);
    }
  }, [timeMs, Boolean(outline.data)]);
  return h(
    "section.card.slider",
    null,
    h(
      "header",
      null,
      h(
        "div.when",
        null,
        h("strong", null, at == null ? "Now" : timeMs ? exactTime(timeMs) : UNKNOWN),
        h("span.muted", null, timeMs ? ago(timeMs) : "drag to go back"),
      ),
      h(
        "div.tools",
        null,
        h("button", { onClick: () => step("back"), "aria-label": "Previous event" }, "‹ Event"),
        h("button", { onClick: () => step("forward"), disabled: at == null, "aria-label": "Next event" }, "Event ›"),
        h("button", { onClick: () => adjust({ at: null }), disabled: at == null }, "Now"),
        h(
          "form",
          { onSubmit: submits((fields) => go(route().path, { ...route().query, ...fields })) },
          h("input", {
            name: "at",
            placeholder: "Go to -10m, 10:42",
            "aria-label": "Go to a time",
            autocomplete: "off",
          }),
        ),
        h(Choice, { label: "Width of the slider", options: SPANS, value: span, choose: zoom }),
      ),
    ),
    loaded(outline, (data) => h(Timeline, { outline: data, events, timeMs, whole: !filter.topic })),
  );
}

/** The log has no entry in an outage. */
const pointOf = ({ outage, timeMs, index }) => (outage ? new Date(timeMs).toISOString() : Math.max(0, index));

function Travel({ filter }) {
  const { at } = route().query;
  const state = useApi(["state"], { ...paging(), ...filter, at }, () => (at == null ? POLL_MS : null));
  const index = state.data?.index;
  const [anchor, setAnchor] = useState(at);
  const found = useEvents(filter, anchor, at == null && index);
  const events = found.data?.events ?? [];
  // The state names only an event that lies shortly before it. The list knows earlier ones, if it reaches this moment.
  const reaches = found.data?.forward == null || index < found.data.forward;
  const earlier = reaches ? events.find((one) => one.index <= index) : undefined;
  const event = state.data?.event ?? earlier;
  const chosen = event?.index;
  const listed =
    index == null || !found.data || (reaches && (earlier ? earlier.index === chosen : found.data.back == null));
  useEffect(() => {
    const timer = setTimeout(() => listed || setAnchor(index), REST_MS);
    return () => clearTimeout(timer);
  }, [index, listed]);
  // The address keeps the moment itself, so that a link with "-10m" means the same tomorrow.
  useEffect(() => {
    if (at && !/^\d+$|Z$/.test(at) && state.data && !state.busy) {
      adjust({ at: new Date(state.data.timeMs).toISOString() });
    }
  }, [state.data]);
  if (!state.data && [403, 503].includes(state.error?.status)) {
    return h(Card, null, h(Failed, state));
  }
  return [
    h(Slider, { filter, state, events }),
    h(
      "div.travel",
      null,
      h(
        "div.stack",
        { "aria-busy": state.busy },
        loaded(state, (data) => h(Moment, { state: { ...data, event } })),
      ),
      h(
        Card,
        { title: "Events" },
        h(Events, {
          found,
          chosen,
          moment: at == null ? Infinity : index,
          choose: (one) => adjust({ at: one.index, offset: null }),
        }),
      ),
    ),
    !filter.partition && h(Incidents, { topic: filter.topic }),
    h(Command, {
      text: `metadata show${at && state.data ? ` --at ${pointOf(state.data)}` : ""}${filter.topic ? ` --topic=${quoted(filter.topic)}` : ""}${filter.partition ? ` --partition=${quoted(filter.partition)}` : ""}`,
    }),
  ];
}

export function History({ topic }) {
  const { partition } = route().query;
  return [
    topic &&
      partition &&
      h(
        Notice,
        { tone: "plain" },
        `Only the events of ${topic}-${partition}. `,
        h("button.quiet", { onClick: () => adjust({ partition: null }) }, "Show all partitions"),
      ),
    h(Travel, { key: `${topic} ${partition}`, filter: { topic, partition } }),
  ];
}

/** The name of a topic may end like that of a partition, so an existing topic comes first. */
async function narrow({ name }) {
  const whole = name.trim();
  const [, topic, partition] = /^(.+)-(\d+)$/.exec(whole) ?? [];
  const exists =
    topic &&
    (await get(["find"], { q: whole, limit: 1 }).then(
      ({ topics }) => topics.includes(whole),
      () => false,
    ));
  adjust({ offset: null, ...(topic && !exists ? { topic, partition } : { topic: whole, partition: null }) });
}

export function HistoryPage() {
  const { topic, partition } = route().query;
  const label = "Only a topic or partition";
  const name = [topic, partition].filter(Boolean).join("-");
  return [
    h(
      Title,
      { name: "History" },
      h(
        "form.tools",
        { onSubmit: submits(narrow) },
        h("input.filter", {
          key: name,
          name: "name",
          placeholder: label,
          "aria-label": label,
          defaultValue: name,
          autocomplete: "off",
        }),
        h("button", null, "Show"),
      ),
    ),
    h(History, { topic }),
  ];
}
