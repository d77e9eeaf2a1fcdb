using dnlib.DotNet;
using Slipway.Cli;

namespace Slipway.Repository.Tests.Architecture;

public sealed class AheadOfTimeTests
{
    /// <summary>The analyzers miss the call that a collection expression makes. Only a publish would tell of it.</summary>
    [Fact]
    public void No_JsonArray_is_filled_by_its_generic_method()
    {
        var program = typeof(CliApplication).Assembly;
        var libraries = program.GetReferencedAssemblies().Where(name => name.Name!.StartsWith("Slipway.", StringComparison.Ordinal));

        var callers = libraries
            .Append(program.GetName())
            .SelectMany(name => FindCallers(Path.Combine(AppContext.BaseDirectory, $"{name.Name}.dll")))
            .ToList();

        Assert.True(callers.Count == 0, $"write new JsonArray(...) or Add((JsonNode)item) in:\n{string.Join('\n', callers)}");
    }

    private static List<string> FindCallers(string path)
    {
        using var module = ModuleDefMD.Load(path);
        return
        [
            .. from type in module.GetTypes()
            from method in type.Methods
            where method.HasBody
            from instruction in method.Body.Instructions
            where instruction.Operand is MethodSpec { Name.String: "Add", DeclaringType.Name.String: "JsonArray" }
            select $"{type.FullName}.{method.Name}",
        ];
    }
}
