// The URL is the state of every page.
import type { ComponentChildren, VNode } from "preact";
import { useEffect, useState } from "preact/hooks";
import { type Params, withParams } from "./api";

export const pageURL = (page: string, params: Params = {}): string => withParams(`/ui/${page}`, params);
export const param = (name: string): string => new URLSearchParams(location.search).get(name) ?? "";

/** The current URL with some parameters changed. */
export function amended(params: Params): string {
  return withParams(location.pathname, { ...Object.fromEntries(new URLSearchParams(location.search)), ...params });
}

export function navigate(url: string, replace = false): void {
  history[replace ? "replaceState" : "pushState"](null, "", url);
  dispatchEvent(new PopStateEvent("popstate"));
}

/** Returns the current page, and renders again whenever the URL changes. */
export function usePage(): string {
  const [, setURL] = useState(location.href);
  useEffect(() => {
    const changed = (): void => setURL(location.href);
    addEventListener("popstate", changed);
    return () => removeEventListener("popstate", changed);
  }, []);
  return location.pathname.split("/")[2] || "search";
}

export function Link(props: { to: string; current?: boolean; class?: string; children: ComponentChildren }): VNode {
  const follow = (event: MouseEvent): void => {
    if (event.ctrlKey || event.metaKey || event.shiftKey) return;
    event.preventDefault();
    navigate(props.to);
  };
  return (
    <a href={props.to} class={props.class} aria-current={props.current || undefined} onClick={follow}>
      {props.children}
    </a>
  );
}
