import { Button, Checkbox, Pagination, SearchInput } from "@patternfly/react-core";
import { Table, Tbody, Td, Th, Thead, Tr } from "@patternfly/react-table";
import { useId, useState, type ReactNode } from "react";
import { downloadCsv, type Cell } from "../text/csv";
import { NONE } from "../text/format";
import { compare, filterRows } from "../text/rows";
import { Empty } from "./view";

export interface Column<Row> {
  title: string;
  /** What is filtered, sorted and downloaded; also shown, unless there is `render`. */
  value?: (row: Row) => Cell;
  render?: (row: Row) => ReactNode;
  /** Sorts by this instead of `value`. */
  order?: (row: Row) => Cell;
  /** For a column of buttons: only screen readers get its title. */
  isActions?: boolean;
}

interface Props<Row> {
  /** The table's accessible name. Its filter is named "Filter LABEL". */
  label: string;
  columns: Column<Row>[];
  rows: readonly Row[];
  rowKey: (row: Row) => string;
  /** Shown instead of a table without rows. */
  empty: ReactNode;
  /** The title of the column that sorts at first; without it the rows keep their order. */
  sortBy?: string;
  descending?: boolean;
  perPage?: number;
  /** Offers the filtered rows for download under this file name. */
  csv?: string;
  /** More controls, beside the filter. */
  toolbar?: ReactNode;
  /** For rows that are the result of a search already. */
  withoutFilter?: boolean;
  /** Gives each row a checkbox. `actions` gets the chosen rows that match the filter. */
  selection?: { nameOf: (row: Row) => string; actions: (chosen: Row[]) => ReactNode };
}

// A shorter table is read faster than filtered.
const FILTER_FROM_ROWS = 8;

export function DataTable<Row>(props: Props<Row>) {
  const { label, columns, rows, rowKey, empty, csv, toolbar, selection } = props;
  const id = useId();
  const [keys, setKeys] = useState<ReadonlySet<string>>(new Set());
  const [filter, setFilter] = useState("");
  const [sort, setSort] = useState({ title: props.sortBy, descending: props.descending ?? false });
  const [perPage, setPerPage] = useState(props.perPage ?? 20);
  const [wantedPage, setPage] = useState(1);

  const valued = columns.filter((column) => column.value);
  const cells = (row: Row) => valued.map((column) => column.value?.(row));
  const sortIndex = columns.findIndex((column) => column.title === sort.title);
  const order = columns[sortIndex]?.order ?? columns[sortIndex]?.value;
  const found = [...filterRows(rows, filter, (row) => cells(row).join("\n"))];
  if (order) found.sort((a, b) => compare(order(a), order(b)) * (sort.descending ? -1 : 1));
  const page = Math.max(1, Math.min(wantedPage, Math.ceil(found.length / perPage)));

  const chosen = keys.size === 0 ? [] : found.filter((row) => keys.has(rowKey(row)));
  const checkbox = (key: string, name: string, some: Row[]) => (
    <Checkbox id={`${id}${key}`} aria-label={`Select ${name}`} isChecked={some.every((row) => keys.has(rowKey(row)))} onChange={(_event, checked) => {
      const changed = new Set(some.map(rowKey));
      setKeys(new Set(checked ? [...keys, ...changed] : [...keys].filter((one) => !changed.has(one))));
    }} />
  );

  const filtered = (rows.length >= FILTER_FROM_ROWS && !props.withoutFilter) || filter !== "";
  const paged = rows.length > Math.min(perPage, props.perPage ?? 20);
  const changeFilter = (text: string) => {
    setFilter(text);
    setPage(1);
  };
  const sortOf = (column: Column<Row>, columnIndex: number) => ({
    columnIndex,
    sortBy: { index: sortIndex, direction: sort.descending ? ("desc" as const) : ("asc" as const) },
    onSort: () => setSort({ title: column.title, descending: sort.title === column.title && !sort.descending }),
  });

  return (
    <div className="wd-table">
      {(filtered || paged || toolbar) && (
        <div className="wd-row">
          {filtered && (
            <SearchInput className="wd-filter" aria-label={`Filter ${label}`} placeholder="Filter" value={filter}
              onChange={(_event, text) => changeFilter(text)} onClear={() => changeFilter("")} />
          )}
          {toolbar}
          {paged && (
            <Pagination className="wd-end" isCompact itemCount={found.length} page={page} perPage={perPage}
              titles={{ paginationAriaLabel: `Pages of ${label}` }} widgetId={label.replace(/\W/g, "-")}
              onSetPage={(_event, number) => setPage(number)} onPerPageSelect={(_event, number) => setPerPage(number)} />
          )}
        </div>
      )}
      {found.length === 0 ? <Empty>{rows.length === 0 ? empty : "Nothing matches the filter."}</Empty> : (
        <Table aria-label={label} variant="compact" role="table">
          <Thead>
            <Tr>
              {selection && <Td className="wd-select">{checkbox("", `all ${found.length} of ${label}`, found)}</Td>}
              {columns.map((column, index) => column.isActions
                ? <Th key={column.title} screenReaderText={column.title} />
                : <Th key={column.title} modifier="wrap" sort={column.value || column.order ? sortOf(column, index) : undefined}>{column.title}</Th>)}
            </Tr>
          </Thead>
          <Tbody>
            {found.slice((page - 1) * perPage, page * perPage).map((row) => (
              <Tr key={rowKey(row)}>
                {selection && <Td className="wd-select">{checkbox(rowKey(row), selection.nameOf(row), [row])}</Td>}
                {columns.map((column) => (
                  <Td key={column.title} dataLabel={column.isActions ? undefined : column.title} className={column.isActions ? "wd-actions" : undefined}>
                    <div>{column.render ? column.render(row) : String(column.value?.(row) ?? NONE)}</div>
                  </Td>
                ))}
              </Tr>
            ))}
          </Tbody>
        </Table>
      )}
      {selection && chosen.length > 0 && <div className="wd-row wd-chosen">{chosen.length} selected {selection.actions(chosen)}</div>}
      {csv !== undefined && found.length > 0 && (
        <div className="wd-row wd-download">
          <Button variant="link" size="sm" onClick={() => downloadCsv(csv, [valued.map((column) => column.title), ...found.map(cells)])}>
            Download CSV
          </Button>
        </div>
      )}
    </div>
  );
}
