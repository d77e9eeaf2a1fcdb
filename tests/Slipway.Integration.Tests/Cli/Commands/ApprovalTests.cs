using Slipway.Cli;
using Slipway.Cli.Commands;
using Slipway.Cli.Commands.Clusters;
using Slipway.Cli.Output;
using Slipway.Core.Failures;
using Slipway.Core.Operating;
using Slipway.Core.Planning;

namespace Slipway.Integration.Tests.Cli.Commands;

public sealed class ApprovalTests
{
    private static readonly Plan s_plan = new(
        [
            new PlannedAction
            {
                Phase = PhaseIds.Workers,
                Target = "w1",
                Kind = ActionKind.Create,
                Cost = ActionCost.Install,
                Summary = "install Talos",
            },
        ],
        []
    );

    [Theory]
    [InlineData("yes\n", true)]
    [InlineData(" yes \n", true)]
    [InlineData("y\n", false)]
    [InlineData("YES\n", false)]
    [InlineData("\n", false)]
    [InlineData("", false)]
    public async Task Only_yes_approves(string answer, bool approved)
    {
        using var error = new StringWriter();
        var asked = RequireAsync(error, new StringReader(answer), canAsk: true, yes: false, TestContext.Current.CancellationToken);
        Assert.Equal(approved, await Record.ExceptionAsync(() => asked) is not SlipwayException { Reason: FailureReason.Unsafe });
        Assert.Contains("install Talos", error.ToString(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(true, true)]
    [InlineData(false, false)]
    public async Task Without_a_terminal_only_the_flag_approves_and_the_plan_is_shown(bool yes, bool approved)
    {
        using var error = new StringWriter();
        var failure = await Record.ExceptionAsync(() =>
            RequireAsync(error, new StringReader("yes\n"), canAsk: false, yes, TestContext.Current.CancellationToken)
        );
        Assert.Equal(approved, failure is null);
        Assert.Equal(approved, (failure as SlipwayException)?.Hint?.Contains("--yes", StringComparison.Ordinal) != true);
        Assert.Contains("install Talos", error.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Nobody_is_asked_for_a_plan_that_a_run_would_refuse()
    {
        using var error = new StringWriter();
        var refusal = new SlipwayException(FailureReason.Unsafe, "Kubernetes cannot go back");
        var asked = RequireAsync(
            error,
            new StringReader("yes\n"),
            canAsk: true,
            yes: false,
            TestContext.Current.CancellationToken,
            refusal
        );
        Assert.Same(refusal, await Record.ExceptionAsync(() => asked));
        Assert.Contains("install Talos", error.ToString(), StringComparison.Ordinal);
        Assert.DoesNotContain("Apply these changes?", error.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_interrupt_ends_the_question_although_nobody_answers()
    {
        using var interrupt = new CancellationTokenSource();
        using var error = new StringWriter();
        using var silent = new SilentReader();
        var asked = RequireAsync(error, silent, canAsk: true, yes: false, interrupt.Token);
        await silent.Asked.Task.WaitAsync(TestContext.Current.CancellationToken);
        await interrupt.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => asked);
    }

    [Fact]
    public async Task What_was_typed_before_the_plan_was_shown_is_no_answer()
    {
        using var error = new StringWriter();
        using var input = new StringReader("yes\nno\n");

        // The first line is there already when the plan appears.
        var failure = await Record.ExceptionAsync(() =>
            RequireAsync(error, input, canAsk: true, yes: false, TestContext.Current.CancellationToken, discard: () =>
            {
                Assert.Contains("install Talos", error.ToString(), StringComparison.Ordinal);
                input.ReadLine();
            })
        );

        Assert.Equal(FailureReason.Unsafe, (failure as SlipwayException)?.Reason);
    }

    [Fact]
    public async Task Declining_a_second_plan_does_not_deny_the_changes_of_the_first()
    {
        using var input = new StringReader("yes\nno\n");

        var failure = await Assert.ThrowsAsync<SlipwayException>(() =>
            RequireAsync(TextWriter.Null, input, canAsk: true, yes: false, TestContext.Current.CancellationToken, plans: 2)
        );

        Assert.StartsWith("nothing more was changed", failure.Message, StringComparison.Ordinal);
    }

    private static async Task RequireAsync(
        TextWriter error,
        TextReader input,
        bool canAsk,
        bool yes,
        CancellationToken cancellationToken,
        SlipwayException? refusal = null,
        Action? discard = null,
        int plans = 1
    )
    {
        var environment = new CliEnvironment
        {
            In = input,
            Out = TextWriter.Null,
            Error = error,
            CanAsk = canAsk,
            DiscardInput = discard ?? (() => { }),
            Variable = _ => null,
            WorkingFolder = "/",
            Time = TimeProvider.System,
        };
        var settings = new GlobalSettings { Yes = yes };
        using var output = new CliOutput(environment, settings, new Redactor());
        var approver = new TerminalApprover(new CommandContext(CommandTree.Build().Parse([]), settings, output, environment));
        for (var plan = 0; plan < plans; plan++)
        {
            await approver.ApproveAsync(new Proposal(s_plan, UpOperation.Phases) { Refusal = refusal }, cancellationToken);
        }
    }

    /// <summary>A terminal at which nobody types.</summary>
    private sealed class SilentReader : TextReader
    {
        private readonly ManualResetEventSlim _end = new();

        public TaskCompletionSource Asked { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public override string? ReadLine()
        {
            Asked.SetResult();
            _end.Wait(CancellationToken.None);
            return null;
        }

        protected override void Dispose(bool disposing)
        {
            _end.Set();
            base.Dispose(disposing);
        }
    }
}
