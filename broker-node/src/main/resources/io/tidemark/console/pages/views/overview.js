// The start page: the cluster's problems, totals and traffic.
import { useApi } from "../parts/api.js";
import { LatencyCharts, TrafficCharts } from "../parts/chart.js";
import { h } from "../parts/dom.js";
import { Card, Command, Figures, Notice, Title, loaded } from "../parts/frame.js";
import { Problems } from "../parts/health.js";
import { link } from "../parts/route.js";
import { UNKNOWN, ago, count, number, rate, time } from "../parts/words.js";
import { BrokerCard } from "./brokers.js";
import { GroupTable, groupLink, lagTime } from "./groups.js";
import { SlowNotice } from "./latency.js";
import { Mirrors } from "./mirrors.js";

function oldestUnread(group, complete) {
  if (!complete) {
    return ["unknown", h("a", { href: link(["groups"]) }, "some groups are missing")];
  }
  if (group && !group.lag) {
    return [UNKNOWN, "no offsets to show"];
  }
  if (!group || group.lag.records === 0) {
    return ["none", group ? "no group is behind" : "no groups yet"];
  }
  return [lagTime(group), groupLink(group)];
}

function backupFigures(last) {
  if (!last) {
    return [];
  }
  const state = last.complete ? `at ${time(last.timeMs)}` : "incomplete";
  const part = last.topics < last.clusterTopics ? `, ${last.topics} of ${count(last.clusterTopics, "topic")}` : "";
  return [["Last backup", ago(last.timeMs), state + part]];
}

function headline(operator, warnings) {
  if (warnings > 0) {
    return `${operator ? "The cluster has" : "Your topics have"} ${count(warnings, "warning")}. `;
  }
  return operator ? "The cluster is healthy. " : "Your topics are healthy. ";
}

export function Overview() {
  const result = useApi(["cluster"]);
  const { moreLines, hiddenTopics } = result.data ?? {};
  return [
    h(Title, { name: "Overview" }),
    loaded(
      result,
      ({ problems, warnings, partitions, traffic, topics, readyBrokers, furthestBehind, allGroupsKnown, operator }) => [
        problems.length === 0 &&
          !result.error &&
          h(
            Notice,
            { tone: warnings.length ? "warn" : "good" },
            h("strong", null, headline(operator, warnings.length + moreLines)),
            `${count(readyBrokers, "broker")} in service, and `,
            topics || hiddenTopics
              ? "all replicas in sync."
              : ["no topics yet. ", h("a", { href: link(["topics"]) }, "Create one")],
          ),
        h(Problems, { lines: [...problems, ...warnings], linked: true }),
        moreLines > 0 && h(Notice, null, `The list leaves out ${number(moreLines)} more problems and warnings.`),
        operator && h(SlowNotice),
        h(Figures, {
          items: [
            ["Partitions", number(partitions.all), h("a", { href: link(["topics"]) }, `in ${count(topics, "topic")}`)],
            ["Written", rate(traffic.in), "by producers"],
            ["Read", rate(traffic.out), "by consumers"],
            ["Oldest unread record", ...oldestUnread(furthestBehind, allGroupsKnown)],
            ...backupFigures(result.data.lastBackup),
          ],
        }),
        operator
          ? [h(Mirrors), h(TrafficCharts, { path: ["charts"] }), h(LatencyCharts), h(BrokerCard)]
          : h(Card, { title: "Your groups" }, h(GroupTable)),
      ],
    ),
    h(Command, { text: "cluster health" }),
  ];
}
