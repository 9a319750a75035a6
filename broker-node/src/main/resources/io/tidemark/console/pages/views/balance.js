// Running reassignments, the balancer's plan, and the retirement of a broker.
import { change, useApi } from "../parts/api.js";
import { Action } from "../parts/dialog.js";
import { h } from "../parts/dom.js";
import { Badge, Card, Command, Empty, Notice, loaded } from "../parts/frame.js";
import { partitionLink } from "../parts/health.js";
import { Table, paging } from "../parts/table.js";
import { bytes, duration } from "../parts/words.js";

export function Balance() {
  return h(
    Card,
    { title: "Moves" },
    loaded(useApi(["balance"], paging()), ({ moves }) =>
      h(Table, {
        page: moves,
        empty: h(Empty, { title: "No replica is being moved" }),
        columns: [
          ["Partition", partitionLink, "name"],
          ["Progress", (move) => move.text, "wide"],
        ],
      }),
    ),
  );
}

const MODES = { on: ["good", "on"], advise: ["warn", "only advises"], paused: ["warn", "paused"] };
const PLAN_MS = 5000;

const plan = ({ bytesLeft, secondsLeft, obstacles, moves }) => [
  obstacles.map((words) => h(Notice, { tone: "warn" }, words)),
  moves.total > 0 &&
    h(Notice, null, `${bytes(bytesLeft)} to copy, in about ${duration(Math.max(1, secondsLeft))}. The first moves:`),
  h(Table, {
    page: moves.rows,
    empty: h(Empty, { title: "No move is planned" }),
    columns: [
      ["Partition", (move) => `${move.topic}-${move.partition}`, "name"],
      ["Brokers", (move) => `${move.from} → ${move.to}`],
      ["State", (move) => (move.running ? "running" : "next")],
      ["Why", (move) => move.why, "wide"],
      ["Left", (move) => bytes(move.bytesLeft), "number"],
    ],
  }),
];

export function Balancer() {
  const result = useApi(["balance", "plan"], { limit: 10 }, () => PLAN_MS);
  const [tone, words] = MODES[result.data?.mode] ?? [];
  return h(Card, { title: "Balancer", tools: words && h(Badge, { tone }, words) }, loaded(result, plan));
}

export function Retirement({ id, retiring }) {
  const act = async (fields) =>
    (await change(retiring ? "DELETE" : "POST", ["brokers", id, "retirement"], fields)).message;
  return retiring
    ? h(
        Action,
        { label: "Keep", title: `Keep broker ${id}`, verb: "Keep broker", act },
        h("p", null, "This ends the retirement."),
        h(Command, { text: `retire ${id} --cancel` }),
      )
    : h(
        Action,
        { label: "Retire", kind: "danger", title: `Retire broker ${id}`, verb: "Retire broker", confirm: id, act },
        h(
          "p",
          null,
          "The balancer moves all its replicas to the other brokers. This command also stops and unregisters it:",
        ),
        h(Command, { text: `retire ${id} --wait` }),
      );
}
