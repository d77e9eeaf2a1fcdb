using System.Reflection;

namespace Slipway.Testing;

/// <summary>An interface whose calls one function answers.</summary>
#pragma warning disable CA1852 // The runtime derives the port's class from this one.
internal class Stub : DispatchProxy
#pragma warning restore CA1852
{
    private Func<MethodInfo, object?[], object?> _answer = null!;

    /// <summary>For an interface of which one member is used.</summary>
    public static T Create<T>(Func<object> answer) => Create<T>((_, _) => answer());

    public static T Create<T>(Func<MethodInfo, object?[], object?> answer)
    {
        var stub = Create<T, Stub>();
        ((Stub)(object)stub!)._answer = answer;
        return stub;
    }

    protected override object? Invoke(MethodInfo? targetMethod, object?[]? args) => _answer(targetMethod!, args ?? []);
}
