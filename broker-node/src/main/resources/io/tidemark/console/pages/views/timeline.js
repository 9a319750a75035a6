// The time axis of the history page.
import { useMemo } from "preact/hooks";
import { h } from "../parts/dom.js";
import { nodeTone } from "../parts/health.js";
import { adjust } from "../parts/route.js";
import { exactTime, time } from "../parts/words.js";

const STEPS = 2000;
const MOST_LANES = 12;

/** A drag ends on an event that is this share of the width away. */
const SNAP = 0.006;

/** A lane shows at most one absence in each of this many parts. */
const FINEST = 100;

function thinned(turns, partMs) {
  const parts =
    turns.length <= FINEST
      ? turns.map((turn) => [turn])
      : [...Map.groupBy(turns, (turn) => Math.floor(turn.timeMs / partMs)).values()];
  return parts.flatMap((part) => [...new Set([part.find((turn) => turn.state !== "ready") ?? part[0], part.at(-1)])]);
}

/** In a large cluster, the brokers with the most changes get the lanes. */
const lanesOf = (turns, partMs) =>
  [...Map.groupBy(turns, (turn) => turn.broker)]
    .filter(([, own]) => own.some((turn) => turn.state !== "removed"))
    .sort(([, a], [, b]) => b.length - a.length)
    .slice(0, MOST_LANES)
    .sort(([a], [b]) => a - b)
    .map(([broker, own]) => [broker, thinned(own, partMs)]);

/** The slider, over the changes of partitions and a lane for each broker. `timeMs` is null for the present. */
export function Timeline({ outline: { fromMs, toMs, nowMs, turns, changes, outages, read }, events, timeMs, whole }) {
  const shareOf = (ms) => Math.max(0, Math.min(1, (ms - fromMs) / (toMs - fromMs)));
  const percent = (share) => `${100 * share}%`;
  const lanes = useMemo(() => lanesOf(turns, (toMs - fromMs) / FINEST), [turns]);
  const within = (one) => one.timeMs >= fromMs && one.timeMs <= toMs;
  const bars = whole ? changes : [];
  const most = Math.max(1, ...bars);
  const share = shareOf(timeMs ?? nowMs);

  function onInput({ target }) {
    const wanted = target.value / STEPS;
    const distance = (one) => Math.abs(shareOf(one.timeMs) - wanted);
    const [near] = [...events, ...turns]
      .filter((one) => within(one) && distance(one) < SNAP)
      .sort((a, b) => distance(a) - distance(b));
    adjust({
      at:
        wanted === 1 && toMs === nowMs
          ? null
          : new Date(near?.timeMs ?? fromMs + wanted * (toMs - fromMs)).toISOString(),
    });
  }

  const stretch = (turn, i, own) =>
    h(
      "i",
      {
        class: nodeTone(turn.state),
        style: { left: percent(shareOf(turn.timeMs)), right: percent(1 - shareOf(own[i + 1]?.timeMs ?? toMs)) },
      },
      turn.state !== "ready" && h("span", null, turn.state),
    );
  const gap = (outage) =>
    stretch({ timeMs: outage.fromMs, state: "no controller" }, 0, [null, { timeMs: outage.toMs }]);
  const brokers = new Set(turns.filter((turn) => turn.state !== "removed").map((turn) => turn.broker)).size;
  return h(
    "div.timeline",
    null,
    h(
      "div.labels",
      null,
      h("span.activity", null, "changes"),
      lanes.map(([broker]) => h("span", null, `broker ${broker}`)),
      brokers > lanes.length && h("small", null, `and ${brokers - lanes.length} more`),
    ),
    h(
      "div.track",
      null,
      h(
        "div.activity",
        null,
        bars.map((many) => h("i", { style: { height: many ? percent(0.1 + 0.75 * Math.sqrt(many / most)) : 0 } })),
        events
          .filter(within)
          .map((event) => h("b", { class: event.tone, style: { left: percent(shareOf(event.timeMs)) } })),
        read < 1 && h("small", null, `Reading the history: ${Math.floor(100 * read)} %`),
      ),
      useMemo(
        () =>
          lanes.map(([, own]) => h("div.lane", { class: read < 1 && "unread" }, own.map(stretch), outages.map(gap))),
        [lanes],
      ),
      h("div.future", { style: { left: percent(share) } }),
      h("input", {
        type: "range",
        min: 0,
        max: STEPS,
        value: Math.round(share * STEPS),
        onInput,

        "aria-label": "Moment; the arrow keys step from event to event",
        "aria-valuetext": exactTime(timeMs ?? nowMs),
      }),
    ),
    h(
      "div.axis",
      null,
      [0, 1, 2, 3, 4].map((i) =>
        h("span", null, i === 4 && toMs === nowMs ? "now" : time(fromMs + (i * (toMs - fromMs)) / 4)),
      ),
    ),
  );
}
