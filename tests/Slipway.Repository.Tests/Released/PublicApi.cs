using System.CodeDom.Compiler;
using System.Globalization;
using System.Reflection;
using System.Runtime.CompilerServices;

namespace Slipway.Repository.Tests.Released;

/// <summary>Describes what another assembly can use of a type, as lines of a <see cref="Snapshot"/>.</summary>
internal sealed class PublicApi(Type type)
{
    private const BindingFlags Declared =
        BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Instance | BindingFlags.Static | BindingFlags.DeclaredOnly;

    public static IEnumerable<string> Lines(Assembly assembly) =>
        assembly.GetExportedTypes().SelectMany(type => new PublicApi(type).Facts().Select(fact => $"{FullName(type)}: {fact}"));

    public IEnumerable<string> Facts() =>
        [Kind(), .. Bases(), .. Constraints(type.GetGenericArguments()), .. type.GetMembers(Declared).Where(IsHeld).SelectMany(Describe)];

    private string Kind() =>
        type switch
        {
            { IsEnum: true } => $"enum of {Name(Enum.GetUnderlyingType(type))}",
            { IsInterface: true } => "interface",
            { IsValueType: true } => type.IsByRefLike ? "ref struct" : "struct",
            { IsAbstract: true, IsSealed: true } => "static class",
            _ => (type.IsAbstract ? "abstract " : "")
                + (type.IsSealed ? "sealed " : "")
                + (type.GetMethod("<Clone>$", Declared) is null ? "class" : "record"),
        };

    private IEnumerable<string> Bases()
    {
        if (type.IsEnum)
        {
            yield break;
        }

        for (var parent = type.BaseType; parent?.BaseType is not null && parent != typeof(ValueType); parent = parent.BaseType)
        {
            yield return $"is {Name(parent)}";
        }

        foreach (var contract in type.GetInterfaces().Where(contract => contract.IsVisible && contract.Namespace != "Google.Protobuf"))
        {
            yield return $"is {Name(contract)}";
            if (type.IsInterface)
            {
                yield return $"requires {Name(contract)}";
            }
        }
    }

    // protoc writes dozens of members for each message and call. They follow from a message's properties and a service's methods.
    private static bool IsHeld(MemberInfo member) =>
        member switch
        {
            FieldInfo { IsLiteral: true } => !member.Name.EndsWith("FieldNumber", StringComparison.Ordinal),
            _ when member.IsDefined(typeof(GeneratedCodeAttribute), false) => member
                is PropertyInfo { GetMethod.IsStatic: false }
                    or MethodInfo { DeclaringType.IsAbstract: true, IsStatic: false },
            _ => member.Name == "Deconstruct" || !member.IsDefined(typeof(CompilerGeneratedAttribute), false),
        };

    private IEnumerable<string> Describe(MemberInfo member)
    {
        if (member.IsDefined(typeof(RequiredMemberAttribute), false) && member is not Type)
        {
            yield return $"requires {member.Name}";
        }

        switch (member)
        {
            case FieldInfo { IsSpecialName: false } field when field.IsPublic || field.IsFamily || field.IsFamilyOrAssembly:
                yield return Describe(field);
                break;
            case PropertyInfo property:
                foreach (var accessor in property.GetAccessors(nonPublic: true).Where(IsVisible))
                {
                    var index = property.GetIndexParameters() is { Length: > 0 } parameters ? $"[{Parameters(parameters)}]" : "";
                    var verb = accessor == property.GetMethod ? "get" : SetterKind(accessor);
                    yield return $"{property.Name}{index}.{verb} -> {Modifiers(accessor)}{Name(property.PropertyType)}";
                }

                break;
            case EventInfo { AddMethod: { } add } happening when IsVisible(add):
                yield return $"{happening.Name} -> {Modifiers(add)}event {Name(happening.EventHandlerType!)}";
                break;
            case ConstructorInfo constructor when IsVisible(constructor):
                yield return $"{Modifiers(constructor)}new({Parameters(constructor.GetParameters())})";
                break;
            case MethodInfo method when IsVisible(method):
                if (!method.IsSpecialName || method.Name.StartsWith("op_", StringComparison.Ordinal))
                {
                    yield return $"{Signature(method)} -> {Modifiers(method)}{Name(method.ReturnType)}{TupleNames(method.ReturnParameter)}";
                }

                if (method.IsAbstract)
                {
                    yield return $"requires {Signature(method)}";
                }

                break;
        }
    }

