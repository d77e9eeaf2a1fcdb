namespace Slipway.Testing.Fuzzing;

/// <summary>The engine did something that it promises never to do.</summary>
internal sealed class BrokenInvariantException(string invariant, string found) : Exception($"{invariant}\n{found}");
