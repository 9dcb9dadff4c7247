import { useEffect, useState } from "preact/hooks";
import type { Problem } from "./types";

// The token lasts as long as the tab, and never appears in a URL.
const tokenKey = "codegraph.token";
export const token = (): string | null => sessionStorage.getItem(tokenKey);

export function setToken(value: string | null): void {
  if (value) sessionStorage.setItem(tokenKey, value);
  else sessionStorage.removeItem(tokenKey);
}

export class ApiError extends Error {
  constructor(readonly problem: Problem) {
    super(problem.message);
  }
}

export function problemOf(error: unknown): Problem {
  if (error instanceof ApiError) return error.problem;
  return { kind: "network", message: `The request failed: ${error}`, remedy: "check that the node is running" };
}

/** Keeps integers that a double would round, where the browser can. */
function exact(_: string, value: unknown, context?: { source?: string }): unknown {
  const source = context?.source ?? "";
  return typeof value === "number" && !Number.isSafeInteger(value) && /^-?\d+$/.test(source) ? source : value;
}

/** Sends a GET, or a POST if there is a body. */
export async function request<T>(path: string, signal?: AbortSignal, body?: string): Promise<T> {
  const bearer = token();
  const response = await fetch(`/api/v1/${path}`, {
    method: body ? "POST" : "GET",
    headers: bearer ? { Authorization: `Bearer ${bearer}` } : {},
    body,
    signal,
  });
  if (!response.headers.get("Content-Type")?.startsWith("application/json")) {
    throw new ApiError({ kind: "proxy", message: `The server responded with status ${response.status}.` });
  }
  const parsed = JSON.parse(await response.text(), exact);
  if (!response.ok) throw new ApiError(parsed.error);
  return parsed;
}

export type Params = Record<string, string | number | boolean | string[] | undefined>;

/** Appends the parameters that have a value. */
export function withParams(path: string, params: Params): string {
  const search = new URLSearchParams();
  for (const [name, value] of Object.entries(params)) {
    for (const item of [value].flat()) if (item) search.append(name, String(item));
  }
  return search.size > 0 ? `${path}?${search}` : path;
}

export interface Loaded<T> {
  data?: T;
  problem?: Problem;
  loading: boolean;
}

/** Loads a path, unless it is null, and again every refresh milliseconds. Old data stays while loading. */
export function useGet<T>(path: string | null, refresh = 0): Loaded<T> {
  const [state, setState] = useState<{ path?: string; data?: T; problem?: Problem }>({});
  useEffect(() => {
    if (!path) return setState({});
    const abort = new AbortController();
    let timer = 0;
    const load = async (): Promise<void> => {
      const next = await request<T>(path, abort.signal).then(
        (data) => ({ path, data }),
        (error) => ({ path, problem: problemOf(error) }),
      );
      if (abort.signal.aborted) return;
      setState(next);
      if (refresh) timer = window.setTimeout(load, refresh);
    };
    void load();
    return () => {
      abort.abort();
      clearTimeout(timer);
    };
  }, [path]);
  return path ? { data: state.data, problem: state.problem, loading: state.path !== path } : { loading: false };
}
