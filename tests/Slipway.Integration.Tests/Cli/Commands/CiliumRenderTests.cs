using System.Text;
using Slipway.Cli;
using Slipway.Core.Files;
using Slipway.Testing.Simulation.Commands;

namespace Slipway.Integration.Tests.Cli.Commands;

[Trait("Needs", "helm")]
public sealed class CiliumRenderTests
{
    private const string Template = """
        apiVersion: v1
        kind: ConfigMap
        metadata: {name: cilium-config}
        data:
          cluster: first
          cluster: {{ .Values.cluster.name }}
          metrics: {{ join " " .Values.hubble.metrics.enabled }}
          sync: {{ if .Values.tls.secretSync.enabled }}always{{ else }}never{{ end }}
          {{- with .Values.extraConfig }}{{ with .login }}
          plain: {{ . }} # {{ . }}
          encoded: {{ b64enc . }}
          cut: {{ trunc 12 . | upper }}
          checksum: {{ sha256sum . }}
          {{ . }}: key
          {{- end }}{{ end }}
          pin: {{ .Values.extraConfig.pin | quote }}
        {{- if eq (toString .Values.extraConfig.way) "timer" }}
        ---
        apiVersion: batch/v1
        kind: CronJob
        metadata: {name: renew, namespace: {{ .Values.extraConfig.login }} }
        {{- end }}

        """;

    [Fact]
    public async Task An_error_of_helm_does_not_quote_a_part_of_a_secret()
    {
        var secret = $"x{Guid.NewGuid():N}";
        using var folder = new CommandFolder($"{CommandFolder.Spec}\ncilium: {{values: {{extraConfig: {{login: '*{secret}'}}}}}}");
        PrivateFiles.Write(folder.At("chart/Chart.yaml"), "{apiVersion: v2, name: cilium, version: 1.16.19}");
        PrivateFiles.Write(folder.At("chart/templates/config.yaml"), "kind: {{ .Values.extraConfig.login }}");

        var run = await CliRun.StartAsync(
            folder.Time,
            new Dictionary<string, string>(),
            folder.Path,
            "",
            "cilium",
            "render",
            "--chart=chart"
        );

        Assert.Contains("--show-secrets", run.Error, StringComparison.Ordinal);
        Assert.DoesNotContain(secret, run.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("", true)]
    [InlineData("""{{ if ne (default "timer" .Values.extraConfig.way) "timer" }}{{ fail "not allowed" }}{{ end }}""", true)]
    [InlineData("""{{ if ne (toString .Values.extraConfig.way) "timer" }}{{ fail "required" }}{{ end }}""", false)]
    public async Task The_chart_gets_the_real_values_and_no_form_of_a_secret_is_printed(string check, bool hasReference)
    {
        var secret = $"x{Guid.NewGuid():N}";
        using var folder = new CommandFolder(
            $$"""
            {{CommandFolder.Spec}}
            cilium:
              version: 1.18.12
              values:
                hubble: {metrics: {enabled: [dns, drop] } }
                tls: {secretSync: {enabled: false} }
                extraConfig: {login: {{secret}}, pin: q7, way: timer}
            """
        );
        PrivateFiles.Write(folder.At("chart/Chart.yaml"), "{apiVersion: v2, name: cilium, version: 1.18.12}");
        PrivateFiles.Write(folder.At("chart/templates/config.yaml"), Template + check);

        var run = await CliRun.StartAsync(
            folder.Time,
            new Dictionary<string, string>(),
            folder.Path,
            "",
            "cilium",
            "render",
            "--chart=chart"
        );

        Assert.True(run.ExitCode == ExitCodes.Ok, run.Error);
        Assert.All([secret[..12], Convert.ToBase64String(Encoding.UTF8.GetBytes(secret)), "q7"], form =>
            Assert.DoesNotContain(form, run.Out + run.Error, StringComparison.OrdinalIgnoreCase)
        );
        Assert.All(["checksum: \"***\"", "kind: CronJob", "name: renew"], line => Assert.Contains(line, run.Out, StringComparison.Ordinal));
        Assert.Equal(hasReference, run.Out.Contains("cluster: prod\n  metrics: dns drop\n  sync: never\n", StringComparison.Ordinal));
    }
}
