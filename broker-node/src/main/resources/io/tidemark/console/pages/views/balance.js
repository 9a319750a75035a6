import { useApi } from "../parts/api.js";
import { h } from "../parts/dom.js";
import { Card, Empty, loaded } from "../parts/frame.js";
import { partitionLink } from "../parts/health.js";
import { Table, paging } from "../parts/table.js";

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
