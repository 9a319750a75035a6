// Running reassignments, and the balancer's plan.
import { useApi } from "../parts/api.js";
import { h } from "../parts/dom.js";
import { Badge, Card, Empty, Notice, loaded } from "../parts/frame.js";
import { partitionLink } from "../parts/health.js";
import { Table, paging } from "../parts/table.js";
import { bytes, count, duration } from "../parts/words.js";

export function Balance() {
  return h(
    Card,
    { title: "Moves" },
    loaded(useApi(["balance"], paging()), ({ moves, hidden }) =>
      h(Table, {
        page: moves,
        empty: h(Empty, {
          title: hidden ? `${count(hidden, "move")} in topics that you may not describe` : "No replica is being moved",
        }),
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
  (moves.total > 0 || bytesLeft > 0) &&
    h(
      Notice,
      null,
      `${bytes(bytesLeft)} to copy, in about ${duration(Math.max(1, secondsLeft))}. The list has the first ${count(moves.rows.length, "move")} that you may see.`,
    ),
  h(Table, {
    page: moves.rows,
    empty: bytesLeft === 0 && h(Empty, { title: "No move is planned" }),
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
