using System.Collections.Immutable;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Diagnostics;
using Microsoft.CodeAnalysis.Operations;

namespace Slipway.Analyzers;

/// <summary>
/// Rejects direct use of Stopwatch and similar timing APIs outside Slipway.Core.Timing. BannedSymbols.txt cannot do this, because all its
/// entries share one diagnostic rule, which is disabled in the folders whose code has side effects.
/// </summary>
[DiagnosticAnalyzer(LanguageNames.CSharp)]
internal sealed class ElapsedTimeAnalyzer : DiagnosticAnalyzer
{
    private const string Home = "Slipway.Core.Timing";

    private static readonly DiagnosticDescriptor s_rule = new(
        "SLIP001",
        "Elapsed time is measured by hand",
        "'{0}' may judge a late answer by the wrong moment; see src/Slipway.Core/Common/Timing/RequestTime.cs for what to use",
        "Reliability",
        DiagnosticSeverity.Error,
        isEnabledByDefault: true
    );

    public override ImmutableArray<DiagnosticDescriptor> SupportedDiagnostics => [s_rule];

    public override void Initialize(AnalysisContext context)
    {
        context.EnableConcurrentExecution();
        context.ConfigureGeneratedCodeAnalysis(GeneratedCodeAnalysisFlags.None);
        context.RegisterOperationAction(Check, OperationKind.Invocation, OperationKind.MethodReference, OperationKind.PropertyReference);
    }

    private static void Check(OperationAnalysisContext context)
    {
        if (IsByHand(context.Operation) && context.ContainingSymbol.ContainingNamespace.ToDisplayString() != Home)
        {
            context.ReportDiagnostic(
                Diagnostic.Create(s_rule, context.Operation.Syntax.GetLocation(), context.Operation.Syntax.ToString())
            );
        }
    }

    private static bool IsByHand(IOperation use)
    {
        var member = use is IInvocationOperation call ? call.TargetMethod : ((IMemberReferenceOperation)use).Member;
        return (member.ContainingType?.Name, member.Name) switch
        {
            ("Stopwatch", _) or ("TimeProvider", "GetTimestamp" or "GetElapsedTime") or ("Environment", "TickCount" or "TickCount64") =>
                true,
            ("Moment", "Age") => use.Parent is IBinaryOperation { Type.SpecialType: SpecialType.System_Boolean },
            _ => false,
        };
    }
}
