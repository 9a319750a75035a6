// The dialog that finds a topic, group or partition by name.
import { useEffect, useState } from "preact/hooks";
import { useApi } from "../parts/api.js";
import { Modal } from "../parts/dialog.js";
import { h, isTyped } from "../parts/dom.js";
import { Empty, loaded } from "../parts/frame.js";
import { go, link } from "../parts/route.js";

function Results({ close }) {
  const [text, setText] = useState("");
  const [chosen, choose] = useState(0);
  const [entered, enter] = useState(false);
  const [, topic, partition] = /^(.+)-(\d+)$/.exec(text) ?? [];
  const named = useApi(["find"], { q: text, limit: 6 }, () => null);
  const owner = useApi(["find"], { q: topic, limit: 1 }, () => null);
  const hits = [
    ...(topic && owner.data?.topics.includes(topic)
      ? [["partition", text, ["topics", topic, "partitions", partition]]]
      : []),
    ...(named.data?.topics ?? []).map((name) => ["topic", name, ["topics", name]]),
    ...(named.data?.groups ?? []).map((name) => ["group", name, ["groups", name]]),
  ];
  // Enter may come before the answer to the last letter.
  useEffect(() => {
    if (entered && !named.busy && !owner.busy && hits[chosen]) {
      go(hits[chosen][2]);
      close();
    }
  });

  function onKeyDown(event) {
    const step = { ArrowDown: 1, ArrowUp: hits.length - 1 }[event.key];
    enter(event.key === "Enter");
    if (step > 0) {
      event.preventDefault();
      choose((chosen + step) % Math.max(1, hits.length));
    }
  }

  function onInput(event) {
    setText(event.target.value.trim());
    choose(0);
  }

  return h(
    "div.find",
    null,
    h(
      "div.tools",
      null,
      h("input", { placeholder: "A topic, a group, or a partition", "aria-label": "Find", onInput, onKeyDown }),
      h("button.quiet", { onClick: close }, "Close"),
    ),
    loaded(named, () =>
      hits.length === 0
        ? h(Empty, { title: "Nothing found" })
        : hits.map(([kind, name, path], i) =>
            h(
              "a",
              { href: link(path), "aria-current": i === chosen, onClick: close },
              h("span", null, name),
              h("small", null, kind),
            ),
          ),
    ),
    named.data?.more > 0 && h("small", null, `and ${named.data.more} more; type more of the name`),
  );
}

/** The key "/" opens it. */
export function Find() {
  const [open, setOpen] = useState(false);
  const close = () => setOpen(false);
  useEffect(() => {
    const onKey = (event) => {
      if (event.key === "/" && !isTyped(event)) {
        event.preventDefault();
        setOpen(true);
      }
    };
    addEventListener("keydown", onKey);
    return () => removeEventListener("keydown", onKey);
  }, []);
  return [
    h("button.finder", { onClick: () => setOpen(true) }, "Find", h("kbd", null, "/")),
    open && h(Modal, { label: "Find", close }, h(Results, { close })),
  ];
}
