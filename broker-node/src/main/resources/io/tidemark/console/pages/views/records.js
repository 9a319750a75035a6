// Searches and tails the records of a topic.
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { h } from "../parts/dom.js";
import { Card, Command, Empty, Failed, Field, Loading, Notice, Understood, submits } from "../parts/frame.js";
import { adjust, route } from "../parts/route.js";
import { anywhere, count, named, number, quoted } from "../parts/words.js";
import { Download } from "./download.js";
import { Record } from "./record.js";
import { useSearch } from "./search.js";

const MOST_PROBLEMS = 5;

/** Says which part of the topic the list stands for. */
function progress({ records, scanned, left, problems, skipped, cut, depth }, newest, filtered, follow) {
  const whole = problems.length + skipped.length === 0;
  const rest = left > 0 ? `up to ${number(left)} left` : whole ? "up to the end" : "but not all of the topic";
  const found = count(records.length + cut, "record");
  const shown = cut > 0 ? `; the list shows only the ${newest ? "newest" : "last"} ${number(records.length)}` : "";
  if (newest) {
    const range = `the last ${count(depth, "offset")} of each partition${follow ? ", or later" : ""}`;
    return `${found} ${filtered ? "found in only" : "in"} ${range}${whole ? "" : `, ${rest}`}${shown}`;
  }
  return `${filtered ? `${found} found, ` : ""}${count(scanned, "record")} read, ${rest}${shown}`;
}

function Results({ topic, search, follow, filtered, setLearned }) {
  const state = useSearch(topic, search, follow);
  const { records, scanned, left, cursor, busy, error, stop, more, undecoded, undecodedWhy, time, depth } = state;
  const problems = [...state.skipped, ...state.problems];
  const decodes = records.some((record) => record.key?.format || record.value?.format);
  const transactions = records.some((record) => record.transaction);
  // A search without a match says nothing about schemas, so the command keeps its --registry.
  useLayoutEffect(
    () => setLearned((old) => ({ time, depth, transactions, decodes: records.length ? decodes : old.decodes })),
    [records],
  );
  if (!cursor) {
    return error ? h(Failed, { error, retry: more }) : h(Loading);
  }
  const newest = search.from === "newest";
  const committed = records.filter((record) => !["aborted", "undecided"].includes(record.transaction));
  const notices = [
    state.restarted && "The broker has lost the place of this search, so it has begun again",
    ...problems.slice(0, MOST_PROBLEMS),
    problems.length > MOST_PROBLEMS && `and ${count(problems.length - MOST_PROBLEMS, "more problem")}`,
    undecoded > 0 && `The search could not decode ${count(undecoded, "record")} (${undecodedWhy})`,
    error?.message,
  ];
  return [
    h(Understood, { time }),
    notices.filter(Boolean).map((text) => h(Notice, null, text)),
    records.length > 0 &&
      h(
        "div.record.head",
        null,
        ["Time", "Partition", "Offset", "Key", "Value"].map((label, i) =>
          h("span", { class: (i === 1 || i === 2) && "number" }, label),
        ),
      ),
    records.map((record) => h(Record, { key: `${record.partition}-${record.offset}`, topic, record })),
    records.length === 0 &&
      (busy
        ? h(Loading)
        : h(
            Empty,
            {
              title: problems.length
                ? "Not all partitions could be read"
                : filtered
                  ? "No record matches"
                  : "No records here",
            },
            search.key
              ? "“Key” must equal the whole key; “Contains” finds a part of it."
              : search.contains
                ? 'Case and blanks count. Write a field of Avro or Protobuf as "id":4711 or "name":"Anna".'
                : "“Follow” shows new records as they arrive.",
          )),
    (scanned > 0 || left > 0 || problems.length > 0) &&
      h(
        "div.pager",
        null,
        h("span", { role: "status" }, progress(state, newest, filtered, follow)),
        (committed.length > 0 || (!newest && left > 0)) &&
          h(Download, {
            topic,
            search: { ...search, from: time?.instant ?? search.from },
            origin: state.origin,
            records: newest && committed,
          }),
        busy
          ? h("button", { onClick: stop }, "Stop")
          : (left > 0 || state.problems.length > 0) && h("button", { onClick: more }, "More"),
      ),
  ];
}

/** The list has the records of open and aborted transactions too, and its download has not. */
function commands(topic, { from, partition, ...filter }, follow, { time, depth, decodes, transactions }) {
  const words = [
    `consume --from=${quoted(from === "newest" ? `-${depth}` : anywhere(from, time))}`,
    partition && `-p ${quoted(partition.replaceAll(",", ""))}`,
    ...Object.entries(filter).map(([name, text]) => text && `--${name}=${quoted(text)}`),
    decodes && '--registry "$REGISTRY_URL"',
    "--json",
  ];
  const text = (...more) => [...words, ...more, named(topic)].filter(Boolean).join(" ");
  return [
    h(Command, { text: text("--uncommitted", !follow && "--until end"), about: transactions && "the list" }),
    transactions && h(Command, { text: text("--until end"), about: "the download" }),
  ];
}

export function Records({ topic }) {
  const { from, partition, key, header, contains, follow } = route().query;
  const [attempt, setAttempt] = useState(0);
  const [learned, setLearned] = useState({});
  const filtered = Boolean(key || header || contains);
  const search = { from: from ?? (filtered ? "start" : "newest"), partition, key, header, contains };
  const field = (label, name, placeholder) =>
    h(Field, { label, name, placeholder, list: name === "from" ? "starts" : undefined });
  const form = useRef();
  const given = JSON.stringify([from, search]);
  useLayoutEffect(
    () => Object.entries({ ...search, from }).forEach(([name, value]) => (form.current[name].value = value ?? "")),
    [given],
  );

  function submit(fields) {
    adjust(fields);
    setAttempt(attempt + 1);
  }

  return [
    h(
      Card,
      null,
      h(
        "form.search",
        { ref: form, onSubmit: submits(submit) },
        field("From", "from", "time or offset"),
        h(
          "datalist",
          { id: "starts" },
          ["newest", "start", "end", "-10m", "-1h"].map((value) => h("option", { value })),
        ),
        field("Partition", "partition", "all"),
        field("Key", "key", "the whole key"),
        field("Header", "header", "name=value"),
        field("Contains", "contains", "any text"),
        h(
          "div.tools",
          null,
          h("button.primary", null, "Search"),
          h(
            "button",
            { type: "button", "aria-pressed": Boolean(follow), onClick: () => adjust({ follow: follow ? null : 1 }) },
            "Follow",
          ),
        ),
      ),
      h(Results, { key: given + attempt, topic, search, follow, filtered, setLearned }),
    ),
    learned.depth != null && commands(topic, search, follow, learned),
  ];
}
