// Begins, follows and cancels the retirement of a broker.
import { told, useApi } from "../parts/api.js";
import { Action } from "../parts/dialog.js";
import { h } from "../parts/dom.js";
import { Card, Command, Notice, loaded } from "../parts/frame.js";
import { bytes, count } from "../parts/words.js";

const pathOf = (id) => ["brokers", id, "retirement"];

const Warning = ({ id }) =>
  loaded(
    useApi(pathOf(id), {}, () => null),
    ({ warning }) => warning && h(Notice, { tone: "bad" }, warning),
  );

export function Retirement({ id, retiring }) {
  const act = (fields) => told(retiring ? "DELETE" : "POST", pathOf(id), fields);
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
        h("p", null, "The balancer moves all its replicas to the other brokers. The broker keeps running."),
        h(Warning, { id }),
        h(Command, { text: `retire ${id}` }),
      );
}

function left({ replicas, bytes: size, running, obstacles }) {
  return [
    h(
      Notice,
      { tone: "plain" },
      `${count(replicas, "replica")} with ${bytes(size)} left, ${count(running, "move")} running.`,
    ),
    obstacles.map((obstacle) => h(Notice, null, obstacle)),
  ];
}

export const RetirementProgress = ({ id }) =>
  h(
    Card,
    { title: "Retirement" },
    loaded(useApi(pathOf(id)), (state) => [
      state.warning && h(Notice, { tone: "bad" }, state.warning),
      state.replicas > 0
        ? left(state)
        : h(
            Notice,
            { tone: "good" },
            `Broker ${id} is empty. To stop and unregister it, run: tidemark retire ${id} --wait`,
          ),
    ]),
  );
