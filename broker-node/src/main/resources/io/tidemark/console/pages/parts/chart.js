// The two charts of a view, with a line for each broker.
import { useEffect, useRef, useState } from "preact/hooks";
import { useApi } from "./api.js";
import { h } from "./dom.js";
import { Card, Choice, Empty, loaded } from "./frame.js";
import { adjust, route } from "./route.js";
import { UNKNOWN, bytes, clock, duration, number, rate, time } from "./words.js";

const HEIGHT = 150;
const COLOURS = ["#1098ad", "#7c6cf0", "#e8890c", "#d6569b", "#4c9a2a", "#3b82f6", "#a1785a", "#868e96"];
const PERIODS = [
  ["15m", "15 min"],
  ["3h", "3 h"],
  ["24h", "24 h"],
];
const ROUND_BYTES = Array.from({ length: 50 }, (none, power) => 2 ** power);
const ROUND_SECONDS = [
  5,
  15,
  30,
  60,
  300,
  900,
  1800,
  3600,
  10800,
  43200,
  ...[1, 2, 7, 30, 365, 10000].map((days) => days * 86400),
];
const COMPACT = new Intl.NumberFormat("en-US", { notation: "compact" });

/** One or two points between gaps make no visible line, so they get dots. */
const lonePoints = (plot, series) =>
  plot.data[series].flatMap((point, i, all) => {
    const inLine = [i - 2, i - 1, i].some((from) => [0, 1, 2].every((step) => all[from + step] != null));
    return point == null || inLine ? [] : [i];
  });

function options(box, lines, { tick, least, steps }, hover) {
  const stroke = "#7d8b97";
  const axis = {
    stroke,
    font: `11px ${getComputedStyle(box).fontFamily}`,
    ticks: { show: false },
    grid: { stroke: `${stroke}2a`, width: 1 },
  };
  return {
    width: box.clientWidth,
    height: HEIGHT,
    ms: 1,
    legend: { show: false },
    cursor: { y: false, drag: { x: false } },
    scales: { y: { range: (plot, low, high) => [0, Math.max(least, high * 1.1)] } },
    axes: [
      {
        ...axis,
        size: 26,
        space: 70,
        grid: { show: false },
        incrs: [1, 2, 5, 15, 30, 60, 180, 360, 720].map((minutes) => minutes * 60000),
        values: (plot, times) => times.map((ms) => clock(ms).slice(0, 5)),
      },
      { ...axis, size: 66, incrs: steps, values: (plot, values) => values.map(tick) },
    ],
    series: [
      {},
      ...lines.map(({ colour }) => ({
        stroke: colour,
        fill: `${colour}14`,
        width: 1.5,
        points: { show: false, filter: lonePoints },
      })),
    ],
    hooks: { setCursor: [(plot) => hover(plot.cursor.idx)] },
  };
}

function Chart({ title, times, lines, words, tick = words, least, steps }) {
  const box = useRef();
  const plot = useRef();
  const [at, hover] = useState(null);
  const data = [times, ...lines.map((line) => line.points)];
  useEffect(() => {
    const drawn = (plot.current = new uPlot(
      options(box.current, lines, { tick, least, steps }, hover),
      data,
      box.current,
    ));
    const sizes = new ResizeObserver(([{ contentRect }]) =>
      drawn.setSize({ width: contentRect.width, height: HEIGHT }),
    );
    sizes.observe(box.current);
    return () => {
      sizes.disconnect();
      drawn.destroy();
    };
  }, [lines.map((line) => line.name).join()]);
  useEffect(() => plot.current.setData(data), [lines]);
  const shown = ({ points }) => words(at == null ? (points.at(-1) ?? points.at(-2)) : points[at]);
  return h(
    "figure.chart",
    null,
    h("figcaption", null, title, at != null && h("span.muted", null, ` at ${time(times[at])}`)),
    h("div.plot", { ref: box }),
    h(
      "p.legend",
      null,
      lines.map((line) =>
        h("span", null, h("i", { style: { background: line.colour } }), line.name, h("b", null, shown(line))),
      ),
    ),
  );
}

function Charts({ title, path, of, first, second, lines }) {
  const { period = "15m" } = route().query;
  const result = useApi(path, { period, of }, () => 5000);
  const tools = h(Choice, {
    label: "Period",
    options: PERIODS,
    value: period,
    choose: (value) => adjust({ period: value }),
  });
  return h(
    Card,
    { title, tools },
    loaded(result, ({ startMs, stepMs, points, series }) => {
      if (series.length === 0 || lines(series, "first").length === 0) {
        return h(Empty, { title: "No figures in this period" }, "Brokers measure every five seconds.");
      }
      const times = Array.from({ length: points }, (none, i) => startMs + i * stepMs);
      return h(
        "div.charts",
        null,
        h(Chart, { ...first, times, lines: lines(series, "first") }),
        h(Chart, { ...second, times, lines: lines(series, "second") }),
      );
    }),
  );
}

/** Makes a line for each broker, or only for the given one. */
const ofBrokers = (broker) => (series, which) =>
  series
    .filter((one) => broker == null || one.broker === broker)
    .map((one) => ({
      name: `broker ${one.broker}`,
      colour: COLOURS.at((one.broker - 1) % COLOURS.length),
      points: one[which],
    }));

/** Writes a value with three digits and a unit. */
const inUnit =
  (unit, factor = 1) =>
  (value) =>
    value == null ? UNKNOWN : number(Number((value * factor).toPrecision(3))) + unit;

const whole = (value) => number(value && Math.round(value));
export const latency = (ms) => (ms >= 1000 ? inUnit(" s", 0.001) : inUnit(" ms"))(ms);

export const TrafficCharts = ({ path, broker }) =>
  h(Charts, {
    title: "Traffic",
    path,
    first: { title: "Written", words: rate, least: 1024, steps: ROUND_BYTES },
    second: { title: "Read", words: rate, least: 1024, steps: ROUND_BYTES },
    lines: ofBrokers(broker),
  });

/** `of` is "produce" or "fetch". Without `broker`, the charts show all brokers. */
export const LatencyCharts = ({ of = "produce", broker }) =>
  h(Charts, {
    title: of === "produce" ? "Latency of writes" : "Latency of reads",
    path: ["charts"],
    of,
    first: { title: "Median", words: latency, least: 1 },
    second: { title: "p99", words: latency, least: 1 },
    lines: ofBrokers(broker),
  });

export const ProcessCharts = ({ broker }) => [
  h(Charts, {
    title: "Process",
    path: ["charts"],
    of: "process",
    first: { title: "Processor (100 % is one core)", words: inUnit(" %", 100), least: 0.1 },
    second: { title: "Heap in use", words: bytes, least: 1024, steps: ROUND_BYTES },
    lines: ofBrokers(broker),
  }),
  h(Charts, {
    title: "Connections",
    path: ["charts"],
    of: "connections",
    first: { title: "Open, with those of other nodes", words: whole, least: 10 },
    second: { title: "New", words: inUnit("/s"), least: 1 },
    lines: ofBrokers(broker),
  }),
];

/** Each broker has the time in which it coordinated the group, so their lines are joined. */
export const LagCharts = ({ path }) =>
  h(Charts, {
    title: "Lag",
    path,
    first: { title: "Records", words: whole, tick: COMPACT.format, least: 10 },
    second: { title: "Age of the oldest unread record", words: duration, least: 10, steps: ROUND_SECONDS },
    lines: (series, which) => [
      {
        name: "all partitions",
        colour: COLOURS[0],
        points: series[0][which].map((none, i) => series.reduce((point, one) => point ?? one[which][i], null)),
      },
    ],
  });
