import { render, type VNode } from "preact";
import { useEffect, useState } from "preact/hooks";
import { problemOf, request, setToken, token } from "./api";
import { ClusterPage } from "./cluster";
import { ExplorePage } from "./explore";
import { Empty, Failure } from "./parts";
import { QueryPage } from "./query";
import { SearchPage } from "./search";
import type { Identity, Problem } from "./types";
import { Link, navigate, pageURL, usePage } from "./url";

const titles: Record<string, string> = { search: "Search", explore: "Explore", query: "Query", cluster: "Cluster" };
const themeKey = "codegraph.theme";
const prefersDark = matchMedia("(prefers-color-scheme: dark)");

function applyTheme(): void {
  document.documentElement.dataset.theme = localStorage.getItem(themeKey) ?? (prefersDark.matches ? "dark" : "light");
  dispatchEvent(new Event("themechange"));
}

function toggleTheme(): void {
  localStorage.setItem(themeKey, document.documentElement.dataset.theme === "dark" ? "light" : "dark");
  applyTheme();
}

function focusSearch(event: KeyboardEvent): void {
  const typing = event.target instanceof Element && event.target.closest("input, select, [contenteditable]");
  if (event.key !== "/" || typing) return;
  event.preventDefault();
  if (!document.getElementById("search")) navigate(pageURL("search"));
  requestAnimationFrame(() => document.getElementById("search")?.focus());
}

interface Session {
  identity?: Identity;
  problem?: Problem;
}

/** Returns neither identity nor problem if the user has to sign in. */
async function identify(): Promise<Session> {
  try {
    if (!token() && (await request<{ token_required: boolean }>("auth")).token_required) return {};
    return { identity: await request<Identity>("whoami") };
  } catch (error) {
    return { problem: problemOf(error) };
  }
}

function SignIn(props: { problem?: Problem; onToken: (token: string) => void }): VNode {
  const submit = (event: SubmitEvent): void => {
    event.preventDefault();
    props.onToken(String(new FormData(event.target as HTMLFormElement).get("token")).trim());
  };
  return (
    <form class="card sign-in" onSubmit={submit}>
      <h2>Sign in</h2>
      <p>
        An admin creates a token with <code>cgctl auth token create USER</code>. It is kept until you close this tab.
      </p>
      {props.problem && <Failure problem={{ ...props.problem, kind: "" }} />}
      <label>
        Token <input name="token" type="password" autocomplete="off" pattern="\s*[!-~]+\s*" autofocus required />
      </label>
      <button type="submit" class="primary">
        Sign in
      </button>
    </form>
  );
}

function Page({ name, identity }: { name: string; identity: Identity }): VNode {
  switch (name) {
    case "search":
      return <SearchPage />;
    case "explore":
      return <ExplorePage />;
    case "query":
      return <QueryPage />;
    case "cluster":
      return <ClusterPage admin={!identity.enforced || identity.grants.some((grant) => ["admin", "monitor"].includes(grant.role))} />;
  }
  return <Empty title="There is no such page">Choose one from the menu above.</Empty>;
}

function App(): VNode {
  const page = usePage();
  const title = Object.hasOwn(titles, page) ? titles[page] : "Not found";
  const [session, setSession] = useState<Session>();
  const [switching, setSwitching] = useState(false);
  const use = (value: string | null): void => {
    setToken(value);
    setSwitching(false);
    setSession(undefined);
    void identify().then(setSession);
  };
  useEffect(() => use(token()), []);
  useEffect(() => void (document.title = `${title} · codegraph`), [title]);

  let content: VNode | undefined;
  const refused = !session?.problem || ["unauthorized", "forbidden"].includes(session.problem.kind);
  if (session?.identity && !switching) content = <Page name={page} identity={session.identity} />;
  else if (session?.problem && !refused) content = <Failure problem={session.problem} />;
  else if (session) content = <SignIn problem={session.problem} onToken={use} />;
  return (
    <>
      <header>
        <img src="/ui/icon.svg" alt="" width={22} height={22} />
        <strong>codegraph</strong>
        <nav aria-label="Pages">
          {Object.entries(titles).map(([name, label]) => (
            <Link to={pageURL(name)} current={name === page}>
              {label}
            </Link>
          ))}
        </nav>
        <button type="button" onClick={toggleTheme}>
          Light / dark
        </button>
        {session?.identity?.enforced && (
          <button type="button" onClick={() => (token() ? use(null) : setSwitching(true))}>
            {token() ? `Sign out ${session.identity.user}` : "Sign in"}
          </button>
        )}
      </header>
      <main>
        <h1 class="hidden">{title}</h1>
        {content}
      </main>
    </>
  );
}

applyTheme();
prefersDark.addEventListener("change", applyTheme);
addEventListener("keydown", focusSearch);
render(<App />, document.getElementById("app") ?? document.body);
