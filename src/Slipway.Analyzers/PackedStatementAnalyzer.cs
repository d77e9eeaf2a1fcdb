using System.Collections.Immutable;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Diagnostics;

namespace Slipway.Analyzers;

/// <summary>
/// Rejects three expression forms that hide statements: assignments packed into a tuple, a conditional that assigns a variable to itself,
/// and an awaited conditional with a branch that does nothing.
/// </summary>
[DiagnosticAnalyzer(LanguageNames.CSharp)]
internal sealed class PackedStatementAnalyzer : DiagnosticAnalyzer
{
    private static readonly DiagnosticDescriptor s_packedAssignments = CreateRule(
        "SLIP002",
        "Assignments are packed into a tuple",
        "Write one statement for each assignment; use a tuple only to swap values or to deconstruct a result"
    );

    private static readonly DiagnosticDescriptor s_selfAssignment = CreateRule(
        "SLIP003",
        "A conditional assigns a variable to itself",
        "Use an if statement that assigns the variable only when it changes"
    );

    private static readonly DiagnosticDescriptor s_awaitedConditional = CreateRule(
        "SLIP004",
        "An awaited conditional has a branch that does nothing",
        "Use an if statement instead of awaiting a completed task"
    );

    public override ImmutableArray<DiagnosticDescriptor> SupportedDiagnostics =>
        [s_packedAssignments, s_selfAssignment, s_awaitedConditional];

    public override void Initialize(AnalysisContext context)
    {
        context.EnableConcurrentExecution();
        context.ConfigureGeneratedCodeAnalysis(GeneratedCodeAnalysisFlags.None);
        context.RegisterSyntaxNodeAction(CheckAssignment, SyntaxKind.SimpleAssignmentExpression);
        context.RegisterSyntaxNodeAction(CheckAwait, SyntaxKind.AwaitExpression);
    }

    private static void CheckAssignment(SyntaxNodeAnalysisContext context)
    {
        var assignment = (AssignmentExpressionSyntax)context.Node;
        if (IsPacked(assignment))
        {
            context.ReportDiagnostic(Diagnostic.Create(s_packedAssignments, assignment.GetLocation()));
        }

        // In an initializer, the same name on both sides refers to members of two objects.
        var isInInitializer = assignment.Parent is InitializerExpressionSyntax;
        if (!isInInitializer && HasBranch(assignment.Right, branch => AreSame(branch, assignment.Left)))
        {
            context.ReportDiagnostic(Diagnostic.Create(s_selfAssignment, assignment.GetLocation()));
        }
    }

    private static void CheckAwait(SyntaxNodeAnalysisContext context)
    {
        var awaited = ((AwaitExpressionSyntax)context.Node).Expression;
        if (HasBranch(awaited, branch => branch is MemberAccessExpressionSyntax { Name.Identifier.Text: nameof(Task.CompletedTask) }))
        {
            context.ReportDiagnostic(Diagnostic.Create(s_awaitedConditional, awaited.GetLocation()));
        }
    }

    private static bool IsPacked(AssignmentExpressionSyntax assignment) =>
        (assignment.Left, Unwrap(assignment.Right)) switch
        {
            (DeclarationExpressionSyntax, TupleExpressionSyntax) => true,
            (TupleExpressionSyntax targets, TupleExpressionSyntax values) => !IsSwap(targets, values),
            _ => false,
        };

    private static bool IsSwap(TupleExpressionSyntax targets, TupleExpressionSyntax values) =>
        targets.Arguments.All(target => values.Arguments.Any(value => AreSame(target.Expression, value.Expression)));

    /// <summary>True if the expression is a conditional, and one of its results matches, at any depth.</summary>
    private static bool HasBranch(ExpressionSyntax expression, Func<ExpressionSyntax, bool> matches)
    {
        if (Unwrap(expression) is not ConditionalExpressionSyntax conditional)
        {
            return false;
        }

        ExpressionSyntax[] branches = [conditional.WhenTrue, conditional.WhenFalse];
        return branches.Any(branch => matches(Unwrap(branch)) || HasBranch(branch, matches));
    }

    private static bool AreSame(ExpressionSyntax left, ExpressionSyntax right) => SyntaxFactory.AreEquivalent(Unwrap(left), Unwrap(right));

    /// <summary>Removes parentheses and the null-forgiving operator.</summary>
    private static ExpressionSyntax Unwrap(ExpressionSyntax expression) =>
        expression switch
        {
            ParenthesizedExpressionSyntax parenthesized => Unwrap(parenthesized.Expression),
            PostfixUnaryExpressionSyntax { OperatorToken.Text: "!" } forgiven => Unwrap(forgiven.Operand),
            _ => expression,
        };

    private static DiagnosticDescriptor CreateRule(string id, string title, string message) =>
        new(id, title, message, "Readability", DiagnosticSeverity.Error, isEnabledByDefault: true);
}
