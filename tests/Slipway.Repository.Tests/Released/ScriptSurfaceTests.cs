using System.Reflection;
using Slipway.Agent.Commands;
using Slipway.Cli;
using Slipway.Cli.Commands;
using Slipway.Cli.Output;
using Slipway.Core;
using Slipway.Core.Failures;
using Slipway.Core.Planning;
using Slipway.Core.Spec;
using Slipway.Rehearsal.Commands;

namespace Slipway.Repository.Tests.Released;

/// <summary>Holds what scripts and specs rely on. <see cref="Snapshot"/> says how to record something new.</summary>
public sealed class ScriptSurfaceTests
{
    [Fact]
    public void Commands_arguments_and_flags_are_the_recorded_ones()
    {
        var root = CommandTree.Build(new RehearseCommand());
        new GlobalOptions().AddTo(root);

        Snapshot.AssertHolds(
            "commands.txt",
            [
                .. CommandLineSurface.Lines("slipway", root),
                .. CommandLineSurface.Lines("xdp-agent", new AgentApplication(TextWriter.Null, TextWriter.Null).Commands()),
            ]
        );
    }

    [Fact]
    public void Exit_codes_are_the_recorded_ones() =>
        Snapshot.AssertHolds(
            "exit-codes.txt",
            [
                .. typeof(ExitCodes).GetFields().Select(code => $"code {code.Name}: {code.GetRawConstantValue()}"),
                .. Enum.GetValues<FailureReason>().Select(reason => $"reason {reason}: {ExitCodes.For(reason)}"),
            ]
        );

    /// <summary>Scripts match these in the field <c>phase</c> of actions and errors.</summary>
    [Fact]
    public void Phase_IDs_are_the_recorded_ones()
    {
        var constants = typeof(PhaseIds).GetFields(BindingFlags.Static | BindingFlags.Public | BindingFlags.NonPublic);

        Snapshot.AssertHolds(
            "phases.txt",
            [
                .. constants.Select(constant => $"phase: {constant.GetRawConstantValue()}"),
                .. UpPhases.Phases.Select(phase => $"phase of up: {phase.Id}"),
            ]
        );
    }

    [Fact]
    public void Keys_of_the_spec_are_the_recorded_ones() => Snapshot.AssertHolds("spec-keys.txt", SpecSurface.Lines(SpecSchema.Json()));

    [Fact]
    public void Fields_of_JSON_results_are_the_recorded_ones()
    {
        var kinds = new JsonKinds(typeof(Json).GetMethod(nameof(Json.Document))!);
        var own = kinds.Find(typeof(Json).Assembly).Distinct().ToList();
        var rehearsed = kinds.Find(typeof(RehearseCommand).Assembly).Distinct();

        var missing = own.Where(document => !Json.Line.TryGetTypeInfo(document.Payload!, out _))
            .Select(document => document.Payload)
            .ToList();
        Assert.True(missing.Count == 0, $"slipway cannot print what {nameof(ResultJson)} does not list: {string.Join(", ", missing)}");
        Snapshot.AssertHolds(
            "json.txt",
            [
                .. Json.Begin("KIND").Select(field => $"every document: .{field.Key} = {field.Value!.ToJsonString()}"),
                .. own.SelectMany(document => new JsonSurface(Json.Line).Lines(document.Kind, document.Payload!)),
                .. rehearsed.SelectMany(document => new JsonSurface(Json.Reflected).Lines(document.Kind, document.Payload!)),
            ]
        );
    }
}
