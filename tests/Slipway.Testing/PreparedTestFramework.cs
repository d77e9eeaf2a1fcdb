using System.Reflection;
using Xunit.Sdk;
using Xunit.v3;

namespace Slipway.Testing;

/// <summary>
/// Skips the tests that need a program, root or a long time, unless './test' has prepared the machine. They are skipped at
/// discovery, so their fixtures do not start either.
/// </summary>
public sealed class PreparedTestFramework : XunitTestFramework
{
    private const string Variable = "SLIPWAY_PREPARED";

    protected override ITestFrameworkDiscoverer CreateDiscoverer(Assembly assembly) =>
        Environment.GetEnvironmentVariable(Variable) == "1"
            ? base.CreateDiscoverer(assembly)
            : new SkippingDiscoverer(new XunitTestAssembly(assembly, configFilePath: null));

    private sealed class SkippingDiscoverer(IXunitTestAssembly assembly) : XunitTestFrameworkDiscoverer(assembly)
    {
        protected override ValueTask<bool> FindTestsForMethod(
            IXunitTestMethod testMethod,
            ITestFrameworkDiscoveryOptions discoveryOptions,
            Func<ITestCase, ValueTask<bool>> discoveryCallback
        )
        {
            if (testMethod.FactAttributes.Count == 0 || DescribeNeeds(testMethod) is not { } needs)
            {
                return base.FindTestsForMethod(testMethod, discoveryOptions, discoveryCallback);
            }

            var name = $"{testMethod.TestClass.TestClassName}.{testMethod.MethodName}";
            var reason = $"needs {needs}: run it with './test', or set {Variable}=1";
            return discoveryCallback(new XunitTestCase(testMethod, name, testMethod.UniqueID, @explicit: false, skipReason: reason));
        }

        /// <returns>Null if the test needs no preparation. A test that needs the vectors looks for them itself.</returns>
        private static string? DescribeNeeds(IXunitTestMethod method)
        {
            var needs = method.Traits.GetValueOrDefault("Needs", []).Where(need => need != "vectors").ToList();
            if (method.Traits.GetValueOrDefault("Runs", []).Contains("idly"))
            {
                needs.Add("a long time");
            }

            return needs.Count == 0 ? null : string.Join(" and ", needs);
        }
    }
}