    private string Describe(FieldInfo field) =>
        field switch
        {
            _ when type.IsEnum => $"{field.Name} = {Literal(field.GetRawConstantValue())}",
            // Without its value: a limit or a default version may be corrected.
            { IsLiteral: true } => $"{field.Name} -> const {Name(field.FieldType)}",
            _ => $"{field.Name} -> {(field.IsStatic ? "static " : "")}{(field.IsInitOnly ? "readonly " : "")}{Name(field.FieldType)}",
        };

    private static bool IsVisible(MethodBase method) =>
        method.IsPublic || ((method.IsFamily || method.IsFamilyOrAssembly) && !method.DeclaringType!.IsSealed);

    private static string SetterKind(MethodInfo setter) =>
        setter.ReturnParameter.GetRequiredCustomModifiers().Contains(typeof(IsExternalInit)) ? "init" : "set";

    private string Modifiers(MethodBase method) =>
        (method.IsPublic ? "" : "protected ")
        + (method.IsStatic ? "static " : "")
        + (method.IsVirtual && !method.IsFinal && !type.IsSealed && !type.IsInterface ? "virtual " : "");

    private string Signature(MethodInfo method)
    {
        var generics = method.GetGenericArguments();
        var name = generics.Length == 0 ? method.Name : $"{method.Name}<{string.Join(", ", generics.Select(Name))}>";
        var self = method.IsDefined(typeof(ExtensionAttribute), false) ? "this " : "";
        return string.Join(' ', Constraints(generics).Prepend($"{name}({self}{Parameters(method.GetParameters())})"));
    }

    private IEnumerable<string> Constraints(Type[] generics) =>
        generics.SelectMany(generic =>
            generic
                .GetGenericParameterConstraints()
                .Select(Name)
                .Concat(generic.GenericParameterAttributes == 0 ? [] : [generic.GenericParameterAttributes.ToString()])
                .Select(constraint => $"where {generic.Name} is {constraint}")
        );

    private string Parameters(ParameterInfo[] parameters) => string.Join(", ", parameters.Select(Parameter));

    private string Parameter(ParameterInfo parameter)
    {
        var passing = parameter switch
        {
            { ParameterType.IsByRef: true, IsOut: true } => "out ",
            { ParameterType.IsByRef: true } => parameter.IsIn ? "in " : "ref ",
            _ when parameter.IsDefined(typeof(ParamArrayAttribute), false) => "params ",
            _ => parameter.IsDefined(typeof(ParamCollectionAttribute), false) ? "params " : "",
        };
        var fallback = parameter.IsOptional ? $" = {Literal(parameter.RawDefaultValue)}" : "";
        return $"{passing}{Name(parameter.ParameterType)} {parameter.Name}{fallback}";
    }

    private static string TupleNames(ParameterInfo result) =>
        result.GetCustomAttribute<TupleElementNamesAttribute>() is { } tuple ? $" named {string.Join(", ", tuple.TransformNames)}" : "";

    private static string Literal(object? value) =>
        value switch
        {
            null => "default",
            string text => $"\"{text.ReplaceLineEndings("\\n")}\"",
            _ => Convert.ToString(value, CultureInfo.InvariantCulture)!,
        };

    // Types of the framework and of the owner's namespace go by their short names.
    private string Name(Type used) =>
        used switch
        {
            { IsGenericParameter: true } => used.Name,
            { HasElementType: true } => Name(used.GetElementType()!)
                + (used.IsByRef ? "" : used.Name[used.GetElementType()!.Name.Length..]),
            _ when Nullable.GetUnderlyingType(used) is { } value => Name(value) + "?",
            _ => (used.Namespace == type.Namespace || used.Namespace?.Split('.')[0] == "System" ? NestedName(used) : FullName(used))
                + (used.IsGenericType ? $"<{string.Join(", ", used.GetGenericArguments().Select(Name))}>" : ""),
        };

    private static string FullName(Type type) =>
        $"{type.Namespace}.{NestedName(type)}" + (type.IsGenericTypeDefinition ? $"`{type.GetGenericArguments().Length}" : "");

    private static string NestedName(Type type) =>
        (type.DeclaringType is { } outer ? NestedName(outer) + "." : "") + type.Name.Split('`')[0];
}
