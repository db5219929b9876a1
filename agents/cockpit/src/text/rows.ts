// Sorting and filtering of a table's rows.
import type { Cell } from "./csv";

const collator = new Intl.Collator("en", { numeric: true });

/** n2 before n10; what is not known comes last. */
export function compare(a: Cell, b: Cell): number {
  if (a == null || b == null) return Number(a == null) - Number(b == null);
  if (typeof a === "string" || typeof b === "string") return collator.compare(String(a), String(b));
  return Number(a) - Number(b);
}

/** The rows whose text holds every word of `filter`, in any case. */
export function filterRows<Row>(rows: readonly Row[], filter: string, textOf: (row: Row) => string): readonly Row[] {
  const words = filter.toLowerCase().split(/\s+/).filter(Boolean);
  if (words.length === 0) return rows;
  return rows.filter((row) => {
    const text = textOf(row).toLowerCase();
    return words.every((word) => text.includes(word));
  });
}
