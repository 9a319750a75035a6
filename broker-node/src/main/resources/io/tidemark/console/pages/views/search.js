// Runs a search for records, and keeps its rows true while they are shown.
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { POLL_MS, get, pause } from "../parts/api.js";

const PAGE = 50;
const MOST_KEPT = 2000;
const MOST_NEWEST = 200;
/** More partitions would not fit into an address. */
const PARTITIONS_IN_A_CALL = 400;
const NOTHING = {
  records: [],
  cursor: null,
  origin: null,
  scanned: 0,
  undecoded: 0,
  cut: 0,
  skipped: [],
  problems: [],
  time: null,
};

/** The records behind such a problem are passed for good, and the other problems end with the next page that has none. */
export const isSkip = (problem) => problem.endsWith("skipped");

const newestFirst = (records) => records.toSorted((a, b) => b.timestampMs - a.timestampMs);

/** Returns the rows without those that were deleted, and with the outcomes of transactions that have ended. */
async function judged(topic, search, records) {
  const shown = Map.groupBy(records, (record) => record.partition);
  const partitions = [...shown.keys()];
  const fates = new Map();
  for (let i = 0; i < partitions.length; i += PARTITIONS_IN_A_CALL) {
    const some = partitions.slice(i, i + PARTITIONS_IN_A_CALL);
    for (const { partition, start, stable } of (await get(["topics", topic, "bounds"], { partitions: some })).rows) {
      const below = (offset) => shown.get(partition).filter((record) => BigInt(record.offset) < BigInt(offset));
      below(start).forEach((record) => fates.set(record, null));
      const decided = below(stable).filter((record) => record.transaction === "undecided" && !fates.has(record));
      if (decided.length > 0) {
        const from = decided.map(({ offset }) => BigInt(offset)).reduce((a, b) => (a < b ? a : b));
        const page = await get(["topics", topic, "records"], { ...search, partition, from, limit: MOST_KEPT });
        const again = new Map(page.records.map((record) => [record.offset, record]));
        decided.forEach((record) => fates.set(record, again.get(record.offset) ?? record));
      }
    }
  }
  return fates;
}

/**
 * Searches until a page is full or the topic ends. With `follow` it goes on after each pause. `cut` counts the matches
 * for which the list has no room.
 */
export function useSearch(topic, search, follow) {
  const [state, setState] = useState({ ...NOTHING, busy: true });
  const own = useRef({ state }).current;
  const publish = (changes) => setState((own.state = { ...own.state, ...changes }));
  const newest = search.from === "newest";
  const asked = newest ? { ...search, from: "last", limit: MOST_NEWEST } : search;
  own.follow = follow;

  /** Records that arrive later go on top of the newest ones, whatever their timestamps are. */
  function add(page, problems, busy) {
    const old = own.state;
    const all = newest ? [...newestFirst(page.records), ...old.records] : [...old.records, ...page.records];
    const records = newest ? all.slice(0, MOST_NEWEST) : all.slice(-MOST_KEPT);
    publish({
      ...page,
      records,
      cut: old.cut + page.omitted + all.length - records.length,
      skipped: [...new Set([...old.skipped, ...page.problems.filter(isSkip)])],
      problems: [...new Set([...problems, ...page.problems.filter((problem) => !isSkip(problem))])],
      scanned: old.scanned + page.scanned,
      undecoded: old.undecoded + page.undecoded,
      undecodedWhy: page.undecodedWhy ?? old.undecodedWhy,
      time: page.time ?? old.time,
      origin: page.origin ?? old.origin,
      error: null,
      busy,
    });
  }

  async function run() {
    const turn = (own.turn = {});
    clearTimeout(own.timer);
    try {
      for (let found = 0, goesOn = true, problems = []; goesOn;) {
        const page = await get(["topics", topic, "records"], { ...asked, cursor: own.state.cursor });
        if (own.turn !== turn) {
          return;
        }
        found += page.records.length;
        goesOn = (page.left > 0 || page.pauseMs > 0) && (newest || found < PAGE);
        add(page, problems, goesOn);
        if (page.pauseMs > 0) {
          await pause(page.pauseMs);
        } else {
          problems = own.state.problems;
        }
      }
    } catch (error) {
      if (own.turn !== turn) {
        return;
      }
      if (error.status === 410) {
        publish({ ...NOTHING, restarted: true, busy: true });
        return run();
      }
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
    later();
  }
  function more() {
    publish({ busy: true, error: null });
    run();
  }

  /** A failure leaves the rows as they are until the next poll. */
  async function review() {
    if (!own.reviews && !document.hidden) {
      own.reviews = true;
      const fates = await judged(topic, search, own.state.records).catch(() => new Map());
      own.reviews = false;
      if (fates.size > 0) {
        const records = own.state.records.map((one) => (fates.has(one) ? fates.get(one) : one)).filter(Boolean);
        // The matches that the list had no room for are older than its rows, so they are gone too.
        publish({ records, cut: records.length > 0 ? own.state.cut : 0 });
      }
    }
  }

  useLayoutEffect(() => {
    const changed = () => [run(), review()];
    const reviews = setInterval(review, POLL_MS);
    run();
    addEventListener("reload-data", changed);
    return () => {
      removeEventListener("reload-data", changed);
      clearInterval(reviews);
      own.turn = null;
      clearTimeout(own.timer);
    };
  }, []);
  return { ...state, stop, more };
}
