namespace Slipway.Cli.Serving;

/// <summary>The script and the style sheet of the status page.</summary>
internal static class StatusPageAssets
{
    /// <summary>
    /// Refreshes the page every 5 s. On failure it shows a banner, so that a stale page does not keep reporting a healthy cluster.
    /// </summary>
    public const string Script = """
        async function renew() {
          try {
            const answer = await fetch(location.href, { signal: AbortSignal.timeout(10000) });
            const page = new DOMParser().parseFromString(await answer.text(), "text/html");
            if (!page.getElementById("headline")) throw new Error("another page");
            // Selected text is about to be copied.
            if (getSelection().isCollapsed) document.querySelector("main").replaceWith(page.querySelector("main"));
            document.title = page.title;
            document.body.classList.remove("lost");
          } catch {
            document.body.classList.add("lost");
            document.title = "No response from Slipway";
          }
        }
        async function loop() {
          if (!document.hidden) await renew();
          setTimeout(loop, 5000);
        }
        document.addEventListener("visibilitychange", () => document.hidden || renew());
        setTimeout(loop, 5000);
        """;

    public const string Style = """
        main { max-width: 72rem; margin: 0 auto; padding: 1.25rem 1rem 3rem; overflow-wrap: anywhere; }
        h1 { font-size: 1rem; font-weight: 600; color: var(--soft); margin: 0; }
        h2 { font-size: 1.1rem; margin: 1.6rem 0 .5rem; } h2 small { font-weight: 400; color: var(--soft); }
        #headline { font-size: 1.6rem; line-height: 1.2; font-weight: 700; color: var(--is); margin: .1rem 0 .3rem; }
        p { margin: .2rem 0 0; white-space: pre-line; } .soft { color: var(--soft); font-size: .9rem; }
        .good { --is: var(--good); } .bad { --is: var(--bad); } .warn { --is: var(--unknown); }
        .info { --is: var(--info); } .none, .old article { --is: var(--none); }
        .cards { display: grid; gap: .5rem; } .small { grid-template-columns: repeat(auto-fill, minmax(min(20rem, 100%), 1fr)); }
        article { background: var(--card); border: 1px solid var(--edge); border-left: 4px solid var(--is); border-radius: .5rem;
          padding: .55rem .8rem .6rem; }
        header { display: flex; flex-wrap: wrap; justify-content: space-between; align-items: baseline; column-gap: 1rem; }
        h3 { font-size: 1rem; margin: 0; } header b { color: var(--is); font-size: .9rem; }
        dl { display: flex; flex-wrap: wrap; gap: .2rem 1.3rem; margin: .25rem 0 0; }
        dt { color: var(--soft); font-size: .8rem; } dd { margin: 0; font-variant-numeric: tabular-nums; }
        code { display: block; font: .85rem/1.5 ui-monospace, monospace; background: var(--page); border-radius: .3rem;
          padding: .35rem .5rem; margin-top: .4rem; }
        #lost { display: none; position: fixed; inset: 0 0 auto; margin: 0; padding: .7rem 1rem; background: var(--bad);
          color: var(--card); font-weight: 600; }
        .lost #lost { display: block; } .lost main { filter: grayscale(1); opacity: .6; padding-top: 5rem; }
        """;
}
