namespace Slipway.Core.Leaving.Effects;

/// <summary>Resolves the arguments of an operation, and reports invalid ones.</summary>
internal static class OperationInput
{
    public static NodeSpec FindNode(RunContext run, string name) =>
        run.Desired.Spec.Nodes.FirstOrDefault(node => node.Name == name)
        ?? throw Invalid("NAME", $"the spec has no node '{name}'", DescribeNames(run.Desired.Spec));

    public static string DescribeNames(ClusterSpec spec) => $"one of {string.Join(", ", spec.Nodes.Select(node => node.Name).Take(20))}";

    public static BadInputException Invalid(string name, string message, string expected, string? hint = null) =>
        new([Diagnostic.ForFile(name, message, expected, hint)]);
}
