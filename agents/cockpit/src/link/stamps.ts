// wardomd answers a request that carries the stamp of its present result with "unchanged".

interface Stamped {
  stamp?: string;
  unchanged?: boolean;
  age_ms?: number | null;
}

export function stampOf(last: unknown): { stamp?: string } {
  const stamp = (last as Stamped | null | undefined)?.stamp;
  return stamp === undefined ? {} : { stamp };
}

/** The whole result that `answer` stands for: `last` itself if nothing is to be drawn anew. */
export function renewed<T>(last: T | undefined, answer: T): T {
  const short = answer as Stamped | null;
  if (last === undefined || short?.unchanged !== true) return answer;
  return short.age_ms === undefined ? last : { ...last, age_ms: short.age_ms };
}
