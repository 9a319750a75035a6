// Saves records byte for byte, as the lines that `tidemark produce --json` takes.
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { POLL_MS, get, pause } from "../parts/api.js";
import { h } from "../parts/dom.js";
import { Notice } from "../parts/frame.js";
import { count, number } from "../parts/words.js";
import { bytesOf, charactersOf, save, wholeValue } from "./record.js";
import { isSkip } from "./search.js";

const LONGEST_PAGE = 5000;
/** A download outlasts the change of a leader, and ends if a partition stays unreadable for this time. */
const PATIENCE_MS = 30000;

async function lineOf(topic, record) {
  const part = (name, field, whole) =>
    whole || field?.hex
      ? { [`${name}Base64`]: btoa(charactersOf(whole || bytesOf(field))) }
      : { [name]: field && field.text };
  const { partition, offset, timestampMs, key, value, headers } = record;
  if (key?.cut || record.moreHeaders || headers.some((header) => header.value?.cut)) {
    throw new Error(`the key or the headers at offset ${offset} are cut here; use 'tidemark consume --json'`);
  }
  const line = {
    timestamp: timestampMs < 0 ? null : timestampMs,
    ...part("key", key),
    ...part("value", value, value?.cut && (await wholeValue(topic, record))),
    headers: headers.map((header) => ({ key: header.name, ...part("value", header.value) })),
  };
  // The offset is a number in the file, and JavaScript would round a large one.
  return `{"topic":"${topic}","partition":${partition},"offset":${offset},${JSON.stringify(line).slice(1)}\n`;
}

/** Yields the pages of the committed records that match, from where the list begins to the present end. */
async function* pagesOf(topic, search, origin) {
  for (let cursor = origin, movedMs = Date.now(); ;) {
    const page = await get(["topics", topic, "records"], { ...search, cursor, committed: true, limit: LONGEST_PAGE });
    movedMs = page.cursor !== cursor || page.pauseMs > 0 ? Date.now() : movedMs;
    const problem = page.problems.find(isSkip) ?? (Date.now() - movedMs > PATIENCE_MS && page.problems[0]);
    if (problem) {
      throw new Error(problem);
    }
    yield page;
    if (page.left === 0 && page.problems.length === 0) {
      return;
    }
    cursor = page.cursor;
    await pause(page.pauseMs || (page.left === 0 ? POLL_MS : 0));
  }
}

/** The button that runs a search to its end and saves the result, or with `records` saves these. */
export function Download({ topic, search, origin, records }) {
  const [{ busy, saved, held, error }, setState] = useState({});
  const own = useRef({}).current;
  useLayoutEffect(() => () => (own.turn = null), []);
  const byOffset = (a, b) => a.partition - b.partition || Number(BigInt(a.offset) - BigInt(b.offset));

  async function download() {
    const turn = (own.turn = {});
    // The browser moves large blobs to its disk, so the lines of only one page are in memory.
    const parts = [];
    const sum = { saved: 0, held: 0 };
    setState({ ...sum, busy: true });
    try {
      for await (const page of records
        ? [{ records: records.toSorted(byOffset), held: 0 }]
        : pagesOf(topic, search, origin)) {
        const lines = [];
        for (const record of page.records) {
          lines.push(await lineOf(topic, record));
        }
        if (own.turn !== turn) {
          return;
        }
        parts.push(new Blob(lines));
        sum.saved += lines.length;
        sum.held += page.held;
        setState({ ...sum, busy: true });
      }
      save(`${topic}.jsonl`, parts);
      setState(sum);
    } catch (failure) {
      setState(own.turn === turn ? { error: failure } : (state) => state);
    }
  }
  function cancel() {
    own.turn = null;
    setState({});
  }

  const rest = held > 0 ? `, without up to ${number(held)} in or behind an open transaction` : "";
  return [
    error && h(Notice, { tone: "bad" }, `Nothing was saved: ${error.message}`),
    saved != null && h("span", { role: "status" }, `${busy ? "Collected" : "Saved"} ${count(saved, "record")}${rest}`),
    busy
      ? h("button", { onClick: cancel }, "Cancel the download")
      : h("button", { onClick: download }, records ? `Download ${count(records.length, "record")}` : "Download all"),
  ];
}
