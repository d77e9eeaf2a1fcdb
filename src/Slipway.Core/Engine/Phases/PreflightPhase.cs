namespace Slipway.Core.Running;

/// <summary>Runs the checks that detect problems before the first change is made.</summary>
/// <param name="checks">The checks, in the order in which they run.</param>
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

    /// <summary>Checks a plan before it is approved. Runs the whole check, except for any part that requires approval.</summary>
    /// <inheritdoc cref="RunAsync"/>
    Task PreviewAsync(Plan plan, CancellationToken cancellationToken) => RunAsync(cancellationToken);

    /// <summary>Runs the part of the check that needs only the facts already gathered for the plan, and makes no requests.</summary>
    /// <exception cref="Failures.SlipwayException">Unsafe: a run would be refused.</exception>
    void ThrowIfRefused() { }
}
