namespace Slipway.Core.Validators;

/// <summary>This is a finding about a <see cref="FinalPod"/>. It names its cause, from which the caller finds the user's line.</summary>
internal sealed record PodFinding(Severity Severity, string Message, string? Expected, string? Hint)
{
    /// <summary>The message continues this option's name. Null when <see cref="Key"/> is the cause.</summary>
    public AgaveOption? Option { get; private init; }

    /// <summary>This is a path below the validator, such as <c>patch.spec.volumes</c>.</summary>
    public string Key { get; private init; } = "";

    /// <summary>True when <see cref="Key"/> starts at the top of the spec.</summary>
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
