using Slipway.Core.Spec;
using Slipway.Core.Validators;

namespace Slipway.Core.Tests.Spec;

public sealed class PastedScriptTests
{
    private const string Key = "Vote111111111111111111111111111111111111111";

    private const string Spec = """
        name: prod
        endpoint: https://198.18.0.11:6443
        talos: {version: v1.14.0}
        kubernetes: {version: v1.34.1}
        policies: {gossip: 8000-8030}
        profiles: {agave: {client: agave, cpus: {housekeeping: 0-7, workload: 8-63}}}
        nodes:
          - {name: cp1, address: 198.18.0.11, role: controlplane, install: {serial: S1}}
          - {name: w1, address: 198.18.0.21, role: worker, profile: agave, install: {serial: S2}, disks: {ledger: {serial: L1}}}
        validators:
          - name: main
            image: r.example/jito:v4.5.0
            cluster: mainnet
            nodes: [w1]
            arguments: |
        """;

    [Theory]
    [InlineData("export \"A=b=c d\" N=8\nagave-validator --rpc-threads $N")]
    [InlineData(
        """
            [Unit]
            Description=Ann's node (mainnet)
            [Service]
            Environment="A=b=c d" \
            ; B=1 \
              N=8
            ExecReload=/opt/agave-validator \
            # it's forced
              --ledger /mnt exit --force
            ExecStart=/opt/agave-validator \
            #--private-rpc \
              ; --no-snapshot-fetch \
            --rpc-threads ${N}
            ExecStop=/bin/kill $MAINPID
            """
    )]
    public void The_client_gets_the_options_and_variables_of_a_script_or_unit(string script)
    {
        var (spec, findings) = SpecReader.Read("cluster.yaml", With(script));

        Assert.True(spec is not null && findings.All(one => one.Stops is null), string.Join('\n', findings));
        var request = new NodeCommandLine(spec, spec.Validators[0], "w1").Request;
        Assert.Equal(["--rpc-threads", "8"], request.Arguments.Take(2));
        Assert.Equal(["A=b=c d", "N=8"], request.Environment.Select(variable => $"{variable.Key}={variable.Value}").Order());
    }

