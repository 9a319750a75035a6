// Shows the state of partitions and brokers.
import { useState } from "preact/hooks";
import { h } from "./dom.js";
import { Badge } from "./frame.js";
import { link } from "./route.js";
import { number } from "./words.js";

const FIRST_PROBLEMS = 4;
const HEALTH = {
  OFFLINE: ["bad", "no leader"],
  UNDER_MIN_ISR: ["bad", "under min ISR"],
  UNDER_REPLICATED: ["warn", "under-replicated"],
  MOVING: ["plain", "moving"],
  HEALTHY: ["good", "in sync"],
};

export const nodeTone = (state) =>
  ({ ready: "good", active: "good", follower: "plain", killed: "bad", fenced: "bad", silent: "bad", removed: "plain" })[
    state
  ] ?? "warn";

export const health = (placement) => h(Badge, { tone: HEALTH[placement.health][0] }, HEALTH[placement.health][1]);

export function healthOfMany({ offline, underMinIsr, underReplicated, moving }) {
  const found = [
    [offline, "bad", "offline"],
    [underMinIsr, ...HEALTH.UNDER_MIN_ISR],
    [underReplicated, ...HEALTH.UNDER_REPLICATED],
    [moving, ...HEALTH.MOVING],
  ].filter(([many]) => many > 0);
  return h(
    "span.badges",
    null,
    found.length
      ? found.map(([many, tone, text]) => h(Badge, { tone }, `${number(many)} ${text}`))
      : health({ health: "HEALTHY" }),
  );
}

const ROLES = {
  leader: "leader",
  follower: "in sync",
  eligible: "out of sync, but eligible to lead",
  out: "out of sync",
};

/** Returns a key of ROLES, or nothing if the broker has no replica. */
export function role({ leader, isr, elr, replicas }, broker) {
  if (!replicas.includes(broker)) {
    return undefined;
  }
  return broker === leader ? "leader" : isr.includes(broker) ? "follower" : elr.includes(broker) ? "eligible" : "out";
}

export const replicas = (placement) =>
  h(
    "span.replicas",
    null,
    placement.replicas.map((broker) =>
      h(
        "span.replica",
        { class: role(placement, broker), title: `broker ${broker}: ${ROLES[role(placement, broker)]}` },
        broker,
      ),
    ),
  );

export const RoleLegend = ({ more }) =>
  h(
    "p.legend",
    null,
    Object.entries({ ...ROLES, ...more }).map(([name, text]) => h("span", null, h("i", { class: name }), text)),
  );

export const partitionLink = ({ topic, partition }) =>
  h("a", { href: link(["topics", topic, "partitions", partition]) }, `${topic}-${partition}`);

/** Backups run outside the cluster, so no page can explain their warnings. */
const hasPage = (line) => !line.text.includes("'tidemark backup ");

function causeOf({ text, topic, partition, broker }) {
  if (/^(acknowledged )?records .*may be missing /.test(text)) {
    return link(["overview", "losses"]);
  }
  if (topic) {
    return link(["topics", topic, ...(partition == null ? ["settings"] : ["partitions", partition])]);
  }
  return link(broker == null ? ["brokers"] : ["brokers", broker]);
}

export function Problems({ lines, linked }) {
  const [all, showAll] = useState(false);
  const shown = all || lines.length <= FIRST_PROBLEMS + 1 ? lines : lines.slice(0, FIRST_PROBLEMS);
  return (
    lines.length > 0 &&
    h(
      "ul.problems",
      null,
      shown.map((line) =>
        h(
          "li",
          { class: line.severe ? "bad" : "warn" },
          h("span", null, line.text),
          linked && hasPage(line) && h("a", { href: causeOf(line) }, "Why"),
        ),
      ),
      shown !== lines &&
        h(
          "li.more",
          null,
          h("button.quiet", { onClick: () => showAll(true) }, `Show ${lines.length - shown.length} more`),
        ),
    )
  );
}
