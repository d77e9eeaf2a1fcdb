using System.Text.RegularExpressions;
using Slipway.MachineConfig.Diagnostics;

namespace Slipway.Cli.Input;

/// <summary>
/// Validates option values that are inserted into printed manifests and commands. Each method returns the text, or throws a bad input
/// error.
/// </summary>
internal static partial class CheckedText
{
    public static string Namespace(string option, string text) =>
        Check(Label(), option, text, "a namespace: at most 63 lowercase letters, digits and '-', no '-' at the ends");

    public static string Image(string option, string text) =>
        Check(Reference(), option, text, "an image such as registry.example/agave:v4.5.0");

    public static string Quantity(string option, string text) => Check(Size(), option, text, "a quantity such as 230Gi");

    public static string SecretName(string option, string text) => Check(ObjectName(), option, text, "the name of a Secret");

    public static string VariableName(string option, string text) =>
        Check(Variable(), option, text, "NAME=VALUE, with letters, digits and '_' in the name");

    private static string Check(Regex format, string option, string text, string expected) =>
        format.IsMatch(text)
            ? text
            : throw TextFiles.Bad(option, $"'{PlainText.Escape(text).ReplaceLineEndings(@"\n")}' is not valid", expected);

    // Use \z, because $ also matches before a trailing line break.
    [GeneratedRegex(@"^[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?\z")]
    private static partial Regex Label();

    [GeneratedRegex(
        @"^([A-Za-z0-9][A-Za-z0-9.-]*(:[0-9]{1,5})?/)?[a-z0-9][a-z0-9._-]*(/[a-z0-9][a-z0-9._-]*)*"
            + @"(:[A-Za-z0-9_][A-Za-z0-9_.-]{0,127})?(@sha256:[0-9a-f]{64})?\z"
    )]
    private static partial Regex Reference();

    // A size without a unit means bytes, so require at least nine digits. A smaller number is a forgotten unit.
    [GeneratedRegex(@"^[1-9]([0-9]{0,15}(Mi|Gi|Ti|M|G|T)|[0-9]{8,15})\z")]
    private static partial Regex Size();

    [GeneratedRegex(@"^[a-z0-9]([-.a-z0-9]{0,251}[a-z0-9])?\z")]
    private static partial Regex ObjectName();

    [GeneratedRegex(@"^[A-Za-z_][A-Za-z0-9_]*\z")]
    private static partial Regex Variable();
}
