// Tables. The server filters, sorts and pages, so a table has only the rows of one page.
import { h } from "./dom.js";
import { Empty } from "./frame.js";
import { adjust, route } from "./route.js";
import { number } from "./words.js";

export const PAGE = 25;

/** The parameters of the view that select the rows of its table. */
export function paging() {
  const { q, offset, sort } = route().query;
  return { q, offset, sort, limit: PAGE };
}

/**
 * A column is [label, cell, class, sort]. `page` is a page of the API, or all rows. `sorted` is the server's default
 * order. On a narrow screen each row becomes a card with the labels inside.
 */
export function Table({ columns, page, empty, sorted }) {
  const { rows = page, total = rows.length, offset = 0 } = page;
  const { q, sort = sorted } = route().query;
  if (total === 0) {
    return q && page.rows ? h(Empty, { title: `Nothing matches “${q}”` }) : empty;
  }
  const head = ([label, , kind, order]) =>
    h(
      "th",
      {
        class: kind,
        "aria-sort": order && order === sort ? (kind === "number" ? "descending" : "ascending") : undefined,
      },
      order ? h("button", { onClick: () => adjust({ sort: order, offset: null }) }, label) : label,
    );
  const cells = (row) => columns.map(([label, cell, kind]) => h("td", { class: kind, "data-label": label }, cell(row)));
  return [
    h(
      "div.table",
      null,
      h(
        "table",
        null,
        h("thead", null, h("tr", null, columns.map(head))),
        h(
          "tbody",
          null,
          rows.map((row) => h("tr", null, cells(row))),
        ),
      ),
    ),
    total > rows.length &&
      h(
        "div.pager",
        null,
        h("span", null, `${number(Math.min(total, offset + 1))}–${number(offset + rows.length)} of ${number(total)}`),
        h(
          "button",
          { disabled: offset === 0, onClick: () => adjust({ offset: Math.max(0, offset - PAGE) }) },
          "Previous",
        ),
        h("button", { disabled: offset + PAGE >= total, onClick: () => adjust({ offset: offset + PAGE }) }, "Next"),
      ),
  ];
}
