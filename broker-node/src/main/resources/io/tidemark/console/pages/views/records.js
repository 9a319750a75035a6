// Searches and tails the records of a topic.
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { POLL_MS, get } from "../parts/api.js";
import { h } from "../parts/dom.js";
import { Card, Command, Empty, Failed, Field, Loading, Notice, submits } from "../parts/frame.js";
import { adjust, route } from "../parts/route.js";
import { count, number, quoted } from "../parts/words.js";
import { Record, saveRecords } from "./record.js";

const PAGE = 50;
const MOST_KEPT = 500;

/** Searches until a page is full or the topic ends. With `follow` it goes on after each pause. */
function useSearch(topic, search, follow) {
  const [state, setState] = useState({ records: [], scanned: 0, undecoded: 0, problems: [], busy: true });
  const own = useRef({ state }).current;
  const publish = (changes) => setState((own.state = { ...own.state, ...changes }));
  const newest = search.from === "newest";
  own.follow = follow;

  async function run() {
    const turn = (own.turn = {});
    clearTimeout(own.timer);
    try {
      for (let found = 0, goesOn = true, problems = []; goesOn;) {
        const page = await get(["topics", topic, "records"], { ...search, cursor: own.state.cursor });
        if (own.turn !== turn) {
          return;
        }
        const { records, scanned, undecoded, undecodedWhy } = own.state;
        found += page.records.length;
        goesOn = (page.left > 0 || page.pauseMs > 0) && (newest || found < PAGE);
        publish({
          ...page,
          records: newest
            ? [...page.records, ...records].sort((a, b) => b.timestampMs - a.timestampMs).slice(0, PAGE)
            : [...records, ...page.records].slice(-MOST_KEPT),
          problems: [...new Set([...problems, ...page.problems])].slice(-5),
          scanned: scanned + page.scanned,
          undecoded: undecoded + page.undecoded,
          undecodedWhy: page.undecodedWhy ?? undecodedWhy,
          error: null,
          busy: goesOn,
        });
        if (page.pauseMs > 0) {
          await new Promise((done) => setTimeout(done, page.pauseMs));
        } else {
          problems = own.state.problems;
        }
      }
    } catch (error) {
      publish({ error, busy: false });
    }
    if (own.turn === turn) {
      later();
    }
  }

  function later() {
    own.timer = setTimeout(() => (own.follow && !document.hidden ? run() : later()), POLL_MS);
  }

  function stop() {
    own.turn = null;
    clearTimeout(own.timer);
    publish({ busy: false });
  }

  function more() {
    publish({ busy: true, error: null });
    run();
  }

  useLayoutEffect(() => {
    run();
    addEventListener("reload-data", run);
    return () => {
      removeEventListener("reload-data", run);
      stop();
    };
  }, []);
  return { ...state, stop, more };
}

function Results({ topic, search, follow, filtered, setDecodes }) {
  const { records, scanned, left, problems, cursor, busy, error, stop, more, undecoded, undecodedWhy } = useSearch(
    topic,
    search,
    follow,
  );
  const [unsaved, setUnsaved] = useState();
  const decodes = records.some((record) => record.key?.format || record.value?.format);
  // A search without a match says nothing about schemas, so the command keeps its --registry.
  useLayoutEffect(() => setDecodes((before) => (records.length ? decodes : before)), [records]);
  if (!cursor) {
    return error ? h(Failed, { error, retry: more }) : h(Loading);
  }
  const valid = records.filter((record) => record.transaction !== "aborted");
  const download = () => saveRecords(topic, valid).then(setUnsaved, setUnsaved);
  const passed = undecoded > 0 && `The search could not decode ${count(undecoded, "record")} (${undecodedWhy})`;
  const rest = left > 0 ? `up to ${number(left)} left` : problems.length ? "but not all partitions" : "up to the end";
  const progress =
    search.from === "newest" && !filtered
      ? `The newest ${count(records.length, "record")}`
      : `${search.from === "newest" ? "Only the newest " : ""}${count(scanned, "record")} read, ${rest}`;
  return [
    [...problems, passed, error?.message].filter(Boolean).map((text) => h(Notice, null, text)),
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
    unsaved && h(Notice, { tone: "bad" }, unsaved.message),
    (scanned > 0 || left > 0 || problems.length > 0) &&
      h(
        "div.pager",
        null,
        h("span", { role: "status" }, progress),
        valid.length > 0 && h("button", { onClick: download }, `Download ${count(valid.length, "record")}`),
        busy
          ? h("button", { onClick: stop }, "Stop")
          : (left > 0 || problems.length > 0) && h("button", { onClick: more }, "More"),
      ),
  ];
}

/** `consume --json` escapes the quotes in a text, but not those of a decoded value, so both forms must match. */
function grep(text) {
  const escaped = JSON.stringify(text).slice(1, -1);
  return `| grep -F ${escaped === text ? "--" : `-e ${quoted(escaped)} -e`} ${quoted(text)}`;
}

function command(topic, { from, partition, key, contains, header }, follow, decodes) {
  const start = from === "newest" ? `-${PAGE}` : from;
  return [
    `consume ${quoted(topic)} --from ${quoted(start)}`,
    partition && `-p ${quoted(partition)}`,
    !follow && "--until end",
    decodes && '--registry "$REGISTRY_URL"',
    "--json",
    key && `| jq -c --arg key ${quoted(key)} 'select(.key == $key)'`,
    ...[contains, header?.split("=").at(-1)].map((text) => text && grep(text)),
  ]
    .filter(Boolean)
    .join(" ");
}

export function Records({ topic }) {
  const { from, partition, key, header, contains, follow } = route().query;
  const [attempt, setAttempt] = useState(0);
  const [decodes, setDecodes] = useState(false);
  const filtered = Boolean(key || header || contains);
  const search = { from: from ?? (filtered && !follow ? "start" : "newest"), partition, key, header, contains };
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
      h(Results, { key: given + attempt, topic, search, follow, filtered, setDecodes }),
    ),
    h(Command, { text: command(topic, search, follow, decodes) }),
  ];
}
