using System.Text.RegularExpressions;
using dnlib.DotNet;

namespace Slipway.Repository.Tests.Architecture;

/// <summary>One source file uses a type that another declares. Paths are relative to the project.</summary>
internal sealed record FileReference(string From, string To);

/// <summary>
/// Finds which source files of a project use which. It reads the compiled types, because namespaces say nothing about folders here:
/// released types keep theirs wherever they move.
/// </summary>
internal static partial class FileReferences
{
    public static IReadOnlyList<FileReference> Read(string project, string assembly)
    {
        var sources = SourceTree.Files(project).ToDictionary(file => file, file => File.ReadAllText(Path.Combine(project, file)));
        var declared = (
            from source in sources
            from type in Declaration().Matches(source.Value)
            select (Name: $"{Namespace().Match(source.Value).Groups[1]}.{type.Groups[1]}", File: source.Key)
        ).ToLookup(type => type.Name, type => type.File);
        using var module = ModuleDefMD.Load(assembly);
        var compiled =
            from type in module.GetTypes()
            from used in Used(type).Distinct()
            from user in declared[SourceName(type)]
            from owner in declared[SourceName(used)]
            select new FileReference(user, owner);

        // The compiler copies constants and enum values into their users, and leaves no reference behind.
        var constants = (
            from type in module.Types
            from field in type.Fields
            where field.IsLiteral
            from owner in declared[SourceName(type)]
            select (Name: $"{type.Name}.{field.Name}", File: owner)
        ).ToLookup(constant => constant.Name, constant => constant.File);
        var copied =
            from source in sources
            from access in MemberAccess().Matches(Comment().Replace(source.Value, ""))
            where constants[access.Value].Count() == 1
            select new FileReference(source.Key, constants[access.Value].Single());
        return [.. compiled.Concat(copied).Where(reference => reference.From != reference.To).Distinct()];
    }

    /// <summary>Lambdas, state machines and nested types belong to the type around them.</summary>
    private static string SourceName(TypeDef type) => type.DeclaringType is { } outer ? SourceName(outer) : type.FullName.Split('`')[0];

    private static IEnumerable<TypeDef> Used(TypeDef type) =>
        Types(type.BaseType)
            .Concat(type.Interfaces.SelectMany(implemented => Types(implemented.Interface)))
            .Concat(type.Fields.SelectMany(Types))
            .Concat(type.Methods.SelectMany(method => Types(method.MethodSig)))
            .Concat(type.Methods.SelectMany(method => method.Body?.Instructions ?? []).SelectMany(code => Types(code.Operand)));

    private static IEnumerable<TypeDef> Types(object? used) =>
        used switch
        {
            TypeDef type => [type],
            TypeSpec type => Types(type.TypeSig),
            TypeDefOrRefSig type => Types(type.TypeDefOrRef),
            GenericInstSig generic => Types(generic.GenericType).Concat(generic.GenericArguments.SelectMany(Types)),
            TypeSig wrapper => Types(wrapper.Next),
            MethodSig method => method.Params.Append(method.RetType).SelectMany(Types),
            FieldDef field => Types(field.FieldType).Append(field.DeclaringType),
            MethodSpec generic => Types(generic.Method).Concat(generic.GenericInstMethodSig.GenericArguments.SelectMany(Types)),
            IMemberRef member => Types(member.DeclaringType),
            _ => [],
        };

    [GeneratedRegex(@"^namespace ([\w.]+);", RegexOptions.Multiline)]
    private static partial Regex Namespace();

    [GeneratedRegex(
        @"^(?:public|internal) (?:\w+ )*?(?:class|record struct|record|struct|interface|enum|delegate \S+) (\w+)",
        RegexOptions.Multiline
    )]
    private static partial Regex Declaration();

    [GeneratedRegex(@"(?<![\w.])[A-Z]\w*\.[A-Z]\w*")]
    private static partial Regex MemberAccess();

    [GeneratedRegex(@"^ *//.*", RegexOptions.Multiline)]
    private static partial Regex Comment();
}
