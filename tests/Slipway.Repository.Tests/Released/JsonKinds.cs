using System.Reflection;
using System.Reflection.Emit;
using System.Text.RegularExpressions;

namespace Slipway.Repository.Tests.Released;

/// <summary>
/// Finds each kind of JSON document and the type of its payload in the compiled commands. No list has to be kept, so none can be forgotten.
/// </summary>
/// <param name="document">The generic method that makes a document of a kind and a payload.</param>
internal sealed partial class JsonKinds(MethodInfo document)
{
    private const BindingFlags Declared =
        BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Instance | BindingFlags.Static | BindingFlags.DeclaredOnly;

    private static readonly Dictionary<short, OpCode> Codes = typeof(OpCodes)
        .GetFields()
        .Select(field => (OpCode)field.GetValue(null)!)
        .ToDictionary(code => code.Value);

    /// <returns>Without a payload for a document that is begun by its kind and then filled by hand.</returns>
    public IEnumerable<(string Kind, Type? Payload)> Find(Assembly assembly) =>
        from type in assembly.GetTypes()
        from method in Methods(type)
        // Generic code only passes on a kind; it is followed from its callers.
        where !method.ContainsGenericParameters
        from call in CallsWithKind(method)
        from payload in Payloads(call.Target)
        select (call.Literal ?? throw new InvalidOperationException($"{type}.{method.Name} must name its kind as a literal"), payload);

    private IEnumerable<Type?> Payloads(MethodBase target) =>
        target switch
        {
            _ when target.HasSameMetadataDefinitionAs(document) => [target.GetGenericArguments()[0]],
            _ when target.DeclaringType == document.DeclaringType => [null],
            _ => (target.IsConstructor ? Methods(target.DeclaringType!) : [target])
                .SelectMany(CallsWithKind)
                .SelectMany(call => Payloads(call.Target))
                .DefaultIfEmpty(),
        };

    private static IEnumerable<MethodBase> Methods(Type type) => [.. type.GetMethods(Declared), .. type.GetConstructors(Declared)];

    /// <summary>Calls that pass a kind on its way to a document, each with the last literal before it that looks like a kind.</summary>
    private IEnumerable<(MethodBase Target, string? Literal)> CallsWithKind(MethodBase method)
    {
        string? literal = null;
        foreach (var (code, token) in Tokens(method.GetMethodBody()?.GetILAsByteArray() ?? []))
        {
            if (code == OpCodes.Ldstr)
            {
                literal = method.Module.ResolveString(token) is var text && KindName().IsMatch(text) ? text : literal;
                continue;
            }

            var generics = method.IsGenericMethod ? method.GetGenericArguments() : null;
            var target = method.Module.ResolveMethod(token, method.DeclaringType!.GetGenericArguments(), generics)!;
            if (
                target.Module == document.Module
                && (target.IsGenericMethod || target.DeclaringType!.IsGenericType || target.DeclaringType == document.DeclaringType)
                && target.GetParameters().Any(parameter => parameter.Name == "kind" && parameter.ParameterType == typeof(string))
            )
            {
                yield return (target, literal);
            }
        }
    }

    /// <summary>The instructions that name a string or a method (ECMA-335, III.1.9).</summary>
    private static IEnumerable<(OpCode Code, int Token)> Tokens(byte[] body)
    {
        for (var at = 0; at < body.Length; )
        {
            var code = Codes[body[at] == 0xFE ? (short)(0xFE00 | body[at + 1]) : body[at]];
            at += code.Size;
            if (code.OperandType is OperandType.InlineString or OperandType.InlineMethod)
            {
                yield return (code, BitConverter.ToInt32(body, at));
            }

            at += code.OperandType switch
            {
                OperandType.InlineNone => 0,
                OperandType.ShortInlineBrTarget or OperandType.ShortInlineI or OperandType.ShortInlineVar => 1,
                OperandType.InlineVar => 2,
                OperandType.InlineI8 or OperandType.InlineR => 8,
                OperandType.InlineSwitch => 4 + (4 * BitConverter.ToInt32(body, at)),
                _ => 4,
            };
        }
    }

    [GeneratedRegex("^[A-Z][a-z][A-Za-z]*$")]
    private static partial Regex KindName();
}
