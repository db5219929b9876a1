// The columns of the rows in replies, which the schema describes only as lists.

export type Point = [seconds: number, min: number, mean: number, max: number, readings: number];

export interface Rows {
  history: { points?: Point[] };
  site: {
    hosts: [name: string, domain: number, state: string, guests: number, address: string][];
    guests: [name: string, host: number, state: string][];
  };
}
