using System.Reflection;
using System.Text.RegularExpressions;
using Slipway.Core.Layouts;
using Slipway.Core.Spec;
using Slipway.Core.Spec.Formats;
using Slipway.MachineConfig;
using Slipway.MachineConfig.Diagnostics;
using Slipway.MachineConfig.Formats;
using Slipway.MachineConfig.Yaml;
using Slipway.Talos.Talosconfig;
using Slipway.Testing.Simulation.Commands;

namespace Slipway.Integration.Tests.Core.Spec;

public sealed partial class TypedTextTests
{
    private const string Spec = """
        name: prod
        endpoint: https://10.0.0.10:6443
        talos: {version: v1.12.4}
        kubernetes: {version: v1.30.9}
        network:
          operatorCIDRs: [192.0.2.0/24]
          mtu: 9000
        policies:
          gossip: 8000-8030
        nodes:
          - name: cp1
            address: 10.0.0.11
            role: controlplane
            install: {serial: S1}
        """;

    [Theory]
    [InlineData("  mtu", "\tmtu", "7:1: error: found a tab (U+0009); hint: indent with spaces")]
    [InlineData(
        "  mtu",
        "\u00A0\u00A0mtu",
        "7:1: error: '\u00A0\u00A0mtu' has a no-break space (U+00A0); hint: replace it with a plain space"
    )]
    [InlineData("mtu: ", "mtu:\u00A0", "7:7: error: found a no-break space (U+00A0); hint: replace it with a plain space")]
    [InlineData("mtu:", "mtu\uFF1A", "7:6: error: found a full-width character (U+FF1A); hint: replace it with ':'")]
    [InlineData("9000", "\uFF19000", "7:8: error: network.mtu: '\uFF19000' has a full-width character (U+FF19); hint: write 9000")]
    [InlineData("0-8", "0\u20138", "9:15: error: policies.gossip: '8000\u20138030' has an en dash (U+2013); hint: write 8000-8030")]
    [InlineData("name: prod", "```yaml\nname: prod", "1:1: error: not valid YAML: this line is a Markdown code fence")]
    [InlineData("policies", "\uFEFFpolicies", "8:1: error: ")]
    [InlineData("- name", "\u2013 name", "11:3: error: found an en dash (U+2013); hint: replace it with '-'")]
    [InlineData("cp1", "\u0441p1", "11:11: error: nodes[0].name: '\u0441p1' has a Cyrillic letter (U+0441); hint: write cp1")]
    [InlineData("role", "r\u043Ele", "13:6: error: nodes[0]: 'r\u043Ele' has a Cyrillic letter (U+043E); hint: write role")]
    [InlineData(
        "0.11",
        "0.11\u200B",
        "12:23: error: nodes[0].address: '10.0.0.11\\u200B' has a zero-width space (U+200B); hint: write 10.0.0.11"
    )]
    [InlineData("S1", "\"S1\u200B\"", "14:26: warning: found a zero-width space (U+200B); hint: delete it")]
    public void An_odd_character_is_the_one_finding_at_its_place(string right, string typed, string expected)
    {
        var findings = Read(Spec.Replace(right, typed, StringComparison.Ordinal));

        Assert.StartsWith($"cluster.yaml:{expected}", Assert.Single(findings).ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public void Both_curly_quotes_are_named() =>
        Assert.Equal(
            [(1, 7), (1, 18)],
            Read(Spec.Replace("prod", "\u201Cmy cluster\u201D", StringComparison.Ordinal))
                .Where(finding => finding.Message.Contains("curly quote", StringComparison.Ordinal))
                .Select(finding => (finding.Line, finding.Column))
        );

    [Theory]
    [InlineData("cp1", "${host}1")]
    [InlineData("10.0.0.11", "$ADDRESS")]
    [InlineData("9000", "${MTU}")]
    [InlineData("controlplane", "${controlplane}")]
    public void A_variable_is_named_and_not_corrected(string value, string variable)
    {
        var error = Read(Spec.Replace(value, variable, StringComparison.Ordinal))
            .Single(finding => finding.Message.Contains($"'{variable}'", StringComparison.Ordinal));

        Assert.StartsWith("Slipway does not expand variables", error.Hint, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("nvme-SAMSUNG_X", "/dev/disk/by-id/nvme-SAMSUNG_X")]
    [InlineData("by-id/wwn-0x5002", "/dev/disk/by-id/wwn-0x5002")]
    [InlineData("pci-0000:01:00.0-nvme-1", "/dev/disk/by-path/pci-0000:01:00.0-nvme-1")]
    [InlineData("dev/sda", "/dev/sda")]
    public void A_disk_without_its_folder_gets_the_right_one(string typed, string advice) =>
        Assert.Equal($"such as {advice}", MiscFormats.Device.Hint(typed));

    [Fact]
    public void A_gateway_is_advised_without_its_zone() => Assert.Equal("write fe80::1", AddressFormats.Ipv6.Hint("fe80::1%eth0"));

    [Fact]
    public void A_correction_that_is_still_wrong_is_not_advised()
    {
        var findings = Read(Spec.Replace("8000-8030", "8030\u20138000", StringComparison.Ordinal));

        Assert.Equal(["write the lower port first: 8000-8030", "replace it with '-'"], findings.Select(finding => finding.Hint));
    }

    [Theory]
    [InlineData("\uFEFFa: b # 1\u20132\u00A0\u201Cx\u201D")]
    [InlineData("a: \"it\u2019s \u2013 \u201Cfine\u201D\"")]
    [InlineData("a: ./\u043A\u043B\u0430\u0441\u0442\u0435\u0440.yaml")]
    [InlineData("- a: |\n    1\u20132\u00A0\n\n    \u200B\n  b: c")]
    public void Comments_prose_other_languages_and_the_content_of_files_are_left_alone(string text) =>
        Assert.Empty(TypedText.FindOddCharacters("a.yaml", text));

    [Fact]
    public void Tabs_are_not_blamed_for_another_error()
    {
        var findings = new List<Diagnostic>();
        YamlText.Load("a.yaml", "a: [\n\t1,\n\t2]\nb: *c\n", findings);

        Assert.Equal(4, Assert.Single(findings).Line);
    }

    [Fact]
    public async Task Patches_and_stake_lists_are_read_so_too()
    {
        using var folder = new CommandFolder($"{CommandFolder.Spec}\npatches: {{all: [p.yaml]}}\nxdp: {{stake: {{file: s.json}}}}");
        File.WriteAllText(folder.At("p.yaml"), "machine:\n  sysctls:\n    vm.sw\u0430ppiness: '0'\n");
        File.WriteAllText(folder.At("s.json"), "{\n\"192.0.2.1\u200B\": 5}");

        var said = (await folder.Run("validate")).Error;

        Assert.Single(said.Split('\n'), line => line.StartsWith("p.yaml:3:10: warning: found a Cyrillic letter", StringComparison.Ordinal));
        Assert.Contains("s.json:2:11: warning: found a zero-width space", said, StringComparison.Ordinal);
        Assert.Contains("s.json:2:1: error:", said, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("```json\n{}\n```", "code fence")]
    [InlineData("// stakes\n{}", "comments")]
    [InlineData("{\"192.0.2.1\": 5,\n}", "a comma")]
    public void A_stake_list_that_is_no_JSON_says_why(string text, string cause)
    {
        var findings = new List<Diagnostic>();
        StakeList.Read(new PatchSource("s.json", text), FilterMode.Observe, findings);

        Assert.Contains(cause, Assert.Single(findings).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_talosconfig_does_not_drop_a_key_with_a_look_alike()
    {
        const string Text = "context: a\u2013b\ncontexts:\n  a\u2013b:\n    endpoints: [10.0.0.1]\n";
        Assert.Equal("a\u2013b", TalosconfigText.Parse("config", Text).Context);

        var error = Assert.Throws<BadInputException>(() =>
            TalosconfigText.Parse("config", Text.Replace("endp", "\u0435ndp", StringComparison.Ordinal))
        );

        Assert.StartsWith("config:4:5: error: found a Cyrillic letter", error.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("profiles: {p: {cpus: {workload: @}}}", "[6-15, 16-31]", "6-31")]
    [InlineData("profiles: {p: {cpus: {workload: @}}}", "[6, 8]", "\"6,8\"")]
    [InlineData("talos: {version: v1.12.4, extensions: @}", "a/b c/d", "[a/b, c/d]")]
    public void The_hint_for_a_list_in_the_wrong_place_can_be_pasted(string line, string typed, string advice)
    {
        var others = line.StartsWith("talos", StringComparison.Ordinal)
            ? Spec.Replace("talos: {version: v1.12.4}\n", "", StringComparison.Ordinal)
            : Spec;
        IEnumerable<Diagnostic> Errors(string value) =>
            Read($"{line.Replace("@", value, StringComparison.Ordinal)}\n{others}").Where(finding => finding.Severity == Severity.Error);

        Assert.Contains($"write {advice}", Errors(typed).Select(error => error.Hint));
        Assert.DoesNotContain(Errors(advice), error =>
            error.Path.EndsWith("workload", StringComparison.Ordinal) || error.Path.StartsWith("talos", StringComparison.Ordinal)
        );
    }

    [Fact]
    public void Every_value_that_a_format_advises_is_valid()
    {
        var formats = ((Type[])[typeof(AddressFormats), typeof(LayoutFormats), typeof(MiscFormats), typeof(NameFormats)])
            .SelectMany(type => type.GetProperties(BindingFlags.Public | BindingFlags.Static))
            .Select(property => property.GetValue(null))
            .OfType<TextFormat>()
            .ToList();
        var typed = formats.SelectMany(format => Mistype(format.Example)).Distinct().ToList();

        var advised = (
            from format in formats
            from text in typed
            where !format.IsValid(text)
            let advice = Advice().Match(format.Hint(text) ?? "")
            where advice.Success
            select (format, text, value: advice.Groups[1].Value.Trim('\'', '"'))
        ).ToList();

        Assert.True(advised.Count > 100, $"only {advised.Count} hints");
        Assert.Empty(advised.Where(one => !one.format.IsValid(one.value)).Select(one => $"{one.format.Name}: {one.text} -> {one.value}"));
    }

    private static string[] Mistype(string text) =>
        [
            text,
            text[1..],
            text[..^1],
            text.ToUpperInvariant(),
            $"{text}/",
            $"{text} x",
            text.Replace(':', '-'),
            text.Split('/')[0],
            text.Split("//")[^1],
        ];

    /// <summary>The findings that the right spec does not have.</summary>
    private static List<Diagnostic> Read(string text)
    {
        var usual = SpecReader.Read("cluster.yaml", Spec).Findings.Select(finding => finding.Message).ToList();
        return [.. SpecReader.Read("cluster.yaml", text).Findings.Where(finding => !usual.Contains(finding.Message))];
    }

    [GeneratedRegex(@"(?:^write|^try|(?<!a name )such as|network is|it is|first:) (\S+)$")]
    private static partial Regex Advice();
}
