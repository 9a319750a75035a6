// Shows one record, as a preview or in full.
import { useMemo, useState } from "preact/hooks";
import { send } from "../parts/api.js";
import { h } from "../parts/dom.js";
import { Badge, Choice, Notice } from "../parts/frame.js";
import { link } from "../parts/route.js";
import { bytes, exactTime, number } from "../parts/words.js";

const PREVIEW_CHARACTERS = 300;

const hexOf = (field) =>
  field.hex?.match(/../g) ??
  Array.from(new TextEncoder().encode(field.text), (byte) => byte.toString(16).padStart(2, "0"));

function hexDump(field) {
  const all = hexOf(field);
  return Array.from(
    { length: Math.ceil(all.length / 16) },
    (none, line) => `${(16 * line).toString(16).padStart(4, "0")}  ${all.slice(16 * line, 16 * line + 16).join(" ")}`,
  ).join("\n");
}

/** Indents JSON token by token, because parsing would round large numbers. Returns null for other text. */
function indented(text) {
  try {
    JSON.parse(text ?? "");
  } catch {
    return null;
  }
  let depth = 0;
  const newLine = (step) => `\n${"  ".repeat(Math.min(20, (depth += step)))}`;
  return text.replace(
    /"(?:[^"\\]|\\.)*"|\{\}|\[\]|([{[])|([}\]])|(,)|(:)|(\s+)/g,
    (token, opens, closes, comma, colon, space) => {
      if (opens || comma) {
        return token + newLine(opens ? 1 : 0);
      }
      return closes ? newLine(-1) + token : colon ? ": " : space ? "" : token;
    },
  );
}

function preview(field, characters = PREVIEW_CHARACTERS) {
  if (!field?.size) {
    return h("em.muted", null, field ? "empty" : "null");
  }
  return (
    field.text?.slice(0, characters) ?? [
      h(Badge, { tone: "plain" }, field.schemaId ? `schema ${field.schemaId}` : "hex"),
      " ",
      field.hex.slice(0, characters).replace(/../g, "$& "),
    ]
  );
}

function Content({ label, field, children }) {
  const json = useMemo(() => indented(field.text), [field]);
  const forms = [field.text != null && "text", json && "JSON", "hex"].filter(Boolean);
  const [form, choose] = useState(json ? "JSON" : forms[0]);
  return h(
    "div.content",
    null,
    h(
      "div.tools",
      null,
      h(
        "h3",
        null,
        label,
        h(
          "small",
          null,
          bytes(field.size),
          field.cut && ", cut at 64 KB",
          field.schemaId && `, schema id ${field.schemaId}`,
        ),
      ),
      h(Choice, { label: `Form of the ${label}`, options: forms.map((one) => [one]), value: form, choose }),
      children,
    ),
    h("pre", { tabindex: 0 }, form === "hex" ? hexDump(field) : form === "JSON" ? json : field.text),
  );
}

function Details({ topic, record: { partition, offset, key, value, headers, moreHeaders } }) {
  const [error, setError] = useState();

  async function download() {
    const response = await send(["topics", topic, "records", partition, offset]);
    const href = URL.createObjectURL(await response.blob());
    Object.assign(document.createElement("a"), { href, download: `${topic}-${partition}-${offset}.bin` }).click();
    URL.revokeObjectURL(href);
  }

  return h(
    "div.details",
    null,
    value &&
      h(
        Content,
        { label: "Value", field: value },
        h("button", { onClick: () => download().then(setError, setError) }, "Download"),
      ),
    error && h(Notice, { tone: "bad" }, error.message),
    key && h(Content, { label: "Key", field: key }),
    headers.length > 0 &&
      h(
        "div.content",
        null,
        h("h3", null, "Headers", moreHeaders > 0 && h("small", null, `without the last ${number(moreHeaders)}`)),
        headers.map((header) => h("code", null, h("b", null, header.name), ": ", preview(header.value, Infinity))),
      ),
    h("a", { href: link(["topics", topic, "records"], { partition, from: offset }) }, "Read on from this record"),
  );
}

export function Record({ topic, record }) {
  const [open, setOpen] = useState(false);
  const tone = { aborted: "bad", undecided: "warn" }[record.transaction];
  return h(
    "details.record",
    { onToggle: (event) => setOpen(event.target.open) },
    h(
      "summary",
      null,
      h("span.muted", null, exactTime(record.timestampMs)),
      h("span.number", { "data-label": "partition" }, record.partition),
      h("span.number", { "data-label": "offset" }, record.offset),
      h("code", null, preview(record.key)),
      h("code", null, tone && [h(Badge, { tone }, record.transaction), " "], preview(record.value)),
    ),
    open && h(Details, { topic, record }),
  );
}