    [Theory]
    [InlineData("[Service]\nExecStart=agave-validator\nEnvironmentFile=/etc/a", "variablesFrom")]
    [InlineData("ExecStart=agave-validator\nExecStartPre=/bin/a", "another command")]
    [InlineData("ExecStart=agave-validator\nEnvironment=A=1", "move the line")]
    [InlineData("[Service]\nExecStart=/home/sol/start.sh", "paste the script")]
    [InlineData("ExecStart=/bin/bash /home/sol/start.sh", "paste the script")]
    [InlineData("ExecStart=agave-validator --entrypoint %H:8001", "only systemd")]
    [InlineData("ExecStart=agave-validator --entrypoint '${A}'", "only systemd")]
    [InlineData(@"Environment=A=b\x20c", "its own rules")]
    [InlineData("Environment=A=b;C=d", "its own rules")]
    [InlineData("Environment=A=b\nEnvironment=", "undoes")]
    [InlineData("Environment=A=b\nUnsetEnvironment=A", "undoes")]
    [InlineData("--rpc-threads 8 ; --no-snapshot-fetch", "ends the command")]
    [InlineData("--rpc-threads {{ threads }}", "braces")]
    [InlineData("--entrypoint a{2,3}.example:8001", "braces")]
    [InlineData("A=b\nset -a", "reads only")]
    [InlineData("set -- --no-snapshot-fetch", "reads only")]
    [InlineData("set -e exec agave-validator --rpc-threads 8", "reads only")]
    [InlineData("export A=1 exec agave-validator --rpc-threads 8", "reads only")]
    [InlineData("--private-rpc\nexec agave-validator", "before all options")]
    [InlineData("test -d a || exit 1", "remove this condition")]
    [InlineData("if [ -d a ]; then", "the branch that applies")]
    [InlineData("exec taskset -c 2 agave-validator", "the words before")]
    [InlineData("--vote-account $HOME/vote.json", "under voteAccount")]
    [InlineData($"--merkle-root-upload-authority {Key}", "not Jito's key")]
    [InlineData("--relayer-url http://a.mainnet.relayer.jito.wtf:8100", "closed")]
    public void A_line_that_does_not_carry_over_gets_its_own_next_step(string script, string expected)
    {
        var read = SpecReader.ReadForValidation("cluster.yaml", With(script));
        var all = read.HasErrors ? read.Findings : SpecValidatorFindings.Check(read.Spec!, "cluster.yaml");

        var finding = Assert.Single(all, one => one.Line == With(script).Split('\n').Length);
        Assert.Contains(expected, finding.ToString(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("A=(\n--rpc-threads 8\n)")]
    [InlineData("A+=(--private-rpc\n--rpc-threads $(nproc --all)\n--no-voting)")]
    [InlineData("declare -a A=(\n\"--private-rpc\" # 1)\n--no-voting\n)")]
    [InlineData("A=$(nproc\n--all)")]
    public void The_lines_after_an_array_are_not_blamed_for_it(string array)
    {
        var findings = SpecReader.Read("cluster.yaml", With($"{array}\nexport B=1\nexec agave-validator")).Findings;

        Assert.Contains(findings, one => one.Message.Contains("a shell", StringComparison.Ordinal));
        Assert.DoesNotContain(findings, one => one.Line > With(array).Split('\n').Length);
    }

    [Fact]
    public void A_script_that_needs_a_shell_throughout_gets_one_error()
    {
        const string Script = """
            test -d /mnt/ledger || exit 1
            rpc=(
              --rpc-threads 12
            )
            exec agave-validator "${rpc[@]}" > log
            """;

        var error = Assert.Single(SpecReader.ReadForValidation("c", With(Script)).Findings, one => one.Line > Spec.Split('\n').Length);

        Assert.Contains("this script needs a shell (lines 16, 17, 19, 20)", error.Message, StringComparison.Ordinal);
        Assert.Contains("keep only the client's options", error.Hint, StringComparison.Ordinal);
    }

    [Fact]
    public void The_lines_after_a_bracket_that_is_never_closed_are_still_read() =>
        Assert.Contains(SpecReader.Read("cluster.yaml", With("A=a(b\nagave-validator --private-rpc\nrm x")).Findings, one =>
            one.Message.Contains("another command", StringComparison.Ordinal)
        );

    [Fact]
    public void A_dollar_sign_in_an_exported_password_is_reported_without_quoting_the_password()
    {
        var (_, findings) = SpecReader.Read("cluster.yaml", With("export METRICS=\"p=Pa$sw0rd\"\nagave-validator --private-rpc"));

        Assert.Contains(findings, finding => finding.Message.Contains("METRICS uses", StringComparison.Ordinal));
        Assert.DoesNotContain("sw0rd", string.Join('\n', findings), StringComparison.Ordinal);
    }

    [Fact]
    public void An_error_that_stops_only_a_validator_is_marked_so_that_every_command_prints_it()
    {
        var (_, findings) = SpecReader.Read("cluster.yaml", With("A=a(b\nagave-validator --private-rpc\nrm x"));

        Assert.True(findings.First(finding => finding.Stops is not null).IsToleratedError);
    }

    [Fact]
    public void A_value_that_Agave_refuses_stops_only_its_validator()
    {
        var spec = SpecReader.Read("cluster.yaml", With("--limit-blockstore-size 50000000")).Spec!;

        var finding = Assert.Single(SpecValidatorFindings.Check(spec, "c"), one =>
            one.Message.Contains("50000000", StringComparison.Ordinal)
        );
        Assert.Equal(FaultScope.Validator("main"), finding.Stops);
    }

    [Fact]
    public void A_nodes_value_does_not_replace_what_the_script_appends()
    {
        var script = new YamlDotNet.RepresentationModel.YamlScalarNode("X=--a\nX=\"$X --b\"\nagave-validator $X");

        var read = StartScript.Read(script, new Dictionary<string, string> { ["X"] = "--c" });

        Assert.Equal(["--c", "--b"], read.Words.SelectMany(word => word.Pieces));
    }

    [Theory]
    [InlineData("# a comment\n", 6000)]
    [InlineData("--a ", 3000)]
    [InlineData("'--a\t'", 3000)]
    [InlineData("A=a$A$A\n", 100)]
    public void A_script_has_a_limit_of_size(string line, int count) =>
        Assert.Contains(SpecReader.Read("c", With(string.Concat(Enumerable.Repeat(line, count)))).Findings, one =>
            one.Message.Contains("64 KiB", StringComparison.Ordinal)
        );

    private static string With(string script) => Spec + $"\n{script}".ReplaceLineEndings("\n      ");
}
