using Slipway.Core.Spec.Drafting;
using Slipway.Integration.Tests.Extension;
using Slipway.MachineConfig.Diagnostics;
using Slipway.Testing.Simulation.Commands;

namespace Slipway.Integration.Tests.Cli;

/// <summary>What users give stays text in the commands and manifests that Slipway prints.</summary>
public sealed class PrintedTextTests
{
    private static readonly string[] s_odd =
    [
        "",
        "a b",
        "$(id)",
        "`id`",
        "it's",
        "\"",
        "\\",
        "*",
        "~",
        "a\nb\u001b[2J'\\",
        "#;&|<>!",
        "é\u202e",
    ];

    [Fact]
    public async Task A_shell_reads_each_quoted_word_back()
    {
        var command = $"printf '%s\\0' {string.Join(' ', s_odd.Select(ShellText.Quote))}";

        Assert.DoesNotContain(command, char.IsControl);
        Assert.Equal(s_odd, (await OtherProgram.RunAsync("bash", "-c", command)).Split('\0')[..^1]);
    }

    [Theory]
    [InlineData("--manifests", "a b\nkind: \"x")]
    [InlineData("--manifests", "abc\n")]
    [InlineData("--image", "")]
    [InlineData("--image", "a:v3.1.1 b")]
    [InlineData("--namespace", "abc\n")]
    [InlineData("--memory", "230")]
    [InlineData("--memory", "230Gi\n")]
    public async Task A_bad_value_for_a_manifest_is_refused(string option, string value)
    {
        using var folder = new CommandFolder();
        string[] command = option == "--manifests" ? ["monitoring"] : ["validator", "manifest", "--node", "val-1"];

        var run = await folder.Run([
            .. command,
            .. option is "--manifests" or "--image" ? [] : (string[])["--image", "a:v3.1.1"],
            option,
            value,
        ]);

        Assert.Equal((3, ""), (run.ExitCode, run.Out));
        Assert.Contains($"{option}: error:", run.Error, StringComparison.Ordinal);
    }

    [Fact]
    public void A_machines_text_stays_inside_a_comment_of_a_draft()
    {
        var lines = new CommentedYamlBuilder();
        lines.Comment(0, "model\nwipe: true\u001b");

        Assert.Equal("# model wipe: true\\u001B\n", lines.ToString());
    }

    [Fact]
    public async Task A_namespace_that_looks_like_a_number_stays_text() =>
        Assert.Contains(
            "namespace: \"123\"\n",
            (await CliRun.StartAsync("monitoring", "--manifests", "123")).Out,
            StringComparison.Ordinal
        );

    [Fact]
    public async Task The_printed_imager_command_gets_its_folder_as_one_argument()
    {
        using var folder = new CommandFolder();
        var target = folder.At("d$(id) \"x'\nPROFILE\n");

        var run = await folder.Run(
            "extension",
            "installer",
            "--print",
            "-n",
            "val-1",
            "--extension",
            "r.example/slipway-xdp:1",
            "--imager",
            "/bin/echo",
            "--to",
            target
        );

        // echo writes no installer, so the script fails after it.
        var printed = await OtherProgram.RunAsync("bash", "-c", run.Out + "true");
        Assert.StartsWith($"- --output {target}/installer-", printed, StringComparison.Ordinal);
        Assert.EndsWith(".tar.work/out\n", printed, StringComparison.Ordinal);
    }
}
