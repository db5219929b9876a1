export type Cell = string | number | boolean | null | undefined;

// As `wardomctl history --csv`: a spreadsheet would take a leading = + - or @ for a formula.
function cell(value: Cell): string {
  if (typeof value !== "string") return String(value ?? "");
  const text = value.replace(/\p{Cc}/gu, " ").replace(/^(?=\s*[=+\-@])/, "'");
  return /[",;]/.test(text) ? `"${text.replaceAll('"', '""')}"` : text;
}

export function toCsv(rows: Cell[][]): string {
  return rows.map((row) => `${row.map(cell).join(",")}\n`).join("");
}

/** The first row is the header. */
export function downloadCsv(fileName: string, rows: Cell[][]): void {
  const link = document.createElement("a");
  link.href = URL.createObjectURL(new Blob([toCsv(rows)], { type: "text/csv;charset=utf-8" }));
  link.download = fileName;
  link.click();
  setTimeout(() => URL.revokeObjectURL(link.href), 60_000);
}
