namespace Slipway.Core.Running;

/// <summary>Finds what would go wrong later, before the first change.</summary>
/// <param name="checks">In their order.</param>
internal sealed class PreflightPhase(LocalFacts local, IReadOnlyList<IPreflightCheck> checks) : Phase
{
    public override async Task ObserveAsync(CancellationToken cancellationToken)
    {
        local.Observe();
        foreach (var check in checks)
        {
            await check.RunAsync(cancellationToken);
        }
    }

    /// <inheritdoc cref="IPreflightCheck.PreviewAsync"/>
    public async Task PreviewAsync(Plan plan, CancellationToken cancellationToken)
    {
        foreach (var check in checks)
        {
            await check.PreviewAsync(plan, cancellationToken);
        }
    }

    /// <inheritdoc cref="IPreflightCheck.ThrowIfRefused"/>
    public void ThrowIfRefused()
    {
        foreach (var check in checks)
        {
            check.ThrowIfRefused();
        }
    }
}

internal interface IPreflightCheck
{
    /// <exception cref="Failures.SlipwayException">Unsafe or Preflight: a run must not begin.</exception>
    Task RunAsync(CancellationToken cancellationToken);

    /// <summary>Checks a plan that nobody has approved. It is the whole check, unless a part of that needs the approval.</summary>
    /// <inheritdoc cref="RunAsync"/>
    Task PreviewAsync(Plan plan, CancellationToken cancellationToken) => RunAsync(cancellationToken);

    /// <summary>The part of the check that needs only the facts of a plan, and asks nobody.</summary>
    /// <exception cref="Failures.SlipwayException">Unsafe: a run would be refused.</exception>
    void ThrowIfRefused() { }
}
