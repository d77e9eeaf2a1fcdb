namespace Slipway.Core.Validators;

/// <summary>A finding about a <see cref="FinalPod"/>. The caller uses its option or key to locate the line in the spec.</summary>
internal sealed record PodFinding(Severity Severity, string Message, string? Expected, string? Hint)
{
    /// <summary>The option that causes the finding; its name is prefixed to the message. Null if <see cref="Key"/> is the cause.</summary>
    public AgaveOption? Option { get; private init; }

    /// <summary>The spec key that causes the finding, relative to the validator, such as <c>patch.spec.volumes</c>.</summary>
    public string Key { get; private init; } = "";

    /// <summary>True if <see cref="Key"/> is relative to the root of the spec instead of the validator.</summary>
    public bool IsOfCluster { get; init; }

    /// <inheritdoc cref="Diagnostic.IsAdvice"/>
    public bool IsAdvice { get; init; }

    public static PodFinding Error(AgaveOption option, string message, string? expected, string? hint = null) =>
        new(Severity.Error, message, expected, hint) { Option = option };

    public static PodFinding Warning(AgaveOption option, string message, string? expected, string? hint = null) =>
        new(Severity.Warning, message, expected, hint) { Option = option };

    public static PodFinding Error(string key, string message, string? expected, string? hint = null) =>
        new(Severity.Error, message, expected, hint) { Key = key };

    public static PodFinding Warning(string key, string message, string? expected, string? hint = null) =>
        new(Severity.Warning, message, expected, hint) { Key = key };

    public Diagnostic ToDiagnostic(string file) =>
        Diagnostic.ForFile(file, Message, Expected, Hint) with
        {
            Severity = Severity,
            IsAdvice = IsAdvice,
            Path = IsOfCluster ? Key : "",
        };
}
